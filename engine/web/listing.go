package web

import (
	"context"
	"iter"
	"strings"

	"github.com/minio/minio-go/v7"
)

// entries yields the objects whose keys have a prefix. With the delimiter "/", it yields
// subdirectories in place of their objects. An error ends it.
func (b *bucket) entries(ctx context.Context, prefix, delimiter string) iter.Seq2[minio.ObjectInfo, error] {
	return func(yield func(minio.ObjectInfo, error) bool) {
		for token, more := "", true; more; {
			page, err := b.page(ctx, prefix, delimiter, token)
			if err != nil {
				yield(minio.ObjectInfo{}, err)
				return
			}
			for _, dir := range page.CommonPrefixes {
				page.Contents = append(page.Contents, minio.ObjectInfo{Key: dir.Prefix})
			}
			for _, info := range page.Contents {
				info.ETag = strings.TrimSuffix(strings.TrimPrefix(info.ETag, `"`), `"`)
				if !yield(info, nil) {
					return
				}
			}
			token, more = page.NextContinuationToken, page.IsTruncated
		}
	}
}

// page fetches one page of a listing, with retries of its own. The library's call for that takes no
// context, so it gets a client that is bound to one, after the region and the keys are at hand.
func (b *bucket) page(ctx context.Context, prefix, delimiter, token string) (page minio.ListBucketV2Result, err error) {
	err = b.call(ctx, func(ctx context.Context, c *minio.Core) error {
		region, err := c.GetBucketLocation(ctx, b.name) // the client caches it
		if err != nil {
			return err
		}
		forKeys := c.CredContext()
		forKeys.Context = ctx
		if _, err := b.keys.GetWithContext(forKeys); err != nil {
			return err
		}
		bound, err := b.newClient(region, s3Transport{ctx: ctx})
		if err == nil {
			page, err = bound.ListObjectsV2(b.name, prefix, "", token, delimiter, 0)
		}
		return err
	})
	return page, err
}
