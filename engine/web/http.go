package web

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"runtime"
	"time"

	"github.com/eau2db/eau2/internal/elsewhere"
)

func init() {
	elsewhere.Stores["http"], elsewhere.Stores["https"], elsewhere.Stores["s3"] = site{}, site{}, buckets{}
}

const (
	tries    = 5
	silence  = 30 * time.Second // after which a connection counts as broken
	mostCopy = 64 << 30         // bytes of a file whose server has no ranges
)

var errChanged = final{errors.New("the file has changed while it was read")}

// final is an error that another try would not mend.
type final struct{ error }

func (f final) Unwrap() error { return f.error }

// retry calls try until it succeeds or fails for good, with growing pauses.
func retry(ctx context.Context, try func() error) error {
	for n := 1; ; n++ {
		err := try()
		if request := (*url.Error)(nil); errors.As(err, &request) {
			err = request.Err // without the address, which may have a secret
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) { // readers would take it for the end of the file
			err = errors.New("the answer broke off")
		}
		if err == nil || n == tries || errors.As(err, new(final)) || errors.As(err, new(*tls.CertificateVerificationError)) {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(50 * time.Millisecond << n):
		}
	}
}

// byStatus marks the error of an answer as final, unless its status asks for another try.
func byStatus(status int, err error) error {
	switch {
	case status == http.StatusNotFound:
		return final{fmt.Errorf("%w (%v)", fs.ErrNotExist, err)}
	case status == http.StatusPreconditionFailed:
		return errChanged
	case status == 0, status >= 500 && status != http.StatusNotImplemented, status == http.StatusTooManyRequests, status == http.StatusRequestTimeout:
		return err
	}
	return final{err}
}

var transport = &http.Transport{
	Proxy: http.ProxyFromEnvironment, DisableCompression: true, MaxIdleConnsPerHost: 64, IdleConnTimeout: silence / 2,
	DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := (&net.Dialer{Timeout: silence / 3}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return watched{c}, nil
	},
}

// watched is a connection that fails if nothing moves in either direction.
type watched struct{ net.Conn }

func (c watched) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(silence)) // Read reports a closed connection
	return c.Conn.Read(p)
}

func (c watched) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(silence))
	return c.Conn.Write(p)
}

// site is the Store for web servers.
type site struct{}

// get asks for n bytes of a file, and passes an answer with content to read.
func get(ctx context.Context, client *http.Client, address string, at, n int64, read func(*http.Response) error) error {
	return retry(ctx, func() error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
		if err != nil {
			return final{errors.New("the address is malformed")}
		}
		request.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", at, at+n-1))
		answer, err := client.Do(request)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if answer.StatusCode >= 300 && answer.StatusCode != http.StatusRequestedRangeNotSatisfiable {
			return byStatus(answer.StatusCode, fmt.Errorf("the server answers %s", answer.Status))
		}
		return read(answer)
	})
}

func versionOf(answer *http.Response) string {
	return cmp.Or(answer.Header.Get("ETag"), answer.Header.Get("Last-Modified"))
}

// List asks for the first byte, because signed addresses allow no HEAD.
func (site) List(ctx context.Context, address string, direct bool) ([]elsewhere.Object, error) {
	client, o := &http.Client{Transport: transport}, elsewhere.Object{Address: address}
	if direct {
		client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	}
	o.Read = func(ctx context.Context, p []byte, at int64) error {
		return get(ctx, client, address, at, int64(len(p)), func(answer *http.Response) error {
			if versionOf(answer) != o.Version || answer.Header.Get("Content-Range") != fmt.Sprintf("bytes %d-%d/%d", at, at+int64(len(p))-1, o.Size) {
				return errChanged
			}
			return fill(p, answer.Body)
		})
	}
	err := get(ctx, client, address, 0, 1, func(answer *http.Response) error {
		switch o.Version = versionOf(answer); answer.StatusCode {
		case http.StatusRequestedRangeNotSatisfiable: // it is empty
			return nil
		case http.StatusPartialContent:
			if _, err := fmt.Sscanf(answer.Header.Get("Content-Range"), "bytes 0-0/%d", &o.Size); err != nil || o.Size < 1 {
				return final{errors.New("the server does not tell the size of the file")}
			}
			return fill(make([]byte, 1), answer.Body) // so that the connection can be used again
		}
		return download(&o, answer.Body)
	})
	return []elsewhere.Object{o}, err
}

func fill(p []byte, body io.Reader) error {
	_, err := io.ReadFull(body, p)
	return err
}

// download makes o a temporary copy of body. The garbage collector closes it.
func download(o *elsewhere.Object, body io.Reader) error {
	f, err := os.CreateTemp("", "eau2-*")
	if err != nil {
		return final{err}
	}
	copied := &struct{ *os.File }{f}
	if os.Remove(f.Name()) != nil { // some systems cannot remove an open file
		runtime.AddCleanup(copied, func(f *os.File) { _, _ = f.Close(), os.Remove(f.Name()) }, f)
	}
	if o.Size, err = io.Copy(f, io.LimitReader(body, mostCopy)); o.Size == mostCopy {
		err = final{fmt.Errorf("the server has no ranges, and the file has more than %d GiB", mostCopy>>30)}
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	o.Read = func(_ context.Context, p []byte, at int64) error {
		_, err := copied.ReadAt(p, at)
		return err
	}
	return nil
}

func (site) Put(ctx context.Context, address string, content *io.SectionReader) error {
	client := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse // it could turn the PUT into a GET
	}}
	return retry(ctx, func() error {
		request, err := http.NewRequestWithContext(ctx, http.MethodPut, address, io.NewSectionReader(content, 0, content.Size()))
		if err != nil {
			return final{errors.New("the address is malformed")}
		}
		request.ContentLength = content.Size()
		answer, err := client.Do(request)
		if err != nil {
			return err
		}
		if answer.Body.Close(); answer.StatusCode >= 300 {
			return byStatus(answer.StatusCode, fmt.Errorf("the server answers %s", answer.Status))
		}
		return nil
	})
}
