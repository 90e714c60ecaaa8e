package wire

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// linked is a server and a node that calls it, in a bubble.
type linked struct {
	*Conn
	t      *testing.T
	server *Server
	dialed []*stall // the first is that of gRPC
	sent   atomic.Int64
	ended  chan error // gets the error of the context of each handler "hang"
}

// inBubble calls f when the node has had time to open its link. change may be nil.
func inBubble(t *testing.T, o Options, c ClientOptions, change func(*Server), f func(*linked)) {
	synctest.Test(t, func(t *testing.T) {
		s, p := newPiped(t, o)
		l := &linked{t: t, server: s, ended: make(chan error, 2*maxStreams)}
		s.HandleStream("echo", func(_ context.Context, request []byte, out *Sender) error { return out.Block(request, nil) })
		s.HandleStream("hang", func(ctx context.Context, _ []byte, _ *Sender) error {
			<-ctx.Done()
			l.ended <- ctx.Err()
			return ctx.Err()
		})
		s.HandleStream("endless", func(_ context.Context, block []byte, out *Sender) (err error) {
			for ; err == nil; l.sent.Add(1) {
				err = out.Block(block, nil)
			}
			return err
		})
		if change != nil {
			change(s)
		}
		var serving sync.WaitGroup
		defer serving.Wait()
		serving.Go(func() { s.Serve() })
		defer s.Close()
		c.Link, c.Patience, c.Dial = true, 2*time.Second, func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := p.dial(ctx, addr)
			l.dialed = append(l.dialed, &stall{Conn: conn})
			return l.dialed[len(l.dialed)-1], err
		}
		var err error
		if l.Conn, err = newConn("127.0.0.1:1", c); err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		l.echo([]byte("first"))
		synctest.Wait()
		f(l)
	})
}

func (l *linked) stream(ctx context.Context, name string, request []byte) *Receiver {
	in, err := l.Stream(ctx, name, request)
	if err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(in.Close)
	return in
}

func (l *linked) echo(request []byte) {
	l.t.Helper()
	got, err := io.ReadAll(l.stream(l.t.Context(), "echo", request).Reader())
	if err != nil || !bytes.Equal(got, request) {
		l.t.Errorf("%d bytes come back as %d: %v", len(request), len(got), err)
	}
}

func (l *linked) wantLink(want bool) {
	l.t.Helper()
	if got := l.link.Load() != nil; got != want {
		l.t.Fatalf("there is a link: %v", got)
	}
}

// Concurrent streams have the same messages and errors on a link as over gRPC.
func TestLinkCarriesWhatGRPCDoes(t *testing.T) {
	data := make([]byte, windowBytes+1)
	rand.NewChaCha8([32]byte{}).Read(data)
	sizes := []int{0, 1, 127, 128, 1 << 10, windowBytes/windowUnits - 1, windowBytes / windowUnits, bufferBytes + 1}
	random := func(_ context.Context, seed []byte, out *Sender) (err error) {
		r := rand.New(rand.NewPCG(uint64(seed[0]), 0))
		for n := r.IntN(2 * windowUnits); n > 0 && err == nil; n-- {
			err = out.Block(data[n:][:sizes[r.IntN(len(sizes))]>>r.IntN(2)], data[:r.IntN(3)])
		}
		switch rec := record(int(seed[0])); seed[0] % 5 {
		case 0:
			return fmt.Errorf("at last: %w", errTest)
		case 1:
			panic("a test's panic")
		case 2:
			return errors.Join(out.Start(rec.Schema(), nil), out.Record(rec, seed), out.Block(data, nil))
		}
		return err
	}
	describe := func(in *Receiver) (all []string) {
		for {
			m, err := in.Next()
			if err != nil {
				return append(all, fmt.Sprint(errors.Is(err, errTest), err == io.EOF, strings.Contains(err.Error(), "a test's panic")))
			}
			all = append(all, fmt.Sprint(len(m.Block), bytes.Contains(data[:len(m.Block)+min(2*windowUnits, len(data)-len(m.Block))], m.Block), m.Metadata, m.Record))
		}
	}
	inBubble(t, Options{}, ClientOptions{}, func(s *Server) { s.HandleStream("random", random) }, func(l *linked) {
		l.wantLink(true)
		var streams sync.WaitGroup
		for seed := range byte(10) {
			k, err := l.ask(l.t.Context(), "random", []byte{seed})
			if err != nil {
				l.t.Fatal(err)
			}
			in := l.stream(l.t.Context(), "random", []byte{seed})
			streams.Go(func() {
				want := describe(newReceiver(func(f *frame) error { return k.receive(f) }, k.end))
				if got := describe(in); fmt.Sprint(got) != fmt.Sprint(want) {
					l.t.Errorf("seed %d: got %v, want %v", seed, got, want)
				}
			})
		}
		streams.Wait()
		for _, n := range []int{0, pieceBytes, pieceBytes + 1} {
			l.echo(data[:n])
		}
		if _, err := l.stream(l.t.Context(), "unknown", nil).Next(); !errors.Is(err, ErrNoHandler) {
			l.t.Error(err)
		}
		synctest.Wait()
		if l.link.Load().last.Load() != 13 || l.link.Load().running.Load() != 0 {
			l.t.Errorf("%d streams, of which %d run", l.link.Load().last.Load(), l.link.Load().running.Load())
		}
	})
}

func TestSlowReaderOfALinkHoldsBackOnlyItsSender(t *testing.T) {
	for _, size := range []int{0, pieceBytes} {
		inBubble(t, Options{}, ClientOptions{}, nil, func(l *linked) {
			in := l.stream(l.t.Context(), "endless", make([]byte, size))
			time.Sleep(time.Minute)
			sent := l.sent.Load()
			if sent == 0 || sent > windowUnits || sent*int64(size) > windowBytes {
				l.t.Errorf("%d blocks of %d bytes are unread", sent, size)
			}
			l.echo([]byte("others go on"))
			for range 3 * sent {
				if _, err := in.Next(); err != nil {
					l.t.Fatal(err)
				}
			}
		})
	}
}

// More streams than gRPC allows may be open. Each ends on both sides, also while nobody reads it.
func TestCancelledStreamsOfALinkEnd(t *testing.T) {
	inBubble(t, Options{MaxStreams: 10}, ClientOptions{}, nil, func(l *linked) {
		ctx, cancel := context.WithCancel(l.t.Context())
		var streams []*Receiver
		for range 50 {
			streams = append(streams, l.stream(ctx, "hang", nil))
		}
		l.stream(ctx, "endless", nil)
		l.echo([]byte("one more"))
		streams[0].Close()
		synctest.Wait()
		if len(l.ended) != 1 {
			l.t.Errorf("%d handlers end after Close", len(l.ended))
		}
		cancel()
		synctest.Wait()
		if len(l.ended) != len(streams) || l.link.Load().running.Load() != 0 {
			l.t.Errorf("%d handlers end", len(l.ended))
		}
		if _, err := streams[1].Next(); !errors.Is(err, context.Canceled) {
			l.t.Error(err)
		}
	})
}

func TestStreamsEndWithTheirLink(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(*linked)
		want error
	}{
		"the server closes":  {func(l *linked) { l.server.Close() }, ErrUnavailable},
		"the link breaks":    {func(l *linked) { l.dialed[1].Close() }, ErrUnavailable},
		"the link is silent": {func(l *linked) { l.dialed[1].begin() }, ErrUnavailable},
		"gRPC breaks":        {func(l *linked) { l.dialed[0].Close() }, ErrUnavailable},
		"the node is frozen": {func(l *linked) { l.dialed[0].begin(); l.dialed[1].begin() }, ErrUnavailable},
		"the node is gone":   {func(l *linked) { l.gone.Store(true); l.Close() }, ErrUnavailable},
		"the caller closes":  {func(l *linked) { l.Close() }, ErrClosed},
	} {
		inBubble(t, Options{}, ClientOptions{}, nil, func(l *linked) {
			in, start := l.stream(l.t.Context(), "hang", nil), time.Now()
			synctest.Wait()
			c.do(l)
			if _, err := in.Next(); !errors.Is(err, c.want) || errors.Is(err, context.Canceled) || time.Since(start) > keepaliveTime+keepaliveWait {
				l.t.Errorf("%s: after %v: %v", name, time.Since(start), err)
			}
			<-l.ended
			if strings.HasPrefix(name, "the link") {
				synctest.Wait()
				l.echo([]byte("again"))
				synctest.Wait()
				l.wantLink(true)
			}
		})
	}
}

func TestShutdownWaitsForStreamsButNotForTheirLink(t *testing.T) {
	late := func(_ context.Context, _ []byte, out *Sender) error {
		time.Sleep(time.Minute)
		return out.Block([]byte("late"), nil)
	}
	for _, running := range []bool{false, true} {
		inBubble(t, Options{}, ClientOptions{}, func(s *Server) { s.HandleStream("late", late) }, func(l *linked) {
			var reading sync.WaitGroup
			defer reading.Wait()
			if running {
				in := l.stream(l.t.Context(), "late", nil)
				reading.Go(func() {
					if b, err := io.ReadAll(in.Reader()); err != nil || string(b) != "late" {
						l.t.Errorf("%q, %v", b, err)
					}
				})
				synctest.Wait()
			}
			ctx, cancel := context.WithTimeout(l.t.Context(), time.Hour)
			defer cancel()
			l.server.Shutdown(ctx)
			if ctx.Err() != nil {
				l.t.Error("Shutdown has waited for the link")
			}
		})
	}
}

func TestHandlerThatEndsItsGoroutineIsAnErrorOnALink(t *testing.T) {
	exit := func(context.Context, []byte, *Sender) error { runtime.Goexit(); return nil }
	inBubble(t, Options{}, ClientOptions{}, func(s *Server) { s.HandleStream("exit", exit) }, func(l *linked) {
		if _, err := l.stream(l.t.Context(), "exit", nil).Next(); err == nil || err == io.EOF {
			l.t.Error(err)
		}
	})
}

// Only nodes get a link. Without one, streams work as well.
func TestWhoGetsALink(t *testing.T) {
	key := []byte("0123456789abcdef0123456789abcdef")
	secure := Options{Key: key, Token: testToken, Address: "127.0.0.1:1"}
	for name, c := range map[string]struct {
		server Options
		client ClientOptions
		change func(*Server)
		want   bool
	}{
		"a node":          {secure, ClientOptions{Key: key}, nil, true},
		"a client":        {secure, ClientOptions{Token: testToken}, nil, false},
		"few connections": {Options{MaxConns: 3}, ClientOptions{}, nil, false},
		"an old release":  {Options{}, ClientOptions{}, func(s *Server) { delete(s.streams, linkName) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, c.server, c.client, c.change, func(l *linked) {
				l.wantLink(c.want)
				l.echo([]byte("second"))
			})
		})
	}
}

func TestLinkNeedsATicket(t *testing.T) {
	inBubble(t, Options{}, ClientOptions{}, nil, func(l *linked) {
		conn, err := l.opt.Dial(l.t.Context(), "")
		if err != nil {
			l.t.Fatal(err)
		}
		defer conn.Close()
		conn.Write(make([]byte, ticketBytes))
		if _, err := conn.Read(make([]byte, 1)); err != io.EOF {
			l.t.Error(err)
		}
	})
}

func TestLinkUsesTLS(t *testing.T) {
	ca := newAuthority(t)
	ca.sign(t, "node")
	config, err := ServerTLS(ca.path("node.pem"), ca.path("node.key"), ca.path("ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	s := serve(t, Options{Listener: listen(t), TLS: config}, func(s *Server) {
		s.HandleStream("echo", func(_ context.Context, b []byte, out *Sender) error { return out.Block(b, nil) })
	})
	var handshakes atomic.Int64
	o := ClientOptions{Link: true, TLS: NodeTLS(config).Clone()}
	o.TLS.VerifyConnection = func(tls.ConnectionState) error { handshakes.Add(1); return nil }
	l := &linked{t: t}
	if l.Conn, err = newConn(s.Addr().String(), o); err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for !t.Failed() && (l.link.Load() == nil || l.link.Load().last.Load() == 0) {
		l.echo([]byte("secret"))
	}
	if handshakes.Load() < 2 {
		t.Errorf("%d handshakes", handshakes.Load())
	}
}

func TestLinkEndsIfTheWindowIsIgnored(t *testing.T) {
	l := newLink(t.Context())
	defer new(Conn).callOn(t.Context(), l, packetRequest, nil).close()
	defer l.fail(nil)
	var err error
	for i := 0; i < 2*windowUnits && err == nil; i++ {
		err = l.deliver(&packet{kind: packetMessage, stream: 1})
	}
	if !errors.Is(err, cluster.ErrGarbled) {
		t.Error(err)
	}
}

func FuzzPackets(f *testing.F) {
	for kind := range byte(packetPut + 2) {
		data := (&frame{metadata: address("echo", nil), body: [][]byte{{1, 2}}}).marshal().Materialize()
		b := binary.LittleEndian.AppendUint32([]byte{kind, 1, 0, 0, 0, 0, 0, 0, 0}, uint32(len(data)))
		f.Add(bytes.Repeat(append(b, data...), 2))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s, _ := newPiped(t, Options{})
		defer s.Close()
		s.HandleCall("echo", echo)
		client, server := newLink(t.Context()), newLink(t.Context())
		defer client.open(t.Context(), 1, packetPut).cancel()
		server.fail(nil) // nothing writes its packets
		var tasks sync.WaitGroup
		defer tasks.Wait()
		for _, take := range []func(*packet) error{client.deliver, func(p *packet) error { return s.take(server, p, &tasks) }} {
			if readPackets(bytes.NewReader(b), 1<<16, take) == nil {
				t.Error("the bytes never end")
			}
		}
	})
}
