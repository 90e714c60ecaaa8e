package web

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"

	"github.com/minio/minio-go/v7"

	"github.com/eau2db/eau2/internal/files/objstore"
)

// folder is the objstore.Folder of the keys with a prefix. All its requests share a client.
type folder struct {
	*bucket
	prefix string // is empty, or ends with a slash
}

// Folder implements objstore.FolderStore.
func (buckets) Folder(ctx context.Context, address objstore.Address) (objstore.Folder, error) {
	b, prefix, err := connect(ctx, address.Join("/"))
	return folder{b, prefix}, err
}

func (f folder) Names(ctx context.Context, dir string) (names []string, err error) {
	prefix := f.prefix + dir + "/"
	for info, err := range f.entries(ctx, prefix, "/") {
		if err != nil {
			return nil, err
		}
		names = append(names, strings.TrimPrefix(info.Key, prefix))
	}
	return names, nil
}

func (f folder) Has(ctx context.Context, name string, size int64, _ [32]byte) (bool, error) {
	objects, err := f.stat(ctx, f.prefix+name)
	if statusOf(err) == http.StatusNotFound {
		return false, nil
	}
	return err == nil && objects[0].Size == size, err
}

func (f folder) Get(ctx context.Context, name string, limit int64) (content []byte, err error) {
	err = f.call(ctx, func(ctx context.Context, c *minio.Core) error {
		var o minio.GetObjectOptions
		o.Set("Accept-Encoding", "identity")
		body, info, _, err := c.GetObject(ctx, f.name, f.prefix+name, o)
		if err != nil {
			return err
		}
		defer body.Close()
		if info.Size < 0 { // the response has no Content-Length
			content, err = io.ReadAll(io.LimitReader(body, limit))
			return err
		}
		content = make([]byte, min(info.Size, limit))
		_, err = io.ReadFull(body, content)
		return err
	})
	return content, err
}

func (f folder) Put(ctx context.Context, name string, content []byte) error {
	return f.put(ctx, f.prefix+name, io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content))))
}

func (f folder) Remove(ctx context.Context, name string) error {
	err := f.call(ctx, func(ctx context.Context, c *minio.Core) error {
		return c.RemoveObject(ctx, f.name, f.prefix+name, minio.RemoveObjectOptions{})
	})
	if statusOf(err) == http.StatusNotFound {
		return nil
	}
	return err
}

func (folder) Sync(string) error { return nil } // a PUT is durable
func (folder) Close()            {}
