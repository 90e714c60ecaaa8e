package cluster

import "testing"

func TestLoadsAtReadCommittedReachANodeThatJoins(t *testing.T) {
	m, ctx := startMesh(t, 1, 2, true), t.Context()
	n := m.nodes[0]
	load := func(f func(tx *Tx), want ...int64) {
		t.Helper()
		tx := n.Begin()
		f(tx)
		must(t, tx.CommitLatest(ctx))
		m.wantNumbers(want...)
	}
	load(func(tx *Tx) {
		createNumbers(t, tx.Context(ctx), n, 1)
		appendNumbers(t, tx.Context(ctx), n, 1, 2)
	}, 0, 1)
	load(func(tx *Tx) {
		must(t, n.Drop(tx.Context(ctx), "t"))
		must(t, tx.Refresh())
		createNumbers(t, tx.Context(ctx), n, 1)
	}, 0)
	load(func(tx *Tx) {
		appendNumbers(t, tx.Context(ctx), n, 1, 2)
		appendNumbers(t, ctx, n, 2, 3)
		must(t, tx.Refresh())
		p := tx.Savepoint()
		appendNumbers(t, tx.Context(ctx), n, 7, 8)
		tx.RollbackTo(p)
		appendNumbers(t, tx.Context(ctx), n, 3, 4)
	}, 0, 1, 2, 3)
	m.kill(0)
	m.start(0)
	must(t, m.tryJoin())
	m.wantNumbers(0, 1, 2, 3)
}

func TestOtherChangesAtReadCommittedReachANodeThatJoins(t *testing.T) {
	m := startMesh(t, 1, 2, true)
	createNumbers(t, t.Context(), m.nodes[0], 3)
	must(t, deleting(t, m.nodes[0], 1).CommitLatest(t.Context()))
	m.wantNumbers(0, 2)
	must(t, m.tryJoin())
	m.wantNumbers(0, 2)
}
