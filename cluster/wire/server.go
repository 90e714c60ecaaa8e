package wire

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/apache/arrow-go/v18/arrow/flight"
	gen "github.com/apache/arrow-go/v18/arrow/flight/gen/flight"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/machine"
)

// Options are the options of a Server.
type Options struct {
	Listener net.Listener // Serve closes it

	TLS   *tls.Config // nil means that connections are not encrypted
	Token string      // clients that present it get RightWrite
	// TokenFile has more tokens: see ReadToken. Without any token all callers get in.
	TokenFile string
	Insecure  bool // allow addresses other than loopback without TLS, or without a token

	// Only nodes may call handlers whose names begin with one of Nodes. Nodes know Key, the secret
	// of the cluster. Without Key and tokens anybody may call everything.
	Nodes   []string
	Key     []byte
	Keys    *Keys  // used in place of Key, if the cluster has no key of its own
	Address string // HOST:PORT by which other nodes call this one

	MaxMessage int          // size of received messages in bytes; 0 means a little more than 1 MiB
	MaxStreams int          // running calls of a connection, others wait; 0 means 1000
	MaxConns   int          // open connections; 0 means 1000, or less if few files may be open
	Logger     *slog.Logger // nil means no log
}

// Defaults and limits.
const (
	maxMessageIn = pieceBytes + 64<<10
	maxStreams   = 1000
	maxConns     = 1000
	windowBytes  = 4 << 20   // unread bytes of a response
	connectBytes = 16 << 20  // unread bytes of all responses over a connection
	bufferBytes  = 256 << 10 // buffer of a connection to a node
	headerBytes  = 64 << 10

	// Unauthenticated callers can open many connections and streams. So a connection and a stream get
	// small buffers.
	unauthenticatedBytes = 64 << 10

	connectTime   = 10 * time.Second // the limit from opening a connection to the first call
	keepaliveTime = 10 * time.Second // the other end is pinged after this time without data
	keepaliveWait = 5 * time.Second  // a later answer closes the connection
)

// Server answers calls. Register all handlers before you call Serve.
type Server struct {
	refusal atomic.Pointer[error] // see Refuse
	opt     Options
	grpc    *grpc.Server
	calls   map[string]CallFunc
	streams map[string]StreamFunc
	puts    map[string]PutFunc
	posts   map[string]PostFunc
	tokens  *tokens
	flight  flight.FlightServer // answers the calls of other programs
	status  func(error) error   // returns a gRPC status for its errors

	clients, nodes requests     // separate, so that clients do not starve nodes
	unread         atomic.Int64 // bytes of responses that other programs have not read yet
	conns          *connections
	links          atomic.Int64 // number of open ones
	tickets        sync.Map     // the tickets of links that wait for their connections; see serveLink

	ctx      context.Context // ends when the server closes
	cancel   context.CancelFunc
	draining context.Context // ends when Shutdown begins
	drain    context.CancelFunc
}

// CallFunc returns the reply to a request. Both are small.
type CallFunc func(ctx context.Context, request []byte) (reply []byte, err error)

// StreamFunc answers a request with a stream. ctx ends when the caller is gone or the server is
// closed.
type StreamFunc func(ctx context.Context, request []byte, out *Sender) error

// PutFunc reads a stream of blocks and returns a small reply. It need not read the whole stream.
// Before the reply it can send small messages with back.
type PutFunc func(ctx context.Context, request []byte, in *Receiver, back func(metadata []byte) error) (reply []byte, err error)

// New returns a server. If the address of the listener is not loopback, and TLS or a token is
// missing, the error is ErrNotLocal.
func New(o Options) (*Server, error) {
	if err := checkAddr(o.Listener.Addr(), o); err != nil {
		return nil, err
	}
	o.MaxMessage = cmp.Or(o.MaxMessage, maxMessageIn)
	o.MaxStreams = cmp.Or(o.MaxStreams, maxStreams)
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.MaxConns == 0 {
		o.MaxConns = min(maxConns, machine.OpenFiles()/2)
	}
	s := &Server{
		opt: o, calls: map[string]CallFunc{}, streams: map[string]StreamFunc{}, puts: map[string]PutFunc{},
		posts:   map[string]PostFunc{},
		clients: newRequests(), nodes: newRequests(),
		conns: &connections{Listener: o.Listener, max: o.MaxConns, open: map[*connection]struct{}{}},
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.draining, s.drain = context.WithCancel(s.ctx)
	opts := []grpc.ServerOption{
		grpc.Creds(dispatcher{credentialsOf(o.TLS), &s.tickets}),
		grpc.ForceServerCodecV2(newCodec()),
		grpc.MaxRecvMsgSize(o.MaxMessage),
		grpc.MaxSendMsgSize(maxMessageOut),
		grpc.MaxConcurrentStreams(uint32(o.MaxStreams)),
		grpc.MaxHeaderListSize(headerBytes),
		grpc.ConnectionTimeout(connectTime),
		grpc.StaticStreamWindowSize(unauthenticatedBytes),
		grpc.StaticConnWindowSize(connectBytes),
		grpc.ReadBufferSize(unauthenticatedBytes),
		grpc.WriteBufferSize(bufferBytes),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveTime, Timeout: keepaliveWait}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveTime / 2, PermitWithoutStream: true}),
		grpc.InTapHandle(s.identify),
		grpc.WaitForHandlers(true),
	}
	var err error
	if s.tokens, err = newTokens(o); err != nil {
		s.cancel()
		return nil, err
	}
	s.grpc = grpc.NewServer(opts...)
	s.grpc.RegisterService(s.guarded(streaming(gen.FlightService_ServiceDesc)), &service{Server: s})
	s.HandleCall(helloName, s.hello)
	s.HandleStream(linkName, s.serveLink)
	return s, nil
}

// checkAddr returns an error if remote callers could call the server without TLS or without a
// token, unless o allows it.
func checkAddr(addr net.Addr, o Options) error {
	if o.Insecure {
		return nil
	}
	tcp, ok := addr.(*net.TCPAddr)
	if !ok || tcp.IP.IsLoopback() {
		return nil
	}
	if o.TLS == nil {
		return optionerr.With(fmt.Errorf("serve %v: %w: it needs TLS, or to be told that it may be insecure", addr, ErrNotLocal), "Insecure")
	}
	if o.Token == "" && o.TokenFile == "" && o.TLS.ClientAuth < tls.RequireAndVerifyClientCert {
		return optionerr.With(fmt.Errorf("serve %v: %w: clients need a token, or it has to be told that it may be insecure", addr, ErrNotLocal), "Insecure")
	}
	return nil
}

// HandleCall registers the handler for Conn.Call with that name.
func (s *Server) HandleCall(name string, f CallFunc) { s.calls[name] = f }

// HandleStream registers the handler for Conn.Stream with that name.
func (s *Server) HandleStream(name string, f StreamFunc) { s.streams[name] = f }

// HandlePut registers the handler for Conn.Put with that name.
func (s *Server) HandlePut(name string, f PutFunc) { s.puts[name] = f }

// HandleFlight registers f for the Flight calls of other programs. status returns a gRPC status for
// the errors of f.
func (s *Server) HandleFlight(f flight.FlightServer, status func(error) error) {
	s.flight, s.status = f, status
}

// Addr returns the address of the listener.
func (s *Server) Addr() net.Addr { return s.opt.Listener.Addr() }

// Serve answers calls until the server is closed. Then it returns nil.
func (s *Server) Serve() error {
	// ErrServerStopped means that the server was closed before Serve.
	if err := s.grpc.Serve(s.conns); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
		return fmt.Errorf("serve %v: %w", s.Addr(), err)
	}
	return nil
}

// Shutdown waits until running calls have ended or ctx ends. Then it closes the server.
func (s *Server) Shutdown(ctx context.Context) {
	s.drain()
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.grpc.GracefulStop()
	}()
	select {
	case <-done:
	case <-ctx.Done():
	}
	s.Close()
	<-done
}

// Close ends running calls, closes all connections, and waits for the handlers.
func (s *Server) Close() {
	s.cancel()
	s.conns.closeAll() // gRPC would first wait for those that are silent from the beginning
	s.grpc.Stop()
}
