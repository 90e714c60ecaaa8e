package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// Options are the options of a Server. The zero value works.
type Options struct {
	MaxStatements int           // the limit on running statements of all clients; 0 means 256
	ClientMemory  int64         // bytes for the statements of a connection; 0 means 3/4 of all
	Folders       input.Folders // clients may load files from these folders of the node
	Stats         *Stats        // may be nil
	QueryLog      io.Writer     // may be nil
	NoTokens      bool          // a client that is no user needs no password, and is a superuser

	// Ready is closed when the node has joined its cluster, and so knows all tables. nil means that
	// it is ready now.
	Ready <-chan struct{}
}

// Stats counts what a server does; see remote.ServeStats. The protocols count rows and bytes.
type Stats struct {
	Statements, Failed, Running, Clients, Rows, RowBytes, LoadBytes atomic.Int64

	FailedLogins, Backups, FailedBackups, LastBackup atomic.Int64
}

// Server admits the statements of all clients of an engine.
type Server struct {
	Options
	Core *statement.Core

	// prepared is shared by all sessions: its limit is that of the node, and a client may use a
	// handle on another connection.
	prepared statement.PreparedStatements

	secret    string     // signs bearer tokens
	accounts  sync.Map   // the *account of each catalog.RoleID
	operators slots      // see AdmitQuery
	logging   sync.Mutex // held while a line is written to QueryLog

	mu           sync.Mutex
	clients      map[string]int // running statements, by the address of their connection
	running      int
	transactions int // the number of open transactions
	draining     bool
	idle         chan struct{} // closed when it is draining and no statement runs
}

// New returns a server of an engine.
func New(core *statement.Core, o Options) *Server {
	o.MaxStatements = cmp.Or(o.MaxStatements, 256)
	o.ClientMemory = cmp.Or(o.ClientMemory, core.Memory.Limit()/4*3)
	o.Stats = cmp.Or(o.Stats, new(Stats))
	return &Server{Options: o, Core: core, secret: rand.Text(), clients: map[string]int{}, idle: make(chan struct{})}
}

// StartTime is how long a statement waits until the node has joined its cluster. Only tests change
// it, while no server runs.
var StartTime = 8 * time.Second

// WaitReady waits until the node knows the tables of its cluster.
func (s *Server) WaitReady(ctx context.Context) error {
	if s.Ready == nil {
		return nil
	}
	select {
	case <-s.Ready: // the usual case needs no timer
		return nil
	default:
	}
	select {
	case <-s.Ready:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(StartTime):
		return ErrStarting
	}
}

// Drain refuses further statements, and waits for those that run until ctx ends.
func (s *Server) Drain(ctx context.Context) {
	s.mu.Lock()
	s.draining = true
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

// requestCopies is the number of copies of a request in memory while it is read.
const requestCopies = 3

// Admit lets a statement begin, or refuses it. The statement must run with the returned context,
// which has the memory budget of c. Its request takes some of that. Call end with the error of the
// statement when it is over. Pass a refusal to LogFailure.
func (c *Conn) Admit(ctx context.Context, requestBytes int) (_ context.Context, end func(error), err error) {
	return c.AdmitQuery(ctx, requestBytes, nil)
}

// AdmitQuery is Admit for SQL. If a limit refuses it, text is called, unless it is nil: an operator
// can always see and end the work of others.
func (c *Conn) AdmitQuery(
	ctx context.Context, requestBytes int, text func() string,
) (admitted context.Context, end func(error), err error) {
	if err := c.server.WaitReady(ctx); err != nil {
		return nil, nil, err
	}
	if c.account != nil {
		admitted, end, err = c.admitUser(ctx, requestBytes)
	} else {
		admitted, end, err = c.admitAtNode(ctx, requestBytes)
	}
	if err == nil || ClassOf(err) != Exhausted {
		return admitted, end, err
	}
	if text != nil && c.IsOperator(ctx) && isForOperators(text()) {
		if c.server.operators.take(ctx, maxOperatorStatements) {
			return exec.WithMemory(ctx, c.Memory), func(error) { c.server.operators.release() }, nil
		}
	}
	c.server.Stats.Failed.Add(1)
	return nil, nil, err
}

// isFull reports whether the node runs too many statements for another of c. Where there are users,
// a superuser can still end theirs. The caller holds Server.mu.
func (c *Conn) isFull() bool {
	beyond := c.server.running - c.server.MaxStatements
	if beyond >= 0 && c.server.roles().Any() && c.HasReserve() {
		return beyond >= Reserved
	}
	return beyond >= 0
}

// admitAtNode applies the limits that all clients share.
func (c *Conn) admitAtNode(ctx context.Context, requestBytes int) (_ context.Context, end func(error), err error) {
	s, stats, addr := c.server, c.server.Stats, c.Client.Addr
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining {
		return nil, nil, ErrEnding
	}
	// Those that run may wait for the locks of an open transaction, so that one must go on.
	if c.isFull() && (!c.Tx.Open() || c.tx.running > 0) {
		return nil, nil, fmt.Errorf("%w: the node runs %d and may not run more; try again later", ErrTooMany, s.running)
	}
	held := requestCopies * int64(requestBytes)
	if err := c.Memory.Grow(held, "the statement with its parameters"); err != nil {
		return nil, nil, err
	}
	if s.clients[addr]++; s.clients[addr] == 1 {
		stats.Clients.Add(1)
	}
	s.running++
	c.count(c.tx, 1)
	stats.Statements.Add(1)
	stats.Running.Add(1)
	return exec.WithMemory(ctx, c.Memory), func(err error) {
		if err != nil {
			stats.Failed.Add(1)
		}
		stats.Running.Add(-1)
		c.Memory.Shrink(held)
		s.mu.Lock()
		defer s.mu.Unlock()
		c.count(c.tx, -1)
		if s.running--; s.draining && s.running == 0 {
			close(s.idle)
		}
		if s.clients[addr]--; s.clients[addr] == 0 {
			delete(s.clients, addr)
			stats.Clients.Add(-1)
		}
	}, nil
}
