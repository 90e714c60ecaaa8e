package remote

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqltext"
)

// ConnectOptions says how to connect. The zero value connects without TLS.
type ConnectOptions struct {
	TLS   *tls.Config // see ClientTLS; nil connects without TLS
	Token string
	// TokenFile is a file whose first token takes the place of Token; see ServeOptions.TokenFile.
	TokenFile string
	// User and Password log in as a role, in place of a token. That needs TLS or loopback.
	User, Password string

	Dial func(ctx context.Context, addr string) (net.Conn, error) // nil connects over TCP

	Logger *slog.Logger // gets each warning of a statement, DataFrame or Load; nil logs nothing
}

// ServerTLS returns the TLS configuration of a node, from the files with its certificate and key.
// If caFile is not "", it holds the authority for the certificates of all nodes.
func ServerTLS(certFile, keyFile, caFile string) (*tls.Config, error) {
	return wire.ServerTLS(certFile, keyFile, caFile)
}

// ClientTLS returns the TLS configuration of a client. caFile holds the authority for the
// certificates of the nodes; "" means the authorities of the system.
func ClientTLS(caFile string) (*tls.Config, error) { return wire.ClientTLS(caFile) }

// ErrUnavailable means that a node does not answer, or that the connection to it broke.
var ErrUnavailable = wire.ErrUnavailable

var _ engine.DB = (*Client)(nil)

func init() {
	statement.Remote.Unavailable = ErrUnavailable
	statement.Remote.Connect = func(ctx context.Context, nodes string, with statement.Credentials) (any, error) {
		o := ConnectOptions{TokenFile: with.TokenFile, User: with.User, Password: with.Password}
		if with.CAFile != "" {
			var err error
			if o.TLS, err = ClientTLS(with.CAFile); err != nil {
				return nil, err
			}
		}
		return Connect(ctx, nodes, o)
	}
	statement.Remote.Fork = func(ctx context.Context, client any) (any, error) {
		if c, ok := client.(*Client); ok {
			return c.fork(ctx)
		}
		return nil, nil
	}
	statement.Remote.Destination = destinationOf
}

// Client uses an engine in another process. Any number of goroutines may use it. Its statements do
// the same as those of an Engine, but the files in them are files of the client: LOAD and
// SELECT … FROM 'file.sor' send them, and COPY writes them.
type Client struct {
	conn    *wire.Conn
	session *statement.Session // has the settings; SET runs here, not on the node
	addr    string             // the address of the node that has answered
	options ConnectOptions
	closed  atomic.Bool
	paths   sync.Map // see notePaths; a []string by the name of a variable

	mu        sync.Mutex
	functions []engine.FunctionInfo // the node's functions; nil before the first call
}

// Connect connects to a node at addr, HOST:PORT. addr may list several nodes, separated by commas.
// Connect tries them in this order until one answers, even with an error, and stays with that node.
// If none answers, the error names all of them.
func Connect(ctx context.Context, addr string, o ConnectOptions) (*Client, error) {
	if o.User == "" && o.Password != "" {
		return nil, errors.New("connect: a password needs a user")
	} else if o.User != "" && o.Token+o.TokenFile != "" {
		return nil, errors.New("connect: give a user or a token, not both")
	}
	if o.TokenFile != "" {
		var err error
		if o.Token, err = wire.ReadToken(o.TokenFile); err != nil {
			return nil, err
		}
	}
	addrs := strings.Split(addr, ",")
	var dialErrs error
	for i, a := range addrs {
		conn, err := dialShare(ctx, a, len(addrs)-i, o)
		if err == nil {
			return &Client{conn: conn, session: statement.NewSession(nil), addr: a, options: o}, nil
		}
		late := errors.Is(err, context.DeadlineExceeded) && i+1 < len(addrs)
		if ctx.Err() != nil || !errors.Is(err, wire.ErrUnavailable) && !errors.Is(err, ErrEnding) && !late {
			return nil, joinDialErrors(dialErrs, err)
		}
		if late {
			err = fmt.Errorf("node %s does not answer in time: %w", a, err)
		}
		dialErrs = joinDialErrors(dialErrs, err)
	}
	return nil, dialErrs
}

// fork returns a client with a private session. A node has one session for each connection.
func (c *Client) fork(ctx context.Context) (*Client, error) {
	if c == nil || c.conn == nil {
		return nil, errNoClient
	}
	if c.closed.Load() {
		return nil, engine.ErrClosed
	}
	own, err := Connect(ctx, c.addr, c.options)
	if err != nil {
		return nil, err
	}
	own.session = c.session.Fork()
	return own, nil
}

func joinDialErrors(dialErrs, err error) error {
	if dialErrs == nil {
		return err
	}
	return fmt.Errorf("%w; %w", dialErrs, err)
}

// dialTime is how long Connect waits for a node before it tries the next one, if the context has no
// deadline.
const dialTime = 5 * time.Second

// dialShare connects to a node. left is the number of nodes still to try, and each gets the same
// share of the time.
func dialShare(ctx context.Context, addr string, left int, o ConnectOptions) (*wire.Conn, error) {
	if left > 1 {
		share := dialTime
		if deadline, ok := ctx.Deadline(); ok {
			share = time.Until(deadline) / time.Duration(left)
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, share)
		defer cancel()
	}
	return wire.Dial(ctx, addr, o.transport())
}

// Close closes the connection, and ends the statements that use it.
func (c *Client) Close() error {
	if c.conn == nil {
		return nil
	}
	c.closed.Store(true)
	return c.conn.Close()
}

var errNoClient = errors.New("this Client is empty: make one with remote.Connect")

// Tables returns the tables of the node, ordered by name.
func (c *Client) Tables(ctx context.Context) (tables []engine.TableInfo, err error) {
	if c.conn == nil {
		return nil, statement.Inside.Error(errNoClient)
	}
	_, err = c.forward(ctx, nil, func(ctx context.Context, _ string) (*statement.Result, error) {
		return nil, c.call(ctx, nameTables, &tables)
	})
	return tables, statement.Inside.Error(err)
}

// Functions returns all functions, aggregates and operators of the node, ordered by class and name.
// It asks the node only once.
func (c *Client) Functions(ctx context.Context) ([]engine.FunctionInfo, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.functions != nil {
		return c.functions, nil
	}
	err := c.call(ctx, nameFunctions, &c.functions)
	return c.functions, err
}

// NodeDialect returns the dialect with which the node was started. That of a client is standard
// until it sets another. A node of release 0.11 or earlier returns an error.
func (c *Client) NodeDialect(ctx context.Context) (name string, err error) {
	err = c.call(ctx, nameDialect, &name)
	return name, err
}

func (c *Client) call(ctx context.Context, name string, reply any, request ...byte) error {
	if c.conn == nil {
		return statement.Inside.Error(errNoClient)
	}
	b, err := c.conn.Call(ctx, name, request)
	if err != nil {
		return statement.Inside.Error(c.refine(ctx, err, ""))
	}
	return cluster.Decode(b, reply)
}

// Query runs a statement on the node, as Engine.Query does on an Engine.
func (c *Client) Query(ctx context.Context, text string, args ...any) (*engine.Rows, error) {
	r, err := c.query(ctx, text, args)
	if err != nil {
		return nil, statement.Inside.Error(err)
	}
	r.LogWarnings(ctx, c.options.Logger)
	return statement.Inside.Rows(r).(*engine.Rows), nil
}

// QueryRow runs a query and returns its first row, for Scan.
func (c *Client) QueryRow(ctx context.Context, text string, args ...any) *engine.Row {
	return engine.FirstRow(c.Query(ctx, text, args...))
}

// Exec runs one statement and returns what it did. It reads and drops the rows of a query.
func (c *Client) Exec(ctx context.Context, text string, args ...any) (engine.Result, error) {
	return engine.Finish(c.Query(ctx, text, args...))
}

// Drop removes a table. If there is none, errors.Is finds engine.ErrNoTable.
func (c *Client) Drop(ctx context.Context, name string) error {
	_, err := c.Exec(ctx, "DROP TABLE "+sqltext.QuoteName(name))
	return err
}

// Load sends a SoR file to the node, which makes a table from it. The file may be a .gz or .zst,
// and "-" is standard input. With o.FromAll, the nodes read the file themselves: see
// engine.LoadOptions.
func (c *Client) Load(ctx context.Context, name, path string, o engine.LoadOptions) (*engine.LoadReport, error) {
	text, err := loadText(name, path, o)
	if err != nil {
		return nil, err
	}
	rows, err := c.Query(ctx, text)
	if err != nil {
		return nil, err
	}
	return rows.Report(), rows.Close()
}

func (c *Client) query(ctx context.Context, text string, args []any) (*statement.Result, error) {
	if c.conn == nil {
		return nil, errNoClient
	}
	as, err := statement.Args(args)
	if err != nil {
		return nil, err
	}
	q, err := c.newQuery(ctx, text)
	if err != nil {
		return nil, err
	}
	if err := q.addSources(as); err != nil {
		return nil, err
	}
	if q.Params, err = encodeParams(as); err != nil {
		return nil, err
	}
	st, _, err := statement.Parse(ctx, nil, q.session.Settings().Dialect, text, as)
	if err == nil {
		err = statement.CheckReadOnly(ctx, st)
	} else if !statement.IsReadOnly(ctx) {
		err = nil // the node reports errors of the statement
	}
	if err != nil {
		return nil, err
	}
	set, isSet := st.(*syntax.Set)
	if !isSet && (dependsOnRoles(st) || isOfNode(st, q)) {
		return c.submit(ctx, st, q)
	} else if isSet && (set.Uses.Name != "" || dependsOnRoles(st)) { // only the node knows its schemas and roles
		checked, err := c.submit(ctx, st, q)
		if err != nil {
			return nil, err
		}
		r, err := q.session.Set(st)
		if err == nil {
			r.Warnings = append(r.Warnings, checked.Warnings...)
		}
		return r, err
	}
	if r, err := q.session.Set(st); r != nil || err != nil {
		return r, err
	}
	return c.submit(ctx, st, q)
}

// isOfNode reports whether st shows a setting that q leaves to the node.
func isOfNode(st syntax.Statement, q query) bool {
	show, ok := st.(*syntax.ShowSetting)
	return ok && q.Strict == nil && (show.Name == "strict" || show.Name == "constraints")
}

// newQuery returns a statement with the settings of the session.
func (c *Client) newQuery(ctx context.Context, text string) (q query, err error) {
	_, session := c.session.Detach(ctx)
	settings := session.Settings()
	dialect := settings.Dialect
	q = query{Text: []byte(text), Progress: exec.WantsProgress(ctx), MySQL: dialect == syntax.MySQL,
		Constraints: settings.Constraints, Digits: true}
	q.session, q.Private = session, session.Private
	q.SearchPath, q.ReadOnly = settings.SearchPath, statement.IsReadOnly(ctx)
	q.History, q.Caps, q.LockTimeout = settings.History, session.CapSettings(), session.LockTimeout()
	if strict := settings.Strict; strict || session.Changed("strict") {
		q.Strict = &strict
	}
	switch dialect {
	case syntax.Standard, syntax.MySQL:
	case syntax.Postgres:
		q.Postgres = q.Text
	default:
		q.Dialect = dialect.String()
	}
	if settings.Zone() != "UTC" {
		q.Postgres, q.Dialect = nil, dialect.String()+zoneMark+settings.TimeZone
	}
	q.Variables, err = encodeParams(settings.Variables)
	return q, err
}

// submit runs a statement on the node.
func (c *Client) submit(ctx context.Context, st syntax.Statement, q query) (*statement.Result, error) {
	return c.forward(ctx, st, func(ctx context.Context, suffix string) (*statement.Result, error) {
		q.suffix = suffix
		return c.runWithFiles(ctx, syntax.WithHome(st), q)
	})
}

// run runs a statement that needs the node. st is nil if the client cannot parse it.
func (c *Client) run(ctx context.Context, st syntax.Statement, q query) (*statement.Result, error) {
	switch st := st.(type) {
	case *syntax.Load:
		if st.FromNode {
			break // the file is on the node
		} else if st.ReadsEachFile() {
			return c.loadEach(ctx, st, q)
		}
		return c.load(ctx, st, q)
	case *syntax.SetVariable: // the client keeps it, so that it outlasts a connection
		q.Text = []byte(st.Query.Text())
		rows, err := c.stream(ctx, q)
		if err != nil {
			return nil, err
		}
		c.notePaths(ctx, st)
		return c.session.SetVariable(st.Name, rows)
	case *syntax.Copy:
		return c.copyTo(ctx, st, q)
	case *syntax.RestoreBackup:
		return c.restore(ctx, st, q)
	case syntax.BackupStatement:
		return c.backup(ctx, st, q)
	}
	return c.stream(ctx, q)
}

// refine returns an error of the connection in the user's words. If the node sent an Error, the
// result wraps the node's cause.
func (c *Client) refine(ctx context.Context, err error, text string) error {
	var e *syntax.Error
	switch {
	case errors.Is(err, wire.ErrClosed):
		err = distribute.ErrClosed
	case errors.As(err, &e) && e.Statement == "" && text != "" && e.Pos >= 0:
		err = syntax.NewError(text, e.Pos, e.Msg, e.Hint, err)
	case e != nil:
		own := *e
		own.Err = err
		err = &own
	}
	return statement.Refine(ctx, err)
}

// stream runs a statement. It returns when the columns are known, or when the statement has ended.
func (c *Client) stream(ctx context.Context, q query) (*statement.Result, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	in, err := c.conn.Stream(ctx, nameQuery+q.suffix, cluster.Encode(q))
	if err != nil {
		cancel(nil)
		return nil, c.refine(ctx, err, string(q.Text))
	}
	r := &statement.Result{Refine: func(err error) error { return c.refine(ctx, err, string(q.Text)) }}
	s := &remoteBatches{ctx: ctx, cancel: cancel, in: in, rows: r, file: q.encoded, isCopy: q.isCopy}
	settings := cmp.Or(q.session, c.session).Settings()
	r.Typing = settings.Typing
	r.SetDialect(settings.Dialect)
	for r.Columns == nil && !s.done {
		if err := s.read(); err != nil {
			s.Close()
			return nil, sent(err, r.Refine(unexpectedEnd(err)))
		}
	}
	if s.done {
		s.Close()
		return r, nil
	}
	r.Batches = s
	return r, nil
}

// sent returns the refined error of a statement that was sent, marked unless the node has answered.
func sent(err, refined error) error {
	if errors.As(err, new(*syntax.Error)) {
		return refined
	}
	return statement.Unanswered{Err: refined}
}

// unexpectedEnd returns ErrGarbled for a stream that ended too early, and other errors unchanged.
func unexpectedEnd(err error) error {
	if err == io.EOF {
		return cluster.ErrGarbled
	}
	return err
}

// remoteBatches receives the rows of a statement from a node.
type remoteBatches struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	in     *wire.Receiver
	rows   *statement.Result // gets the columns and the outcome
	record arrow.RecordBatch
	digits [][]string // see note.Digits
	at     int        // number of rows of record already returned
	done   bool
	file   *statement.EncodedFile // gets the blocks; may be nil
	isCopy bool                   // the rows go into a file
}

// Next returns the next batch.
func (s *remoteBatches) Next() (*vector.Batch, error) {
	for s.record == nil || s.at >= int(s.record.NumRows()) {
		if s.done {
			return nil, io.EOF
		}
		if err := s.read(); err != nil {
			return nil, unexpectedEnd(err)
		}
	}
	lo := s.at
	s.at = min(lo+vector.Size, int(s.record.NumRows()))
	return batchOf(s.record, s.digits, lo, s.at), nil
}

// read receives the next message.
func (s *remoteBatches) read() error {
	m, err := s.in.Next()
	if err != nil {
		return err
	}
	if m.Schema != nil {
		if s.rows.Columns != nil {
			return cluster.ErrGarbled
		}
		if s.rows.Columns, err = fieldsOf(m.Schema); err != nil {
			return err
		}
	}
	if m.Record != nil {
		s.record, s.digits, s.at = m.Record, nil, 0
	}
	if len(m.Block) > 0 && s.file != nil {
		return s.file.Append(m.Block)
	}
	if len(m.Metadata) == 0 {
		return nil
	}
	var n note
	if err := cluster.Decode(m.Metadata, &n); err != nil {
		return err
	}
	if n.Reset && s.file != nil {
		return s.file.Reset()
	}
	if n.Digits != nil {
		if !areDigitsOf(m.Record, n.Digits) {
			return cluster.ErrGarbled
		}
		s.digits = n.Digits
	}
	if n.Progress != nil {
		exec.ProgressOf(s.ctx)(*n.Progress)
	}
	if n.Outcome != nil {
		n.Outcome.apply(s.rows)
		if s.isCopy {
			s.rows.DeclareWide(n.Outcome.Wide)
		}
	}
	s.done = n.Done
	return nil
}

// Close ends the statement.
func (s *remoteBatches) Close() error {
	s.cancel(context.Canceled)
	s.in.Close()
	return nil
}
