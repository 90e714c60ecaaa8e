package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// withOpenAppend runs a test on one node and on three, with and without a history. Table t has the
// numbers below 4, and tx has appended 4.
func withOpenAppend(t *testing.T, test func(t *testing.T, tx *Tx, other *Node)) {
	for _, history := range []bool{false, true} {
		run := func(t *testing.T, n, other *Node) {
			if history {
				startHistory(t, n)
				must(t, other.CatchUp(t.Context()))
			}
			tx := n.Begin()
			defer tx.Rollback()
			must(t, tx.LockLocal(t.Context(), "t"))
			appendNumbers(t, tx.Context(t.Context()), n, 4, 5)
			test(t, tx, other)
		}
		t.Run(fmt.Sprint("alone, history ", history), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := openNumbers(t, vfstest.NewDisk(), 4)
				run(t, n, n)
			})
		})
		t.Run(fmt.Sprint("three, history ", history), func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, _ *world, m []*machine) { run(t, m[0].node, m[2].node) })
		})
	}
}

func TestAnOpenAppendBlocksNoOtherWriter(t *testing.T) {
	withOpenAppend(t, func(t *testing.T, tx *Tx, other *Node) {
		ctx, n := t.Context(), tx.node
		second := n.Begin()
		appendNumbers(t, second.Context(ctx), n, 5, 6)
		must(t, second.Commit(ctx))
		must(t, deleting(t, other, 0).Commit(ctx))
		want := []int64{1, 2, 3, 4, 5, 6}
		for i := 7; i < 8+compactionFanIn; i++ {
			appendNumbers(t, ctx, other, i, i+1)
			want = append(want, int64(i))
		}
		synctest.Wait()
		appendNumbers(t, tx.Context(ctx), n, 6, 7)
		must(t, tx.Commit(ctx))
		wantRows(t, ctx, n, want...)
	})
}

func TestDefinitionsWaitForAnOpenAppend(t *testing.T) {
	for _, change := range []func(context.Context, *Node) error{
		func(ctx context.Context, n *Node) error { return n.Drop(ctx, "t") },
		txStep("", func(ctx context.Context, n *Node, _ *Tx) error { return n.Drop(ctx, "t") }).run,
		txStep("", func(ctx context.Context, _ *Node, tx *Tx) error { return tx.LockSchema(ctx, "t") }).run,
	} {
		withOpenAppend(t, func(t *testing.T, tx *Tx, other *Node) {
			done := make(chan error, 1)
			go func() { done <- change(t.Context(), other) }()
			synctest.Wait()
			if len(done) > 0 {
				t.Error("it has not waited")
			}
			must(t, tx.Commit(t.Context()))
			must(t, <-done)
		})
	}
}

func TestAnOpenAppendStaysAfterEarlierSegmentsThroughCompaction(t *testing.T) {
	ctx, n := t.Context(), openQuiet(t, vfstest.NewDisk())
	defer n.Close()
	createNumbers(t, ctx, n, 3000)
	deleteAndCommit(t, n, func(at int) bool { return at < 2000 })
	appendNumbers(t, ctx, n, 3000, 3001)
	tx := n.Begin()
	must(t, tx.LockLocal(ctx, "t"))
	appendNumbers(t, tx.Context(ctx), n, 3001, 3002)
	compactNow(t, n)
	must(t, tx.Commit(ctx))
	wantNumbers(t, ctx, n, 3002, func(i int64) bool { return i < 2000 })
}

func TestATransactionThatAppendsWaitsForAReplacement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, n := t.Context(), openQuiet(t, vfstest.NewDisk())
		defer n.Close()
		createNumbers(t, ctx, n, 3)
		r, err := n.Replacing(ctx, "t")
		must(t, err)
		tx, done := n.Begin(), make(chan error, 1)
		defer tx.Rollback()
		go func() { done <- tx.LockLocal(ctx, "t") }()
		synctest.Wait()
		if len(done) > 0 {
			t.Error("it has not waited")
		}
		must(t, r.HoldSchema(ctx))
		r.End()
		must(t, <-done)
	})
}

// The commit lock of a table ends with the leader, so the next one lets another append in.
func TestAnAppendSurvivesTheLossOfItsCommitLock(t *testing.T) {
	for name, inTx := range map[string]bool{"alone": false, "in a transaction": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				ctx, n := t.Context(), m[1].node
				must(t, n.Drop(ctx, "t"))
				createNumbersWithHistory(t, ctx, n, 1)
				w.wantTables("t[0]")
				if role := m[0].node.LogStatus().Role; role != RoleLeader {
					t.Fatalf("the founder is a %s", role)
				}
				overtaken := false
				overtake := func(context.Context, Snapshot) error {
					if !overtaken {
						overtaken = true
						m[0].crash()
						m[2].append(1, 2)
					}
					return nil
				}
				tx := n.Begin()
				defer tx.Rollback()
				if inTx {
					must(t, tx.LockLocal(ctx, "t"))
					n.Guard(tx.Context(ctx), overtake) // it runs just before the proposal
					appendNumbers(t, tx.Context(ctx), n, 2, 3)
					must(t, tx.Commit(ctx))
				} else {
					writer, err := n.Append(ctx, "t")
					must(t, err)
					writer.publisher = logPublisher(func(ctx context.Context, w *Writer, p *Table) error {
						must(t, tx.lockForWriter(ctx, w)) // as in appendAlone
						must(t, tx.append(ctx, w, p))
						must(t, overtake(ctx, Snapshot{}))
						return tx.Commit(ctx)
					})
					writeNumbers(t, ctx, writer, 2, 3)
				}
				must(t, m[2].node.CatchUp(ctx))
				if got, _ := readNumbers(t, ctx, m[2].node); !slices.Equal(got, []int64{0, 1, 2}) {
					t.Errorf("the table has %v", got)
				}
			})
		})
	}
}
