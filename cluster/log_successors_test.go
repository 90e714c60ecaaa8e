package cluster

import (
	"testing"
	"time"
)

func TestATableStaysUntilAStartingMemberHasSentItsSuccessor(t *testing.T) {
	inWorld(t, 5, func(t *testing.T, w *world, m []*machine) {
		m[0].leave()
		must(t, m[1].node.Drop(t.Context(), "t")) // a replacement leaves its tombstone only later
		tx := m[1].node.Begin()
		ctx := tx.Context(t.Context())
		createNumbers(t, ctx, m[1].node, 2)
		must(t, tx.Commit(t.Context()))
		successor := m[1].node.Snapshot().ids.Get("t")
		for _, m := range m[1:] {
			m.crash()
		}
		w.isolate(m[1])
		must(t, m[0].start())
		must(t, m[1].start())
		log := m[1].node.group.Swap(nil) // as between the start of its gossip and that of its log
		w.network.Heal()
		m[0].awaitMembers(2)
		time.Sleep(3 * time.Second)
		if !m[0].node.Snapshot().Has("t") {
			t.Error("for a moment there is no table t")
		}
		m[1].node.group.Store(log)
		time.Sleep(startTimeout)
		if now := m[0].node.Snapshot(); now.ids.Get("t") != successor || len(now.Tables()) != 1 {
			t.Errorf("the tables are %v, and t has the id %s instead of %s", now.Tables(), now.ids.Get("t"), successor)
		}
	})
}
