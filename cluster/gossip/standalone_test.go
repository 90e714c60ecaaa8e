package gossip_test

import (
	"errors"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
)

func TestStandaloneNodeAdmitsNobody(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		a, b := w.node(0), w.node(1)
		a.start()
		a.announce(a.entry("stale", "t"))
		if !a.g.Isolate() {
			t.Fatal("a single node cannot be standalone")
		}
		own := cluster.OwnProtocol()
		if err := b.startAs(own.Version, own.Oldest, a.seed()); !errors.Is(err, cluster.ErrStandalone) {
			t.Errorf("a new node: %v", err)
		}
		if err := b.startAs(own.Version-1, own.Oldest, a.seed()); !errors.Is(err, cluster.ErrProtocol) {
			t.Errorf("a node of the last release: %v", err)
		}
		fresh := a.entry("fresh", "t")
		a.disk = map[string]cluster.Entry{fresh.ID: fresh}
		if err := a.g.Admit([]cluster.Entry{fresh}); err != nil {
			t.Fatal(err)
		}
		b.start(a.seed())
		w.converge(time.Minute)
		if got := b.g.Entries(); len(got) != 1 || got[0] != fresh {
			t.Errorf("the new member has %v", got)
		}
		b.kill()
		w.converge(time.Minute)
		if a.g.Isolate() {
			t.Error("standalone, although a member may come back")
		}
		b.start(a.seed())
		b.g.Depart(t.Context())
		w.converge(time.Minute)
		if err := b.g.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		if !a.g.Isolate() {
			t.Error("not standalone, although the other node has left for good")
		}
	})
}

func TestStandaloneNodeJoinsNobody(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		a, b := w.node(0), w.node(1)
		a.start()
		for _, seed := range []string{a.seed(), w.node(2).seed(), b.seed()} {
			o := b.options(seed)
			o.Standalone, o.Wait = true, true
			if err := b.tryStart(t.Context(), o); errors.Is(err, cluster.ErrStandalone) == (seed == b.seed()) {
				t.Errorf("seed %s: %v", seed, err)
			}
			b.kill()
		}
		if !a.g.Isolate() {
			t.Error("the seed waits for a node that was refused")
		}
	})
}

// Whenever Isolate is called while a node joins, exactly one of the two succeeds.
func TestIsolateRacesWithJoin(t *testing.T) {
	for delay := time.Duration(0); delay < 20*time.Millisecond; delay += time.Millisecond {
		simulated(t, func(t *testing.T, w *world) {
			a, b := w.node(0), w.node(1)
			a.start()
			isolated := make(chan bool)
			time.AfterFunc(delay, func() { isolated <- a.g.Isolate() })
			err := b.tryStart(t.Context(), b.options(a.seed()))
			if alone := <-isolated; alone != errors.Is(err, cluster.ErrStandalone) || !alone && err != nil {
				t.Errorf("after %v: standalone is %t, and the other node gets %v", delay, alone, err)
			}
		})
	}
}
