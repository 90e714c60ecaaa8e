package load

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Rewrite is a cluster.Rewriter. It copies chunks as INSERT … SELECT would.
func (l *Loader) Rewrite(
	ctx context.Context, w *cluster.Writer, from *cluster.Table, lo, hi int,
) (*cluster.Table, error) {
	ctx, end, err := l.Runner.Begin(ctx) // a compaction is no statement
	if err != nil {
		return nil, err
	}
	defer end()
	t := l.writer(ctx, w, w.Fields())
	defer t.Abort()
	t.copyVerbatim()
	t.chunkRows, t.chunkText = 0, 0 // compaction would merge small chunks again
	scan := plan.NewScan(from)
	scan = scan.Within(scan.ChunkList()[lo:hi])
	o := l.Runner.OptionsFor(ctx, t)
	o.ExactOrder = true
	if err := t.Query(Copying(ctx), scan, o); err != nil {
		return nil, err
	} else if t.Len() != scan.Rows() {
		return nil, fmt.Errorf("the copy of %d rows of %s has %d", scan.Rows(), from.Name(), t.Len())
	}
	return t.commitAlone(ctx)
}

// copyVerbatim says that all rows come from the table itself. They are not converted, and their
// dictionaries start empty, so that they have no strings of deleted rows.
func (t *Writer) copyVerbatim() { t.verbatim, t.conformer = true, nil }
