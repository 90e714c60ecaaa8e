package wire

import (
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// pipes is a listener whose connections are net.Pipes.
type pipes struct {
	conns chan net.Conn
	done  chan struct{}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error {
	close(p.done)
	return nil
}

func (p *pipes) Addr() net.Addr { return &net.UnixAddr{Name: "pipe", Net: "pipe"} }

func (p *pipes) dial(ctx context.Context, _ string) (net.Conn, error) {
	here, there := net.Pipe()
	select {
	case p.conns <- there:
		return here, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// newPiped returns a server with the options o that is reached over pipes.
func newPiped(t *testing.T, o Options) (*Server, *pipes) {
	p := &pipes{conns: make(chan net.Conn), done: make(chan struct{})}
	o.Listener = p
	s, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return s, p
}

// Server and client run with a simulated clock. An hour passes at once, and a silent node is
// noticed in time.
func TestRunsInABubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, p := newPiped(t, Options{})
		s.HandleStream("ticks", func(ctx context.Context, _ []byte, out *Sender) error {
			for range 60 {
				select {
				case <-time.After(time.Minute):
				case <-ctx.Done():
					return ctx.Err()
				}
				if err := out.Metadata([]byte("tick")); err != nil {
					return err
				}
			}
			return nil
		})
		served := make(chan error)
		go func() { served <- s.Serve() }()
		c, err := newConn("node:1", ClientOptions{Dial: p.dial})
		if err != nil {
			t.Fatal(err)
		}
		in, err := c.Stream(t.Context(), "ticks", nil)
		if err != nil {
			t.Fatal(err)
		}
		start, n := time.Now(), 0
		for {
			if _, err := in.Next(); err == io.EOF {
				break
			} else if err != nil {
				t.Fatal(err)
			}
			n++
		}
		if n != 60 || time.Since(start) != time.Hour {
			t.Errorf("%d ticks in %v", n, time.Since(start))
		}
		in.Close()
		c.Close()
		s.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
}

// A node that does not answer, but keeps the connection open, is unavailable after some seconds.
func TestSilentPeerIsUnavailable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, p := newPiped(t, Options{})
		s.HandleCall("hang", func(ctx context.Context, _ []byte) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		})
		served := make(chan error)
		go func() { served <- s.Serve() }()
		stalled := &stall{}
		c, err := newConn("node:1", ClientOptions{Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := p.dial(ctx, addr)
			stalled.Conn = conn
			return stalled, err
		}})
		if err != nil {
			t.Fatal(err)
		}
		failed := make(chan error, 1)
		go func() {
			_, err := c.Call(t.Context(), "hang", nil)
			failed <- err
		}()
		synctest.Wait() // until the handler hangs
		stalled.begin()
		start := time.Now()
		if err := <-failed; !errors.Is(err, ErrUnavailable) {
			t.Errorf("error %v", err)
		}
		if d := time.Since(start); d > keepaliveTime+keepaliveWait+time.Second {
			t.Errorf("it took %v", d)
		}
		c.Close()
		s.Close()
		<-served
	})
}

// If a caller begins a request and does not finish it, the server closes the connection. Otherwise
// it would keep others waiting.
func TestRequestsThatDoNotComeEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, p := newPiped(t, Options{})
		served := make(chan error)
		go func() { served <- s.Serve() }()
		c, err := newConn("node:1", ClientOptions{Dial: p.dial})
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		k, err := c.open(t.Context(), methodDoExchange)
		if err != nil {
			t.Fatal(err)
		}
		if err := k.receive(new(frame)); !errors.Is(err, ErrUnavailable) || time.Since(start) != requestTime {
			t.Errorf("after %v: %v", time.Since(start), err)
		}
		synctest.Wait()
		if len(s.nodes.receiving) != 0 || s.nodes.waiting.Load() != 0 {
			t.Error("the request still has its place")
		}
		c.Close()
		s.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
}

// stall is a connection that discards all writes after a call of begin.
type stall struct {
	net.Conn
	lost atomic.Bool
}

func (s *stall) begin() { s.lost.Store(true) }

func (s *stall) Write(b []byte) (int, error) {
	if s.lost.Load() {
		return len(b), nil
	}
	return s.Conn.Write(b)
}

// A connection on which nothing is said does not hold up a server that closes.
func TestSilentConnectionDoesNotHoldUpClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, p := newPiped(t, Options{})
		served := make(chan error)
		go func() { served <- s.Serve() }()
		c, err := p.dial(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		synctest.Wait() // until the server waits for the first words
		start := time.Now()
		s.Close()
		if took := time.Since(start); took > time.Second {
			t.Errorf("closing took %v", took)
		}
		c.Close()
		<-served
	})
}

// However many requests clients begin, those of nodes are received.
func TestClientsDoNotHoldUpNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key := []byte("0123456789abcdef0123456789abcdef")
		s, p := newPiped(t, Options{Key: key, Address: "node:1"})
		served := make(chan error)
		go func() { served <- s.Serve() }()
		for range maxReceiving {
			s.clients.receiving <- struct{}{}
		}
		for name, o := range map[string]ClientOptions{"node": {Key: key}, "client": {}} {
			o.Dial = p.dial
			c, err := newConn("node:1", o)
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			if _, err := c.Call(ctx, helloName, nil); (err == nil) != (name == "node") {
				t.Errorf("the %s gets %v", name, err)
			}
			cancel()
			c.Close()
		}
		s.Close()
		<-served
	})
}
