package pgwire

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"errors"
	"maps"
	"math"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// Options are the options of a Server.
type Options struct {
	Server   *server.Server
	Listener net.Listener // Close closes it
	Tokens   *wire.Server // the server of the node's other port
	TLS      *tls.Config  // clients must use TLS unless this is nil
	MaxConns int          // the most clients that have logged in; as many may be logging in
}

// Server answers the clients of a listener.
type Server struct {
	Options
	ctx     context.Context // ends with Close
	stop    context.CancelCauseFunc
	running sync.WaitGroup

	verifiers sync.Map // the last scram.Verifier of each token

	mu      sync.Mutex
	pending []net.Conn       // the connections that are logging in, oldest first
	conns   map[uint32]*conn // the keys are process ids
	lastID  uint32
}

// Start returns a server that accepts connections until Close.
func Start(o Options) *Server {
	s := &Server{Options: o, conns: map[uint32]*conn{}}
	s.ctx, s.stop = context.WithCancelCause(context.Background())
	s.running.Go(func() {
		for s.ctx.Err() == nil {
			raw, err := s.Listener.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			} else if err != nil { // such as too many open files
				time.Sleep(100 * time.Millisecond)
				continue
			}
			s.arrive(raw)
			s.running.Go(func() { s.serve(raw) })
		}
	})
	return s
}

// answerTime is how long a node that ends waits for a client to take its last answer.
const answerTime = 3 * time.Second

// AwaitAnswers waits until the clients know the outcome of the statements that have ended. They
// would take the error of Close for it. s may be nil.
func (s *Server) AwaitAnswers(ctx context.Context) {
	if s == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	s.mu.Lock()
	conns := slices.Collect(maps.Values(s.conns))
	s.mu.Unlock()
	for _, c := range conns {
		if done := c.unanswered.Load(); done != nil {
			select {
			case <-*done:
			case <-ctx.Done():
			}
		}
	}
}

// Close ends the statements and connections, and waits for them. s may be nil.
func (s *Server) Close() {
	if s != nil {
		s.stop(errorf(sqlstate.AdminShutdown, "%w", server.ErrEnding))
		s.Listener.Close()
		s.running.Wait()
	}
}

// farewellTime is how long a connection that ends may take to send its last messages.
const farewellTime = time.Second

func (s *Server) serve(raw net.Conn) {
	defer raw.Close()
	c := newConn(s, raw)
	defer context.AfterFunc(s.ctx, func() {
		c.end(context.Cause(s.ctx)) // the cause is set before a read can fail
		raw.SetReadDeadline(time.Now())
		time.AfterFunc(farewellTime, func() { raw.Close() })
	})()
	c.end(task.Run(c.serve))
	c.close()
	s.mu.Lock()
	delete(s.conns, c.key.ProcessID)
	s.mu.Unlock()
	c.farewell()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notPending(raw)
}

// arrive makes room for a login by ending the oldest, so that silent connections lock nobody out.
func (s *Server) arrive(raw net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pending = append(s.pending, raw); len(s.pending) > max(s.MaxConns, 16) {
		s.pending[0].Close()
		s.notPending(s.pending[0])
	}
}

func (s *Server) notPending(raw net.Conn) {
	s.pending = slices.DeleteFunc(s.pending, func(other net.Conn) bool { return other == raw })
}

// add counts a connection that has logged in, and gives it its key.
func (s *Server) add(c *conn) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.conns) >= s.MaxConns {
		return errorf(sqlstate.TooManyConnections,
			"too many connections: the node has %d and may not have more", len(s.conns))
	} else if len(s.conns) >= s.MaxConns-server.Reserved && !c.HasReserve() {
		return errorf(sqlstate.TooManyConnections, "too many connections: the remaining ones are reserved for superusers")
	}
	for c.key.ProcessID == 0 || s.conns[c.key.ProcessID] != nil {
		s.lastID = s.lastID%math.MaxInt32 + 1
		c.key = pgproto3.BackendKeyData{ProcessID: s.lastID, SecretKey: make([]byte, 4)}
	}
	rand.Read(c.key.SecretKey) // cannot fail
	s.conns[c.key.ProcessID] = c
	s.notPending(c.raw)
	return nil
}

var errCanceled = errorf(sqlstate.QueryCanceled, "the statement was canceled by its client")

// cancel ends the running statement of a connection, if the request has its key.
func (s *Server) cancel(r *pgproto3.CancelRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.conns[r.ProcessID]; c != nil && subtle.ConstantTimeCompare(c.key.SecretKey, r.SecretKey) == 1 {
		c.cancelStatement()
	}
}
