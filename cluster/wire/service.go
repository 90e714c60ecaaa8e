package wire

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/flight"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/task"
)

// descriptorPrefix begins the descriptors for handlers of eau2. A name, a zero byte and the
// request follow. The descriptors of Flight SQL are protobuf messages, which begin with another
// byte.
const descriptorPrefix = "eau2/"

// address returns a descriptor with a name and a request.
func address(name string, request []byte) []byte {
	b := make([]byte, 0, len(descriptorPrefix)+len(name)+1+len(request))
	b = append(append(b, descriptorPrefix...), name...)
	return append(append(b, 0), request...)
}

// parseAddress is the inverse of address.
func parseAddress(b []byte) (name string, request []byte, ok bool) {
	text, ok := strings.CutPrefix(string(b[:min(len(b), len(descriptorPrefix)+maxName)]), descriptorPrefix)
	if !ok {
		return "", nil, false
	}
	name, _, ok = strings.Cut(text, "\x00")
	if !ok {
		return "", nil, false
	}
	return name, b[len(descriptorPrefix)+len(name)+1:], true
}

const maxName = 256

// service is the Server as a service of Arrow Flight.
type service struct {
	flight.BaseFlightServer
	*Server
}

// handle calls a handler. It returns the handler's error, or its panic, to the caller.
func (s *service) handle(stream grpc.ServerStream, name string, f func(ctx context.Context) error) error {
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	err := s.run(ctx, name, f)
	if err == nil {
		return nil
	}
	if s.ctx.Err() != nil {
		// The error of the handler does not matter.
		return status.Error(codes.Unavailable, "the node is closing")
	}
	trailer, err := statusOf(err)
	stream.SetTrailer(trailer)
	return err
}

// run calls a handler if the caller may, and logs its panic.
func (s *Server) run(ctx context.Context, name string, f func(ctx context.Context) error) error {
	err := task.Run(func() error {
		if err := s.admitName(ctx, name); err != nil {
			return err
		}
		return f(ctx)
	})
	if p := (*task.Panic)(nil); errors.As(err, &p) {
		s.opt.Logger.Error("a handler panicked", "name", name, "panic", p.Cause(), "stack", string(p.Stack))
	}
	return err
}

// recovered turns a panic of a handler into an error.
func (s *Server) recovered(name string, err *error) {
	if p := recover(); p != nil {
		s.opt.Logger.Error("a handler panicked", "name", name, "panic", p, "stack", string(debug.Stack()))
		*err = fmt.Errorf("panic in %s: %v", name, p)
	}
}

// DoExchange answers Conn.Call and Conn.Stream.
func (s *service) DoExchange(stream flight.FlightService_DoExchangeServer) error {
	name, request, err := s.request(stream)
	if err != nil {
		return err
	}
	return s.handle(stream, name, func(ctx context.Context) error {
		return s.exchange(ctx, name, request, func(f *frame) error { return stream.SendMsg(f) })
	})
}

// exchange calls the handler of a call or stream.
func (s *Server) exchange(ctx context.Context, name string, request []byte, send func(*frame) error) error {
	out := newSender(send, maxMessageOut)
	if f := s.calls[name]; f != nil {
		reply, err := f(ctx, request)
		if err != nil {
			return err
		}
		return out.Block(reply, nil)
	}
	if f := s.streams[name]; f != nil {
		return f(ctx, request, out)
	}
	return fmt.Errorf("call %s: %w", name, ErrNoHandler)
}

// Limits for requests with several messages: their size, and how many are received at the same
// time.
const (
	maxRequest = 64 << 20
	maxLong    = 2
)

// request reads a request. It ends when the caller closes its side of the stream.
func (s *service) request(stream grpc.ServerStream) (name string, request []byte, err error) {
	var f frame
	if err := stream.RecvMsg(&f); err != nil {
		return "", nil, err
	}
	name, request, ok := parseAddress(f.command)
	if !ok {
		return "", nil, status.Error(codes.Unimplemented, "eau2 exchanges data with its own clients only")
	}
	all := s.requests(stream.Context())
	for long := false; ; {
		f = frame{}
		err := stream.RecvMsg(&f)
		if err == io.EOF {
			return name, request, nil
		}
		if err == nil {
			err = f.err
		}
		if err != nil {
			return "", nil, err
		}
		if f.bodyBytes() == 0 { // such a request could go on for ever
			return "", nil, status.Error(codes.InvalidArgument, "an empty message in a request")
		}
		if len(request)+f.bodyBytes() > maxRequest {
			return "", nil, status.Errorf(codes.ResourceExhausted, "a request of more than %d bytes", maxRequest)
		}
		if !long {
			select {
			case all.long <- struct{}{}:
			case <-stream.Context().Done():
				return "", nil, stream.Context().Err()
			case <-time.After(requestTime):
				return "", nil, status.Error(codes.Unavailable, "the node gets other long requests; try again later")
			}
			defer func() { <-all.long }()
			long = true
		}
		for _, b := range f.body {
			request = append(request, b...)
		}
	}
}

// DoPut answers Conn.Put.
func (s *service) DoPut(stream flight.FlightService_DoPutServer) error {
	var first frame
	if err := stream.RecvMsg(&first); err != nil {
		return err
	}
	name, request, ok := parseAddress(first.command)
	if !ok {
		if s.flight != nil && first.command != nil {
			return s.outside(s.flight.DoPut(&externalPut{FlightService_DoPutServer: stream, first: &first}))
		}
		return status.Error(codes.InvalidArgument, "a descriptor that is not one of ours")
	}
	return s.handle(stream, name, func(ctx context.Context) error {
		if first.err != nil {
			return first.err
		}
		if metadata.ValueFromIncomingContext(ctx, compressionKey) != nil {
			_ = stream.SendHeader(metadata.Pairs(compressionKey, "1")) // the next read fails, too
		}
		next := func(f *frame) error { return s.next(ctx, stream, f) }
		return s.put(ctx, name, request, next, func(b []byte) error { return stream.Send(&flight.PutResult{AppMetadata: b}) })
	})
}

// put calls the handler of a put, and sends its notes and its reply.
func (s *Server) put(ctx context.Context, name string, request []byte, next func(*frame) error, send func([]byte) error) error {
	f := s.puts[name]
	if f == nil {
		return fmt.Errorf("put %s: %w", name, ErrNoHandler)
	}
	in := newReceiver(func(f *frame) error {
		if err := next(f); err != nil || len(f.header) == 0 {
			return err
		}
		return fmt.Errorf("%w: a put has no records", cluster.ErrGarbled)
	}, func() {})
	reply, err := f(ctx, request, in, func(metadata []byte) error { return send(putNote(metadata)) })
	if err != nil {
		return err
	}
	return send(putReply(reply))
}

// next reads the next frame of a put. The context of the stream ends a moment before ctx, which is
// derived from it, so a read may fail for that reason while ctx is still live.
func (s *service) next(ctx context.Context, stream grpc.ServerStream, f *frame) error {
	err := stream.RecvMsg(f)
	switch code := status.Code(err); {
	case err == nil || err == io.EOF:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case code == codes.Canceled:
		return context.Canceled
	case code == codes.DeadlineExceeded:
		return context.DeadlineExceeded
	case code == codes.ResourceExhausted:
		return fmt.Errorf("%w: %w", ErrTooLarge, err)
	}
	return err
}

// The first byte of a PutResult tells the reply from the messages before it.
func putNote(b []byte) []byte  { return append([]byte{'n'}, b...) }
func putReply(b []byte) []byte { return append([]byte{'r'}, b...) }

// externalPut is the stream of a put by another program, after its first message. It checks each
// message before others read it.
type externalPut struct {
	flight.FlightService_DoPutServer
	first   *frame
	columns columns
}

// Recv returns the next message.
func (p *externalPut) Recv() (*flight.FlightData, error) {
	f := p.first
	p.first = nil
	if f == nil {
		f = &frame{}
		if err := p.RecvMsg(f); err != nil {
			return nil, err
		}
	}
	err := f.err
	if err == nil && len(f.header) > 0 {
		err = checkExternal(f.header, f.bodyBytes(), &p.columns)
	}
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	d := &flight.FlightData{DataHeader: f.header, AppMetadata: f.metadata}
	if f.command != nil {
		d.FlightDescriptor = &flight.FlightDescriptor{Type: flight.DescriptorCMD, Cmd: f.command}
	}
	if len(f.body) > 0 {
		d.DataBody = f.body[0]
	}
	return d, nil
}

// externalGet is the stream of a response to another program. It sends frames, because they take
// less memory than protobuf messages.
type externalGet struct {
	flight.FlightService_DoGetServer
	last gone // tracks the last long message
}

// Send sends a message.
func (g *externalGet) Send(d *flight.FlightData) error {
	// arrow-go reuses the memory of the body.
	f := frame{header: d.DataHeader, metadata: d.AppMetadata, body: [][]byte{bytes.Clone(d.DataBody)}}
	// gRPC does not report when short messages have been sent.
	if !mem.IsBelowBufferPoolingThreshold(len(d.DataBody)) {
		f.gone = make(gone)
		g.last = f.gone
	}
	return g.SendMsg(&f)
}

// gone is closed when gRPC no longer needs the body of a message. It is a buffer pool, to which
// gRPC returns the body.
type gone chan struct{}

// Get returns new memory, as every buffer pool does.
func (gone) Get(n int) *[]byte { b := make([]byte, n); return &b }

// Put is called when gRPC no longer needs the body.
func (g gone) Put(*[]byte) { close(g) }

// wait waits until the message has been sent or the client is gone. If g is nil it returns at once.
// gRPC accepts one long message more than the client has read. Without waiting, that message would
// stay in memory after the call.
func (g gone) wait(ctx context.Context) {
	if g == nil {
		return
	}
	select {
	case <-g:
	case <-ctx.Done():
	}
}

// outside returns a gRPC status for an error of s.flight.
func (s *service) outside(err error) error {
	if _, ok := status.FromError(err); ok {
		return err
	}
	return s.status(err)
}

// All other methods of Flight are for other programs.

func (s *service) DoAction(a *flight.Action, stream flight.FlightService_DoActionServer) error {
	if s.flight == nil {
		return s.BaseFlightServer.DoAction(a, stream)
	}
	return s.outside(s.flight.DoAction(a, stream))
}

func (s *service) DoGet(t *flight.Ticket, stream flight.FlightService_DoGetServer) error {
	if s.flight == nil {
		return s.BaseFlightServer.DoGet(t, stream)
	}
	out := &externalGet{FlightService_DoGetServer: stream}
	defer func() { out.last.wait(stream.Context()) }()
	return s.outside(s.flight.DoGet(t, out))
}

func (s *service) GetFlightInfo(ctx context.Context, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	if s.flight == nil {
		return s.BaseFlightServer.GetFlightInfo(ctx, d)
	}
	info, err := s.flight.GetFlightInfo(ctx, d)
	return info, s.outside(err)
}

func (s *service) GetSchema(ctx context.Context, d *flight.FlightDescriptor) (*flight.SchemaResult, error) {
	if s.flight == nil {
		return s.BaseFlightServer.GetSchema(ctx, d)
	}
	schema, err := s.flight.GetSchema(ctx, d)
	return schema, s.outside(err)
}

func (s *service) ListActions(e *flight.Empty, stream flight.FlightService_ListActionsServer) error {
	if s.flight == nil {
		return s.BaseFlightServer.ListActions(e, stream)
	}
	return s.flight.ListActions(e, stream)
}

// Handshake accepts clients that send a handshake before their first call. It checks nothing,
// because admitStream does so for every call.
func (s *service) Handshake(stream flight.FlightService_HandshakeServer) error {
	if _, err := stream.Recv(); err != nil && err != io.EOF {
		return err
	}
	return stream.Send(&flight.HandshakeResponse{})
}

// helloName is the name of the first call over a connection.
const helloName = "hello"

// The version of the calls between clients and nodes. Raise protocol when a client of the last
// release would misunderstand a node of this one, or the other way round, and oldestProtocol too if
// this release does not work with both. A new call or field that old programs may ignore needs
// neither. Nodes check each other by cluster.Protocol instead.
const (
	protocol       = 1
	oldestProtocol = 1
)

// hello says which versions a program works with.
type hello struct {
	Protocol int `json:"protocol"`         // the version that the program speaks
	Oldest   int `json:"oldest,omitempty"` // 0 is Protocol
}

// Refuse makes Dial fail with err for new clients.
func (s *Server) Refuse(err error) { s.refusal.Store(&err) }

func (s *Server) hello(context.Context, []byte) ([]byte, error) {
	if err := s.refusal.Load(); err != nil {
		return nil, *err
	}
	return json.Marshal(hello{protocol, oldestProtocol})
}

// check returns an error if a client cannot work with the node that has sent h. The newer one of
// them decides.
func (h hello) check(client hello) error {
	old, later := client, h
	if h.Protocol < client.Protocol {
		old, later = h, client
	}
	if old.Protocol >= cmp.Or(later.Oldest, later.Protocol) {
		return nil
	}
	return fmt.Errorf("it speaks version %d of the protocol for clients, and this program version %d; use a client of "+
		"the same release as the node", h.Protocol, client.Protocol)
}
