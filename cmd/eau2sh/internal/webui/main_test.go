package webui

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeShell has a history, and the least of everything else.
type fakeShell struct {
	mu      sync.Mutex
	history []string
}

func (*fakeShell) Complete(before, _ string) (string, []Candidate) {
	return before, make([]Candidate, 2*maxCandidates)
}
func (*fakeShell) Keywords() []string              { return nil }
func (*fakeShell) Arguments(string) []any          { return nil }
func (*fakeShell) QuoteName(name string) string    { return profile.Quote(name) }
func (*fakeShell) Volatile(string) bool            { return false }
func (*fakeShell) Advise(error) string             { return "" }
func (*fakeShell) Progress(engine.Progress) string { return "running" }
func (*fakeShell) Open(_ context.Context, path string) (string, string) {
	return path, "dropped"
}
func (*fakeShell) ChooseChart(*engine.Rows) (func(), func() Chart) {
	return func() {}, func() Chart { return Chart{} }
}

func (f *fakeShell) History() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.history
}

func (f *fakeShell) Remember(script string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.history = append(f.history, script)
}

// page is a tab that has logged in to a server of its own.
type page struct {
	t      testing.TB
	server *Server
	base   string
	token  string
	client *http.Client
	stop   func() // ends the server
}

// newPage starts a server on an engine in memory. change may be nil.
func newPage(t testing.TB, change func(*Options)) *page {
	t.Helper()
	e, err := engine.Open(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	o := Options{DB: e, Conn: engine.NewConn(e), Shell: &fakeShell{}, TempDir: t.TempDir(), Queries: filepath.Join(t.TempDir(), "queries")}
	if change != nil {
		change(&o)
	}
	s, err := Listen(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error)
	go func() { served <- s.Serve(ctx) }()
	p := &page{t: t, server: s, client: &http.Client{Transport: &http.Transport{}}}
	p.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
		p.client.CloseIdleConnections()
		o.Conn.Close()
		e.Close()
	})
	t.Cleanup(p.stop)
	var code string
	p.base, code, _ = strings.Cut(s.Link(), "#code=")
	var answer struct{ Token string }
	p.call("login", map[string]string{"code": code}, &answer)
	p.token = answer.Token
	return p
}

// request returns a request as the page makes it.
func (p *page) request(name string, in any) *http.Request {
	body, _ := json.Marshal(in)
	r, err := http.NewRequestWithContext(p.t.Context(), "POST", p.base+"api/"+name, bytes.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+p.token)
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	return r
}

// get returns a request for a path without the token.
func (p *page) get(path string) *http.Request {
	r, err := http.NewRequestWithContext(p.t.Context(), "GET", p.base+path, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	return r
}

// open sends a request. The test's end closes the response.
func (p *page) open(r *http.Request) *http.Response {
	p.t.Helper()
	response, err := p.client.Do(r)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { response.Body.Close() })
	return response
}

// do sends a request, and returns the whole response.
func (p *page) do(r *http.Request) (*http.Response, string) {
	p.t.Helper()
	response := p.open(r)
	body, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return response, string(body)
}

func (p *page) call(name string, in, out any) {
	p.t.Helper()
	response, body := p.do(p.request(name, in))
	if err := json.Unmarshal([]byte(body), out); err != nil || response.StatusCode != http.StatusOK {
		p.t.Fatalf("%s: %s: %s, %v", name, response.Status, body, err)
	}
}

// answer has the events of a stream: the last of each kind, and the rows of the last result.
type answer struct {
	Columns      []profile.Column
	Rows         [][]any
	Statement    struct{ From, To int }
	Outcome      outcome
	Statistics   profile.Statistics
	Distribution profile.Distribution
	Progress     *struct{ Text string }
	Warnings     []string
	Ticket       string
	Saved        struct{ Rows int64 }
	Error        *problem
	End          bool
}

// readUntil reads events until done says so.
func (p *page) readUntil(events *json.Decoder, a *answer, done func() bool) {
	p.t.Helper()
	for !done() {
		rows, columns := a.Rows, a.Columns
		a.Rows, a.Columns = nil, nil
		if err := events.Decode(a); err != nil {
			p.t.Fatalf("the stream breaks off after %+v: %v", a, err)
		}
		if a.Columns == nil {
			a.Rows, a.Columns = append(rows, a.Rows...), columns
		}
	}
}

func (a *answer) ended() bool { return a.End || a.Error != nil }

func (p *page) stream(name string, in any) *answer {
	p.t.Helper()
	var a answer
	p.readUntil(json.NewDecoder(p.open(p.request(name, in)).Body), &a, a.ended)
	return &a
}

func (p *page) try(script string) *answer {
	p.t.Helper()
	return p.stream("query", queryRequest{SQL: script})
}

// run runs a script that must succeed.
func (p *page) run(script string) *answer {
	p.t.Helper()
	a := p.try(script)
	if a.Error != nil {
		p.t.Fatalf("%s: %+v", script, a.Error)
	}
	return a
}

// endless is a query that reports progress, and does not end in the time of a test.
const endless = "SELECT COUNT(*) FROM big a, big b, big c WHERE a.n + b.n + c.n < 0"

// makeBig makes the table of endless.
func (p *page) makeBig() {
	p.run("CREATE TABLE big AS SELECT n FROM generate_series(1, 20000) AS g (n)")
}

// waitForStatements waits until that many statements run.
func (p *page) waitForStatements(n int) (queries []map[string]string) {
	for {
		var state struct{ Queries []map[string]string }
		p.call("cluster", nothing{}, &state)
		if len(state.Queries) == n {
			return state.Queries
		}
	}
}
