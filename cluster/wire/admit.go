package wire

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
	"google.golang.org/protobuf/proto"

	"github.com/eau2db/eau2/internal/system/task"
)

// Right says what a caller may do. Each right includes those before it.
type Right byte

// The rights of callers.
const (
	RightNone  Right = iota // nothing: all calls are refused
	RightRead               // read data
	RightWrite              // change data
	RightNode               // make the calls between nodes
)

// Caller is the sender of a call.
type Caller struct {
	Addr  string // the caller's address; each open connection has another one
	Right Right
}

// CallerOf returns the sender of the call with context ctx.
func CallerOf(ctx context.Context) Caller {
	c := Caller{}
	if p, ok := peer.FromContext(ctx); ok && p.Addr != nil {
		c.Addr = p.Addr.String()
	}
	c.Right, _ = ctx.Value(rightKey{}).(Right)
	return c
}

type rightKey struct{}

// identify finds the right of a caller when the headers of a call have arrived. It runs in the
// goroutine that reads the connection. So the delay after a wrong secret blocks only that
// connection, and takes no memory.
func (s *Server) identify(ctx context.Context, _ *tap.Info) (context.Context, error) {
	secret := secretOf(ctx)
	right := s.tokens.right(secret)
	users, knowsUsers := s.flight.(authenticator)
	if header := userHeader(ctx, secret); knowsUsers && header != "" { // see admitUser
		ctx = context.WithValue(ctx, userHeaderKey{}, header)
	} else if right == RightNone && secret != "" {
		if knowsUsers {
			users.WrongToken(ctx)
		}
		s.wrongSecret(CallerOf(ctx).Addr)
	}
	return context.WithValue(ctx, rightKey{}, right), nil
}

// wrongSecret logs a wrong secret, and waits.
func (s *Server) wrongSecret(addr string) {
	s.tokens.refused(addr)
	task.Sleep(s.ctx, authFailureDelay)
}

// authFailureDelay is the delay after a wrong secret.
const authFailureDelay = 250 * time.Millisecond

// secretOf returns the secret that a caller presents, or "".
func secretOf(ctx context.Context) string {
	md, _ := metadata.FromIncomingContext(ctx)
	for _, v := range md.Get("authorization") {
		if scheme, secret, _ := strings.Cut(v, " "); strings.EqualFold(scheme, "bearer") {
			return secret
		}
	}
	return ""
}

// admit returns an error for callers without any right.
func (s *Server) admit(ctx context.Context) error {
	switch {
	case CallerOf(ctx).Right > RightNone:
		return nil
	case secretOf(ctx) == "":
		return status.Error(codes.Unauthenticated, "a token is needed")
	}
	return status.Error(codes.Unauthenticated, "wrong token")
}

// admitName returns an error if a client calls a handler for nodes.
func (s *Server) admitName(ctx context.Context, name string) error {
	for _, n := range s.opt.Nodes {
		if strings.HasPrefix(name, n) && CallerOf(ctx).Right < RightNode {
			return fmt.Errorf("%s: %w: only nodes may call it", name, ErrDenied)
		}
	}
	return nil
}

// guarded makes each stream of a service begin with admitStream. An interceptor would leave it to
// gRPC which calls are checked, and that has changed between its versions.
func (s *Server) guarded(d *grpc.ServiceDesc) *grpc.ServiceDesc {
	for i, m := range d.Streams {
		method := "/" + d.ServiceName + "/" + m.StreamName
		d.Streams[i].Handler = func(srv any, stream grpc.ServerStream) error {
			return s.admitStream(srv, stream, method, m.Handler)
		}
	}
	return d
}

// admitStream runs before any message of a call is read.
func (s *Server) admitStream(srv any, stream grpc.ServerStream, method string, next grpc.StreamHandler) (err error) {
	defer s.recovered(method, &err)
	if stream, err = s.admitUser(stream); err != nil {
		return err
	}
	if err := s.admit(stream.Context()); err != nil {
		return err
	}
	conn := connectionOf(stream.Context())
	defer conn.begin()()
	in := &incoming{ServerStream: stream, server: s, conn: conn, whole: method == methodDoExchange, done: func() {}}
	defer func() { in.done() }()
	return next(srv, in)
}

// streaming returns a service in which each unary method is a stream with one message in each
// direction. Clients see no difference. gRPC would read the message of a unary method before any
// code of eau2 runs.
func streaming(d grpc.ServiceDesc) *grpc.ServiceDesc {
	d.Streams = slices.Clone(d.Streams)
	for _, m := range d.Methods {
		d.Streams = append(d.Streams, grpc.StreamDesc{StreamName: m.MethodName, ServerStreams: true, Handler: func(srv any, stream grpc.ServerStream) error {
			reply, err := m.Handler(srv, stream.Context(), stream.RecvMsg, nil)
			if err != nil {
				return err
			}
			return srv.(*service).answer(stream, reply.(proto.Message))
		}})
	}
	d.Methods = nil
	return &d
}

// maxUnread is the number of bytes of responses that may wait for other programs to read them.
// Further responses are refused.
const maxUnread = 64 << 20

// answer sends the response of a unary method. It returns when the response has been sent or the
// client is gone. Otherwise gRPC would queue any number of responses for clients that do not read.
func (s *Server) answer(stream grpc.ServerStream, reply proto.Message) error {
	b, err := proto.Marshal(reply)
	if err != nil {
		return err
	}
	n := int64(len(b))
	defer s.unread.Add(-n)
	if s.unread.Add(n) > maxUnread {
		return status.Error(codes.ResourceExhausted, "clients do not read the answers that they have asked for; try again later")
	}
	a := answer{b, make(gone)}
	if err := stream.SendMsg(a); err != nil || mem.IsBelowBufferPoolingThreshold(len(b)) {
		return err
	}
	a.gone.wait(stream.Context())
	return nil
}

// answer is an encoded message. gone is closed when it has been sent, unless it is short.
type answer struct {
	bytes []byte
	gone  gone
}

// Limits for requests that are arriving, which no memory budget covers.
const (
	maxReceiving = 128              // requests at the same time; others wait
	maxWaiting   = 1024             // waiting requests; others are refused
	requestTime  = 30 * time.Second // a slower message of a request closes the connection
)

// requests are those that a server receives.
type requests struct {
	receiving chan struct{} // has an element for each
	long      chan struct{} // has an element for each long one
	waiting   *atomic.Int64 // number of those that wait to be received
}

func newRequests() requests {
	return requests{make(chan struct{}, maxReceiving), make(chan struct{}, maxLong), new(atomic.Int64)}
}

// requests returns those to which the request with context ctx belongs.
func (s *Server) requests(ctx context.Context) requests {
	if CallerOf(ctx).Right == RightNode {
		return s.nodes
	}
	return s.clients
}

// incoming is the stream of an admitted call.
type incoming struct {
	grpc.ServerStream
	server *Server
	conn   *connection
	whole  bool // all messages belong to the request, not only the first

	begun, complete bool // the request has begun, or has arrived
	late            *time.Timer
	done            func() // makes room for the next request
}

// RecvMsg reads a message.
func (in *incoming) RecvMsg(m any) error {
	if !in.begun {
		in.begun = true
		if err := in.begin(); err != nil {
			in.complete = true
			return err
		}
	}
	if in.complete {
		return in.ServerStream.RecvMsg(m)
	}
	in.late.Reset(requestTime)
	err := in.ServerStream.RecvMsg(m)
	in.late.Stop()
	if err != nil || !in.whole {
		in.complete = true
		in.done()
	}
	return err
}

// begin waits until the request may be received.
func (in *incoming) begin() error {
	all := in.server.requests(in.Context())
	defer all.waiting.Add(-1)
	if all.waiting.Add(1) > maxWaiting {
		return status.Error(codes.Unavailable, "the node gets more requests than it can take; try again later")
	}
	select {
	case all.receiving <- struct{}{}:
	case <-in.Context().Done():
		return in.Context().Err()
	}
	in.late = time.AfterFunc(requestTime, func() { in.conn.Close() })
	in.done = sync.OnceFunc(func() { <-all.receiving })
	return nil
}
