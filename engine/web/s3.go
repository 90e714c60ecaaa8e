package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/minio/minio-go/v7"

	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// buckets is the Store for S3, and for S3-compatible servers.
type buckets struct{}

// maxFiles is the largest number of files for one URL: as many as a table may record.
const maxFiles = loaded.MaxFiles

func (buckets) List(ctx context.Context, address objstore.Address, _ bool) ([]objstore.Object, error) {
	b, key, err := connect(ctx, address)
	if err != nil {
		return nil, err
	}
	if key == "" || strings.HasSuffix(key, "/") && !strings.ContainsAny(key, fileset.Wildcards) {
		return b.list(ctx, key, key)
	}
	if strings.ContainsAny(key, fileset.Wildcards) {
		objects, err := b.list(ctx, key[:strings.IndexAny(key, fileset.Wildcards+`\`)], key)
		if statusOf(err) == http.StatusForbidden || errors.Is(err, errTooMany) { // the pattern may be a literal key
			if itself, err := b.stat(ctx, key); err == nil {
				return itself, nil
			}
		}
		return objects, err
	}
	look := b.probe
	if wasRecent(address) {
		look = b.stat
	}
	objects, err := look(ctx, key)
	if statusOf(err) == http.StatusNotFound { // the key may be a directory
		if objects, err := b.list(ctx, key+"/", key); len(objects) > 0 || errors.Is(err, errNoData) || errors.Is(err, errTooMany) {
			return objects, err
		}
	}
	return objects, err
}

// Objects implements objstore.ImmutableStore. Files with the same credentials share a client.
func (buckets) Objects(ctx context.Context, files []objstore.Immutable) (objects []objstore.Object, err error) {
	var b *bucket
	var keys properties
	for _, f := range files {
		if vended := vendedFor(ctx, f.Address); b == nil || !maps.Equal(vended, keys) {
			if b, _, err = connect(ctx, f.Address); err != nil {
				return nil, err
			}
			keys = vended
		}
		key := strings.TrimPrefix(f.Address.Path(), "s3://"+b.name+"/")
		objects = append(objects, b.object(ctx, key, f.Size, ""))
	}
	return objects, nil
}

// probe is stat with a request that also gets the first bytes that a reader needs.
func (b *bucket) probe(ctx context.Context, key string) (_ []objstore.Object, err error) {
	f, want := b.file(ctx, key, 0, ""), firstSpan(key)
	var first fetched
	err = f.get(ctx, want, func(h http.Header, body io.Reader) (err error) {
		first, err = f.readFirst(h, body, want)
		return err
	})
	if refusesRange(err) { // an empty file has no ranges
		return b.stat(ctx, key)
	} else if err != nil {
		return nil, err
	}
	return []objstore.Object{b.objectOf(f, first)}, nil
}

// stat returns the file with a key.
func (b *bucket) stat(ctx context.Context, key string) (objects []objstore.Object, err error) {
	err = b.call(ctx, func(ctx context.Context, c *minio.Core) error {
		info, err := c.StatObject(ctx, b.name, key, minio.StatObjectOptions{})
		objects = []objstore.Object{b.object(ctx, key, info.Size, info.ETag)}
		return err
	})
	return objects, err
}

var (
	errTooMany = permanentError{fmt.Errorf("it stands for more than %d files", maxFiles)}
	errNoData  = fmt.Errorf("it is a folder without files of data (a pattern with /** takes all files below it): %w", fs.ErrNotExist)
)

// list returns the files that a key, directory or pattern stands for. All of them begin with
// prefix.
func (b *bucket) list(ctx context.Context, prefix, name string) (objects []objstore.Object, err error) {
	found, none, passedOver := map[string]objstore.Object{}, fs.ErrNotExist, ""
	folder, _ := path.Split(prefix)
	for info, err := range b.entries(ctx, prefix, "") {
		switch {
		case statusOf(err) == http.StatusNotFound:
			return nil, &fileset.NoFilesError{Err: err, Reason: "there is no bucket " + b.name}
		case err != nil:
			return nil, err
		case fileset.Files(fileset.Keys{info.Key}, name) == nil:
			if !strings.ContainsAny(name, fileset.Wildcards) {
				none = errNoData
			}
			mayBeData := fileset.MayBeData(strings.TrimPrefix(info.Key, folder))
			if passedOver == "" && mayBeData && !fileset.IsTooDeep(name, info.Key) {
				passedOver = info.Key
			}
		case len(found) == maxFiles:
			return nil, errTooMany
		default:
			found[info.Key] = b.object(ctx, info.Key, info.Size, info.ETag)
		}
	}
	for _, key := range fileset.Files(fileset.Keys(slices.Sorted(maps.Keys(found))), name) {
		objects = append(objects, found[key])
	}
	switch {
	case objects != nil:
		return objects, nil
	case passedOver != "":
		return nil, &fileset.NoFilesError{Err: none, Reason: fileset.PassedOver(name, passedOver)}
	}
	return nil, none
}

// object returns a file of the bucket. Without an ETag, that of the first response counts.
func (b *bucket) object(ctx context.Context, key string, size int64, etag string) objstore.Object {
	return b.objectOf(b.file(ctx, key, size, etag), fetched{})
}

func (b *bucket) objectOf(f *file, first fetched) objstore.Object {
	o := f.objectWith("s3://"+b.name+"/"+f.name, first)
	if o.Version != "" {
		o.Version += b.vended // an open file keeps its keys, which expire
	}
	return o
}

func (b *bucket) file(ctx context.Context, key string, size int64, etag string) *file {
	f := newFile(ctx, key)
	f.size, f.version = size, etag
	var firstResponse sync.Once
	f.get = func(ctx context.Context, s span, read func(http.Header, io.Reader) error) error {
		return b.call(ctx, func(ctx context.Context, c *minio.Core) error {
			var o minio.GetObjectOptions
			o.Set("Accept-Encoding", "identity")
			if s.n > 0 {
				o.Set("Range", s.header())
			}
			body, info, h, err := c.GetObject(ctx, b.name, key, o)
			if err != nil {
				return err
			}
			defer body.Close()
			if etag == "" {
				firstResponse.Do(func() { f.version = info.ETag })
			}
			// The size and the ETag of a listing are those of the stored bytes, without quotes.
			h.Del("Content-Encoding")
			h.Del("Last-Modified")
			h.Set("ETag", info.ETag)
			if h.Get("Content-Range") == "" && info.Size > 0 {
				h.Set("Content-Range", fmt.Sprintf("bytes 0-%d/%d", info.Size-1, info.Size))
			}
			return read(h, body)
		})
	}
	return f
}

// HasFiles ignores markers such as _SUCCESS.
func (buckets) HasFiles(ctx context.Context, folder objstore.Address) (bool, error) {
	b, prefix, err := connect(ctx, folder.Join("/"))
	if err != nil {
		return false, err
	}
	for info, err := range b.entries(ctx, prefix, "") {
		if err != nil || !objstore.IsMarker(info.Key) {
			return err == nil, err
		}
	}
	return false, nil
}

func (buckets) Put(ctx context.Context, address objstore.Address, content *io.SectionReader) error {
	b, key, err := connect(ctx, address)
	if err != nil {
		return err
	}
	return b.put(ctx, key, content)
}
