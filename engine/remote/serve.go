package remote

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/asynclog"
)

// ServeOptions says who may use an engine over the network, and how much of it. The zero value
// serves everybody on loopback. If there are tokens, a client needs one even if it has a
// certificate.
type ServeOptions struct {
	TLS      *tls.Config // see ServerTLS; nil serves without TLS
	Token    string      // of clients; "" lets everybody in, unless there is a TokenFile
	Insecure bool        // allow an address other than loopback without TLS or without a token

	// TokenFile is a file with the tokens of clients, one on each line. The lines TOKEN and write
	// TOKEN allow every statement, and read TOKEN allows only statements that change nothing. Lines
	// that begin with # are comments. The file is read again when it has changed.
	TokenFile string

	// Files are folders of this machine. The node reads only files below them for LOAD … WITH
	// (from_node=true) and (from_all=true) of clients, and for other nodes that load a file
	// together with it. Without any, it reads none. A relative path is looked up in each folder in
	// turn. Links work if they are relative and stay in the folder.
	Files []string

	MaxStatements int           // most that run at the same time, of all clients; 0 means 256
	ClientMemory  int64         // bytes for the statements of a client; 0 means 3/4 of Options.Memory
	Grace         time.Duration // time for statements to continue when the server ends
	Ready         func()        // called before the first client is let in; may be nil
	Logger        *slog.Logger  // nil means the logger of the engine
	Stats         *ServeStats   // counts what the server does; may be nil
}

// ErrTooMany means that a node already runs as many statements as it may.
var ErrTooMany = errors.New("too many statements")

// ErrStarting means that a node has not met the other nodes of its cluster for some seconds, so it
// does not know their tables yet.
var ErrStarting = errors.New("the node is starting, and has not met the other nodes yet")

// ErrEnding means that a node is about to leave its cluster, so it runs no more statements.
var ErrEnding = errors.New("the node is ending; connect to another one")

// ServeStats counts what a server does. Any goroutine may read it at any time.
type ServeStats struct {
	Statements atomic.Int64 // started
	Failed     atomic.Int64 // ended with an error, or cancelled
	Running    atomic.Int64 // running now
	Clients    atomic.Int64 // with running statements now
	Rows       atomic.Int64 // sent
	RowBytes   atomic.Int64 // bytes of the rows sent
	LoadBytes  atomic.Int64 // bytes of files received
}

// Serve lets clients use the engine over l until ctx ends. Then it gives running statements o.Grace
// to end, closes all connections and l, and returns nil. Clients come from Connect, or use Arrow
// Flight SQL.
func Serve(ctx context.Context, e *engine.Engine, l net.Listener, o ServeOptions) error {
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
	files, err := load.NewFolders(o.Files)
	if err != nil {
		l.Close()
		return err
	}
	s, err := wire.New(wire.Options{Listener: l, TLS: o.TLS, Token: o.Token, TokenFile: o.TokenFile, Insecure: o.Insecure, Logger: o.Logger})
	if err != nil {
		l.Close()
		return err
	}
	defer register(core, s, o, files, closed).feeding.Wait()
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
	s.Shutdown(grace)
	return <-served
}

// closed is a closed channel.
var closed = func() <-chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// register makes a server answer the requests of clients once ready is closed. After the server has
// been closed, wait for feeding.
func register(core *statement.Core, s *wire.Server, o ServeOptions, files load.Folders, ready <-chan struct{}) *service {
	if o.MaxStatements == 0 {
		o.MaxStatements = 256
	}
	if o.ClientMemory == 0 {
		o.ClientMemory = core.Memory.Limit() / 4 * 3
	}
	if o.Stats == nil {
		o.Stats = &ServeStats{}
	}
	sv := &service{core: core, server: s, opt: o, folders: files, ready: ready, clients: map[string]*client{}, idle: make(chan struct{})}
	s.HandleStream(nameQuery, sv.query)
	s.HandleStream(nameStored, sv.stored)
	s.HandlePut(nameLoad, sv.load)
	s.HandlePut(nameCreate, sv.create)
	s.HandleCall(nameTables, sv.tables)
	s.HandleCall(nameFunctions, sv.functions)
	s.HandleFlight(newFlightSQL(sv), flightStatus)
	return sv
}

// service is an engine that clients use.
type service struct {
	server  *wire.Server
	core    *statement.Core
	opt     ServeOptions
	folders load.Folders
	ready   <-chan struct{} // closed when the node has joined its cluster, and so knows all tables
	mu      sync.Mutex
	clients map[string]*client // those with running statements, by the address of their connection
	running int
	closing bool
	idle    chan struct{}  // closed when it is closing and no statement runs
	feeding sync.WaitGroup // goroutines that send results to clients of Flight SQL, or read files of clients
}

// requestCopies is the number of copies of a request in memory while it is read.
const requestCopies = 3

// client is a client with running statements.
type client struct {
	memory  *exec.Memory
	running int
}

// startTime is how long a statement waits until the node has joined its cluster.
const startTime = 8 * time.Second

// waitReady waits until the node knows the tables of its cluster.
func (s *service) waitReady(ctx context.Context) error {
	select {
	case <-s.ready:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(startTime):
		return ErrStarting
	}
}

// close refuses further statements, and waits for those that run until ctx ends.
func (s *service) close(ctx context.Context) {
	s.server.Refuse(ErrEnding)
	s.mu.Lock()
	s.closing = true
	running := s.running
	s.mu.Unlock()
	if running == 0 {
		return
	}
	select {
	case <-s.idle:
	case <-ctx.Done():
	}
}

// begin starts a statement of the client that ctx comes from. The statement gets the memory of the
// client, and its request takes some of that. Call end with the error of the statement when it is
// over.
func (s *service) begin(ctx context.Context, request []byte) (_ context.Context, end func(error), err error) {
	if err := s.waitReady(ctx); err != nil {
		return nil, nil, err
	}
	addr := wire.CallerOf(ctx).Addr
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := s.opt.Stats
	if s.closing {
		return nil, nil, ErrEnding
	}
	if s.running >= s.opt.MaxStatements {
		stats.Failed.Add(1)
		return nil, nil, fmt.Errorf("%w: the node runs %d and may not run more; try again later", ErrTooMany, s.running)
	}
	c := s.clients[addr]
	if c == nil {
		c = &client{memory: s.core.Memory.Part(s.opt.ClientMemory)}
	}
	held := requestCopies * int64(len(request))
	if err := c.memory.Grow(held, "the statement with its parameters"); err != nil {
		stats.Failed.Add(1)
		return nil, nil, err
	}
	if c.running == 0 {
		s.clients[addr] = c
		stats.Clients.Add(1)
	}
	s.running++
	c.running++
	stats.Statements.Add(1)
	stats.Running.Add(1)
	return exec.WithMemory(ctx, c.memory), func(err error) {
		if err != nil {
			stats.Failed.Add(1)
		}
		stats.Running.Add(-1)
		c.memory.Shrink(held)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.running--
		if s.closing && s.running == 0 {
			close(s.idle)
		}
		if c.running--; c.running == 0 {
			delete(s.clients, addr)
			stats.Clients.Add(-1)
		}
	}, nil
}
