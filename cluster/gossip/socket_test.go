package gossip_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// onSockets starts a node on loopback, and closes it when the test ends.
func onSockets(t *testing.T, id string, change func(o *gossip.Options)) (*gossip.Gossip, error) {
	t.Helper()
	o := gossip.Options{ID: id, Bind: "127.0.0.1:0", Log: testLog(id)}
	if change != nil {
		change(&o)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	g, err := gossip.Start(ctx, o)
	if err == nil {
		t.Cleanup(func() {
			if err := g.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	return g, err
}

func mustStart(t *testing.T, id string, change func(o *gossip.Options)) *gossip.Gossip {
	t.Helper()
	g, err := onSockets(t, id, change)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func seededBy(g *gossip.Gossip) func(o *gossip.Options) {
	return func(o *gossip.Options) { o.Seeds = []string{g.Self().Gossip} }
}

func TestNodesOnSocketsShareACatalogue(t *testing.T) {
	a := mustStart(t, "a", nil)
	b := mustStart(t, "b", seededBy(a))
	if a.Cluster() == "" || a.Cluster() != b.Cluster() {
		t.Fatalf("clusters are %q and %q", a.Cluster(), b.Cluster())
	}
	a.Take([]byte("what nobody sends"))
	a.Take(make([]byte, 64<<20))
	s := cluster.Stamp{Count: 1, Node: "b"}
	missing, err := b.Announce(t.Context(), []cluster.Entry{{ID: "1", Name: "t", Made: s, Named: s}})
	if err != nil || len(missing) > 0 {
		t.Fatal(missing, err)
	}
	if len(a.Entries()) != 1 {
		t.Error("a does not know what b has announced")
	}
	if err := b.Leave(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, m := range a.Members() {
		if m.ID == "b" && m.State != gossip.Left {
			t.Error("b has left and is", m.State)
		}
	}
}

func TestAHostNameIsASeed(t *testing.T) {
	a := mustStart(t, "a", nil)
	_, port, err := net.SplitHostPort(a.Self().Gossip)
	if err != nil {
		t.Fatal(err)
	}
	mustStart(t, "b", func(o *gossip.Options) {
		o.Seeds = []string{"database:" + port}
		o.Resolve = func(context.Context, string) ([]string, error) { return []string{"127.0.0.1"}, nil }
	})
}

func TestOnSocketsStartSaysWhyItFails(t *testing.T) {
	key := []byte("0123456789abcdef")
	plain := mustStart(t, "a", nil)
	locked := mustStart(t, "k", func(o *gossip.Options) { o.Key = key })
	for _, test := range []struct {
		name   string
		change func(o *gossip.Options)
		is     error
	}{
		{"refused", func(o *gossip.Options) { o.Seeds = []string{"127.0.0.1:1"} }, gossip.ErrNoSeed},
		{"no key", seededBy(locked), gossip.ErrKey},
		{"wrong key", func(o *gossip.Options) { seededBy(locked)(o); o.Key = []byte("fedcba9876543210") }, gossip.ErrKey},
		{"key too much", func(o *gossip.Options) { seededBy(plain)(o); o.Key = key }, gossip.ErrKey},
		{"label", func(o *gossip.Options) { seededBy(plain)(o); o.Label = "other" }, gossip.ErrKey},
		{"cluster", func(o *gossip.Options) { seededBy(plain)(o); o.Cluster = "other" }, gossip.ErrOtherCluster},
		{"port in use", func(o *gossip.Options) { o.Bind = plain.Self().Gossip }, nil},
	} {
		_, err := onSockets(t, "b", func(o *gossip.Options) {
			o.Timing.Resend = testsize.Of(time.Second/10, time.Second/10, time.Second) // between attempts
			test.change(o)
		})
		if err == nil || test.is != nil && !errors.Is(err, test.is) {
			t.Errorf("%s: got %v, want %v", test.name, err, test.is)
			continue
		}
		if strings.Contains(err.Error(), "refusal") || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v", test.name, err)
		}
		t.Logf("%s: %v", test.name, err)
	}
}

func TestSymmetricSeedsOnSockets(t *testing.T) {
	const size = 3
	var seeds []string
	for range size {
		seeds = append(seeds, nodetest.FreeAddress(t))
	}
	started := make(chan *gossip.Gossip, size)
	for i := range size {
		go func() {
			g, err := onSockets(t, fmt.Sprint("n", i), func(o *gossip.Options) { o.Bind, o.Seeds = seeds[i], seeds })
			if err != nil {
				t.Error(err)
			}
			started <- g
		}()
	}
	clusters := map[string]bool{}
	for range size {
		if g := <-started; g != nil {
			clusters[g.Cluster()] = true
		}
	}
	if len(clusters) != 1 {
		t.Error("clusters are", clusters)
	}
}

func TestBadPacketsAreNotALineEach(t *testing.T) {
	var log bytes.Buffer
	a := mustStart(t, "a", func(o *gossip.Options) {
		o.Key, o.Log = []byte("0123456789abcdef"), slog.New(slog.NewTextHandler(&log, nil))
	})
	c, err := net.Dial("udp", a.Self().Gossip)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range 1000 {
		if _, err := c.Write([]byte("what nobody sends")); err != nil {
			t.Fatal(err)
		}
	}
	// When this node has joined, the packets before it have been read.
	mustStart(t, "b", func(o *gossip.Options) {
		seededBy(a)(o)
		o.Key = []byte("0123456789abcdef")
	})
	if err := a.Close(); err != nil {
		t.Error(err)
	}
	if n := strings.Count(log.String(), "level=WARN"); n < 2 || n > 50 {
		t.Errorf("%d warnings", n)
	}
}

// Anybody may open streams. Some are silent, others send much data without the key. They must
// neither keep members out nor use up the memory and open files of the node.
func TestStrangersCannotTakeAllStreams(t *testing.T) {
	key := []byte("0123456789abcdef")
	a := mustStart(t, "a", func(o *gossip.Options) { o.Key, o.Timing.Stream = key, time.Hour })
	var dropped sync.WaitGroup
	const more = 20
	for i := range 128 + more {
		c, err := net.Dial("tcp", a.Self().Gossip)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if i < more { // the oldest ones
			dropped.Go(func() {
				c.SetReadDeadline(time.Now().Add(20 * time.Second))
				if _, err := c.Read(make([]byte, 1)); errors.Is(err, os.ErrDeadlineExceeded) {
					t.Error("a stream stays open")
				}
			})
		}
	}
	dropped.Wait()
	const encrypted, size = 10, 19 << 20
	head := append([]byte{244, 4}, "eau2"...) // the label
	head = binary.BigEndian.AppendUint32(append(head, encrypted), size)
	cut := make(chan bool, 8)
	var open []net.Conn
	for range cap(cut) {
		c, err := net.Dial("tcp", a.Self().Gossip)
		if err != nil {
			t.Fatal(err)
		}
		open = append(open, c)
		go func() {
			c.Write(append(head, make([]byte, size-1)...))
			c.Read(make([]byte, 1)) // until one side closes
			cut <- true
		}()
	}
	select {
	case <-cut:
	case <-time.After(time.Minute):
		t.Error("the node takes everything")
	}
	for _, c := range open {
		c.Close()
	}
	mustStart(t, "b", func(o *gossip.Options) { seededBy(a)(o); o.Key = key })
}

func TestCloseIsAtOnceAndTwiceIsOnce(t *testing.T) {
	a := mustStart(t, "a", nil)
	if err := a.Close(); err != nil {
		t.Error(err)
	}
	<-a.Done()
	if !errors.Is(a.Err(), gossip.ErrClosed) {
		t.Error(a.Err())
	}
	if err := a.Leave(t.Context()); !errors.Is(err, gossip.ErrClosed) {
		t.Error(err)
	}
}

func TestASeedOfAnotherProtocolMayBeThePortForClients(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	server := grpc.NewServer()
	defer server.Stop()
	serving.Go(func() { _ = server.Serve(listener) }) // the join reports a failure
	_, err = onSockets(t, "b", func(o *gossip.Options) { o.Seeds = []string{listener.Addr().String()} })
	if !errors.Is(err, gossip.ErrNoSeed) || !strings.Contains(err.Error(), "port for clients") {
		t.Errorf("got %v", err)
	}
}
