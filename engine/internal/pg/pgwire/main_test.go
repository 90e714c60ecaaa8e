package pgwire_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/nodetest"
)

func TestMain(m *testing.M) { nodetest.VerifyTestMain(m) }

// node is an engine that serves both ports on loopback.
type node struct {
	*engine.Engine
	addr, other string
	stop        func()
}

func listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return l
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newNode(t testing.TB) *node {
	return serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{})
}

func serve(t testing.TB, e *engine.Engine, o remote.ServeOptions) *node {
	t.Helper()
	other, served := listen(t), make(chan error, 1)
	o.Postgres = listen(t)
	ctx, cancel := context.WithCancel(context.Background())
	go func() { served <- remote.Serve(ctx, e, other, o) }()
	n := &node{e, o.Postgres.Addr().String(), other.Addr().String(), sync.OnceFunc(func() {
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})}
	t.Cleanup(n.stop)
	return n
}

func (n *node) url(password string) string {
	return fmt.Sprintf("postgres://anybody:%s@%s/anything?sslmode=disable", password, n.addr)
}

// connect returns a client that has run some statements.
func (n *node) connect(t testing.TB, password string, statements ...string) *pgx.Conn {
	t.Helper()
	c, err := pgx.Connect(t.Context(), n.url(password))
	must(t, err)
	t.Cleanup(func() { c.Close(context.Background()) })
	for _, st := range statements {
		_, err := c.Exec(t.Context(), st)
		must(t, err)
	}
	return c
}

// wantCode fails unless err has an SQLSTATE.
func wantCode(t testing.TB, err error, code string) *pgconn.PgError {
	t.Helper()
	var e *pgconn.PgError
	if !errors.As(err, &e) || e.Code != code {
		t.Fatalf("got %v, want the code %s", err, code)
	}
	return e
}

// client sends single messages.
type client struct {
	*pgproto3.Frontend
	net.Conn
	t    testing.TB
	last pgproto3.ErrorResponse
}

func dial(t testing.TB, addr string) *client {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	must(t, err)
	t.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(time.Minute))
	return &client{Frontend: pgproto3.NewFrontend(c, c), Conn: c, t: t}
}

var startup = &pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: map[string]string{"user": "u"}}

func (n *node) login(t testing.TB) *client {
	t.Helper()
	c := dial(t, n.addr)
	c.answers(startup)
	return c
}

// answers sends messages, and returns the answers up to ReadyForQuery or the end, in short.
func (c *client) answers(messages ...pgproto3.FrontendMessage) string {
	for _, m := range messages {
		c.Send(m)
	}
	c.Flush()
	var all []string
	for {
		m, err := c.Receive()
		if err != nil {
			return strings.Join(append(all, "end"), ", ")
		}
		text := strings.TrimPrefix(fmt.Sprintf("%T", m), "*pgproto3.")
		switch m := m.(type) {
		case *pgproto3.ReadyForQuery:
			return strings.Join(append(all, string(m.TxStatus)), ", ")
		case *pgproto3.ErrorResponse:
			c.last, text = *m, m.Severity+" "+m.Code
		case *pgproto3.CommandComplete:
			text = string(m.CommandTag)
		case *pgproto3.DataRow:
			text = fmt.Sprintf("%s", m.Values)
		case *pgproto3.ParameterStatus:
			text = m.Name + "=" + m.Value
		case *pgproto3.ParseComplete, *pgproto3.BindComplete, *pgproto3.RowDescription:
			continue
		}
		all = append(all, text)
	}
}

func (c *client) want(want string, messages ...pgproto3.FrontendMessage) {
	c.t.Helper()
	if got := c.answers(messages...); got != want {
		c.t.Fatalf("got  %s (%s)\nwant %s", got, c.last.Message, want)
	}
}

func (c *client) query(text, want string) {
	c.t.Helper()
	c.want(want, &pgproto3.Query{String: text})
}

// run returns the messages that run a statement once for each value, and then Sync.
func run(text string, values ...string) []pgproto3.FrontendMessage {
	all := []pgproto3.FrontendMessage{&pgproto3.Parse{Query: text}}
	if values == nil {
		all = append(all, &pgproto3.Bind{}, &pgproto3.Execute{})
	}
	for _, v := range values {
		all = append(all, &pgproto3.Bind{Parameters: [][]byte{[]byte(v)}}, &pgproto3.Execute{})
	}
	return append(all, &pgproto3.Sync{})
}

// then joins the messages of run into one batch.
func then(a, b []pgproto3.FrontendMessage) []pgproto3.FrontendMessage {
	return append(a[:len(a)-1], b...)
}
