package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/eau2db/eau2/internal/files/objstore"
)

func init() {
	objstore.Stores["http"], objstore.Stores["https"], objstore.Stores["s3"] = site{}, site{}, buckets{}
}

// site is the Store for web servers.
type site struct{}

const maxRedirects = 10

var (
	directClient = &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	followingClient = &http.Client{Transport: transport, CheckRedirect: func(next *http.Request, via []*http.Request) error {
		next.Header.Del("Referer") // the header would reveal the query string
		if len(via) >= maxRedirects {
			return permanentError{fmt.Errorf("the server redirects more than %d times", maxRedirects)}
		}
		return nil
	}}
)

func newRequest(ctx context.Context, method string, address objstore.Address) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, address.Reveal(), nil)
	if err != nil {
		return nil, permanentError{errors.New("the address is malformed")}
	}
	return request, nil
}

// refusal returns the error for a response. It uses the standard status text: the server's could
// repeat the URL.
func refusal(answer *http.Response) error {
	status := answer.StatusCode
	return byStatus(status, answer.Header, fmt.Errorf("the server answers %d %s", status, http.StatusText(status)))
}

// List asks for the first bytes, because presigned URLs allow no HEAD.
func (site) List(ctx context.Context, address objstore.Address, direct bool) ([]objstore.Object, error) {
	f, client := newFile(ctx, address.String()), followingClient
	if direct {
		client = directClient
	}
	f.get = func(ctx context.Context, s span, read func(http.Header, io.Reader) error) error {
		return retry(ctx, func() error { return get(ctx, client, address, s, read) })
	}
	start, err := f.probe(ctx)
	if err != nil {
		return nil, err
	}
	o := f.object(address.Path())
	o.Start = start
	return []objstore.Object{o}, nil
}

// get sends one GET, and passes a response with content to read. Only a partial one has a
// Content-Range then.
func get(ctx context.Context, client *http.Client, address objstore.Address, s span, read func(http.Header, io.Reader) error) error {
	request, err := newRequest(ctx, http.MethodGet, address)
	if err != nil {
		return err
	}
	request.Header.Set("Accept-Encoding", "identity")
	if s.n > 0 {
		request.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", s.at, s.at+s.n-1))
	}
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	switch got, _, ok := contentRange(answer.Header); answer.StatusCode {
	case http.StatusPartialContent:
		if !ok {
			return errNoRange
		}
	case http.StatusOK, http.StatusNonAuthoritativeInfo:
		if !ok || got.n != answer.ContentLength { // some servers send a range with 200
			answer.Header.Del("Content-Range")
		}
	default:
		return refusal(answer)
	}
	return read(answer.Header, answer.Body)
}

// probe finds the size and version of a file, and returns its first bytes. If the server has no
// ranges, it makes a copy instead.
func (f *file) probe(ctx context.Context) (start []byte, err error) {
	whole := func(h http.Header, body io.Reader) (err error) {
		var sum uint64
		if f.copy, f.size, sum, err = f.spool(h, body); err == nil {
			f.noRanges, f.version, f.seen[span{0, f.size}] = true, fmt.Sprint(sum), sum
		}
		return err
	}
	want := span{0, sniffBytes}
	if objstore.IsColumnar(f.name) {
		want.n = 1
	}
	err = f.get(ctx, want, func(h http.Header, body io.Reader) error {
		got, size, partial := contentRange(h)
		switch {
		case !partial || got.n == size:
			return whole(h, body)
		case got != want:
			return errNoRange
		}
		b := make([]byte, got.n)
		if _, err := io.ReadFull(body, b); err != nil {
			return err
		}
		encoded := func(encoding string) bool { return len(b) == 1 || isEncoded(f.name, encoding, b) }
		if slices.ContainsFunc(encodings(h), encoded) || b[0] == '<' && len(b) == 1 {
			return errNoRange
		}
		if isHTMLPage(h, b) {
			return errPage
		}
		start, f.size, f.version, f.encoding = b, size, versionOf(h), h.Get("Content-Encoding")
		f.saw(b, 0)
		return nil
	})
	if refusesRange(err) {
		err = f.get(ctx, span{}, whole)
	}
	return start, err
}

// HasFiles reports whether the server has something at the URL of the directory, such as an index.
func (site) HasFiles(ctx context.Context, folder objstore.Address) bool {
	return retry(ctx, func() error {
		return get(ctx, followingClient, folder.Join("/"), span{}, func(http.Header, io.Reader) error { return nil })
	}) == nil
}

// Put follows no redirects, which could turn the PUT into a GET.
func (site) Put(ctx context.Context, address objstore.Address, content *io.SectionReader) error {
	return retry(ctx, func() error {
		request, err := newRequest(ctx, http.MethodPut, address)
		if err != nil {
			return err
		}
		request.ContentLength = content.Size()
		if content.Size() > 0 {
			request.Body = io.NopCloser(io.NewSectionReader(content, 0, content.Size()))
		}
		answer, err := directClient.Do(request)
		if err != nil {
			return err
		}
		answer.Body.Close()
		if answer.StatusCode >= 300 {
			return refusal(answer)
		}
		return nil
	})
}
