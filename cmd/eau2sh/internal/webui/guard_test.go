package webui

import (
	"context"
	"encoding/json"
	"io/fs"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var guarded = strings.Fields("session tables columns complete history cluster kill query profile download upload")

// change is a request that would leave a trace.
var change = queryRequest{SQL: "CREATE TABLE trace (x INT)"}

func (p *page) wantStatus(what string, r *http.Request, status int) {
	p.t.Helper()
	if response, body := p.do(r); response.StatusCode != status {
		p.t.Errorf("%s: %s: %s, want status %d", what, response.Status, body, status)
	}
}

func (p *page) wantNoTrace() {
	p.t.Helper()
	if rows := p.run("SHOW TABLES").Rows; len(rows) > 0 {
		p.t.Errorf("a refused statement has run: %v", rows)
	}
}

func TestListensOnLoopbackOnly(t *testing.T) {
	p := newPage(t, nil)
	if addr := p.server.listener.Addr().(*net.TCPAddr); !addr.IP.IsLoopback() {
		t.Errorf("listens on %v", addr)
	}
	o := p.server.o
	o.Port = p.server.listener.Addr().(*net.TCPAddr).Port
	if _, err := Listen(o); err == nil {
		t.Error("shares a port")
	}
}

func TestEveryCallNeedsTheToken(t *testing.T) {
	p := newPage(t, nil)
	_, code, _ := strings.Cut(p.server.Link(), "#code=")
	for _, name := range guarded {
		for _, header := range []string{"", "Bearer ", "Bearer null", p.token, "Bearer " + p.token[1:], "Bearer " + code} {
			r := p.request(name+"?token="+p.token, change)
			r.Header.Set("Authorization", header)
			r.AddCookie(&http.Cookie{Name: "token", Value: p.token})
			p.wantStatus(name+" with "+header, r, http.StatusUnauthorized)
		}
	}
	p.wantNoTrace()
}

func TestALinkWorksOnce(t *testing.T) {
	links := make(chan string, 2)
	p := newPage(t, func(o *Options) { o.NextLink = func(link string) { links <- link } })
	for _, link := range []string{<-links, p.server.BrowserLink()} {
		base, code, _ := strings.Cut(link, "#code=")
		if base != p.base || len(code) < 26 || code == p.token {
			t.Fatalf("the link is %s", link)
		}
		p.wantStatus("first use", p.request("login", map[string]string{"code": code}), http.StatusOK)
		p.wantStatus("second use", p.request("login", map[string]string{"code": code}), http.StatusUnauthorized)
	}
	for _, code := range []string{"", "x", p.token} {
		p.wantStatus("code "+code, p.request("login", map[string]string{"code": code}), http.StatusUnauthorized)
	}
}

func TestTheLinkForTheBrowserExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard("127.0.0.1:1", nil)
		_, seen, _ := strings.Cut(g.browserLink(), "#code=")
		_, printed, _ := strings.Cut(g.link(), "#code=")
		time.Sleep(browserLinkTime)
		if _, err := g.login(t.Context(), struct{ Code string }{seen}); err == nil {
			t.Error("the code in the browser's arguments is still valid")
		}
		if _, err := g.login(t.Context(), struct{ Code string }{printed}); err != nil {
			t.Errorf("the printed code: %v", err)
		}
	})
}

func TestOtherHostsAreRefused(t *testing.T) {
	p := newPage(t, nil)
	for _, host := range []string{"example.com", "example.com:80", "127.0.0.1.example.com", "localhost.example.com:1", "0.0.0.0", "127.0.0.2", "localhost."} {
		for _, r := range []*http.Request{p.get(""), p.get("download/x"), p.request("login", nothing{}), p.request("query", change)} {
			r.Host = host
			p.wantStatus(host+r.URL.Path, r, http.StatusForbidden)
		}
	}
	p.wantNoTrace()
	for _, host := range []string{"127.0.0.1", "127.0.0.1:8080", "[::1]", "[::1]:8080", "localhost", "LocalHost:8080"} {
		r := p.request("tables", nothing{})
		r.Host = host
		p.wantStatus(host, r, http.StatusOK)
	}
}

func TestOtherSitesAreRefused(t *testing.T) {
	p := newPage(t, nil)
	for _, name := range append(guarded, "login") {
		for _, site := range []string{"cross-site", "same-site", ""} { // older browsers send only Origin
			r := p.request(name, change)
			r.Header.Set("Sec-Fetch-Site", site)
			r.Header.Set("Origin", "http://127.0.0.1:1")
			p.wantStatus(name+" from "+site, r, http.StatusForbidden)
		}
	}
	for _, kind := range []string{"", "text/plain", "application/x-www-form-urlencoded", "multipart/form-data"} {
		for _, name := range []string{"query", "upload"} {
			r := p.request(name, change)
			r.Header.Set("Content-Type", kind)
			p.wantStatus(name+" as "+kind, r, http.StatusUnsupportedMediaType)
		}
	}
	for _, method := range []string{"GET", "OPTIONS", "PUT"} {
		r := p.request("query", change)
		r.Method = method
		p.wantStatus(method, r, http.StatusMethodNotAllowed)
	}
	p.wantNoTrace()
}

func TestHeadersOfAllResponses(t *testing.T) {
	p := newPage(t, nil)
	preflight, rebound := p.request("query", change), p.get("")
	preflight.Method, rebound.Host = "OPTIONS", "example.com"
	preflight.Header.Set("Origin", "http://example.com")
	for _, r := range []*http.Request{
		p.get(""), p.get("main.js"), p.get("missing"), p.get("a/b"), p.get("download/x"), preflight, rebound,
		p.request("login", nothing{}), p.request("tables", nothing{}), p.request("query", queryRequest{SQL: "SELECT 1"}),
	} {
		response, _ := p.do(r)
		for name, want := range map[string]string{
			"Content-Security-Policy": "default-src 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
			"X-Content-Type-Options":  "nosniff", "Referrer-Policy": "no-referrer", "Cache-Control": "no-store",
		} {
			if got := response.Header.Get(name); got != want {
				t.Errorf("%s: %s is %q", r.URL.Path, name, got)
			}
		}
		for name := range response.Header {
			if name == "Set-Cookie" || strings.HasPrefix(name, "Access-Control-") {
				t.Errorf("%s has %s", r.URL.Path, name)
			}
		}
	}
}

func TestFilesNeedNothingElse(t *testing.T) {
	p := newPage(t, nil)
	forbidden := regexp.MustCompile(`innerHTML|outerHTML|insertAdjacentHTML|\beval\(|document\.cookie|https?://\S*`)
	files, _ := fs.ReadDir(static, "static")
	for _, f := range files {
		response, text := p.do(p.get(f.Name()))
		if kind := response.Header.Get("Content-Type"); response.StatusCode != http.StatusOK || !strings.Contains(kind, "/") {
			t.Errorf("%s: %s, %q", f.Name(), response.Status, kind)
		}
		for _, found := range forbidden.FindAllString(text, -1) {
			if !strings.HasPrefix(found, "http://www.w3.org/2000/svg") { // a name, not an address
				t.Errorf("%s has %s", f.Name(), found)
			}
		}
	}
	if len(files) == 0 {
		t.Error("the page has no files")
	}
	for _, path := range []string{"..%2fserver.go", "%2e%2e%2fdoc.go", "static"} {
		p.wantStatus(path, p.get(path), http.StatusNotFound)
	}
}

func TestRequestsAreBounded(t *testing.T) {
	p := newPage(t, nil)
	p.wantStatus("a long script", p.request("query", queryRequest{SQL: change.SQL + strings.Repeat(" ", maxRequestSize)}), http.StatusRequestEntityTooLarge)
	p.wantStatus("other JSON", p.request("query", []int{1}), http.StatusBadRequest)
	p.wantNoTrace()
	for range maxRequests {
		p.server.slots <- struct{}{}
	}
	p.wantStatus("one more request", p.request("tables", nothing{}), http.StatusTooManyRequests)
	for range maxRequests {
		<-p.server.slots
	}
}

func TestAClosedRequestCancelsItsStatement(t *testing.T) {
	p := newPage(t, nil)
	p.makeBig()
	for name, in := range map[string]any{
		"query":    queryRequest{SQL: endless + "; DROP TABLE big"},
		"profile":  profileRequest{SQL: endless},
		"download": downloadRequest{SQL: endless, Format: "csv"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var a answer
		p.readUntil(json.NewDecoder(p.open(p.request(name, in).WithContext(ctx)).Body), &a, func() bool { return a.Progress != nil })
		p.waitForStatements(1)
		cancel()
		p.waitForStatements(0)
	}
	p.run("SELECT COUNT(*) FROM big")
}

func TestTheEndOfTheServerCancelsStatements(t *testing.T) {
	p := newPage(t, nil)
	p.makeBig()
	var a answer
	p.readUntil(json.NewDecoder(p.open(p.request("query", queryRequest{SQL: endless})).Body), &a, func() bool { return a.Progress != nil })
	p.stop()
	if _, err := p.client.Do(p.get("")); err == nil {
		t.Error("the server still answers")
	}
}
