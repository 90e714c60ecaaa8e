package gossip_test

import (
	"context"
	"errors"
	"flag"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
	"github.com/eau2db/eau2/cluster/simulate"
)

var lan = simulate.Options{Latency: time.Millisecond}

// simulated runs a test in a world of its own.
func simulated(t *testing.T, f func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, lan)
		f(t, w)
		w.close()
		time.Sleep(time.Minute) // memberlist ends its last probes
	})
}

// cluster starts n nodes. The first is the seed of all others.
func (w *world) cluster(n int) {
	w.node(0).start()
	for i := 1; i < n; i++ {
		w.node(i).start(w.node(0).seed())
	}
	w.converge(10 * time.Minute)
}

func (n *node) announce(entries ...cluster.Entry) {
	n.w.t.Helper()
	missing, err := n.g.Announce(context.Background(), entries)
	if err != nil || len(missing) > 0 {
		n.w.t.Fatalf("announce on %s: missing %v, error %v", n.id, missing, err)
	}
}

func (n *node) state(of *node) gossip.State {
	for _, m := range n.g.Members() {
		if m.ID == of.id {
			return m.State
		}
	}
	return 0
}

// until waits until f returns true. It calls f after each change of the members of n.
func (n *node) until(f func() bool) {
	n.w.t.Helper()
	end := time.After(10 * time.Minute)
	for {
		_, members := n.g.WatchMembers()
		if f() {
			return
		}
		select {
		case <-members:
		case <-end:
			n.w.t.Fatal("it did not happen within 10 minutes")
		}
	}
}

func TestNodesJoinAndAgree(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(5)
		n := w.node(3)
		n.announce(n.entry("t1", "commits"))
		for _, n := range w.running() {
			if len(n.g.Entries()) != 1 {
				t.Error(n.id, "does not know what was announced")
			}
		}
	})
}

// A node that was paused does not know that it missed something, and the others do.
func TestANodeThatWasPausedLearnsAtOnceWhatItMissed(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(2)
		a, b := w.node(0), w.node(1)
		e := a.entry("t1", "commits")
		if err := a.g.Miss([]cluster.Entry{e}, b.g.Self()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if !b.has(e) {
			t.Error("the other node does not know the entry yet")
		}
	})
}

func TestAMemberThatFindsNobodyGoesOnTrying(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(2)
		w.node(0).kill()
		w.node(1).kill()
		w.node(1).start(w.node(0).seed())
		w.converge(time.Minute)
		time.Sleep(20 * time.Minute)
		w.node(0).start()
		t.Log("converged in", w.converge(3*time.Minute))
	})
}

// All nodes are stopped in good order, so each may have heard that the others leave. They still
// find each other when they start again, in any order.
func TestNodesThatLeftTogetherComeBackTogether(t *testing.T) {
	for _, pause := range []time.Duration{0, time.Minute} {
		simulated(t, func(t *testing.T, w *world) {
			w.cluster(3)
			for _, n := range w.running() {
				n.kill()
			}
			for _, n := range w.nodes {
				for i := range n.known {
					if n.known[i].ID != n.id {
						n.known[i].State = gossip.Left
					}
				}
			}
			done := make(chan error, 3)
			for i := range 3 {
				n, o := w.node(i), w.node(i).options()
				go func() {
					time.Sleep(time.Duration(i) * pause)
					done <- n.tryStart(t.Context(), o)
				}()
			}
			for range 3 {
				if err := <-done; err != nil {
					t.Error(err)
				}
			}
			t.Log("converged in", w.converge(3*time.Minute))
		})
	}
}

func TestAKilledNodeIsBackAtOnceWithWhateverAddress(t *testing.T) {
	for _, ip := range []string{"10.0.0.3", "10.0.1.1"} {
		simulated(t, func(t *testing.T, w *world) {
			w.cluster(4)
			w.node(2).kill()
			w.node(2).move(ip)
			w.node(2).start(w.node(0).seed())
			if d := w.converge(time.Minute); d > 2*time.Second {
				t.Errorf("at %s it took %v until all saw the node again", ip, d)
			}
			time.Sleep(5 * time.Minute) // the last session is found dead meanwhile
			w.converge(0)
		})
	}
}

func TestADeadNodeIsFoundDeadAndOneThatLeavesHasLeft(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(4)
		begin := time.Now()
		w.node(3).host.Down()
		for i := range 3 {
			n := w.node(i)
			n.until(func() bool { return n.state(w.node(3)) == gossip.Dead })
		}
		t.Log("all know after", time.Since(begin))
		if err := w.node(2).g.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		for i := range 2 {
			if s := w.node(i).state(w.node(2)); s != gossip.Left {
				t.Error("a node that has left is", s)
			}
		}
		w.node(2).kill()
		time.Sleep(20 * time.Minute)
		for i := range 2 {
			if s := w.node(i).state(w.node(2)); s != gossip.Left {
				t.Error("a node that has left long ago is", s)
			}
		}
		w.node(3).kill()
		w.node(3).host.Up()
		w.node(2).start(w.node(0).seed())
		w.node(3).start()
		w.converge(3 * time.Minute)
	})
}

// A node that leaves hears of no further changes, so it must not make any: two tables could get one
// name.
func TestNodeThatHasLeftAnnouncesNothing(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(2)
		n := w.node(1)
		if err := n.g.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		if _, err := n.g.Announce(t.Context(), []cluster.Entry{n.entry("a", "a")}); !errors.Is(err, gossip.ErrLeft) {
			t.Error(err)
		}
		if got := n.g.Entries(); len(got) > 0 {
			t.Error("it has", got)
		}
	})
}

func TestOfTwoProcessesWithOneIdTheOlderStops(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(3)
		copied := w.node(7)
		copied.id, copied.cluster, copied.session = w.node(2).id, w.node(2).cluster, w.node(2).session
		copied.start(w.node(0).seed())
		<-w.node(2).g.Done()
		if err := w.node(2).g.Err(); !errors.Is(err, gossip.ErrSuperseded) {
			t.Error(err)
		}
		w.node(2).kill()
		w.converge(time.Minute)
	})
}

func TestAPartitionHeals(t *testing.T) {
	for _, size := range []int{2, 3, 5, 8} {
		simulated(t, func(t *testing.T, w *world) {
			w.cluster(size)
			var left, right []string
			for i, n := range w.running() {
				if i < size/2 {
					left = append(left, n.ip)
				} else {
					right = append(right, n.ip)
				}
			}
			w.network.Partition(left, right)
			time.Sleep(5 * time.Minute)
			a, b := w.node(0), w.node(size-1)
			a.announce(a.entry("a", "same"))
			b.announce(b.entry("b", "same"))
			w.network.Heal()
			t.Log(size, "nodes converged in", w.converge(3*time.Minute))
			if entries := a.g.Entries(); len(entries) != 2 {
				t.Error("the tables are", entries)
			}
		})
	}
}

func TestADroppedTableDoesNotComeBack(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(3)
		n := w.node(0)
		e := n.entry("a", "a")
		n.announce(e)
		w.node(2).kill()
		n.until(func() bool { return n.state(w.node(2)) == gossip.Dead })
		n.announce(cluster.Entry{ID: "a", Dropped: true})
		time.Sleep(20 * time.Minute)
		w.node(2).start() // it has the table on its disk
		e.Name, e.Named = "b", w.node(2).stamp()
		w.node(2).announce(e)
		w.converge(3 * time.Minute)
		if entries := n.g.Entries(); len(entries) != 1 || !entries[0].Dropped {
			t.Error("there is", entries)
		}
	})
}

func TestPacketLossAndOneWayCutsAreBorne(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		w.cluster(4)
		w.network.SetOptions(simulate.Options{Latency: 20 * time.Millisecond, Loss: 0.2})
		w.network.Cut(w.node(0).ip, w.node(1).ip)
		for i := range 20 {
			n := w.node(i % 4)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			_, err := n.g.Announce(ctx, []cluster.Entry{n.entry(time.Duration(i).String(), "x")})
			cancel()
			if err != nil && i%4 > 1 {
				t.Error(n.id, err)
			}
		}
		w.network.Heal()
		w.network.SetOptions(lan)
		w.converge(3 * time.Minute)
	})
}

var manyNodes = flag.Int("nodes", 10, "nodes of TestManyNodes")

func TestManyNodes(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		size := *manyNodes
		w.node(0).start()
		for i := 1; i < size; i++ {
			w.node(i).start(w.node(i / 2).seed())
		}
		t.Log("started: agreement in", w.converge(time.Minute))
		begin := time.Now()
		n := w.node(size - 1)
		n.announce(n.entry("t", "t"))
		t.Log("announced in", time.Since(begin))
		var left, right []string
		for i, n := range w.running() {
			if i%2 == 0 {
				left = append(left, n.ip)
			} else {
				right = append(right, n.ip)
			}
		}
		w.network.Partition(left, right)
		n.until(func() bool { return n.alive() == size/2 })
		t.Log("cut: known in", time.Since(begin))
		time.Sleep(time.Minute)
		w.network.Heal()
		t.Log("healed: agreement in", w.converge(5*time.Minute))
	})
}

// alive returns the number of members that n sees alive.
func (n *node) alive() int {
	alive := 0
	for _, m := range n.g.Members() {
		if m.State == gossip.Alive {
			alive++
		}
	}
	return alive
}
