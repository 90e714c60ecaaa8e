package load

import (
	"cmp"
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// Rewrite is a cluster.Rewriter. It copies chunks as INSERT … SELECT would.
func (l *Loader) Rewrite(
	ctx context.Context, w *cluster.Writer, from *cluster.Table, lo, hi int, key []int,
) (*cluster.Table, error) {
	if key == nil { // a sort may go on while the engine closes: the node ends it
		running, end, err := l.Runner.Begin(ctx) // a compaction is no statement
		if err != nil {
			return nil, err
		}
		defer end()
		ctx = running
	} else if l.Runner.Space != nil {
		ctx = tempfile.WithSpace(ctx, &l.Runner.Space.Space)
	}
	t := l.writer(ctx, w, w.Fields())
	defer t.Abort()
	t.copyVerbatim()
	t.chunkRows, t.chunkText = 0, 0 // compaction would merge small chunks again
	scan := plan.NewScan(from)
	scan = scan.Within(scan.ChunkList()[lo:hi])
	o := l.Runner.OptionsFor(ctx, t)
	o.ExactOrder = true
	var rows plan.Node = scan
	if key != nil {
		rows, t.chunkRows = sortedBy(scan, key), l.sortedChunkRows(scan.Rows())
		o.Memory = o.Memory.Part(o.Memory.Limit() / 2) // the sort spills, and leaves room for queries
	}
	if err := t.Query(columnfile.Copying(ctx), rows, o); err != nil {
		return nil, err
	} else if t.Len() != scan.Rows() {
		return nil, fmt.Errorf("the copy of %d rows of %s has %d", scan.Rows(), from.Name(), t.Len())
	}
	return t.commitAlone(ctx)
}

// sortedBy returns an optimized plan for the rows of a scan in the order of some columns.
func sortedBy(scan *plan.Scan, key []int) plan.Node {
	sorted, columns := &plan.Sort{Input: scan, Limit: -1}, plan.ColumnsOf(scan)
	for _, col := range key {
		sorted.Keys = append(sorted.Keys, plan.SortKey{Expr: plan.KeyOf(columns[col])})
	}
	return optimize.Optimize(sorted)
}

// FullChunkRows returns the number of rows that fill a chunk.
func (l *Loader) FullChunkRows() int {
	return min(cmp.Or(l.ChunkRows, column.ChunkRows), column.ChunkRows)
}

// sortedChunkRows returns the size of the chunks of a sorted run. A small run gets smaller ones, so
// that a query for one key skips most of it, too.
func (l *Loader) sortedChunkRows(rows int64) int {
	const chunks = 16
	full := l.FullChunkRows()
	return min(full, max(int(rows/chunks)+1, full/chunks))
}

// copyVerbatim says that all rows come from the table itself. They are not converted, and their
// dictionaries start empty, so that they have no strings of deleted rows.
func (t *Writer) copyVerbatim() { t.verbatim, t.conformer = true, nil }
