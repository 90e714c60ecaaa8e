package wire

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/task"
)

// The kinds of packets on a link. Each has the number of a stream, and a frame.
const (
	packetRequest = iota // to the server, with an address as metadata
	packetCredit         // creditUnits of the window are free again
	packetCancel
	packetMessage // to the client
	packetEnd     // with the error of the handler as metadata, if there is one
	packetClose   // the server shuts down, and its streams have ended
	packetPing    // the server answers with the same
)

const (
	linkName       = "link" // of the call that opens a link, and lasts as long as the link
	ticketBytes    = 32     // the first is 0, with which HTTP/2 does not begin
	maxLinkStreams = 1 << 14
	maxUnanswered  = 12 // pings
	windowUnits    = 128
	creditUnits    = windowUnits / 4
)

// units returns the part of a window that a message takes.
func units(f *frame) int { return min(1+f.size()/(windowBytes/windowUnits), windowUnits/2) }

type packet struct {
	kind   byte
	stream uint64
	frame  frame
}

// link is one end of a connection that multiplexes streams. Its reader never waits for a stream,
// because each has a window.
type link struct {
	ctx        context.Context // ends with the link
	fail       context.CancelCauseFunc
	out        chan *packet
	streams    sync.Map // by number: a chan *packet at the client, an *outbox at the server
	running    atomic.Int64
	last       atomic.Uint64 // the number of the client's latest stream
	unanswered atomic.Int64  // pings since the latest packet
}

func newLink(ctx context.Context) *link {
	l := &link{out: make(chan *packet, 1024)}
	l.ctx, l.fail = context.WithCancelCause(ctx)
	return l
}

// send queues a packet, unless ctx or the link ends first. No packet follows a dropped one.
func (l *link) send(ctx context.Context, kind byte, stream uint64, f frame) error {
	if ctx.Err() == nil && l.ctx.Err() == nil {
		select {
		case l.out <- &packet{kind, stream, f}:
		case <-ctx.Done():
		case <-l.ctx.Done():
		}
	}
	return cmp.Or(ctx.Err(), l.ctx.Err())
}

// write writes packets until the link ends. Those that are queued share a system call.
func (l *link) write(conn net.Conn) (err error) {
	for w := bufio.NewWriterSize(conn, bufferBytes); err == nil; {
		select {
		case p := <-l.out:
			data := p.frame.marshal()
			header := binary.LittleEndian.AppendUint64(append(w.AvailableBuffer(), p.kind), p.stream)
			_, err = w.Write(binary.LittleEndian.AppendUint32(header, uint32(data.Len())))
			for _, b := range data {
				_, err = w.Write(b.ReadOnlyData()) // an error is returned again
			}
			data.Free()
			if len(l.out) == 0 {
				err = w.Flush()
			}
		case <-l.ctx.Done():
			return nil
		}
	}
	return err
}

// readPackets calls take for each packet, until there is an error.
func readPackets(conn io.Reader, limit int, take func(*packet) error) (err error) {
	in, header := bufio.NewReaderSize(conn, 64<<10), make([]byte, 13)
	for r := (&limited{LimitedReader: io.LimitedReader{R: in}}); err == nil; {
		if _, err := io.ReadFull(in, header); err != nil {
			return err
		}
		if r.N = int64(binary.LittleEndian.Uint32(header[9:])); r.N > int64(limit) {
			return fmt.Errorf("a message of %d bytes: %w of %d", r.N, ErrTooLarge, limit)
		}
		p := &packet{kind: header[0], stream: binary.LittleEndian.Uint64(header[1:])}
		if err = p.frame.unmarshal(r); err == nil {
			err = take(p)
		}
	}
	return err
}

// limited is the rest of a packet, as the source of its frame.
type limited struct {
	io.LimitedReader
	one [1]byte
}

func (r *limited) Remaining() int { return int(r.N) }

func (r *limited) ReadByte() (byte, error) {
	_, err := io.ReadFull(r, r.one[:])
	return r.one[0], err
}

// runLink opens a link, and returns when it has ended.
func (c *Conn) runLink() {
	defer c.linking.Store(false)
	l := newLink(c.ctx)
	l.fail(c.connectLink(l))
	if c.link.Swap(nil) == nil { // the node is gone, or has no links
		select {
		case <-time.After(silentTime):
		case <-c.ctx.Done():
		}
	}
}

func (c *Conn) connectLink(l *link) error {
	late := time.AfterFunc(dialTime, func() { l.fail(nil) })
	k, err := c.ask(l.ctx, linkName, nil)
	if err != nil {
		return err
	}
	defer k.end()
	var ticket frame
	if err := k.receive(&ticket); err != nil {
		return err
	}
	go func() { l.fail(k.stream.RecvMsg(new(frame))) }()
	raw, err := c.opt.Dial(l.ctx, c.addr)
	if err != nil {
		return err
	}
	context.AfterFunc(l.ctx, func() { raw.Close() })
	conn, _, err := credentialsOf(renewed(c.opt.TLS)).ClientHandshake(l.ctx, c.addr, newSocket(raw))
	if err != nil {
		return err
	}
	if _, err := conn.Write(ticket.metadata); err != nil {
		return err
	}
	go func() { l.fail(l.write(conn)) }()
	l.ping()
	return readPackets(conn, c.opt.MaxMessage, func(p *packet) error {
		if p.kind == packetPing && late.Stop() {
			c.link.Store(l)
		}
		return l.deliver(p)
	})
}

// ping ends a link that is silent, even if the connection of gRPC is not.
func (l *link) ping() {
	if l.unanswered.Add(1) > maxUnanswered {
		l.fail(errors.New("the node does not answer"))
	}
	go l.send(l.ctx, packetPing, 0, frame{})
}

// deliver passes a packet of the server to its stream.
func (l *link) deliver(p *packet) error {
	l.unanswered.Store(0)
	if p.kind == packetClose {
		return errors.New("the node is closing")
	}
	if in, ok := l.streams.Load(p.stream); ok { // or it was cancelled
		select {
		case in.(chan *packet) <- p:
		default:
			return fmt.Errorf("%w: more messages than the window allows", cluster.ErrGarbled)
		}
	}
	return nil
}

// streamOn starts a stream on a link.
func (c *Conn) streamOn(ctx context.Context, l *link, address []byte) *Receiver {
	stream, in, read := l.last.Add(1), make(chan *packet, windowUnits+1), 0
	l.streams.Store(stream, in)
	l.running.Add(1)
	l.send(ctx, packetRequest, stream, frame{metadata: address})
	cancel := func() {
		if l.remove(stream) != nil {
			go l.send(l.ctx, packetCancel, stream, frame{})
		}
	}
	stop := context.AfterFunc(ctx, cancel)
	return newReceiver(func(f *frame) error {
		c.waiting.Add(1)
		defer c.waiting.Add(-1)
		for ctx.Err() == nil && (l.ctx.Err() == nil || len(in) > 0) {
			select {
			case p := <-in:
				if p.kind == packetEnd {
					l.remove(stream)
					if p.frame.metadata == nil {
						return io.EOF
					}
					return cluster.DecodeError(p.frame.metadata)
				}
				for read += units(&p.frame); read >= creditUnits; read -= creditUnits {
					l.send(ctx, packetCredit, stream, frame{})
				}
				*f = p.frame
				return nil
			case <-l.ctx.Done():
			case <-ctx.Done():
			}
		}
		cause := "the connection broke: " + status.Convert(context.Cause(l.ctx)).Message()
		return (&call{conn: c, ctx: ctx}).fail(status.Error(codes.Unavailable, cause), nil)
	}, func() { stop(); cancel() })
}

// remove forgets a stream and returns it, or nil if it has ended already.
func (l *link) remove(stream uint64) any {
	s, ok := l.streams.LoadAndDelete(stream)
	if ok {
		l.running.Add(-1)
	}
	return s
}

// dispatcher takes the connections of links away from gRPC, after their TLS handshake.
type dispatcher struct {
	credentials.TransportCredentials
	tickets *sync.Map
}

func (d dispatcher) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := d.TransportCredentials.ServerHandshake(raw)
	if err != nil {
		return nil, nil, err
	}
	var ticket [ticketBytes]byte
	if _, err := io.ReadFull(conn, ticket[:1]); err != nil || ticket[0] != 0 {
		return peeked{conn, io.MultiReader(bytes.NewReader(ticket[:1]), conn)}, info, err
	}
	if _, err := io.ReadFull(conn, ticket[1:8]); err != nil || refusesPostgres(conn, ticket[:8]) {
		return nil, nil, cmp.Or(err, ErrDenied)
	}
	if _, err := io.ReadFull(conn, ticket[8:]); err != nil {
		return nil, nil, err
	}
	if accepted, ok := d.tickets.LoadAndDelete(ticket); ok {
		accepted.(chan net.Conn) <- conn
		return nil, nil, credentials.ErrConnDispatched
	}
	return nil, nil, ErrDenied
}

// peeked is a connection whose first byte is read again.
type peeked struct {
	net.Conn
	r io.Reader
}

func (p peeked) Read(b []byte) (int, error) { return p.r.Read(b) }

// serveLink sends a ticket, and answers the requests on the connection that presents it.
func (s *Server) serveLink(ctx context.Context, _ []byte, out *Sender) error {
	defer s.links.Add(-1)
	// A link keeps two connections busy. Half of all are left to others.
	if s.links.Add(1) > int64(s.opt.MaxConns/4) || CallerOf(ctx).Right < RightNode {
		return fmt.Errorf("open a link: %w", ErrDenied)
	}
	var ticket [ticketBytes]byte
	rand.Read(ticket[1:]) // cannot fail
	accepted := make(chan net.Conn, 1)
	s.tickets.Store(ticket, accepted)
	defer context.AfterFunc(ctx, func() {
		if _, unused := s.tickets.LoadAndDelete(ticket); unused {
			close(accepted)
		}
	})()
	_ = out.Metadata(ticket[:]) // after an error ctx ends
	conn := <-accepted
	if conn == nil {
		return ctx.Err()
	}
	l, raw := newLink(ctx), conn.RemoteAddr().(callerAddr).conn
	defer raw.begin()()
	context.AfterFunc(l.ctx, func() { raw.Close() }) // closing TLS could wait for the other end
	defer context.AfterFunc(s.draining, func() { s.closeIfDrained(l) })()
	var tasks sync.WaitGroup
	defer tasks.Wait()
	tasks.Go(func() { l.fail(l.write(conn)) })
	l.fail(readPackets(conn, s.opt.MaxMessage, func(p *packet) error { return s.take(l, p, &tasks) }))
	return nil
}

// closeIfDrained lets the client close a link for which Shutdown would wait in vain.
func (s *Server) closeIfDrained(l *link) {
	if s.draining.Err() != nil && l.running.Load() == 0 {
		l.send(l.ctx, packetClose, 0, frame{})
	}
}

// outbox is the server's end of a stream.
type outbox struct {
	cancel context.CancelFunc
	window chan struct{} // has an element for each unit for which no credit has come yet
}

// take handles a packet of the client.
func (s *Server) take(l *link, p *packet, tasks *sync.WaitGroup) error {
	switch o, running := l.streams.Load(p.stream); {
	case p.kind == packetPing:
		l.send(l.ctx, packetPing, 0, frame{})
	case p.kind == packetRequest && !running && l.running.Load() < 2*maxLinkStreams:
		s.start(l, p, tasks)
	case p.kind != packetCancel && p.kind != packetCredit:
		return fmt.Errorf("%w: an unexpected packet", cluster.ErrGarbled)
	case running && p.kind == packetCancel:
		o.(*outbox).cancel()
	case running:
		for range min(creditUnits, len(o.(*outbox).window)) {
			<-o.(*outbox).window
		}
	}
	return nil
}

// start starts the handler of a request.
func (s *Server) start(l *link, p *packet, tasks *sync.WaitGroup) {
	name, request, _ := parseAddress(p.frame.metadata) // no handler has the name ""
	ctx, cancel := context.WithCancel(l.ctx)
	window := make(chan struct{}, windowUnits)
	l.streams.Store(p.stream, &outbox{cancel, window})
	l.running.Add(1)
	send := func(f *frame) error {
		for range units(f) {
			select {
			case window <- struct{}{}:
			case <-ctx.Done():
			}
		}
		return l.send(ctx, packetMessage, p.stream, *f)
	}
	task.Go(tasks, func() error {
		return s.run(ctx, name, func(ctx context.Context) error { return s.exchange(ctx, name, request, send) })
	}, func(err error) {
		if err == nil {
			l.send(ctx, packetEnd, p.stream, frame{})
		} else if s.ctx.Err() == nil { // or the caller learns that the link broke
			l.send(ctx, packetEnd, p.stream, frame{metadata: cluster.EncodeError(err)})
		}
		cancel()
		l.remove(p.stream)
		s.closeIfDrained(l)
	})
}
