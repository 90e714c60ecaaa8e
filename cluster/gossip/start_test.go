package gossip_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
)

func TestStartReturnsWithTheCatalogue(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(3)
		n := w.node(0)
		var entries []cluster.Entry
		for i := range 1000 {
			e := n.entry("table"+strings.Repeat("x", i%40)+string(rune('a'+i%26))+time.Duration(i).String(), strings.Repeat("name", 25))
			entries = append(entries, e)
		}
		n.announce(entries...)
		w.node(4).start(w.node(1).seed())
		if got := len(w.node(4).g.Entries()); got != len(entries) {
			t.Errorf("a node that has started knows %d of %d entries", got, len(entries))
		}
		w.converge(time.Minute)
	})
}

func TestAllNodesMayHaveTheSameSeedsAndStartAtOnce(t *testing.T) {
	for _, size := range []int{1, 2, 3, 5} {
		simulated(t, func(t *testing.T, w *world) {
			var seeds []string
			for i := range size {
				n := w.node(i)
				w.network.Name("host-"+n.id, n.ip)
				seeds = append(seeds, "host-"+n.id+":7946")
			}
			done := make(chan error, size)
			for i := range size {
				n, o := w.node(i), w.node(i).options(slices.Concat(seeds[i:], seeds[:i])...)
				go func() { done <- n.tryStart(t.Context(), o) }()
			}
			for range size {
				if err := <-done; err != nil {
					t.Fatal(err)
				}
			}
			t.Log(size, "nodes converge in", w.converge(time.Minute))
		})
	}
}

// TestNodesThatStartTogetherFindEachOther starts four nodes one after the other. Their seeds are
// some of them, or all. The name of each node can be resolved only after its start.
func TestNodesThatStartTogetherFindEachOther(t *testing.T) {
	const size = 4
	for seeds := 1; seeds <= size; seeds++ {
		for first := range size {
			simulated(t, func(t *testing.T, w *world) {
				var names []string
				for i := range seeds {
					names = append(names, "host-"+w.node(i).id+":7946")
				}
				done := make(chan error, size)
				for i := range size {
					n, o := w.node(i), w.node(i).options(names...)
					o.Wait, o.WaitTime = true, time.Minute
					go func() {
						time.Sleep(time.Duration((i-first+size)%size) * 3 * time.Second)
						w.network.Name("host-"+n.id, n.ip)
						done <- n.tryStart(t.Context(), o)
					}()
				}
				for range size {
					if err := <-done; err != nil {
						t.Fatalf("%d seeds, node %d first: %v", seeds, first, err)
					}
				}
				w.converge(time.Minute)
			})
		}
	}
}

// A node that waits logs that once, and returns an error at the end.
func TestWaitingToJoinHasAnEnd(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		var log bytes.Buffer
		o := w.node(0).options("nowhere:7946", w.node(1).seed())
		o.Wait, o.WaitTime, o.Log = true, time.Minute, slog.New(slog.NewTextHandler(&log, nil))
		// Another reason to wait:
		time.AfterFunc(10*time.Second, func() { w.network.Name("nowhere", "10.0.0.9") })
		begin := time.Now()
		err := w.node(0).tryStart(t.Context(), o)
		if !errors.Is(err, gossip.ErrNoSeed) || !strings.Contains(err.Error(), "within 1m0s") || !strings.Contains(err.Error(), w.node(1).seed()) {
			t.Error(err)
		}
		if d := time.Since(begin); d < time.Minute || d > 90*time.Second {
			t.Errorf("it took %v to fail", d)
		}
		if n := strings.Count(log.String(), "waiting to join"); n != 1 {
			t.Errorf("%d lines say that it waits:\n%s", n, &log)
		}
	})
}

func TestNoNodeFoundsAClusterWhileItHearsFromFew(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		seeds := []string{w.node(0).seed(), w.node(1).seed(), w.node(2).seed()}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		err := w.node(0).tryStart(ctx, w.node(0).options(seeds...))
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "no cluster yet") {
			t.Error("one of three:", err)
		}
		done := make(chan error, 2)
		for i := range 2 {
			n, o := w.node(i), w.node(i).options(seeds...)
			go func() { done <- n.tryStart(t.Context(), o) }()
		}
		for range 2 {
			if err := <-done; err != nil {
				t.Error("two of three:", err)
			}
		}
	})
}

func TestStartFailsAndSaysWhy(t *testing.T) {
	key, other := []byte("0123456789abcdef"), []byte("fedcba9876543210")
	for _, test := range []struct {
		name  string
		first func(o *gossip.Options) // changes the node that runs
		start func(o *gossip.Options)
		seeds []string
		is    error
		says  string
	}{
		{"nobody there", nil, nil, []string{"10.0.0.1:1"}, gossip.ErrNoSeed, "10.0.0.1:1: dial tcp: 10.0.0.1:1: connection refused"},
		{"cut off", nil, nil, []string{"10.0.0.8:7946"}, gossip.ErrNoSeed, "10.0.0.8:7946"},
		{"unknown name", nil, nil, []string{"nowhere:7946"}, gossip.ErrNoSeed, "nowhere:7946: lookup nowhere: no such host"},
		{"not a port", nil, nil, []string{"10.0.0.1:x"}, gossip.ErrNoSeed, "not a port"},
		{"another key", func(o *gossip.Options) { o.Key = key }, func(o *gossip.Options) { o.Key = other }, nil, gossip.ErrKey, "10.0.0.1"},
		{"a key where none is", nil, func(o *gossip.Options) { o.Key = other }, nil, gossip.ErrKey, ""},
		{"no key where one is", func(o *gossip.Options) { o.Key = key }, nil, nil, gossip.ErrKey, ""},
		{"another label", func(o *gossip.Options) { o.Label = "x" }, nil, nil, gossip.ErrKey, ""},
		{"another cluster", nil, func(o *gossip.Options) { o.Cluster = "mine" }, nil, gossip.ErrOtherCluster, "10.0.0.1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			simulated(t, func(t *testing.T, w *world) {
				w.network.Host("10.0.0.8").Down()
				o := w.node(0).options()
				if test.first != nil {
					test.first(&o)
				}
				if err := w.node(0).tryStart(t.Context(), o); err != nil {
					t.Fatal(err)
				}
				o = w.node(1).options(w.node(0).seed())
				if test.start != nil {
					test.start(&o)
				}
				if test.seeds != nil {
					o.Seeds = test.seeds
				}
				begin := time.Now()
				err := w.node(1).tryStart(t.Context(), o)
				if err == nil || test.is != nil && !errors.Is(err, test.is) || !strings.Contains(err.Error(), test.says) {
					t.Fatalf("got %v, want %v with %q", err, test.is, test.says)
				}
				if d := time.Since(begin); d > 20*time.Second {
					t.Errorf("it took %v to fail", d)
				}
				if strings.Contains(err.Error(), "refusal") {
					t.Error("the error has our mark in it:", err)
				}
				if len(w.node(0).g.Members()) > 1 {
					t.Error("the first node has taken up the other one:", w.node(0).g.Members())
				}
			})
		})
	}
}

func TestTheContextInterruptsStart(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.network.Host("10.0.0.8").Down()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		begin := time.Now()
		err := w.node(0).tryStart(ctx, w.node(0).options("10.0.0.8:7946"))
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		if d := time.Since(begin); d > time.Second {
			t.Errorf("it took %v", d)
		}
	})
}

func TestSeedsOfTwoClustersAreRefused(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.node(0).start()
		w.node(1).start()
		err := w.node(2).tryStart(t.Context(), w.node(2).options(w.node(0).seed(), w.node(1).seed()))
		if !errors.Is(err, gossip.ErrOtherCluster) {
			t.Error(err)
		}
	})
}

func TestClustersDoNotMergeWhenAddressesAreUsedAgain(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(3)
		w.node(2).kill()
		time.Sleep(time.Minute)
		other := w.node(5)
		other.move(w.node(2).ip)
		other.start()
		time.Sleep(20 * time.Minute)
		if got := other.g.Members(); len(got) != 1 {
			t.Error("the other cluster has", got)
		}
		for _, n := range w.running()[:2] {
			if got := n.g.Members(); len(got) != 3 || n.state(w.node(2)) != gossip.Dead {
				t.Error(n.id, "has", got)
			}
		}
	})
}

// The secret of a cluster is replaced while it runs: all nodes accept the new one before any uses
// it. The last to change may take its time.
func TestTheKeyOfARunningClusterCanBeReplaced(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		old, next := []byte("0123456789abcdef"), []byte("fedcba9876543210")
		start := func(i int, key []byte, seeds ...string) {
			t.Helper()
			o := w.node(i).options(seeds...)
			o.Key = key
			if err := w.node(i).tryStart(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		}
		for i := range 3 {
			start(i, old, w.node(0).seed())
		}
		for _, keys := range [][][]byte{{old, next}, {next}} {
			for i := range 3 {
				if err := w.node(i).g.UseKeys(keys); err != nil {
					t.Fatal(err)
				}
				time.Sleep(2 * time.Minute)
				w.converge(0)
			}
		}
		start(3, next, w.node(1).seed())
		w.converge(time.Minute)
	})
}

// The seed does not know the new address of the other node, which comes a moment before it.
func TestNodesThatRestartTogetherDoNotWaitForARoundOfRejoining(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		a, b := w.node(0), w.node(1)
		a.start()
		b.start(a.seed())
		w.converge(time.Minute)
		w.close()
		b.start(a.seed())
		a.known = nil
		a.start()
		w.converge(time.Second)
	})
}
