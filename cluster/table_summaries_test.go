package cluster

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/tables/summary"
)

// checkSummaries compares the summaries of t with its statistics. It returns the most chunks that
// it had to read for those of a column.
func checkSummaries(t *testing.T, table contract.Table) (most int) {
	t.Helper()
	for col := range table.Fields() {
		reads, chunks := 0, summary.Chunks(table.Chunks())
		list := func(chunks []int) (all []column.Stats) {
			for _, c := range chunks {
				all = append(all, table.ChunkStats(c, col))
			}
			reads += len(chunks)
			return all
		}
		concat := func(a, b []column.Stats) []column.Stats { return slices.Concat(a, b) }
		got := summary.Fold(table.Traits().Summaries, summary.Key{Col: col}, chunks, list, concat)
		most = max(most, reads)
		if !slices.Equal(got, list(chunks)) {
			t.Errorf("column %d has a stale summary", col)
		}
	}
	return most
}

func TestAVersionInheritsTheSummariesOfUnchangedGroups(t *testing.T) {
	const group, all = summary.GroupChunks, 2 * summary.GroupChunks
	n, m := open(t, Options{}), rowsFrom(100, 2*(group+4), 2, 4, 6, 8)
	n.compactor.close()
	must(t, m.store(t.Context(), n.Create, "t", 2))
	appendRow := logStep{"append", func(ctx context.Context, n *Node) error {
		return rowsFrom(9000, 1, 2, 4, 6, 8).store(ctx, n.Append, "t", 1)
	}}
	deleteRow := func(row int) logStep {
		return txStep("delete", func(ctx context.Context, _ *Node, tx *Tx) error {
			return deleteAt(ctx, tx, "t", func(at int) bool { return at == row })
		})
	}
	patch := txStep("patch", func(ctx context.Context, _ *Node, _ *Tx) error {
		_, err := m.patch(ctx, []int{0}, 1, 7)
		return err
	})
	alter := func(columns ...int) logStep {
		return txStep("alter", func(ctx context.Context, _ *Node, tx *Tx) error {
			return alterColumns(ctx, tx, "t", columns)
		})
	}
	for i, step := range []struct {
		logStep
		maxReads int
	}{
		{appendRow, all}, {appendRow, 6}, {deleteRow(2 * group), all}, {deleteRow(2*group + 2), 6},
		{deleteRow(0), group}, {appendRow, 7}, {deleteRow(0), all}, {patch, all},
		{alter(1, 2, 9004), all}, {alter(1, 2, 9008), all},
	} {
		must(t, step.run(t.Context(), n))
		table, err := n.Table(t.Context(), "t")
		must(t, err)
		if reads := max(checkSummaries(t, table), checkSummaries(t, table.WithRowIDs())); reads > step.maxReads {
			t.Errorf("step %d: %d chunks were read, want at most %d", i, reads, step.maxReads)
		}
		if reads := checkSummaries(t, table); reads > 0 {
			t.Errorf("step %d: %d chunks were read again", i, reads)
		}
		must(t, table.Release())
	}
}

func TestHoldersAreListedOnceWhileTheAnswersStayTheSame(t *testing.T) {
	eachMesh(t, func(t *testing.T, m *mesh) {
		n, s := m.nodes[0], sample{seed: 1, rows: 12, chunkRows: 2}
		must(t, s.load(n, "t"))
		must(t, s.append(n, "t", 0, 3))
		table, err := n.Table(t.Context(), "t")
		must(t, err)
		defer table.Release()
		var lists [2][][]Member
		for i := range lists {
			own, err := table.Holders(t.Context())
			must(t, err)
			clear(own[0])
			clear(own)
			lists[i] = table.RecentHolders(time.Time{})
			if first := lists[i][0]; len(first) == 0 || first[0].ID == "" {
				t.Fatal("a caller of Holders has changed the cached list")
			}
		}
		if &lists[0][0] != &lists[1][0] {
			t.Error("the holders were listed again")
		}
	})
}
