package wire

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/cluster"
)

const (
	windowUnits = 128
	creditUnits = windowUnits / 4
	// putWindowBytes is less than windowBytes, because all nodes may send to one at the same time.
	putWindowBytes = 2 << 20
)

// linkStream is one end of a stream on a link. One goroutine may send while another receives.
type linkStream struct {
	link   *link
	number uint64
	ctx    context.Context
	cancel context.CancelFunc

	unitBytes int
	window    chan struct{} // has an element for each sent unit for which no credit has come yet
	in        chan *packet
	read      int  // received units for which no credit has been sent yet
	ended     bool // the other end has sent all
}

// open adds a stream that begins with a packet of some kind. Its caller must cancel and remove it.
func (l *link) open(ctx context.Context, number uint64, kind byte) *linkStream {
	s := &linkStream{link: l, number: number, unitBytes: windowBytes / windowUnits}
	if kind == packetPut {
		s.unitBytes = putWindowBytes / windowUnits
	}
	s.window, s.in = make(chan struct{}, windowUnits), make(chan *packet, windowUnits+1)
	s.ctx, s.cancel = context.WithCancel(ctx)
	l.streams.Store(number, s)
	l.running.Add(1)
	return s
}

// remove makes the link forget s. It returns false if it has done so already.
func (s *linkStream) remove() bool {
	_, ok := s.link.streams.LoadAndDelete(s.number)
	if ok {
		s.link.running.Add(-1)
	}
	return ok
}

// units returns the part of a window that a message takes.
func (s *linkStream) units(f *frame) int { return min(1+f.size()/s.unitBytes, windowUnits/2) }

// send waits for room in the window, and sends a message.
func (s *linkStream) send(f *frame) error {
	for range s.units(f) {
		select {
		case s.window <- struct{}{}:
		case <-s.ctx.Done():
		}
	}
	return s.link.send(s.ctx, packetMessage, s.number, f.compressedFor(s.link.meter))
}

// end follows the last message. failure is an encoded error, or nil.
func (s *linkStream) end(failure []byte) {
	s.link.send(s.ctx, packetEnd, s.number, frame{metadata: failure})
}

// take handles a packet of the other end. It never waits.
func (s *linkStream) take(p *packet) error {
	if p.kind == packetCredit {
		for range min(creditUnits, len(s.window)) {
			<-s.window
		}
		return nil
	}
	select {
	case s.in <- p:
		return nil
	default:
		return fmt.Errorf("%w: more messages than the window allows", cluster.ErrGarbled)
	}
}

// receive reads a message. After the last one it returns io.EOF, or the error of the other end.
func (s *linkStream) receive(f *frame) error {
	for s.ctx.Err() == nil && (s.link.ctx.Err() == nil || len(s.in) > 0) {
		select {
		case p := <-s.in:
			s.ended = p.kind == packetEnd
			if s.ended && p.frame.metadata == nil {
				return io.EOF
			}
			if s.ended {
				return cluster.DecodeError(p.frame.metadata)
			}
			for s.read += s.units(&p.frame); s.read >= creditUnits; s.read -= creditUnits {
				s.link.send(s.ctx, packetCredit, s.number, frame{})
			}
			*f = p.frame
			return nil
		case <-s.link.ctx.Done():
		case <-s.ctx.Done():
		}
	}
	return cmp.Or(s.ctx.Err(), s.link.ctx.Err())
}

// linkCall is the client's end of a stream.
type linkCall struct {
	*linkStream
	conn *Conn
	stop func() bool // keeps the context from calling abandon
}

// callOn sends a packetRequest or a packetPut. The caller must call close.
func (c *Conn) callOn(ctx context.Context, l *link, kind byte, address []byte) *linkCall {
	k := &linkCall{linkStream: l.open(ctx, l.last.Add(1), kind), conn: c}
	l.send(ctx, kind, k.number, frame{metadata: address})
	k.stop = context.AfterFunc(ctx, k.abandon)
	return k
}

// abandon cancels the handler, unless it has ended.
func (k *linkCall) abandon() {
	if k.remove() {
		go k.link.send(k.link.ctx, packetCancel, k.number, frame{})
	}
}

func (k *linkCall) close() {
	k.stop()
	k.cancel()
	k.abandon()
}

// next is receive with the errors that a call over gRPC has.
func (k *linkCall) next(f *frame) error {
	k.conn.waiting.Add(1)
	defer k.conn.waiting.Add(-1)
	err := k.receive(f)
	if k.ended {
		k.remove()
	}
	if err == nil || k.ended {
		return err
	}
	cause := "the connection broke: " + status.Convert(context.Cause(k.link.ctx)).Message()
	return (&call{conn: k.conn, ctx: k.ctx}).fail(status.Error(codes.Unavailable, cause), nil)
}
