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

	"google.golang.org/grpc/credentials"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/bandwidth"
	"github.com/eau2db/eau2/internal/system/task"
)

// The kinds of packets on a link. Each has the number of a stream, and a frame.
const (
	packetRequest = iota // goes to the server, with an address as metadata
	packetCredit         // creditUnits of the window are free again
	packetCancel
	packetMessage // goes to the client, or in a put also to the server
	packetEnd     // ends the messages; the metadata is the handler's error, if any
	packetClose   // the server shuts down, and its streams have ended
	packetPing    // the server answers with the same
	packetPut     // like packetRequest
	packetPost    // like packetRequest, but with a body and without a stream
)

const (
	linkName       = "link" // names the call that opens a link, and lasts as long as the link
	ticketBytes    = 32     // the first is 0, with which HTTP/2 does not begin
	maxLinkStreams = 1 << 14
	maxUnanswered  = 12 // pings
	// linkBuffer is the size of the buffers that small packets share. Large ones mostly bypass them.
	linkBuffer = 32 << 10
)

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
	streams    sync.Map // a *linkStream for each number
	running    atomic.Int64
	last       atomic.Uint64 // the number of the client's latest stream
	unanswered atomic.Int64  // pings since the latest packet
	putLimit   uint64        // the size of the messages that the server takes in puts; 0 if it has no puts
	takesPosts bool          // the server knows packetPost

	meter *bandwidth.Meter // nil unless the other end reads compressed bodies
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
			return nil // even if the reply to it has already ended ctx
		case <-ctx.Done():
		case <-l.ctx.Done():
		}
	}
	return cmp.Or(ctx.Err(), l.ctx.Err())
}

// write writes packets until the link ends. Those that are queued share a system call.
func (l *link) write(conn net.Conn) (err error) {
	for w := bufio.NewWriterSize(conn, linkBuffer); err == nil; {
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
	in, header := bufio.NewReaderSize(conn, linkBuffer), make([]byte, 13)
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
		task.Sleep(c.ctx, silentTime)
	}
}

func (c *Conn) connectLink(l *link) error {
	late := time.AfterFunc(dialTime, func() { l.fail(nil) })
	k, err := c.ask(l.ctx, linkName, []byte{offersCompression})
	if err != nil {
		return err
	}
	defer k.end()
	var ticket frame
	if err := k.receive(&ticket); err != nil {
		return err
	}
	terms := bytes.NewReader(bytes.Join(ticket.body, nil))
	l.putLimit, _ = binary.ReadUvarint(terms) // what an older server leaves out is 0
	offer, _ := terms.ReadByte()
	l.takesPosts = offer&offersPosts != 0
	go func() { l.fail(k.stream.RecvMsg(new(frame))) }()
	raw, err := c.opt.Dial(l.ctx, c.addr)
	if err != nil {
		return err
	}
	context.AfterFunc(l.ctx, func() { raw.Close() })
	if offer&offersCompression != 0 {
		l.meter = bandwidth.NewMeter(raw)
	}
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
	if s, ok := l.streams.Load(p.stream); ok { // a missing stream was cancelled
		return s.(*linkStream).take(p)
	}
	return nil
}

// linkFor returns the link that can carry a request, or nil.
func (c *Conn) linkFor(ctx context.Context, request []byte) *link {
	l := c.link.Load()
	if l != nil && l.ctx.Err() == nil && ctx.Err() == nil && len(request) <= pieceBytes && l.running.Load() < maxLinkStreams {
		return l
	}
	if c.opt.Link && c.linking.CompareAndSwap(false, true) {
		go c.runLink() // no call waits for it, so only gRPC reports why a node cannot be reached
	}
	return nil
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

// serveLink sends a ticket, the link's putLimit, and its own offer. It answers the requests on the
// connection that presents the ticket.
func (s *Server) serveLink(ctx context.Context, offer []byte, out *Sender) error {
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
	terms := append(binary.AppendUvarint(nil, uint64(s.opt.MaxMessage)), offersCompression|offersPosts)
	_ = out.Block(terms, ticket[:]) // an error ends ctx
	conn := <-accepted
	if conn == nil {
		return ctx.Err()
	}
	l, raw := newLink(ctx), conn.RemoteAddr().(callerAddr).conn
	defer raw.begin()()
	if len(offer) > 0 && offer[0]&offersCompression != 0 {
		l.meter = bandwidth.NewMeter(raw.Conn)
	}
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

// take handles a packet of the client.
func (s *Server) take(l *link, p *packet, tasks *sync.WaitGroup) error {
	switch stream, running := l.streams.Load(p.stream); {
	case p.kind == packetPing:
		l.send(l.ctx, packetPing, 0, frame{})
	case p.kind == packetPost:
		s.post(l, p)
	case (p.kind == packetRequest || p.kind == packetPut) && !running && l.running.Load() < 2*maxLinkStreams:
		s.start(l, p, tasks)
	case p.kind < packetCredit || p.kind > packetEnd:
		return fmt.Errorf("%w: an unexpected packet", cluster.ErrGarbled)
	case running && p.kind == packetCancel:
		stream.(*linkStream).cancel()
	case running:
		return stream.(*linkStream).take(p)
	}
	return nil
}

// start starts the handler of a request.
func (s *Server) start(l *link, p *packet, tasks *sync.WaitGroup) {
	name, request, _ := parseAddress(p.frame.metadata) // no handler has the name ""
	stream := l.open(bandwidth.With(l.ctx, l.meter), p.stream, p.kind)
	note := func(metadata []byte) error { return stream.send(&frame{metadata: metadata}) }
	task.Go(tasks, func() error {
		defer noteRequest(time.Now())
		return s.run(stream.ctx, name, func(ctx context.Context) error {
			if p.kind == packetPut {
				return s.put(ctx, name, request, stream.receive, note)
			}
			return s.exchange(ctx, name, request, stream.send)
		})
	}, func(err error) {
		if err == nil {
			stream.end(nil)
		} else if s.ctx.Err() == nil { // otherwise the caller learns that the link broke
			stream.end(cluster.EncodeError(err))
		}
		stream.cancel()
		stream.remove()
		s.closeIfDrained(l)
	})
}
