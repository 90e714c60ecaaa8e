package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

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

// List asks for some bytes, because presigned URLs allow no HEAD.
func (site) List(ctx context.Context, address objstore.Address, direct bool) ([]objstore.Object, error) {
	f, client := newFile(ctx, address.String()), followingClient
	if direct {
		client = directClient
	}
	var to server
	if u, err := url.Parse(address.Reveal()); err == nil { // newRequest reports an error
		to.host = u.Host
	}
	f.get = func(ctx context.Context, s span, read func(http.Header, io.Reader) error) error {
		return retry(ctx, throttled(ctx, to, func() error { return get(ctx, client, address, s, read) }))
	}
	first, err := f.probe(ctx, wasRecent(address))
	if err != nil {
		return nil, err
	}
	return []objstore.Object{f.objectWith(address.Path(), first)}, nil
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
		request.Header.Set("Range", s.header())
	}
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if !answer.Close {
		noteKeepAlive(request.URL.Host)
	}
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

// HasFiles reports whether the server has something at the URL of the directory, such as an index.
func (site) HasFiles(ctx context.Context, folder objstore.Address) (bool, error) {
	err := retry(ctx, func() error {
		return get(ctx, followingClient, folder.Join("/"), span{}, func(http.Header, io.Reader) error { return nil })
	})
	return err == nil, err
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
