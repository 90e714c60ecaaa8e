package web

import (
	"context"
	"crypto/fips140"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"io"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/eau2db/eau2/internal/system/task"
)

const (
	maxSinglePut  = 16 << 20 // bytes; a larger file is sent in parts
	parallelParts = 4
	abortTime     = 10 * time.Second
)

// put writes a file. Each request has a checksum, and is retried by itself.
func (b *bucket) put(ctx context.Context, key string, content *io.SectionReader) error {
	// The library never sends parts to Google's server either.
	if content.Size() <= maxSinglePut || s3utils.IsGoogleEndpoint(*b.client.Load().EndpointURL()) {
		return b.send(ctx, content, func(ctx context.Context, c *minio.Core, body io.Reader, checksum string) error {
			_, err := c.PutObject(ctx, b.name, key, body, content.Size(), checksum, "", minio.PutObjectOptions{})
			return err
		})
	}
	err := b.putMultipart(ctx, key, content)
	if e, ok := errors.AsType[*statusError](err); ok && e.code == "NoSuchUpload" {
		return b.putMultipart(ctx, key, content) // the response to its completion may have been lost
	}
	return err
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
	var upload string
	err := b.call(ctx, func(ctx context.Context, c *minio.Core) (err error) {
		upload, err = c.NewMultipartUpload(ctx, b.name, key, minio.PutObjectOptions{})
		return err
	})
	if err != nil {
		return err
	}
	parts, err := b.putParts(ctx, key, upload, content)
	if err == nil {
		err = b.call(ctx, func(ctx context.Context, c *minio.Core) error {
			_, err := c.CompleteMultipartUpload(ctx, b.name, key, upload, parts, minio.PutObjectOptions{})
			return err
		})
	}
	if err != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTime)
		defer cancel()
		_ = b.client.Load().AbortMultipartUpload(ctx, b.name, key, upload) // the first error says more
	}
	return err
}

// putParts sends the parts of the upload with an id.
func (b *bucket) putParts(ctx context.Context, key, upload string, content *io.SectionReader) ([]minio.CompletePart, error) {
	count, size, _, err := minio.OptimalPartInfo(content.Size(), 0)
	if err != nil {
		return nil, err
	}
	parts := make([]minio.CompletePart, count)
	return parts, task.ForEach(ctx, parallelParts, count, func(ctx context.Context, _, i int) error {
		at := int64(i) * size
		part := io.NewSectionReader(content, at, min(size, content.Size()-at))
		return b.send(ctx, part, func(ctx context.Context, c *minio.Core, body io.Reader, checksum string) error {
			sent, err := c.PutObjectPart(ctx, b.name, key, upload, i+1, body, part.Size(), minio.PutObjectPartOptions{Md5Base64: checksum})
			parts[i] = minio.CompletePart{PartNumber: i + 1, ETag: sent.ETag}
			return err
		})
	})
}
