package webui

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

// browserLinkTime is how long a browser may take to start.
const browserLinkTime = 2 * time.Minute

// guard trades the one-time codes of links for the token. A code is in the fragment of its link,
// which browsers send nowhere. The token travels in a header: a cookie would also go to the other
// ports of the host.
type guard struct {
	address  string
	token    string
	nextLink func(string)

	mu          sync.Mutex
	code        string
	browserCode string // "" if there is none
	expires     time.Time
}

func newGuard(address string, nextLink func(string)) *guard {
	return &guard{address: address, token: rand.Text(), code: rand.Text(), nextLink: nextLink}
}

func (g *guard) linkWith(code string) string { return "http://" + g.address + "/#code=" + code }

func (g *guard) link() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.linkWith(g.code)
}

func (g *guard) browserLink() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.browserCode, g.expires = rand.Text(), time.Now().Add(browserLinkTime)
	return g.linkWith(g.browserCode)
}

// login returns the token for a code that has not been used.
func (g *guard) login(_ context.Context, in struct{ Code string }) (any, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case equal(in.Code, g.code):
		g.code = rand.Text()
		if g.nextLink != nil {
			g.nextLink(g.linkWith(g.code))
		}
	case equal(in.Code, g.browserCode) && time.Now().Before(g.expires):
		g.browserCode = ""
	default:
		return nil, statusError{http.StatusUnauthorized, "This link has been used, or has expired."}
	}
	return map[string]string{"token": g.token}, nil
}

// authorized refuses requests without the token.
func (g *guard) authorized(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !equal(r.Header.Get("Authorization"), "Bearer "+g.token) {
			refuse(w, http.StatusUnauthorized, "This tab has no access.")
			return
		}
		next.ServeHTTP(w, r)
	})
}

// equal compares a text with a secret in constant time. Nothing equals an empty secret.
func equal(text, secret string) bool {
	return secret != "" && subtle.ConstantTimeCompare([]byte(text), []byte(secret)) == 1
}

// protect sets the headers of all responses, and refuses requests from other sites.
func protect(next http.Handler) http.Handler {
	origins := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-store")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		switch {
		case !isLoopback(r.Host): // DNS rebinding
			refuse(w, http.StatusForbidden, "the page is only served as 127.0.0.1, [::1] or localhost")
		case origins.Check(r) != nil:
			refuse(w, http.StatusForbidden, "requests from other sites are refused")
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// isLoopback reports whether a Host header names this machine. Any port will do, as that of an SSH
// tunnel may differ.
func isLoopback(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return host == "127.0.0.1" || host == "::1" || host == "[::1]" || strings.EqualFold(host, "localhost")
}
