package remote

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/pg/pgwire"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/system/asynclog"
)

// ServeOptions says who may use an engine over the network, and how much of it. The zero value
// serves everybody on loopback. If there are tokens, a client needs one even if it has a
// certificate.
type ServeOptions struct {
	TLS      *tls.Config // see ServerTLS; nil serves without TLS
	Token    string      // the secret of clients; "" lets everybody in, unless there is a TokenFile
	Insecure bool        // allow an address other than loopback without TLS or without a token

	// TokenFile is a file with the tokens of clients, one on each line. The lines TOKEN and write
	// TOKEN allow every statement, and read TOKEN allows only statements that change nothing. Lines
	// that begin with # are comments. The file is read again when it has changed.
	TokenFile string

	// Files are directories of this machine. The node reads only files below them for statements of
	// clients with from_node=true or from_all=true, and for other nodes that load or query a file
	// together with it. Without any, it reads none. A relative path is looked up in each directory
	// in turn. Links work if they are relative and stay in the directory.
	Files []string

	// Postgres is a second listener, for clients of PostgreSQL's protocol. It may be nil. Their
	// password is a user's or a token, and the other options hold for them. The server closes it.
	Postgres net.Listener

	// QueryLog gets a line of JSON for each statement, login and refusal. It may be nil. Each line
	// is one Write, and one runs at a time. Statements wait for it, and ignore its errors.
	QueryLog io.Writer

	MaxStatements int           // most that run at the same time, of all clients; 0 means 256
	ClientMemory  int64         // bytes for the statements of a client; 0 means 3/4 of Options.Memory
	Grace         time.Duration // time for statements to continue when the server ends
	Ready         func()        // called before the first client is let in; may be nil
	Logger        *slog.Logger  // nil means the logger of the engine
	Stats         *ServeStats   // counts what the server does; may be nil
}

// ErrTooMany means that a node already runs as many statements as it may.
var ErrTooMany = server.ErrTooMany

// ErrStarting means that a node has not met the other nodes of its cluster for some seconds, so it
// does not know their tables yet.
var ErrStarting = server.ErrStarting

// ErrEnding means that a node is about to leave its cluster, so it runs no more statements.
var ErrEnding = server.ErrEnding

// ServeStats counts what a server does. Any goroutine may read it at any time.
type ServeStats struct {
	Statements atomic.Int64 // started
	Failed     atomic.Int64 // ended with an error, or cancelled
	Running    atomic.Int64 // running now
	Clients    atomic.Int64 // the clients with running statements
	Rows       atomic.Int64 // sent
	RowBytes   atomic.Int64 // bytes of the rows sent
	LoadBytes  atomic.Int64 // bytes of files received

	FailedLogins  atomic.Int64 // counts tokens and passwords, in all protocols
	Backups       atomic.Int64 // the backups that clients have reported as complete
	FailedBackups atomic.Int64 // the backups that clients have reported as failed
	LastBackup    atomic.Int64 // the Unix time in seconds of the last of Backups, or 0
}

// Serve lets clients use the engine over l until ctx ends. Then it gives running statements o.Grace
// to end, closes all connections and l, and returns nil. Clients come from Connect, or use Arrow
// Flight SQL.
func Serve(ctx context.Context, e *engine.Engine, l net.Listener, o ServeOptions) error {
	if o.Postgres != nil {
		defer o.Postgres.Close()
	}
	if l == nil {
		return errors.New("serve: there is no listener")
	}
	core := statement.Inside.Core(e)
	if core == nil {
		l.Close()
		return errors.New("serve: this Engine is empty: make one with engine.Open")
	}
	if o.Logger == nil {
		o.Logger = core.Logger
	}
	log, flush := asynclog.Start(o.Logger)
	defer flush()
	o.Logger = log
	files, err := input.NewFolders(o.Files)
	if err != nil {
		l.Close()
		return err
	}
	s, err := wire.New(wire.Options{Listener: l, TLS: o.TLS, Token: o.Token, TokenFile: o.TokenFile, Insecure: o.Insecure, Logger: o.Logger})
	if err != nil {
		l.Close()
		return err
	}
	sv := register(core, s, o, files, nil)
	defer sv.feeding.Wait()
	if err := sv.servePostgres(o); err != nil {
		s.Close()
		l.Close()
		return err
	}
	defer sv.postgres.Close()
	if o.Ready != nil {
		o.Ready()
	}
	served := make(chan error, 1)
	go func() { served <- s.Serve() }()
	select {
	case err := <-served:
		s.Close()
		return err
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.Background(), o.Grace)
	defer cancel()
	var draining sync.WaitGroup
	if sv.postgres != nil {
		draining.Go(func() { sv.drain(grace) })
	}
	s.Shutdown(grace)
	draining.Wait()
	return <-served
}

// register makes s answer the requests of clients, once ready is closed if it is not nil. After s
// has been closed, wait for feeding.
func register(core *statement.Core, s *wire.Server, o ServeOptions, files input.Folders, ready <-chan struct{}) *service {
	sv := &service{transport: s, encrypted: o.TLS != nil, Server: server.New(core, server.Options{
		MaxStatements: o.MaxStatements, ClientMemory: o.ClientMemory, Folders: files, Stats: (*server.Stats)(o.Stats), Ready: ready,
		QueryLog: o.QueryLog, NoTokens: s.RightOf("") != wire.RightNone,
	})}
	for _, suffix := range []string{"", inTransaction} {
		s.HandleStream(nameQuery+suffix, sv.query)
		s.HandlePut(nameLoad+suffix, sv.load)
		s.HandlePut(nameLoadEach+suffix, sv.loadEach)
		s.HandlePut(nameAppend+suffix, sv.appendRows)
		s.HandlePut(nameRestore+suffix, sv.restore)
	}
	s.HandleStream(nameStored, sv.stored)
	s.HandleStream(nameSnapshot, sv.snapshot)
	s.HandleCall(nameBackupEnd, sv.countBackup)
	s.HandlePut(nameFiles, sv.holdFiles)
	s.HandlePut(nameCreate, sv.create)
	s.HandleCall(nameTarget, sv.appendTarget)
	s.HandleCall(nameTables, sv.tables)
	s.HandleCall(nameFunctions, sv.functions)
	s.HandleCall(nameDialect, sv.dialect)
	s.HandleFlight(flightWithUsers{newFlightSQL(sv), sv}, flightStatus)
	return sv
}

// servePostgres begins to serve o.Postgres, unless it is nil.
func (s *service) servePostgres(o ServeOptions) error {
	if o.Postgres == nil {
		return nil
	} else if err := s.transport.CheckAddr(o.Postgres.Addr()); err != nil {
		return err
	}
	s.postgres = pgwire.Start(pgwire.Options{Server: s.Server, Listener: o.Postgres, Tokens: s.transport, TLS: o.TLS, MaxConns: s.transport.MaxConns() / 2})
	return nil
}

// service serves an engine over gRPC, in eau2's own protocol and in Flight SQL.
type service struct {
	*server.Server
	transport *wire.Server
	encrypted bool
	postgres  *pgwire.Server // may be nil
	feeding   sync.WaitGroup // goroutines that send Flight SQL results, or read uploaded files
	held      sync.Map       // the heldFiles, by their ids
}

// connKey is the key under which a connection stores the *server.Conn of its tokens.
type connKey struct{}

// conn returns a copy of the session of the connection that ctx comes from, with the rights and
// the transaction of this call. Each call has its own token.
func (s *service) conn(ctx context.Context) *server.Conn {
	var c server.Conn
	if session, isUser := ctx.Value(sessionKey{}).(*server.Conn); isUser {
		c = *session
	} else {
		c = s.tokenConn(ctx)
	}
	c.Defaults.Identity = identityOf(ctx)
	joinTransaction(ctx, &c)
	return &c
}

// tokenConn returns a copy of the session that the calls with tokens share.
func (s *service) tokenConn(ctx context.Context) server.Conn {
	state, caller := wire.Settings(ctx), wire.CallerOf(ctx)
	stored, known := state.Load(connKey{})
	if !known {
		stored, known = state.LoadOrStore(connKey{}, s.NewConn(caller.Addr, wire.Closer(ctx)))
	}
	c := *stored.(*server.Conn)
	if caller.Right >= wire.RightWrite {
		c.Principal = statement.WriteToken
	}
	if !known {
		wire.OnClose(ctx, stored.(*server.Conn).Close)
		s.LogLogin(caller.Addr, c.LoggedUser(), nil)
	}
	return c
}

// close refuses further statements, and waits for those that run until ctx ends.
func (s *service) close(ctx context.Context) {
	s.transport.Refuse(ErrEnding)
	s.drain(ctx)
	s.postgres.Close()
}

// drain waits for the running statements and their answers, until ctx ends.
func (s *service) drain(ctx context.Context) {
	s.Drain(ctx)
	s.postgres.AwaitAnswers(ctx)
}
