package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// onEveryTopology runs a test on a node without a network, on one that serves, and on three. The
// test gets two nodes, which may be the same one.
func onEveryTopology(t *testing.T, test func(t *testing.T, n, other *Node)) {
	for _, nodes := range []int{0, 1} {
		t.Run(fmt.Sprint(nodes, " members"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if nodes == 0 {
					n := openNumbers(t, vfstest.NewDisk(), 0)
					test(t, n, n)
					return
				}
				m := startMesh(t, nodes, 2, true)
				test(t, m.nodes[0], m.nodes[0])
			})
		})
	}
	withAndWithoutLog(t, func(t *testing.T, m *mesh) { test(t, m.nodes[0], m.nodes[2]) })
}

// putNumbers writes the numbers from lo to before hi with the Writer that begin returns.
func putNumbers(t *testing.T, ctx context.Context, begin func(context.Context, string) (*Writer, error), name string, lo, hi int) {
	t.Helper()
	w, err := begin(ctx, name)
	must(t, err)
	writeNumbers(t, ctx, w, lo, hi)
}

// wantRows checks the numbers of table t, in any order.
func wantRows(t *testing.T, ctx context.Context, n *Node, want ...int64) {
	t.Helper()
	got, _ := readNumbers(t, ctx, n)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Fatalf("t has %v, want %v", got, want)
	}
}

func countRows(t *testing.T, ctx context.Context, n *Node, name string) int64 {
	t.Helper()
	table, err := n.Table(ctx, name)
	must(t, err)
	defer table.Release()
	return table.Rows()
}

// copyInPlace replaces table t by a copy of it, as CREATE OR REPLACE TABLE t AS FROM t does.
func copyInPlace(ctx context.Context, n *Node) error { return n.makePlain(ctx, "t") }

func TestReadCommittedSeesAppendsToALockedTable(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		createNumbers(t, ctx, n, 1)
		tx := n.Begin()
		defer tx.Rollback()
		inTx := tx.Context(ctx)
		appendNumbers(t, inTx, n, 1, 2)
		before := tx.Savepoint()
		appendNumbers(t, ctx, other, 2, 3)
		must(t, tx.Refresh())
		wantRows(t, inTx, n, 0, 1, 2)

		must(t, deleteNumbers(t, tx, func(x int64) bool { return x == 2 }))
		appendNumbers(t, ctx, other, 3, 4)
		must(t, tx.Refresh())
		wantRows(t, inTx, n, 0, 1, 3)

		tx.RollbackTo(before)
		must(t, deleteNumbers(t, tx, func(x int64) bool { return x == 3 }))
		appendNumbers(t, ctx, other, 4, 5)
		must(t, tx.CommitLatest(ctx))
		wantRows(t, ctx, other, 0, 1, 2, 4)
	})
}

func TestReadCommittedSeesCompactedAppendsOnce(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		createNumbers(t, ctx, n, 1)
		tx := n.Begin()
		defer tx.Rollback()
		want := []int64{0}
		for number := 1; number < 6*compactionFanIn; number++ {
			if number%5 == 0 {
				appendNumbers(t, tx.Context(ctx), n, number, number+1)
			} else {
				appendNumbers(t, ctx, other, number, number+1)
			}
			want = append(want, int64(number))
			must(t, tx.Refresh())
			synctest.Wait()
			must(t, tx.Refresh())
			wantRows(t, tx.Context(ctx), n, want...)
			must(t, tx.Refresh())
		}
		must(t, tx.CommitLatest(ctx))
		wantRows(t, ctx, other, want...)
	})
}

func TestAReplacementAtReadCommittedKeepsAcknowledgedRows(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		createNumbers(t, ctx, n, 1)
		tx := n.Begin()
		defer tx.Rollback()
		appendNumbers(t, tx.Context(ctx), n, 1, 2)
		appendNumbers(t, ctx, other, 2, 3)
		must(t, tx.Refresh())
		must(t, copyInPlace(tx.Context(ctx), n))
		must(t, tx.CommitLatest(ctx))
		wantRows(t, ctx, other, 0, 1, 2)
	})
}

func TestAReplacementOfAnOldSnapshotConflicts(t *testing.T) {
	for _, commit := range []func(*Tx, context.Context) error{(*Tx).Commit, (*Tx).CommitLatest} {
		onEveryTopology(t, func(t *testing.T, n, other *Node) {
			ctx := t.Context()
			createNumbers(t, ctx, n, 1)
			tx := n.Begin()
			defer tx.Rollback()
			wantRows(t, tx.Context(ctx), n, 0)
			appendNumbers(t, ctx, other, 1, 2)
			must(t, copyInPlace(tx.Context(ctx), n))
			wantErr(t, commit(tx, ctx), ErrConflict)
			wantRows(t, ctx, other, 0, 1)
		})
	}
}

func TestATransactionSeesAllTablesAtOneMoment(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		putNumbers(t, ctx, n.Create, "orders", 0, 1)
		createNumbers(t, ctx, n, 1)
		tx := n.Begin()
		defer tx.Rollback()
		countRows(t, tx.Context(ctx), n, "orders")
		putNumbers(t, ctx, other.Append, "orders", 1, 2)
		appendNumbers(t, ctx, other, 1, 2)
		must(t, deleteNumbers(t, tx, func(int64) bool { return true }))
		if rows := countRows(t, tx.Context(ctx), n, "orders"); rows != 1 {
			t.Errorf("orders has %d rows at the second read", rows)
		}
		must(t, tx.Commit(ctx))
		wantRows(t, ctx, other, 1)
	})
}

func TestAnOldSnapshotCannotLockAChangedTable(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		putNumbers(t, ctx, n.Create, "orders", 0, 1)
		createNumbers(t, ctx, n, 2)
		tx := n.Begin()
		defer tx.Rollback()
		countRows(t, tx.Context(ctx), n, "orders")
		putNumbers(t, ctx, other.Append, "orders", 1, 2)
		must(t, deleting(t, other, 1).Commit(ctx))
		wantErr(t, tx.Lock(ctx, "t"), ErrConflict)
	})
}

func TestAppendingAloneDoesNotPinTheSnapshot(t *testing.T) {
	n, ctx := openNumbers(t, vfstest.NewDisk(), 3), t.Context()
	putNumbers(t, ctx, n.Create, "log", 0, 1)
	tx := n.Begin()
	defer tx.Rollback()
	putNumbers(t, tx.Context(ctx), n.Append, "log", 1, 2)
	putNumbers(t, ctx, n.Append, "log", 2, 3)
	must(t, deleting(t, n, 1).Commit(ctx))
	must(t, deleteNumbers(t, tx, func(x int64) bool { return x == 2 }))
	must(t, tx.Commit(ctx))
	wantRows(t, ctx, n, 0)
	if rows := countRows(t, ctx, n, "log"); rows != 3 {
		t.Errorf("log has %d rows", rows)
	}
}

// upsert appends a number to a table under its lock, as an upsert does that finds no row.
func upsert(t *testing.T, tx *Tx, name string, number int) {
	t.Helper()
	ctx := tx.Context(t.Context())
	must(t, tx.Lock(ctx, name))
	countRows(t, ctx, tx.node, name)
	putNumbers(t, ctx, tx.node.Append, name, number, number+1)
}

func TestAnUpsertConflictsWithThoseWhoHaveReadTheTable(t *testing.T) {
	for _, appends := range []int{0, 2 * compactionFanIn} {
		onEveryTopology(t, func(t *testing.T, n, other *Node) {
			ctx := t.Context()
			createNumbers(t, ctx, n, 1)
			reader, writer := n.Begin(), other.Begin()
			defer reader.Rollback()
			wantRows(t, reader.Context(ctx), n, 0)
			upsert(t, writer, "t", 1)
			must(t, writer.CommitLatest(ctx))
			for i := range appends { // compaction merges the segment of the upsert with these
				appendNumbers(t, ctx, other, 2+i, 3+i)
			}
			synctest.Wait()
			wantErr(t, reader.Lock(ctx, "t"), ErrConflict)
		})
	}
}

func TestUpsertsHaveNoWriteSkew(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		putNumbers(t, ctx, n.Create, "a", 0, 1)
		putNumbers(t, ctx, n.Create, "b", 0, 1)
		first, second := n.Begin(), other.Begin()
		countRows(t, first.Context(ctx), n, "b")
		countRows(t, second.Context(ctx), other, "a")
		upsert(t, first, "a", 1)
		upsert(t, second, "b", 1)
		errs := make(chan error)
		for _, tx := range []*Tx{first, second} {
			go func() { errs <- tx.Commit(ctx) }()
		}
		if err := errors.Join(<-errs, <-errs); !errors.Is(err, ErrConflict) {
			t.Errorf("the commits: %v", err)
		}
	})
}

func TestDropAndRenameWaitForTheLock(t *testing.T) {
	for _, change := range []func(context.Context, *Node) error{
		func(ctx context.Context, n *Node) error { return n.Drop(ctx, "t") },
		func(ctx context.Context, n *Node) error { return n.Rename(ctx, "t", "u") },
	} {
		onEveryTopology(t, func(t *testing.T, n, other *Node) {
			ctx := t.Context()
			createNumbers(t, ctx, n, 1)
			tx := n.Begin()
			defer tx.Rollback()
			appendNumbers(t, tx.Context(ctx), n, 1, 2)
			done := make(chan error, 1)
			go func() { done <- change(ctx, other) }()
			synctest.Wait()
			if len(done) > 0 {
				t.Error("it has not waited")
			}
			must(t, tx.Commit(ctx))
			must(t, <-done)
		})
	}
}

func TestADropAtReadCommittedConflictsWithRowsThatItsReadHasMissed(t *testing.T) {
	for _, readsAgain := range []bool{false, true} {
		onEveryTopology(t, func(t *testing.T, n, other *Node) {
			ctx := t.Context()
			createNumbers(t, ctx, n, 1)
			tx := n.Begin()
			defer tx.Rollback()
			must(t, tx.Lock(ctx, "t"))
			wantRows(t, tx.Context(ctx), n, 0)
			must(t, tx.Refresh())
			appendNumbers(t, ctx, other, 1, 2)
			must(t, tx.Refresh())
			if !readsAgain {
				wantErr(t, n.Drop(tx.Context(ctx), "t"), ErrConflict)
				return
			}
			wantRows(t, tx.Context(ctx), n, 0, 1)
			must(t, n.Drop(tx.Context(ctx), "t"))
			must(t, tx.CommitLatest(ctx))
		})
	}
}
