package gossip

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// transport wraps a transport of memberlist. Every stream gets a deadline from the start, which
// memberlist's sendUserMsg does not set. Streams that others open are limited. Shutdown ends all
// streams, also those that are being dialled, so that Close does not wait for them.
type transport struct {
	memberlist.Transport
	timeout time.Duration
	dial    func(address string, timeout time.Duration) (net.Conn, error)
	streams chan net.Conn

	ctx     context.Context // ends at interrupt
	cancel  context.CancelFunc
	closed  chan struct{} // closed after Shutdown of the inner transport, which may wait for accept
	forward sync.WaitGroup

	mu    sync.Mutex
	conns map[*stream]struct{} // nil after Shutdown
	came  int                  // number of streams that others have opened
	read  int                  // bytes read from these streams
}

// Limits for streams that are inbound, because anybody who reaches the port can open them. A
// stream with real data ends soon, and if it is cut off the sender opens another.
const (
	maxStreams   = 128
	maxReadBytes = 32 << 20 // memberlist reads up to 20 MiB of a stream before it checks the key
)

// dialer is implemented by transports that can interrupt dialling.
type dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

var _ memberlist.NodeAwareTransport = (*transport)(nil)

func newTransport(inner memberlist.Transport, timeout time.Duration) *transport {
	t := &transport{Transport: inner, timeout: timeout, streams: make(chan net.Conn), conns: map[*stream]struct{}{}, closed: make(chan struct{})}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	var d dialer
	switch inner := inner.(type) {
	case dialer:
		d = inner
	case *memberlist.NetTransport:
		d = new(net.Dialer)
	}
	t.dial = func(address string, timeout time.Duration) (net.Conn, error) {
		if d == nil {
			return inner.DialTimeout(address, timeout)
		}
		ctx, cancel := context.WithTimeout(t.ctx, timeout)
		defer cancel()
		return d.DialContext(ctx, "tcp", address)
	}
	t.forward.Go(t.accept)
	return t
}

// accept tracks the streams that others have opened, and passes them on.
func (t *transport) accept() {
	for {
		select {
		case conn := <-t.Transport.StreamCh():
			s, err := t.track(conn, time.Now())
			if err != nil {
				continue
			}
			select {
			case t.streams <- s:
			case <-t.ctx.Done():
				_ = s.Close()
			}
		case <-t.closed:
			return
		}
	}
}

// StreamCh returns the channel of streams that others have opened.
func (t *transport) StreamCh() <-chan net.Conn { return t.streams }

// WriteToAddress sends a packet.
func (t *transport) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	return t.WriteTo(b, a.Addr)
}

// DialTimeout opens a stream that is closed when the timeout has passed.
func (t *transport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	timeout = min(timeout, t.timeout)
	end := time.Now().Add(timeout)
	conn, err := t.dial(address, timeout)
	if err != nil {
		return nil, err
	}
	s, err := t.track(conn, time.Time{})
	if err != nil {
		return nil, err
	}
	if err := s.SetDeadline(end); err != nil {
		return nil, errors.Join(fmt.Errorf("stream to %s: %w", address, err), s.Close())
	}
	return s, nil
}

// DialAddressTimeout is DialTimeout.
func (t *transport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return t.DialTimeout(a.Addr, timeout)
}

// Shutdown closes all streams and the inner transport. memberlist still reads from the channels
// meanwhile.
func (t *transport) Shutdown() error {
	t.interrupt()
	err := t.Transport.Shutdown()
	close(t.closed)
	t.forward.Wait()
	return err
}

// interrupt ends all streams and prevents new ones.
func (t *transport) interrupt() {
	t.cancel()
	t.mu.Lock()
	conns := t.conns
	t.conns, t.came, t.read = nil, 0, 0
	t.mu.Unlock()
	for s := range conns {
		_ = s.Conn.Close()
	}
}

// stream is a connection that ends with its transport.
type stream struct {
	net.Conn
	of   *transport
	came time.Time // zero if this node has opened the stream
	read int       // bytes, if another node has opened it
}

func (t *transport) track(conn net.Conn, came time.Time) (*stream, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.conns == nil {
		return nil, errors.Join(ErrClosed, conn.Close())
	}
	s := &stream{Conn: conn, of: t, came: came}
	t.conns[s] = struct{}{}
	if !came.IsZero() {
		if t.came++; t.came > maxStreams {
			t.end(func(a, b *stream) bool { return a.came.Before(b.came) })
		}
	}
	return s, nil
}

// forget removes a stream from those that are open. t.mu must be held.
func (t *transport) forget(s *stream) {
	if _, ok := t.conns[s]; ok && !s.came.IsZero() {
		t.came--
		t.read -= s.read
	}
	delete(t.conns, s)
}

// end closes one of the streams that others have opened: the first in the order of before. t.mu
// must be held.
func (t *transport) end(before func(a, b *stream) bool) {
	var first *stream
	for s := range t.conns {
		if !s.came.IsZero() && (first == nil || before(s, first)) {
			first = s
		}
	}
	t.forget(first)
	_ = first.Conn.Close()
}

// Read reads from the connection. If the streams that others have opened have brought too many
// bytes together, it closes the one with the most.
func (s *stream) Read(b []byte) (int, error) {
	n, err := s.Conn.Read(b)
	t := s.of
	if !s.came.IsZero() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if _, ok := t.conns[s]; ok {
			s.read += n
			t.read += n
		}
		for t.read > maxReadBytes {
			t.end(func(a, b *stream) bool { return a.read > b.read })
		}
	}
	return n, err
}

func (s *stream) Close() error {
	s.of.mu.Lock()
	s.of.forget(s)
	s.of.mu.Unlock()
	return s.Conn.Close()
}
