package wire

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/bandwidth"
)

// distant is a connection that seems to lead to another machine. It counts what it writes.
type distant struct {
	net.Conn
	written *atomic.Int64
}

func (distant) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1)} }
func (distant) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 2)} }

func (d distant) Write(b []byte) (int, error) {
	d.written.Add(int64(len(b)))
	return d.Conn.Write(b)
}

type distantListener struct {
	net.Listener
	written *atomic.Int64
}

func (l distantListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return distant{conn, l.written}, err
}

// bodies returns n bytes that suit each codec, in the order of the codecs.
func bodies(n int) [3][]byte {
	r := rand.New(rand.NewPCG(uint64(n), 1))
	var noise, lines, numbers []byte
	for len(noise) < n || len(lines) < n || len(numbers) < n {
		noise = append(noise, byte(r.Uint32()), byte(r.Uint32()), byte(r.Uint32()), byte(r.Uint32()))
		if len(lines) < n {
			lines = fmt.Appendf(lines, "GET /catalogue/item?id=%d HTTP/1.1 200\n", r.IntN(50))
		}
		numbers = fmt.Appendf(numbers, "%d,", r.IntN(1e6))
	}
	return [3][]byte{noise[:n], lines[:n], numbers[:n]}
}

func TestACompressedBodyArrivesAsItWas(t *testing.T) {
	slow := bandwidth.NewMeter(distant{})
	for _, n := range []int{minCompressedBytes - 1, minCompressedBytes, segmentBytes, segmentBytes + 1, 3*segmentBytes + 9, maxCompressedBytes + 1} {
		kinds := bodies(n)
		for i, body := range append(kinds[:], slices.Concat(kinds[:]...), make([]byte, n)) {
			f := frame{metadata: []byte("m"), body: [][]byte{body}}.compressedFor(slow)
			data := f.marshal().Materialize()
			var got frame
			if err := got.unmarshal(sliced(data, 1000).Reader()); err != nil || !bytes.Equal(got.body[0], body) || string(got.metadata) != "m" {
				t.Fatalf("body %d of %d bytes differs: %v", i, len(body), err)
			}
			inRange := len(body) >= minCompressedBytes && len(body) <= maxCompressedBytes
			if want := inRange && i != codecNone; i != len(kinds) && (len(data) < len(body)*7/8) != want {
				t.Errorf("body %d of %d bytes takes %d", i, len(body), len(data))
			}
		}
	}
}

func TestAMessageHasOneCompressedBody(t *testing.T) {
	sent := frame{body: [][]byte{make([]byte, pieceBytes)}}.compressedFor(bandwidth.NewMeter(distant{}))
	twice := bytes.Repeat(sent.marshal().Materialize(), 2)
	if err := new(frame).unmarshal(sliced(twice, 100).Reader()); !errors.Is(err, cluster.ErrGarbled) {
		t.Error(err)
	}
}

func TestEachSegmentGetsTheBetterCodec(t *testing.T) {
	for want, body := range bodies(segmentBytes) {
		if got, _ := spareScratch.Get().(*segmentScratch).compress(body); int(got) != want {
			t.Errorf("codec %d instead of %d", got, want)
		}
	}
}

func TestDigramsWithoutACodeArrive(t *testing.T) {
	var d digramCoder
	kinds := bodies(500)
	for n := range 500 {
		text := slices.Concat(kinds[codecDigrams][:n], kinds[codecNone][:n%13])
		d.learn(text[:n/2])
		data, got := d.encode(nil, text), make([]byte, len(text))
		if !decodeDigrams(got, data) || !bytes.Equal(got, text) || decodeDigrams(got, data[:len(data)-1]) {
			t.Fatalf("%q becomes %q", text, got)
		}
	}
}

func BenchmarkCompress(b *testing.B) {
	for codec, body := range bodies(pieceBytes) {
		b.Run(fmt.Sprint("codec=", codec), func(b *testing.B) {
			b.SetBytes(pieceBytes)
			for slow := bandwidth.NewMeter(distant{}); b.Loop(); {
				sent := frame{body: [][]byte{body}}.compressedFor(slow)
				sent.marshal().Free()
			}
		})
	}
}

func FuzzCompressedBody(f *testing.F) {
	for _, body := range bodies(minCompressedBytes) {
		sent := frame{body: [][]byte{body}}.compressedFor(bandwidth.NewMeter(distant{}))
		f.Add(sent.marshal().Materialize())
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		var got frame
		err := got.unmarshal(sliced(b, 100).Reader())
		if err != nil && !errors.Is(err, cluster.ErrGarbled) || got.bodyBytes() > max(len(b), maxCompressedBytes) {
			t.Errorf("%d bytes: %v", got.bodyBytes(), err)
		}
	})
}

func TestOnlyWhatGoesToAnotherMachineIsCompressed(t *testing.T) {
	body := bodies(pieceBytes / 4)[codecDigrams]
	for _, c := range []struct{ isDistant, hasLink bool }{{true, true}, {true, false}, {false, true}, {false, false}} {
		synctest.Test(t, func(t *testing.T) {
			var up, down atomic.Int64
			s, p := newPiped(t, Options{})
			if c.isDistant {
				s.conns.Listener = distantListener{s.conns.Listener, &down}
			}
			s.HandleStream("get", func(ctx context.Context, _ []byte, out *Sender) error {
				return out.Block(body, fmt.Append(nil, bandwidth.From(ctx).IsSlow()))
			})
			s.HandlePut("put", func(_ context.Context, _ []byte, in *Receiver, _ func([]byte) error) ([]byte, error) {
				got, err := io.ReadAll(in.Reader())
				return fmt.Append(nil, bytes.Equal(got, body)), err
			})
			go s.Serve()
			defer s.Close()
			conn, err := newConn("127.0.0.1:1", ClientOptions{Link: c.hasLink, Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				raw, err := p.dial(ctx, addr)
				if c.isDistant {
					return distant{raw, &up}, err
				}
				return nearby{distant{raw, &up}}, err
			}})
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			var seenAsSlow string
			for range 2 { // the first round opens the connections
				up.Store(0)
				down.Store(0)
				seenAsSlow = getAndPut(t, conn, body)
			}
			isSmall := func(n *atomic.Int64) bool { return n.Load() < int64(len(body))*6/10 }
			if isSmall(&up) != c.isDistant || c.isDistant && isSmall(&down) != c.hasLink || seenAsSlow != fmt.Sprint(c.isDistant && c.hasLink) {
				t.Errorf("%+v: %d bytes go up as %d and down as %d; slow for the handler: %s", c, len(body), up.Load(), down.Load(), seenAsSlow)
			}
		})
	}
}

// nearby is distant for a connection within one machine.
type nearby struct{ distant }

func (n nearby) RemoteAddr() net.Addr { return n.LocalAddr() }

// getAndPut moves body in both directions, and returns the metadata of the server.
func getAndPut(t *testing.T, conn *Conn, body []byte) string {
	in, err := conn.Stream(t.Context(), "get", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	m, err := in.Next()
	if err != nil || !bytes.Equal(m.Block, body) {
		t.Fatal("the block differs:", err)
	}
	put, err := conn.Put(t.Context(), "put", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Wait() // for the server's answer to the offer
	returned, err := put.Lend(body)
	if reply, failed := put.Finish(); err != nil || string(reply) != "true" {
		t.Fatalf("the put gives %q: %v", reply, errors.Join(err, failed))
	}
	<-returned
	return string(m.Metadata)
}
