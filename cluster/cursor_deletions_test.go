package cluster

import (
	"errors"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// withDeletions returns table t of a node without compaction, after some rows are deleted.
func withDeletions(t *testing.T, n *Node, match func(int64) bool) *Table {
	t.Helper()
	n.compactor.close()
	tx := n.Begin()
	if err := errors.Join(deleteNumbers(t, tx, match), tx.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	table, err := n.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { table.Release() })
	return table
}

func TestLiveRowsAreCachedAfterSeveralScansInPlaceOfAllRows(t *testing.T) {
	ctx, n := t.Context(), openNumbers(t, vfstest.NewDisk(), 3000)
	for _, every := range []int64{100, 7} {
		table := withDeletions(t, n, func(i int64) bool { return i%every == 1 })
		c := table.Cursor(ctx)
		for read := range uncachedReads + 1 {
			if table.Cached(0, 0) {
				t.Fatalf("cached after %d reads", read)
			}
			a, err := c.Read(ctx, 0, 0, nil)
			if err != nil || a.N != table.ChunkRows(0) || a.Value(1).Int != 2 || a.Value(a.N-1).Int != 2999 {
				t.Fatal(a, err)
			}
		}
		c.Close()
		if !table.Cached(0, 0) || table.pieces()[0].Cached(0, 0) {
			t.Error("the cache lacks the live rows, or has all rows, too")
		}
	}
}

func TestAChunkIsRewrittenOnlyIfTheTableGainsEnough(t *testing.T) {
	n := openNumbers(t, vfstest.NewDisk(), 45_000)
	for _, due := range []bool{false, true} {
		table := withDeletions(t, n, func(i int64) bool { return i < 2000 || due && i > 43_000 })
		if runs := table.version.dueRuns(n.mergeLimit()); due != (runs != nil) {
			t.Errorf("due: %t, runs: %v", due, runs)
		}
	}
}
