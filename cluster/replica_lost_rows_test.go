package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/internal/tables/lostrows"
)

// loseAfter lets the last of three nodes write alone. The others get only its entries, and then
// call meanwhile before the node is lost for good.
func loseAfter(t *testing.T, m []*machine, write, meanwhile func()) {
	m[0].w.wantVoters(3, 3)
	m[0].w.cutOff(m[2])
	write()
	must(t, m[0].node.net.Announce(t.Context(), (*handler)(m[2].node).Entries()))
	meanwhile()
	m[2].crash()
	_, err := m[0].node.ForgetLostRows(t.Context(), "t")
	wantText(t, err, "ALTER CLUSTER FORGET 'n2'")
	_, err = m[0].node.Forget(t.Context(), "n2")
	must(t, err)
}

func (m *machine) forgetLostRows(want lostrows.Count, left string) {
	t := m.w.t
	t.Helper()
	if got, err := m.node.ForgetLostRows(t.Context(), "t"); err != nil || got != want {
		t.Fatalf("%v are forgotten, want %v: %v", got, want, err)
	}
	m.w.wantTables(left)
	m.crash()
	must(t, m.start())
	m.w.settled(5 * time.Minute)
	m.w.wantTables(left)
}

func TestForgetSegmentWithoutAManifest(t *testing.T) {
	for _, logged := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			m := newWorld(t, 1, 3, 2).hosts
			createNumbers(t, t.Context(), m[0].node, 2)
			if logged {
				m[0].append(2, 3)
				m[0].delete(2)
			}
			m[1].append(3, 4)
			loseAfter(t, m, func() { m[2].append(10, 13) }, func() {
				_, err := m[1].node.Table(t.Context(), "t")
				wantText(t, err, "ALTER TABLE `t` FORGET LOST ROWS")
			})
			m[1].forgetLostRows(lostrows.Count{Rows: 3}, "t[0 1 3]")
		})
	}
}

func TestForgetTableWithoutAManifest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newWorld(t, 1, 3, 2).hosts
		loseAfter(t, m, func() { createNumbers(t, t.Context(), m[2].node, 2) }, func() {})
		_, err := m[0].node.ForgetLostRows(t.Context(), "t")
		wantErr(t, err, lostrows.ErrAll)
		must(t, m[0].node.Drop(t.Context(), "t"))
		m[0].w.wantTables("")
	})
}

func TestSegmentsOutliveTheManifestOfTheirTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 1, 2)
		createNumbers(t, t.Context(), w.hosts[0].node, 2)
		must(t, w.add().start())
		must(t, w.add().start())
		w.wantVoters(3, 3)
		w.hosts[0].append(5, 7)
		for _, m := range w.hosts { // the manifest is in the memory of all
			m.crash()
		}
		must(t, w.hosts[1].start())
		must(t, w.hosts[2].start())
		w.wantVoters(3, 2)
		_, err := w.hosts[1].node.Forget(t.Context(), "n0")
		must(t, err)
		w.hosts[1].forgetLostRows(lostrows.Count{More: true}, "t[5 6]")
	})
}
