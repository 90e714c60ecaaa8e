package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// linkedPut is a put whose handler reads nothing before it gets nil from start.
type linkedPut struct {
	*Put
	node   *linked
	cancel context.CancelFunc
	start  chan error
	read   chan error // the error of reading all
	note   string
}

// withPuts calls f for a put on a link, and for one beside the link of an older server.
func withPuts(t *testing.T, f func(*testing.T, *linkedPut)) {
	for _, onLink := range []bool{true, false} {
		p := &linkedPut{}
		handle := func(s *Server) {
			p.start, p.read = make(chan error, 1), make(chan error, 1)
			s.HandlePut("count", func(_ context.Context, request []byte, in *Receiver, back func([]byte) error) ([]byte, error) {
				if err := <-p.start; err != nil {
					return nil, err
				}
				n, err := io.Copy(io.Discard, in.Reader())
				p.read <- err
				return request, errors.Join(err, back(fmt.Append(nil, n)))
			})
		}
		inBubble(t, Options{}, ClientOptions{}, handle, func(l *linked) {
			link := l.link.Load()
			if !onLink {
				link.putLimit = 0
			}
			ctx, cancel := context.WithCancel(l.t.Context())
			defer cancel()
			put, err := l.Put(ctx, "count", []byte("reply"), func(b []byte) { p.note = string(b) })
			if err != nil || (link.running.Load() == 1) != onLink {
				l.t.Fatalf("the link has %d streams: %v", link.running.Load(), err)
			}
			p.Put, p.node, p.cancel = put, l, cancel
			f(l.t, p)
			synctest.Wait()
			if link.running.Load() != 0 {
				l.t.Error("the link keeps the stream")
			}
		})
	}
}

func TestASlowHandlerHoldsBackOnlyItsPut(t *testing.T) {
	withPuts(t, func(t *testing.T, p *linkedPut) {
		var sent atomic.Int64
		go func() {
			for size := pieceBytes; size > 0 && p.Block(make([]byte, size), nil) == nil; size = size * 7 / 8 {
				sent.Add(int64(size))
			}
		}()
		synctest.Wait()
		if sent.Load() > putWindowBytes {
			t.Errorf("%d bytes are sent before any is read", sent.Load())
		}
		p.node.echo([]byte("beside it"))
		p.start <- nil
		synctest.Wait()
		if reply, err := p.Finish(); err != nil || string(reply) != "reply" || p.note != fmt.Sprint(sent.Load()) || sent.Load() < 7*pieceBytes {
			t.Errorf("%s of %d bytes arrive, with the reply %q: %v", p.note, sent.Load(), reply, err)
		}
	})
}

func TestABlockedPutGetsTheErrorOfItsHandler(t *testing.T) {
	withPuts(t, func(t *testing.T, p *linkedPut) {
		go func() {
			synctest.Wait()
			p.start <- errTest
		}()
		var err error
		for err == nil {
			err = p.Block(make([]byte, pieceBytes), nil)
		}
		if _, last := p.Finish(); !errors.Is(err, errTest) || !errors.Is(last, errTest) {
			t.Errorf("sending fails with %v, and finishing with %v", err, last)
		}
		p.node.echo([]byte("after it"))
		p.node.wantLink(true)
	})
}

func TestNoEndTakesABrokenPutForComplete(t *testing.T) {
	for name, breaks := range map[string]func(*linkedPut){
		"aborted":   (*linkedPut).Abort,
		"cancelled": func(p *linkedPut) { p.cancel() },
		"too large": func(p *linkedPut) {
			p.Block(make([]byte, 2*pieceBytes), nil)
			synctest.Wait()
			p.node.wantLink(true)
		},
		"cut": func(p *linkedPut) {
			for _, conn := range p.node.dialed {
				conn.Close()
			}
		},
	} {
		withPuts(t, func(t *testing.T, p *linkedPut) {
			p.start <- p.Block([]byte("half of it"), nil)
			synctest.Wait()
			breaks(p)
			_, err := p.Finish()
			if read := <-p.read; err == nil || read == nil || name == "cut" && !errors.Is(err, ErrUnavailable) {
				t.Errorf("%s: the caller gets %v, and the handler %v", name, err, read)
			}
		})
	}
}

// lateContext lets all other goroutines of a bubble go first whenever it is asked for its error.
type lateContext struct{ context.Context }

func (c lateContext) Err() error {
	time.Sleep(time.Millisecond)
	return c.Context.Err()
}

func TestAMessageIsSentEvenIfTheReplyComesAtOnce(t *testing.T) {
	handle := func(s *Server) {
		s.HandlePut("first", func(_ context.Context, _ []byte, in *Receiver, _ func([]byte) error) ([]byte, error) {
			_, err := in.Next()
			return []byte("reply"), err
		})
	}
	inBubble(t, Options{}, ClientOptions{}, handle, func(l *linked) {
		put, err := l.Put(l.t.Context(), "first", nil, nil)
		if err != nil {
			l.t.Fatal(err)
		}
		k := put.call.(linkPut)
		slowSender := &linkStream{link: k.link, number: k.number, ctx: lateContext{k.ctx}, unitBytes: k.unitBytes, window: k.window}
		sent := slowSender.send(&frame{metadata: []byte("request")})
		if reply, err := put.Finish(); sent != nil || err != nil || string(reply) != "reply" {
			l.t.Errorf("sending returns %v, and finishing %q and %v", sent, reply, err)
		}
	})
}
