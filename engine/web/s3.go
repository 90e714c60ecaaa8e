package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/eau2db/eau2/internal/elsewhere"
)

// buckets is the Store for S3, and for the servers with its protocol.
type buckets struct{}

// mostFiles is the largest number of files for one address.
const mostFiles = 100_000

// connect returns a client with the settings of the environment, and the parts of an address.
func connect(address string) (c *minio.Core, bucket, key string, err error) {
	bucket, key, _ = strings.Cut(strings.TrimPrefix(address, "s3://"), "/")
	endpoint, err := url.Parse(cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), "https://s3.amazonaws.com"))
	if err != nil || endpoint.Host == "" {
		return nil, "", "", errors.New("AWS_ENDPOINT_URL must be an address such as http://localhost:9000")
	}
	providers := []credentials.Provider{&credentials.EnvAWS{}, &credentials.FileAWSCredentials{}}
	if !strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true") {
		providers = append(providers, &credentials.IAM{Client: &http.Client{Timeout: time.Second}})
	}
	// A chain that finds nothing would search again for each request.
	creds := credentials.NewChainCredentials(providers)
	if v, err := creds.GetWithContext(nil); err != nil || v.AccessKeyID == "" {
		creds = credentials.NewStatic("", "", "", credentials.SignatureAnonymous)
	}
	c, err = minio.NewCore(endpoint.Host, &minio.Options{Creds: creds, Secure: endpoint.Scheme != "http", Transport: transport, MaxRetries: 1,
		Region: cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))})
	return c, bucket, key, err
}

// call is retry for the errors of the library.
func call(ctx context.Context, try func() error) error {
	return retry(ctx, func() error {
		err := try()
		status := minio.ToErrorResponse(err).StatusCode
		if status == http.StatusForbidden {
			err = fmt.Errorf("%w (the credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE)", err)
		}
		return byStatus(status, err)
	})
}

func (buckets) List(ctx context.Context, address string, _ bool) (objects []elsewhere.Object, err error) {
	c, bucket, key, err := connect(address)
	if err != nil {
		return nil, err
	}
	if key == "" || strings.HasSuffix(key, "/") {
		key += "**/[^._]*"
	}
	err = call(ctx, func() error {
		wild := strings.IndexAny(key, "*?[")
		if objects = nil; wild < 0 {
			info, err := c.StatObject(ctx, bucket, key, minio.StatObjectOptions{})
			objects = append(objects, objectOf(c, bucket, info))
			return err
		}
		for info := range c.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{Prefix: key[:wild], Recursive: true}) {
			switch {
			case info.Err != nil:
				return info.Err
			case len(objects) == mostFiles:
				return final{fmt.Errorf("it stands for more than %d files", mostFiles)}
			case !strings.HasSuffix(info.Key, "/") && matches(key, info.Key):
				objects = append(objects, objectOf(c, bucket, info))
			}
		}
		return ctx.Err()
	})
	return objects, err
}

// matches reports whether a key fits a pattern, in which one **/ stands for any folders.
func matches(pattern, key string) bool {
	if folders := strings.Count(key, "/") - strings.Count(pattern, "/") + 1; folders >= 0 {
		pattern = strings.Replace(pattern, "**/", strings.Repeat("*/", folders), 1)
	}
	ok, _ := path.Match(pattern, key) // a malformed pattern matches nothing
	return ok
}

func objectOf(c *minio.Core, bucket string, info minio.ObjectInfo) elsewhere.Object {
	key, version := info.Key, info.ETag
	return elsewhere.Object{Address: "s3://" + bucket + "/" + key, Size: info.Size, Version: version, Read: func(ctx context.Context, p []byte, at int64) error {
		return call(ctx, func() error {
			var o minio.GetObjectOptions
			if err := o.SetRange(at, at+int64(len(p))-1); err != nil {
				return err
			}
			body, now, _, err := c.GetObject(ctx, bucket, key, o)
			if err != nil {
				return err
			}
			defer body.Close()
			if now.ETag != version || now.Size != int64(len(p)) {
				return errChanged
			}
			return fill(p, body)
		})
	}}
}

func (buckets) Put(ctx context.Context, address string, content *io.SectionReader) error {
	c, bucket, key, err := connect(address)
	if err != nil {
		return err
	}
	return call(ctx, func() error {
		_, err := c.Client.PutObject(ctx, bucket, key, io.NewSectionReader(content, 0, content.Size()), content.Size(), minio.PutObjectOptions{})
		return err
	})
}
