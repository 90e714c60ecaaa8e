package wire

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/bandwidth"
	"github.com/eau2db/eau2/internal/tables/access"
)

// ClientOptions say how to connect to a node. The zero value connects without TLS.
type ClientOptions struct {
	TLS   *tls.Config
	Token string // the token of a client, or "Basic …" with a name and a password (RFC 7617)
	// Key is the secret of the cluster, for nodes. It is never sent.
	Key  []byte
	Keys *Keys // used in place of Key, if the cluster has no key of its own
	// Dial connects to a node. nil means TCP.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Patience is the timeout: how long the node may be silent when it should answer: to a sent
	// packet, or after a while without data. 0 means 5 seconds.
	Patience time.Duration
	// MaxMessage is the size of received messages in bytes. 0 means 1 GiB.
	MaxMessage int
	// Link lets the streams of a node share a connection of their own, on which they are cheaper.
	Link bool
}

// maxMessageOut is the largest message that can be sent, and that clients receive. It must be
// large, because a row is never split, even if it has a very long string.
const maxMessageOut = 1 << 30

// How long to try to connect, and how long to wait before the next attempt. Calls fail at once
// while there is no connection.
const (
	dialTime    = 3 * time.Second
	retryAfter  = 50 * time.Millisecond
	retryAtMost = 500 * time.Millisecond
	// silentTime is how long calls fail at once after a connection has ended because nothing came
	// from the node. Otherwise a statement that needs the node several times would wait each time.
	silentTime = 3 * time.Second
)

// Conn is a connection to a node, for any number of goroutines. It connects when it is first used,
// and again after it broke.
type Conn struct {
	addr   string
	opt    ClientOptions
	grpc   *grpc.ClientConn
	ctx    context.Context // ends when the Conn closes
	cancel context.CancelFunc

	waiting    atomic.Int64 // calls that wait for a message of the node
	gone       atomic.Bool  // closed by Pool.Gone
	link       atomic.Pointer[link]
	meter      atomic.Pointer[bandwidth.Meter] // that of gRPC's connection
	linking    atomic.Bool                     // a goroutine opens or runs the link
	mu         sync.Mutex
	connecting error // the error of the last attempt to connect, or nil
	silent     error // why the last connection ended, if nothing came from the node
	silentAt   time.Time
}

// newConn returns a Conn for addr, HOST:PORT. It does not connect.
func newConn(addr string, o ClientOptions) (*Conn, error) {
	o.MaxMessage = cmp.Or(o.MaxMessage, maxMessageOut)
	o.Patience = cmp.Or(o.Patience, keepaliveWait)
	if o.Dial == nil {
		o.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "tcp", addr)
		}
	}
	if len(o.Key) > 0 {
		o.Token = nodeSecret(o.Key, addr)
	}
	c := &Conn{addr: addr, opt: o}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	g, err := grpc.NewClient("passthrough:///"+addr,
		grpc.WithTransportCredentials(watched{credentialsOf(o.TLS), c}),
		grpc.WithContextDialer(c.dial),
		grpc.WithDefaultCallOptions(
			// After its first message, a call must not be retried transparently: gRPC holds the lock of the
			// call while it waits for a connection, so a sender would wait without its context.
			grpc.MaxRetryRPCBufferSize(0),
			grpc.ForceCodecV2(newCodec()),
			grpc.MaxCallRecvMsgSize(o.MaxMessage),
			grpc.MaxCallSendMsgSize(maxMessageOut),
		),
		grpc.WithInitialWindowSize(windowBytes),
		grpc.WithInitialConnWindowSize(connectBytes),
		grpc.WithReadBufferSize(bufferBytes),
		grpc.WithWriteBufferSize(bufferBytes),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveTime, Timeout: o.Patience}),
		grpc.WithConnectParams(grpc.ConnectParams{
			MinConnectTimeout: dialTime,
			Backoff:           backoff.Config{BaseDelay: retryAfter, Multiplier: 2, Jitter: 0.2, MaxDelay: retryAtMost},
		}),
		grpc.WithDisableServiceConfig(),
		grpc.WithDisableRetry(),
		grpc.WithIdleTimeout(0),
		grpc.WithUserAgent("eau2"),
	)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", addr, err)
	}
	c.grpc = g
	go c.pingWhileWaiting()
	return c, nil
}

// pingWhileWaiting pings the node from time to time while calls wait for it. If that does not
// arrive within Patience, the connection ends, and the calls with it. Otherwise they would notice
// only after keepaliveTime that the node is cut off.
func (c *Conn) pingWhileWaiting() {
	tick := time.NewTicker(c.opt.Patience / 2)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-c.ctx.Done():
			return
		}
		if c.waiting.Load() > 0 {
			if l := c.link.Load(); l != nil {
				l.ping()
			}
			ctx, cancel := context.WithTimeout(c.ctx, c.opt.Patience)
			_, _ = c.Call(ctx, helloName, nil) // the answer does not matter
			cancel()
		}
	}
}

// Dial connects to the node at addr, HOST:PORT, and checks that it accepts calls.
func Dial(ctx context.Context, addr string, o ClientOptions) (*Conn, error) {
	c, err := newConn(addr, o)
	if err != nil {
		return nil, err
	}
	if err := c.hello(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// hello checks that the node answers and accepts calls.
func (c *Conn) hello(ctx context.Context) error {
	b, err := c.Call(ctx, helloName, nil)
	if err != nil {
		return err
	}
	var h hello
	if err := json.Unmarshal(b, &h); err != nil {
		return &ConnError{Addr: c.addr, Err: fmt.Errorf("%w: its greeting: %w", cluster.ErrGarbled, err)}
	}
	if err := h.check(hello{protocol, oldestProtocol}); err != nil {
		return &ConnError{Addr: c.addr, Err: err}
	}
	return nil
}

// dial connects, and notes the error.
func (c *Conn) dial(ctx context.Context, addr string) (net.Conn, error) {
	c.mu.Lock()
	silent := c.silent
	if time.Since(c.silentAt) > silentTime {
		silent = nil
	}
	c.mu.Unlock()
	if silent != nil {
		return nil, silent
	}
	conn, err := c.opt.Dial(ctx, addr)
	c.note(err)
	return conn, err
}

func (c *Conn) note(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connecting = err
}

// credentialsOf returns the credentials for config, which is nil without TLS.
func credentialsOf(config *tls.Config) credentials.TransportCredentials {
	if config == nil {
		return insecure.NewCredentials()
	}
	return credentials.NewTLS(config)
}

// watched notes the errors of a TLS handshake and of reading, because gRPC would turn them into
// text.
type watched struct {
	credentials.TransportCredentials
	conn *Conn
}

func (w watched) ClientHandshake(ctx context.Context, host string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := credentialsOf(renewed(w.conn.opt.TLS)).ClientHandshake(ctx, host, newSocket(raw))
	w.conn.note(err)
	if err != nil {
		return conn, info, err
	}
	w.conn.meter.Store(bandwidth.NewMeter(raw))
	return watchedConn{conn, w.conn}, info, err
}

type watchedConn struct {
	net.Conn
	conn *Conn
}

func (w watchedConn) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	if t := net.Error(nil); errors.As(err, &t) && t.Timeout() {
		w.conn.mu.Lock()
		defer w.conn.mu.Unlock()
		w.conn.silent, w.conn.silentAt = err, time.Now()
	}
	return n, err
}

func (w watched) Clone() credentials.TransportCredentials {
	return watched{w.TransportCredentials.Clone(), w.conn}
}

// Close ends all calls and streams.
func (c *Conn) Close() error {
	c.cancel()
	return c.grpc.Close()
}

// The methods of Arrow Flight.
const (
	methodDoExchange = "/arrow.flight.protocol.FlightService/DoExchange"
	methodDoPut      = "/arrow.flight.protocol.FlightService/DoPut"
)

// call is a running call of a method.
type call struct {
	conn   *Conn
	ctx    context.Context // the caller's context
	stream grpc.ClientStream
	end    context.CancelFunc // ends the call and releases its resources
}

// open starts a call. It ends when ctx ends, the Conn is closed, or end is called.
func (c *Conn) open(ctx context.Context, method string) (*call, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("node %s: %w", c.addr, err)
	}
	inner, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.ctx, cancel)
	k := &call{conn: c, ctx: ctx, end: func() { stop(); cancel() }}
	token := c.opt.Token
	if c.opt.Keys != nil {
		token = c.opt.Keys.secretsFor(c.addr)[0]
	}
	if strings.HasPrefix(token, access.Basic) {
		inner = metadata.AppendToOutgoingContext(inner, "authorization", token)
	} else if token != "" {
		inner = metadata.AppendToOutgoingContext(inner, "authorization", "Bearer "+token)
	}
	var err error
	if k.stream, err = c.grpc.NewStream(inner, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, method); err != nil {
		k.end()
		return nil, k.fail(err, nil)
	}
	return k, nil
}

// fail returns the error that a caller should see for an error of gRPC.
func (k *call) fail(err error, trailer metadata.MD) error {
	if err == io.EOF {
		return err
	}
	if k.conn.ctx.Err() != nil && k.conn.gone.Load() {
		return unavailable(k.conn.addr, errors.New("the node is gone"))
	}
	if k.conn.ctx.Err() != nil {
		return &ConnError{Addr: k.conn.addr, Err: ErrClosed}
	}
	k.conn.mu.Lock()
	connecting := k.conn.connecting
	k.conn.mu.Unlock()
	return failure(k.ctx, k.conn.addr, trailer, connecting, err)
}

// sendFirst sends a message of the request. If the node has ended the call, the error comes with
// the answer.
func (k *call) sendFirst(m any) error {
	err := k.stream.SendMsg(m)
	if err == io.EOF {
		return nil
	}
	if err != nil {
		k.end()
		return k.fail(err, nil)
	}
	return nil
}

// receive reads a message. After the last one it returns io.EOF.
func (k *call) receive(m any) error {
	k.conn.waiting.Add(1)
	defer k.conn.waiting.Add(-1)
	if err := k.stream.RecvMsg(m); err != nil {
		err = k.fail(err, k.stream.Trailer())
		k.end()
		return err
	}
	return nil
}

// pieceBytes is the size of the messages into which a request is split.
const pieceBytes = 1 << 20

// ask starts a call of the handler with that name, and sends the request.
func (c *Conn) ask(ctx context.Context, name string, request []byte) (*call, error) {
	k, err := c.open(ctx, methodDoExchange)
	if err != nil {
		return nil, err
	}
	n := min(len(request), pieceBytes)
	f := &frame{command: address(name, request[:n])}
	for {
		if err := k.sendFirst(f); err != nil {
			return nil, err
		}
		if request = request[n:]; len(request) == 0 {
			break
		}
		n = min(len(request), pieceBytes)
		f = &frame{body: [][]byte{bytes.Clone(request[:n])}}
	}
	if err := k.stream.CloseSend(); err != nil {
		k.end()
		return nil, k.fail(err, nil)
	}
	return k, nil
}

// Call sends a request to the handler with that name and returns its reply.
func (c *Conn) Call(ctx context.Context, name string, request []byte) ([]byte, error) {
	k, err := c.ask(ctx, name, request)
	if err != nil {
		return nil, err
	}
	defer k.end()
	var reply frame
	if err := k.receive(&reply); err != nil {
		if err == io.EOF {
			err = &ConnError{Addr: c.addr, Err: fmt.Errorf("%w: no reply", cluster.ErrGarbled)}
		}
		return nil, err
	}
	if reply.err != nil {
		return nil, &ConnError{Addr: c.addr, Err: reply.err}
	}
	// Keep reading, so that gRPC sees the end of the call.
	if err := k.receive(new(frame)); err != nil && err != io.EOF {
		return nil, err
	}
	return bytes.Join(reply.body, nil), nil
}

// Stream sends a request to the handler with that name and returns the stream of its response.
// Close the stream. If the handler fails, Next returns its error.
func (c *Conn) Stream(ctx context.Context, name string, request []byte) (*Receiver, error) {
	if l := c.linkFor(ctx, request); l != nil {
		k := c.callOn(ctx, l, packetRequest, address(name, request))
		return newReceiver(k.next, k.close), nil
	}
	k, err := c.ask(ctx, name, request)
	if err != nil {
		return nil, err
	}
	return newReceiver(func(f *frame) error { return k.receive(f) }, k.end), nil
}

// Pool keeps a connection for each address.
type Pool struct {
	opt    ClientOptions
	mu     sync.Mutex
	conns  map[string]*Conn
	closed bool
}

// NewPool returns an empty pool. o has the options for its connections.
func NewPool(o ClientOptions) *Pool { return &Pool{opt: o, conns: map[string]*Conn{}} }

// Get returns the connection to addr without connecting. It belongs to the pool: do not close it.
func (p *Pool) Get(addr string) (*Conn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, &ConnError{Addr: addr, Err: ErrClosed}
	}
	if c := p.conns[addr]; c != nil {
		return c, nil
	}
	c, err := newConn(addr, p.opt)
	if err != nil {
		return nil, err
	}
	p.conns[addr] = c
	return c, nil
}

// Gone closes the connection to a node that has died or restarted. Running calls fail at once with
// ErrUnavailable. The next Get returns a new connection.
func (p *Pool) Gone(addr string) {
	p.mu.Lock()
	c := p.conns[addr]
	delete(p.conns, addr)
	p.mu.Unlock()
	if c != nil {
		c.gone.Store(true)
		c.Close()
	}
}

// Close closes all connections. Running calls fail with ErrClosed.
func (p *Pool) Close() error {
	p.mu.Lock()
	p.closed = true
	conns := p.conns
	p.conns = nil
	p.mu.Unlock()
	var errs []error
	for _, c := range conns {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}
