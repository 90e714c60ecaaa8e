package remote

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// Constants for the tests of package remote_test.
const (
	StatementBytes = statementBytes
	InFlightBytes  = inFlightBytes
	ParamBytes     = paramBytes
)

// Send sends a statement without parsing it.
func (c *Client) Send(ctx context.Context, text string) error {
	_, err := c.stream(ctx, query{Text: []byte(text)})
	return err
}

// QueryWithoutDigits runs a query as a client does that takes no digits beside the records.
func (c *Client) QueryWithoutDigits(ctx context.Context, text string) (*engine.Rows, error) {
	r, err := c.stream(ctx, query{Text: []byte(text)})
	if err != nil {
		return nil, err
	}
	return statement.Inside.Rows(r).(*engine.Rows), nil
}

func TestProgressOfAQueryReachesTheClient(t *testing.T) {
	var sent [][]byte
	got := make(chan struct{}, 1)
	ctx, stop := sendProgress(t.Context(), func(b []byte) error {
		sent = append(sent, b)
		got <- struct{}{}
		return nil
	})
	exec.ProgressOf(ctx)(exec.Progress{Statement: "SELECT", Rows: 7})
	<-got
	stop()
	var n note
	if err := cluster.Decode(sent[0], &n); err != nil || n.Progress == nil || n.Progress.Rows != 7 {
		t.Errorf("%s, %v", sent[0], err)
	}
}

// FuzzRequest runs arbitrary bytes as requests.
func FuzzRequest(f *testing.F) {
	f.Add(cluster.Encode(query{Text: []byte("SELECT ?"), Params: []param{{Type: column.String, Str: []byte("a")}}}))
	f.Add([]byte(`{"text":"U0VMRUNUIDE=","params":[{"type":9}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		q, st, params, _, err := parse(t.Context(), statement.NewSession(nil), b)
		if err != nil {
			return
		}
		again, _, params2, _, err := parse(t.Context(), statement.NewSession(nil), cluster.Encode(q))
		if err != nil || st == nil || string(again.Text) != string(q.Text) || len(params) != len(params2) {
			t.Errorf("%s: %v", b, err)
		}
	})
}

// Clients that never close their prepared statements cannot fill the node's memory.
func TestPreparedStatementsAreBounded(t *testing.T) {
	e, err := engine.Open(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	f := &flightSQL{service: &service{Server: server.New(statement.Inside.Core(e), server.Options{MaxStatements: 1, ClientMemory: 1 << 20})}}
	text := "SELECT '" + strings.Repeat("x", 60000) + "' AS x"
	prepare := func() (live [][]byte) {
		var last []byte
		for range 400 {
			r, err := f.CreatePreparedStatement(t.Context(), request(text))
			if err != nil {
				t.Fatal(err)
			}
			last, live = r.Handle, append(live, r.Handle)
			live = slices.DeleteFunc(live, func(h []byte) bool { _, err := f.statement(t.Context(), h); return err != nil })
			if len(live)*len(text) > 16<<20 || len(live) == 0 || !slices.Equal(live[len(live)-1], last) {
				t.Fatalf("%d statements stay, or not the last", len(live))
			}
		}
		return live
	}
	first := prepare()
	for _, h := range first {
		f.conn(t.Context()).Prepared.Remove(string(h))
		if _, err := f.statement(t.Context(), h); err == nil {
			t.Fatal("a closed statement stays")
		}
	}
	if second := prepare(); len(second) != len(first) {
		t.Errorf("%d statements fit at first, and %d after those were closed", len(first), len(second))
	}
}

// request is a request to prepare a statement.
type request string

func (r request) GetQuery() string         { return string(r) }
func (r request) GetTransactionId() []byte { return nil }
