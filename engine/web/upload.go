package web

import (
	"context"
	"crypto/fips140"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

const (
	maxSinglePut  = 16 << 20 // bytes; a larger file is sent in parts
	parallelParts = 4
	abortTime     = 10 * time.Second
)

// put writes a file. Each request has a checksum, and is retried by itself.
func (b *bucket) put(ctx context.Context, key string, content *io.SectionReader) error {
	if content.Size() <= maxSinglePut || !b.takesParts() {
		return b.send(ctx, content, func(ctx context.Context, c *minio.Core, body io.Reader, checksum string) error {
			_, err := c.PutObject(ctx, b.name, key, body, content.Size(), checksum, "", minio.PutObjectOptions{})
			return err
		})
	}
	err := b.putMultipart(ctx, key, content)
	if isUnknownUpload(err) {
		return b.putMultipart(ctx, key, content) // the response to its completion may have been lost
	}
	return err
}

// takesParts is false for Google's server, to which the library never sends parts either.
func (b *bucket) takesParts() bool { return !s3utils.IsGoogleEndpoint(*b.client.Load().EndpointURL()) }

// takesAnyParts reports whether a server takes the parts of an objstore.Upload, of which there may
// be 10,000 that grow. Cloudflare R2 wants all but the last to have one size, and Scaleway takes
// only 1,000. They get the larger and equal parts of put, once the size of the file is known.
func takesAnyParts(endpoint *url.URL) bool {
	host := strings.TrimSuffix(strings.ToLower(endpoint.Hostname()), ".")
	return !strings.HasSuffix(host, ".r2.cloudflarestorage.com") && !strings.HasSuffix(host, ".scw.cloud")
}

func isUnknownUpload(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && e.code == "NoSuchUpload"
}

// send is call for a request with a body. The checksum is for Content-MD5, which satisfies Object
// Lock, and which more servers know than the newer checksums.
func (b *bucket) send(ctx context.Context, content *io.SectionReader,
	try func(ctx context.Context, c *minio.Core, body io.Reader, checksum string) error) (err error) {
	body := func() io.Reader { return io.NewSectionReader(content, 0, content.Size()) }
	checksum := ""
	if !s3utils.IsS3ExpressBucket(b.name) { // a directory bucket does not support the header
		fips140.WithoutEnforcement(func() {
			hash := md5.New()
			_, err = io.Copy(hash, body())
			checksum = base64.StdEncoding.EncodeToString(hash.Sum(nil))
		})
	}
	if err != nil {
		return err
	}
	return b.call(ctx, func(ctx context.Context, c *minio.Core) error { return try(ctx, c, body(), checksum) })
}

// putMultipart writes a file in parts. After an error it removes them.
func (b *bucket) putMultipart(ctx context.Context, key string, content *io.SectionReader) error {
	count, size, _, err := minio.OptimalPartInfo(content.Size(), 0)
	if err != nil {
		return err
	}
	m := &multipart{bucket: b, key: key}
	if err := m.Begin(ctx); err != nil {
		return err
	}
	err = task.ForEach(ctx, parallelParts, count, func(ctx context.Context, _, i int) error {
		at := int64(i) * size
		return m.PutPart(ctx, i+1, io.NewSectionReader(content, at, min(size, content.Size()-at)))
	})
	if err == nil {
		err = m.complete(ctx)
	}
	if err != nil {
		m.Abort(ctx)
	}
	return err
}

// multipart is the objstore.Multipart of S3.
type multipart struct {
	*bucket
	key, id string

	mu    sync.Mutex
	parts []minio.CompletePart // those that have arrived
	size  int64                // their bytes
}

// Multipart implements objstore.MultipartStore.
func (buckets) Multipart(ctx context.Context, address objstore.Address) (objstore.Multipart, error) {
	b, key, err := connect(ctx, address)
	if err != nil || !b.takesParts() || !takesAnyParts(b.endpoint) {
		return nil, err
	}
	return &multipart{bucket: b, key: key}, nil
}

func (m *multipart) Begin(ctx context.Context) error {
	return m.call(ctx, func(ctx context.Context, c *minio.Core) (err error) {
		m.id, err = c.NewMultipartUpload(ctx, m.name, m.key, minio.PutObjectOptions{})
		return err
	})
}

func (m *multipart) PutPart(ctx context.Context, number int, content *io.SectionReader) error {
	return m.send(ctx, content, func(ctx context.Context, c *minio.Core, body io.Reader, checksum string) error {
		options := minio.PutObjectPartOptions{Md5Base64: checksum}
		sent, err := c.PutObjectPart(ctx, m.name, m.key, m.id, number, body, content.Size(), options)
		if err != nil {
			return err
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		m.parts = append(m.parts, minio.CompletePart{PartNumber: number, ETag: sent.ETag})
		m.size += content.Size()
		return nil
	})
}

// Complete cannot send the parts again. If the server has forgotten the upload, the response to an
// earlier attempt may have been lost, so it looks at the file.
func (m *multipart) Complete(ctx context.Context) error {
	err := m.complete(ctx)
	if isUnknownUpload(err) && m.isStored(ctx) {
		return nil
	}
	return err
}

func (m *multipart) complete(ctx context.Context) error {
	sorting.Sort(m.parts, func(a, b minio.CompletePart) int { return a.PartNumber - b.PartNumber })
	return m.call(ctx, func(ctx context.Context, c *minio.Core) error {
		_, err := c.CompleteMultipartUpload(ctx, m.name, m.key, m.id, m.parts, minio.PutObjectOptions{})
		return err
	})
}

// isStored reports whether the file has the size of the parts, and the ETag that S3 makes of theirs.
func (m *multipart) isStored(ctx context.Context) bool {
	var sums []byte
	for _, part := range m.parts {
		sums, _ = hex.AppendDecode(sums, []byte(part.ETag)) // other ETags do not match
	}
	var etag string
	fips140.WithoutEnforcement(func() { etag = fmt.Sprintf("%x-%d", md5.Sum(sums), len(m.parts)) })
	var info minio.ObjectInfo
	err := m.call(ctx, func(ctx context.Context, c *minio.Core) (err error) {
		info, err = c.StatObject(ctx, m.name, m.key, minio.StatObjectOptions{})
		return err
	})
	return err == nil && info.Size == m.size && info.ETag == etag
}

func (m *multipart) Abort(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTime)
	defer cancel()
	_ = m.call(ctx, func(ctx context.Context, c *minio.Core) error { // the first error says more
		return c.AbortMultipartUpload(ctx, m.name, m.key, m.id)
	})
}
