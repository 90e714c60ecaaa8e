package gossip_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// startAs starts a node with another protocol.
func (n *node) startAs(version, oldest byte, seeds ...string) error {
	o := n.options(seeds...)
	o.Protocol = cluster.Protocol{Version: version, Oldest: oldest}
	err := n.tryStart(n.w.t.Context(), o)
	if err != nil {
		n.host.Kill()
	}
	return err
}

// Nodes are upgraded one by one, each to the next version.
func TestNeighbouringVersionsWorkTogether(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		for i := range 3 {
			if err := w.node(i).startAs(2, 2, w.node(0).seed()); err != nil {
				t.Fatal(err)
			}
		}
		for version := byte(3); version < 5; version++ {
			for i := range 3 {
				w.node(i).kill()
				if err := w.node(i).startAs(version, version-1, w.node((i+1)%3).seed()); err != nil {
					t.Fatal(err)
				}
				w.converge(time.Minute)
				n := w.node((i + 1) % 3)
				n.announce(n.entry(strings.Repeat("x", 3*int(version)+i), "t"))
			}
		}
	})
}

func TestARequiredProtocolKeepsOlderNodesOut(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		first := w.node(0)
		if err := first.startAs(3, 2, first.seed()); err != nil {
			t.Fatal(err)
		}
		for i, want := range []error{cluster.ErrProtocol, nil} {
			first.g.RequireProtocol([]byte{3, 0}[i])
			if err := w.node(1).startAs(2, 2, first.seed()); !errors.Is(err, want) {
				t.Fatalf("got %v, want %v", err, want)
			}
		}
	})
}

func TestOtherVersionsAreRefused(t *testing.T) {
	for _, test := range []struct {
		name            string
		member          bool // the node was in the cluster before
		version, oldest byte
		says            string
	}{
		{"newer", false, 5, 4, " of the protocol between nodes, and this node version 5, which works with 4 and later; upgrade the node at 10.0.0."},
		{"newer, of the cluster", true, 5, 4, "the node at 10.0.0.1:7946 speaks version 2 "},
		{"older", false, 1, 1, "this node speaks version 1 of the protocol between nodes, and the node at 10.0.0."},
		{"older, of the cluster", true, 1, 1, "which works with 2 and later; upgrade this node, "},
		// It can work with the seed, but not with the other member.
		{"a little newer", false, 4, 3, "the node at 10.0.0.1:7946 speaks version 2 of the protocol between nodes, and this node version 4"},
	} {
		t.Run(test.name, func(t *testing.T) {
			simulated(t, func(t *testing.T, w *world) {
				a, b, c := w.node(0), w.node(1), w.node(2)
				if err := errors.Join(a.startAs(2, 2), b.startAs(3, 2, a.seed())); err != nil {
					t.Fatal(err)
				}
				if test.member {
					if err := c.startAs(2, 2, a.seed()); err != nil {
						t.Fatal(err)
					}
					w.converge(time.Minute)
					c.kill()
				}
				seed := a.seed()
				if test.name == "a little newer" {
					seed = b.seed()
				}
				err := c.startAs(test.version, test.oldest, seed)
				if !errors.Is(err, cluster.ErrProtocol) || !strings.Contains(err.Error(), test.says) {
					t.Errorf("error %v, want %q", err, test.says)
				}
				time.Sleep(time.Minute)
				w.converge(time.Minute)
			})
		})
	}
}

// A node that started without the others, with a version that does not fit, ends as soon as it
// meets them. So does the only node that was not upgraded.
func TestOfTwoVersionsTheSmallerGroupEnds(t *testing.T) {
	for name, versions := range map[string][3]byte{"newer": {2, 2, 5}, "older": {5, 5, 2}, "one of two": {2, 0, 5}} {
		t.Run(name, func(t *testing.T) {
			simulated(t, func(t *testing.T, w *world) {
				w.cluster(3)
				var all []string
				for i := range 3 {
					w.node(i).kill()
					all = append(all, w.node(i).ip)
				}
				w.network.Partition(all[:2], all[2:])
				for i, v := range versions {
					if v == 0 {
						continue
					}
					if err := w.node(i).startAs(v, v, w.node(0).seed(), w.node(2).seed()); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(time.Minute)
				w.network.Heal()
				alone := w.node(2)
				select {
				case <-alone.g.Done():
				case <-time.After(10 * time.Minute):
					t.Fatal("it runs alone")
				}
				if err := alone.g.Err(); !errors.Is(err, cluster.ErrProtocol) {
					t.Error(err)
				}
				alone.kill()
				time.Sleep(10 * time.Minute)
				w.converge(0)
				for _, n := range w.running() {
					if err := n.g.Err(); err != nil {
						t.Errorf("%s: %v", n.id, err)
					}
				}
			})
		})
	}
}
