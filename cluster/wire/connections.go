package wire

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/peer"
)

// connections is a listener that limits the number of open connections. If there is one too many,
// it closes the one that has been idle for longest, because programs connect again when they need
// to. So nobody can lock others out by opening connections.
type connections struct {
	net.Listener
	max int

	mu   sync.Mutex
	open map[*connection]struct{}
}

// connection is the server's end of a connection.
type connection struct {
	net.Conn
	all   *connections
	calls int       // number of running calls
	since time.Time // the time when the last call began or ended, or the connection was opened

	settings sync.Map
	open     context.Context // ends with Close
	closed   context.CancelFunc
}

// Settings returns a place for what the sender of a call has set. It lasts as long as its
// connection.
func Settings(ctx context.Context) *sync.Map {
	if _, ok := peer.FromContext(ctx); ok {
		return &connectionOf(ctx).settings
	}
	return new(sync.Map)
}

// OnClose calls f in a goroutine when the connection of a call has been closed.
func OnClose(ctx context.Context, f func()) {
	if _, ok := peer.FromContext(ctx); ok {
		context.AfterFunc(connectionOf(ctx).open, f)
	}
}

// Closer returns a function that closes the connection of a call.
func Closer(ctx context.Context) func() {
	if _, ok := peer.FromContext(ctx); !ok {
		return func() {}
	}
	c := connectionOf(ctx)
	return func() { c.Close() }
}

// callerAddr is the address of a caller, together with its connection. CallerOf and connectionOf
// use it.
type callerAddr struct {
	net.Addr
	conn *connection
}

// Accept waits for the next connection.
func (l *connections) Accept() (net.Conn, error) {
	for {
		raw, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		c := &connection{Conn: newSocket(raw), all: l, since: time.Now()}
		c.open, c.closed = context.WithCancel(context.Background())
		idle, ok := l.add(c)
		if idle != nil {
			idle.Close()
		}
		if ok {
			return c, nil
		}
		raw.Close()
	}
}

// add adds c. If there are too many connections, it returns an idle one to close. If none is idle
// it returns false.
func (l *connections) add(c *connection) (idle *connection, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.open) >= l.max {
		for o := range l.open {
			if o.calls == 0 && (idle == nil || o.since.Before(idle.since)) {
				idle = o
			}
		}
		if idle == nil {
			return nil, false
		}
		delete(l.open, idle)
	}
	l.open[c] = struct{}{}
	return idle, true
}

// closeAll closes all connections.
func (l *connections) closeAll() {
	l.mu.Lock()
	open := slices.Collect(maps.Keys(l.open))
	l.mu.Unlock()
	for _, c := range open {
		c.Close()
	}
}

// RemoteAddr returns the address at the other end, a callerAddr.
func (c *connection) RemoteAddr() net.Addr { return callerAddr{c.Conn.RemoteAddr(), c} }

// Close closes the connection.
func (c *connection) Close() error {
	c.all.mu.Lock()
	delete(c.all.open, c)
	c.all.mu.Unlock()
	c.closed()
	return c.Conn.Close()
}

// connectionOf returns the connection of the call with context ctx.
func connectionOf(ctx context.Context) *connection {
	p, _ := peer.FromContext(ctx) // every call has a peer, whose address is a callerAddr
	return p.Addr.(callerAddr).conn
}

// begin counts a running call. The caller must call end after it.
func (c *connection) begin() (end func()) {
	c.count(1)
	return func() { c.count(-1) }
}

func (c *connection) count(n int) {
	c.all.mu.Lock()
	defer c.all.mu.Unlock()
	c.calls += n
	c.since = time.Now()
}
