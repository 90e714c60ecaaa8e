package web

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"time"
)

var errSilent = errors.New("the server is silent: EAU2_HTTP_TIMEOUT=10m waits longer")

// silence returns the time after which a connection that moves nothing counts as broken.
func silence() (time.Duration, error) {
	d, err := time.ParseDuration(cmp.Or(os.Getenv("EAU2_HTTP_TIMEOUT"), "2m"))
	if err != nil || d <= 0 {
		return 0, permanentError{errors.New("EAU2_HTTP_TIMEOUT must be a duration such as 30s or 10m")}
	}
	return d, nil
}

var transport = redirectChecker{&http.Transport{
	Proxy: http.ProxyFromEnvironment, DisableCompression: true, MaxIdleConnsPerHost: 64, IdleConnTimeout: 15 * time.Second,
	DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		limit, err := silence()
		if err != nil {
			return nil, err
		}
		c, err := (&net.Dialer{Timeout: 10 * time.Second}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return watched{c, limit}, nil
	},
}}

var errMalformedRedirect = permanentError{errors.New("the server redirects to a malformed address")}

// redirectChecker refuses a redirect to an address that does not parse. An http.Client would quote
// this address in its error, and the address may have a secret.
type redirectChecker struct{ next http.RoundTripper }

func (c redirectChecker) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := c.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	switch answer.StatusCode {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther,
		http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		if _, err := r.URL.Parse(answer.Header.Get("Location")); err != nil {
			answer.Body.Close()
			return nil, errMalformedRedirect
		}
	}
	return answer, nil
}

// watched is a connection that fails if nothing moves in either direction.
type watched struct {
	net.Conn
	silence time.Duration
}

func (c watched) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.silence)) // Read reports a closed connection
	return c.Conn.Read(p)
}

func (c watched) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.silence))
	return c.Conn.Write(p)
}
