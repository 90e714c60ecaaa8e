package gossip_test

import (
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/gossip"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// A node that is cut off suspects the others, and its timers may expire after the partition.
func TestANodeThatWasCutOffKillsNoHealthyMember(t *testing.T) {
	for cut := 4 * time.Second; cut < 30*time.Second; cut += testsize.Of[time.Duration](7, 1, 1) * time.Second / 2 {
		simulated(t, func(t *testing.T, w *world) {
			w.cluster(5)
			away, healthy := w.node(0), w.running()[1:]
			var addresses []string
			for _, n := range healthy {
				addresses = append(addresses, n.ip)
			}
			begun := time.Now()
			w.network.Partition([]string{away.ip}, addresses)
			time.Sleep(cut)
			w.network.Heal()
			time.Sleep(30 * time.Second)
			for _, n := range healthy {
				for _, m := range n.g.Members() {
					if m.ID != away.id && (m.State != gossip.Alive || m.Since.After(begun)) {
						t.Fatalf("after a cut of %v, %s has taken %s for dead", cut, n.id, m.ID)
					}
				}
			}
			w.converge(time.Minute)
		})
	}
}

// The package documentation derives the bound. Without rounds of gossip, many nodes hear of the
// death late or never.
func TestEveryNodeNoticesADeathWithin45Probes(t *testing.T) {
	for round := range testsize.Of(3, 9, 180) {
		simulated(t, func(t *testing.T, w *world) {
			w.timing.Gossip = time.Hour
			w.cluster(2 + round*4%9)
			dead := w.node(1)
			dead.kill()
			time.Sleep(45 * time.Second)
			for _, n := range w.running() {
				for _, m := range n.g.Members() {
					if m.ID == dead.id && m.State != gossip.Dead {
						t.Fatalf("%s, one of %d survivors, still takes it for %v", n.id, len(w.running()), m.State)
					}
				}
			}
		})
	}
}
