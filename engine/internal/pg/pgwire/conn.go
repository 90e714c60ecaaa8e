package pgwire

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// conn is a connection of a client.
type conn struct {
	stream
	*server.Conn
	server     *Server
	raw        net.Conn // the socket below TLS
	token      string
	key        pgproto3.BackendKeyData
	cancel     atomic.Pointer[context.CancelCauseFunc] // cancels the running statement
	unanswered atomic.Pointer[chan struct{}]           // set by a statement, and closed by ReadyForQuery

	reported   map[string]string // the settings that the client knows
	reportedAt statement.SettingsVersion
	statements map[string]*prepared
	portals    map[string]*portal
	at         place                // the statement that an error is about
	failed     bool                 // a message has failed since the last Sync
	checkpoint statement.Checkpoint // the settings before the transaction
	batch
}

// place is a statement in the text that the client has sent.
type place struct {
	script string
	syntax.Part
}

// tail returns the place of text, with which the statement ends.
func (p place) tail(text string) place {
	return place{p.script, syntax.Part{Text: text, Offset: p.Offset + len(p.Text) - len(text)}}
}

func newConn(s *Server, raw net.Conn) *conn {
	c := &conn{
		stream: stream{net: raw, limit: maxLoginMessage, watched: make(chan struct{}, 1)},
		Conn:   s.Server.NewConn(raw.RemoteAddr().String(), func() { raw.Close() }),
		server: s, raw: raw, reported: map[string]string{}, statements: map[string]*prepared{}, portals: map[string]*portal{},
	}
	c.ctx, c.end = context.WithCancelCause(s.ctx)
	c.budget = c.Memory
	c.NewTransaction("")
	return c
}

// serve logs the client in, and answers its messages. It returns why the connection has ended.
func (c *conn) serve() error {
	if err := c.login(); err != nil {
		return err
	}
	listed := &statement.Connection{Session: &c.Session, Cancel: c.cancelStatement, Terminate: c.terminate}
	defer c.server.Server.Core.AddConnection(listed)()
	c.limit, c.in = maxMessage, bufio.NewReaderSize(c.in, bufferBytes/4)
	c.watcher, c.watching = time.AfterFunc(watchAfter, c.watch), true
	for c.ready(); c.ctx.Err() == nil; {
		kind, m, err := c.receive()
		switch {
		case kind == 'X':
			return io.EOF
		case c.failed && kind != 'S', kind == 'd', kind == 'c', kind == 'f': // the last three are left of a failed COPY
			continue
		case kind == 'Q', kind == 'F':
			if err := c.settle(false); err != nil { // the client takes this message as skipped
				c.fail(err)
				continue
			}
		}
		if err == nil {
			err = c.handle(m)
		}
		if err == nil {
			err = c.flushIfFull()
		}
		if err != nil {
			c.fail(err)
		}
		if kind == 'Q' || kind == 'S' || kind == 'F' {
			c.ready()
		}
	}
	return nil
}

// cancelStatement ends the running statement, if there is one. Any goroutine may call it.
func (c *conn) cancelStatement() {
	if cancel := c.cancel.Load(); cancel != nil {
		(*cancel)(errCanceled)
	}
}

// terminate ends the connection. Any goroutine may call it.
func (c *conn) terminate() {
	c.end(errorf(sqlstate.AdminShutdown, "the connection was ended by pg_terminate_backend"))
	c.raw.SetReadDeadline(time.Now())
}

func (c *conn) handle(m pgproto3.FrontendMessage) error {
	switch m := m.(type) {
	case *pgproto3.Query:
		return c.query(m.String)
	case *pgproto3.Parse:
		return c.parse(m)
	case *pgproto3.Bind:
		return c.bind(m)
	case *pgproto3.Describe:
		return c.describe(m)
	case *pgproto3.Execute:
		p, err := c.portal(m.Portal)
		if err != nil {
			return err
		}
		return c.execute(p, int64(int32(m.MaxRows)), c.syncFollows)
	case *pgproto3.Close:
		return c.closeObject(m)
	case *pgproto3.Flush:
		return c.answer()
	case *pgproto3.FunctionCall:
		return errorf(sqlstate.FeatureNotSupported,
			"calls of functions by their OID, as for large objects, are not supported")
	}
	return nil
}

// closeObject closes a prepared statement or a portal.
func (c *conn) closeObject(m *pgproto3.Close) error {
	// If a waiting INSERT fails, the client takes this message as skipped. Only the portal of that
	// INSERT is gone either way.
	if n := len(c.inserts); n > 0 && (m.ObjectType == 'S' || c.portals[m.Name] != c.inserts[n-1].portal) {
		if err := c.settle(c.syncFollows()); err != nil {
			return err
		}
	}
	if m.ObjectType == 'S' {
		c.deallocate(m.Name)
	} else {
		c.closePortal(m.Name)
	}
	c.send(&pgproto3.CloseComplete{})
	return nil
}

// answer sends the answers so far.
func (c *conn) answer() error {
	if err := c.settle(false); err != nil {
		return err
	}
	return c.flush()
}

func (c *conn) flushIfFull() error {
	if len(c.out) < bufferBytes+answerBytes*len(c.inserts) {
		return nil
	}
	return c.answer()
}

// admit calls f as a statement of the node, with the rights that the client has now. A
// CancelRequest ends its context.
func (c *conn) admit(bytes int, f func(context.Context) error) (err error) {
	if err := c.checkToken(); err != nil {
		c.end(c.LogFailure(c.at.Text, err))
		return c.lost(nil)
	}
	ctx, cancel := context.WithCancelCause(c.ctx)
	defer cancel(nil)
	c.cancel.Store(&cancel)
	ctx, end, err := c.AdmitQuery(ctx, bytes, func() string { return c.at.Text })
	err = c.LogFailure(c.at.Text, err)
	if sqlstate.Of(err) == sqlstate.InvalidAuthorization {
		c.end(err)
		return c.lost(nil)
	} else if err != nil {
		return err
	}
	defer func() { end(err) }()
	if c.unanswered.Load() == nil {
		c.unanswered.Store(new(make(chan struct{})))
	}
	return f(ctx)
}

// ready ends a simple query, or the messages up to a Sync.
func (c *conn) ready() {
	if c.ctx.Err() != nil {
		return
	}
	if err := c.commit(); err != nil {
		c.fail(err)
	}
	c.failed, c.at, c.batch = false, place{}, batch{}
	status := c.Tx.Status()
	if status == 'I' {
		c.afterCommit()
	}
	c.reportSettings()
	c.send(&pgproto3.ReadyForQuery{TxStatus: status})
	c.flush()
	c.answered()
}

// reportSettings tells the client of the settings that have changed.
func (c *conn) reportSettings() {
	version := c.SettingsVersion()
	if version == c.reportedAt {
		return
	}
	c.reportedAt = version
	for name, value := range c.Reported {
		if known, ok := c.reported[name]; !ok || known != value {
			c.reported[name] = value
			c.send(&pgproto3.ParameterStatus{Name: name, Value: clean(value)})
		}
	}
}

// answered ends the wait of Server.AwaitAnswers.
func (c *conn) answered() {
	if done := c.unanswered.Swap(nil); done != nil {
		close(*done)
	}
}

// fail sends an error. If the connection has ended, only an unknown outcome is worth that.
func (c *conn) fail(err error) {
	if c.ctx.Err() != nil && !errors.Is(err, cluster.ErrUnknownOutcome) {
		return
	}
	c.abort()
	r := c.response("ERROR", err)
	if readsCatalog(c.at.Text) { // tools write these, and seldom show the error
		c.server.Server.Core.Logger.Warn("a catalogue query failed", "error", r.Message, "statement", fmt.Sprintf("%.4000s", objstore.Redact(c.at.Text)))
	}
	c.failed = true
	if c.committed > 0 && c.server.Server.Core.Node.Clustered() {
		r.Detail = fmt.Sprintf("Without a majority, or beside an older node, the statements of a batch commit one by one: the changes of %d stay.", c.committed)
	}
	c.send(r)
	c.flush()
}

// readsCatalog reports whether a statement seems to read the catalogue.
func readsCatalog(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "pg_catalog") || strings.Contains(text, "information_schema") || strings.Contains(text, "from pg_")
}

// response returns the message for an error.
func (c *conn) response(severity string, err error) *pgproto3.ErrorResponse {
	r := &pgproto3.ErrorResponse{Severity: severity, SeverityUnlocalized: severity, Code: server.SQLState(err), Message: err.Error()}
	if e := (*syntax.Error)(nil); errors.As(err, &e) {
		r.Message, r.Hint = strings.Replace(r.Message, e.Error(), e.Msg, 1), clean(e.Hint)
		if e.Line > 0 && strings.HasSuffix(c.at.Text, e.Statement) {
			r.Position = int32(utf8.RuneCountInString(c.at.script[:c.at.Offset+len(c.at.Text)-len(e.Statement)+e.Pos]) + 1)
		}
	}
	r.Message = clean(r.Message)
	if err == errChanged {
		r.Routine = "RevalidateCachedQuery" // JDBC and asyncpg then prepare again
	}
	return r
}

// warn sends warnings as notices.
func (c *conn) warn(warnings []string) {
	for _, w := range warnings {
		c.send(&pgproto3.NoticeResponse{Severity: "WARNING", SeverityUnlocalized: "WARNING", Code: sqlstate.Warning, Message: clean(w)})
	}
}

// noteDatabase tells a client that has asked for another database that there is only one.
func (c *conn) noteDatabase(name string) {
	if name == "" || name == "eau2" {
		return
	}
	c.send(&pgproto3.NoticeResponse{
		Severity: "NOTICE", SeverityUnlocalized: "NOTICE", Code: sqlstate.SuccessfulCompletion,
		Message: clean("database " + name + " is another name for the only database, eau2: " +
			"all names have the same tables, so a DROP here drops for all"),
		Hint: "schemas keep tables apart",
	})
}

// passWarnings sends the warnings that r has got since the last call.
func (c *conn) passWarnings(r *statement.Result) {
	c.warn(r.TakeWarnings())
}

// clean returns a text that a message can hold.
func clean(text string) string {
	return strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", "\uFFFD"), "\uFFFD")
}

// errorf returns an error with an SQLSTATE.
func errorf(code, format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	return &syntax.Error{Pos: -1, Code: code, Msg: err.Error(), Err: errors.Unwrap(err)}
}

// close frees what the connection holds, and rolls its transaction back.
func (c *conn) close() {
	c.answered()
	c.pause()
	c.dropInserts()
	c.closePortals()
	c.deallocateAll()
	c.Memory.Shrink(c.reserved)
	c.Conn.Close()
}

// farewell tells the client why the connection ends.
func (c *conn) farewell() {
	if secure, ok := c.net.(*tls.Conn); ok {
		defer secure.Close() // libpq takes an end without close_notify for a failure
	}
	if err := context.Cause(c.ctx); err != io.EOF {
		c.send(c.response("FATAL", err))
	}
	if len(c.out) == 0 {
		return
	}
	c.net.SetDeadline(time.Now().Add(farewellTime))
	c.flush()
	// Closing with unread input could destroy the answer on its way.
	if half, ok := c.net.(interface{ CloseWrite() error }); ok && c.server.ctx.Err() == nil && half.CloseWrite() == nil {
		io.Copy(io.Discard, c.raw)
	}
}
