package sqltest

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"math"
	"net"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/driver"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

const brokenJSON = "{\"a\":1}\n{\"a\" 2}\n{\"a\":3}\n"

// heardText collects what a logger or a trace has been told.
type heardText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (h *heardText) Write(p []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.text.Write(p)
}

func (h *heardText) logger() *slog.Logger { return slog.New(slog.NewTextHandler(h, nil)) }

// expect checks how often h has a part, and empties it.
func (h *heardText) expect(t *testing.T, times int, part string) {
	t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if strings.Count(h.text.String(), part) != times {
		t.Errorf("want %d times %q in %q", times, part, &h.text)
	}
	h.text.Reset()
}

func TestEachWarningReachesTheLoggerAndTraceOnce(t *testing.T) {
	var logged, traced heardText
	trace := func(ctx context.Context, _ StatementInfo) (context.Context, func(StatementInfo)) {
		return ctx, func(s StatementInfo) { traced.Write([]byte(s.Warnings)) }
	}
	e, ctx := OpenEngine(t, Options{Logger: logged.logger(), Trace: trace}), t.Context()
	path, part := WriteFile(t, "b.jsonl", brokenJSON), "b.jsonl:2"
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		logged.expect(t, 1, part)
		traced.expect(t, 1, part)
	}
	check(Collect[int](e.Query(ctx, "FROM ?", path)))
	check(FromReader(e, strings.NewReader(brokenJSON), "b.jsonl").Save(ctx, "saved"))
	check(Collect[int](FromFile(e, path).Collect(ctx)))
	check(e.Load(ctx, "loaded", path, LoadOptions{}))
	conn := NewConn(e)
	defer conn.Close()
	check(conn.Exec(ctx, "COPY loaded FROM '"+path+"'"))
	connector, err := driver.OpenConnector(e, "")
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	check(nil, db.QueryRow("FROM ?", path).Scan(new(int)))

	check(e.Exec(ctx, "SUMMARIZE '"+path+"'"))
	writeWarningFile(t, path+".bad.jsonl", "{\"a\" 2}\n")
	if _, err := e.Exec(ctx, "LOAD '"+path+"*' INTO loaded WITH (append, once)"); err == nil {
		t.Error("a file without a good row was loaded")
	}
	check(nil, nil)

	part = "1 value"
	check(e.Exec(ctx, "SELECT CAST(a || 'x' AS INT) FROM saved WHERE a = 1"))
	w, err := e.Create(ctx, "floats", []Column{{Name: "x", Type: Float}})
	if err != nil {
		t.Fatal(err)
	}
	check(nil, errors.Join(w.Row(math.NaN()), w.Commit(ctx)))
	a, err := NewAppender[float64](ctx, e, "floats")
	if err != nil || a.Append(math.NaN()) != nil {
		t.Fatal(err)
	}
	check(a.Commit(ctx))
}

func TestAClientLogsItsWarningsAndTheNodeDoesNot(t *testing.T) {
	var ofNode, ofClient heardText
	e := OpenEngine(t, Options{Logger: ofNode.logger()})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() { Serve(t.Context(), e, l, ServeOptions{}) })
	t.Cleanup(serving.Wait)
	c, err := Connect(t.Context(), l.Addr().String(), ConnectOptions{Logger: ofClient.logger()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for name, text := range map[string]string{"b.jsonl": brokenJSON, "b.csv": "a,b\n1,inf\n2,3\n"} {
		if _, err := Finish(FromReader(c, strings.NewReader(text), name).Collect(t.Context())); err != nil {
			t.Fatal(err)
		}
		ofClient.expect(t, 1, name+":2")
		ofNode.expect(t, 0, name)
	}
}

func TestAnOptionOfADataFrameMakesALossAnError(t *testing.T) {
	e, ctx := OpenEngine(t, Options{Dialect: "duckdb"}), t.Context()
	for _, q := range []Querier{e, ServeTo(t, e, ServeOptions{})} {
		json := FromReader(q, strings.NewReader(brokenJSON), "b.jsonl")
		csv := FromFile(q, WriteFile(t, "b.csv", "a,b\n1,x\n2,3\n"), "first").Option("types", "b INT")
		sor := FromReader(q, strings.NewReader("<5>\n<6\n<7>\n"), "b.sor")
		for d, option := range map[*DataFrame]string{json: "on_error", csv: "on_mismatch", sor: "on_error"} {
			if _, err := Finish(d.Option(option, "fail").Collect(ctx)); err == nil || !strings.Contains(err.Error(), "line 2") {
				t.Errorf("%s: %v", option, err)
			}
			if done, err := Finish(d.Option(option, "skip").Collect(ctx)); done.Warnings == nil || err != nil {
				t.Errorf("%s = skip: %q, %v", option, done.Warnings, err)
			}
		}
		for want, d := range map[string]*DataFrame{
			"unknown option": json.Option("a) --", "b"), "must directly follow": json.Limit(1).Option("on_error", "fail"),
		} {
			if _, err := Finish(d.Collect(ctx)); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	}
}
