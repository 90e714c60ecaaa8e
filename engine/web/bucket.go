package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/match"
)

// bucket is a connection to one bucket. Any number of goroutines may use it.
type bucket struct {
	name string
	settings
	client atomic.Pointer[regional]
}

// regional is a client that signs for one region, or finds it out if that is "".
type regional struct {
	*minio.Core
	region string
}

// connect returns the bucket of a URL, with the settings of the process, and the key.
func connect(ctx context.Context, address objstore.Address) (b *bucket, key string, err error) {
	b = &bucket{}
	b.name, key, _ = strings.Cut(strings.TrimPrefix(address.Reveal(), "s3://"), "/")
	if strings.ContainsAny(b.name, ":@") && strings.Contains(address.Reveal(), "@") {
		return nil, "", errors.New("an s3:// address cannot have keys: they come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE")
	}
	if b.settings, err = process.settings(ctx, vendedFor(ctx, address)); err != nil {
		return nil, "", err
	}
	if region, ok := regions.Load(b.regionKey()); ok {
		return b, key, b.useRegion(region.(string))
	}
	return b, key, b.useRegion(b.region)
}

// regions has the region of each bucket whose server had to tell it, by regionKey. Otherwise each
// file would cost another round trip.
var regions sync.Map

func (b *bucket) regionKey() [3]string { return [3]string{b.endpoint.String(), b.name, b.region} }

// rememberRegion takes note of the region with which a request has succeeded.
func (b *bucket) rememberRegion(ctx context.Context, c *regional) {
	if c.region != "" && c.region == b.region {
		regions.Delete(b.regionKey()) // the bucket may have been made anew
	} else if region, err := c.GetBucketLocation(ctx, b.name); err == nil { // the client has cached it
		regions.Store(b.regionKey(), region)
	}
}

func (b *bucket) useRegion(region string) error {
	c, err := b.newClient(region, s3Transport{})
	if err == nil {
		b.client.Store(c)
	}
	return err
}

func (b *bucket) newClient(region string, t s3Transport) (*regional, error) {
	o := &minio.Options{Creds: b.keys, Secure: b.endpoint.Scheme != "http", MaxRetries: 1, Region: region, BucketLookup: b.lookup}
	if t.prefix = strings.TrimRight(b.endpoint.Path, "/"); t.prefix != "" {
		t.keys, t.region = b.keys, cmp.Or(region, "us-east-1")
		o.Creds, o.Region, o.BucketLookup = credentials.NewStatic("", "", "", credentials.SignatureAnonymous), t.region, minio.BucketLookupPath
	}
	o.Transport = t
	c, err := minio.NewCore(b.endpoint.Host, o)
	return &regional{c, o.Region}, err
}

var regionName = match.Regexp(`^[\w-]+$`)

// call wraps a call of the S3 library in retry. It moves to the region that the server names for
// the bucket.
func (b *bucket) call(ctx context.Context, try func(context.Context, *minio.Core) error) error {
	attempt := func() error {
		var refused atomic.Pointer[http.Header]
		ctx, c := context.WithValue(ctx, refusedKey{}, &refused), b.client.Load()
		err := try(ctx, c.Core)
		e := minio.ToErrorResponse(err)
		if wrong := e.StatusCode/100 == 3 || e.StatusCode == http.StatusBadRequest || e.StatusCode == http.StatusForbidden; wrong &&
			e.Region != c.region && regionName().MatchString(e.Region) && b.useRegion(e.Region) == nil {
			c = b.client.Load()
			err = try(ctx, c.Core)
			e = minio.ToErrorResponse(err)
		}
		switch {
		case err == nil:
			b.rememberRegion(ctx, c)
			return nil
		case e.StatusCode == 0:
			return err
		case b.vended != "": // the server's text could repeat them
			err = fmt.Errorf("the server answers %d %s, with the keys from the catalogue", e.StatusCode, http.StatusText(e.StatusCode))
		case e.StatusCode == http.StatusForbidden, e.Code == "ExpiredToken":
			err = fmt.Errorf("%w (%s; the credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE)", err, b.source)
		case e.StatusCode/100 == 3:
			err = fmt.Errorf("%w (the bucket is in another region than %s: AWS_REGION names it)", err, cmp.Or(b.client.Load().region, "us-east-1"))
		}
		failure := byStatus(e.StatusCode, *cmp.Or(refused.Load(), new(http.Header)), err)
		failure.code = e.Code
		return failure
	}
	return retry(ctx, throttled(ctx, server{b.endpoint.Host, b.name}, attempt))
}

// refusedKey is the context key under which the header of an error response is stored.
type refusedKey struct{}

// s3Transport does what the library cannot: it keeps Retry-After, and reaches an endpoint that has
// a path. Such requests are signed here, because the signature covers the path.
type s3Transport struct {
	prefix, region string
	keys           *credentials.Credentials
	ctx            context.Context // replaces that of each request, unless it is nil
}

func (t s3Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.ctx != nil {
		r = r.WithContext(t.ctx)
	}
	if t.prefix != "" {
		keys, err := t.keys.GetWithContext(&credentials.CredContext{Context: r.Context()})
		if err != nil {
			return nil, err
		}
		r = r.Clone(r.Context())
		r.URL.Path = t.prefix + r.URL.Path
		r.URL.RawPath = s3utils.EncodePath(r.URL.Path)
		r.Header.Set("X-Amz-Content-Sha256", "UNSIGNED-PAYLOAD")
		r = signer.SignV4(*r, keys.AccessKeyID, keys.SecretAccessKey, keys.SessionToken, t.region)
	}
	answer, err := transport.RoundTrip(r)
	if refused, ok := r.Context().Value(refusedKey{}).(*atomic.Pointer[http.Header]); ok && err == nil && answer.StatusCode >= 300 {
		refused.Store(&answer.Header)
	}
	return answer, err
}
