package distribute

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// coveringDict is fragment.Options.Dict. Once a dictionary is full, later chunks have plain
// strings, and statistics do not tell. So it looks at the last large chunk that this node has. It
// leaves errors to the scan.
func (q *query) coveringDict(scan *plan.Scan, col int) *column.Dict {
	t, ok := scan.Table.(*cluster.Table)
	if !ok || !t.Shared() {
		return nil
	}
	col = scan.Cols[col]
	d, _ := exec.TableDict(q.ctx, t, col)
	if d == nil {
		return nil
	}
	chunks := scan.ChunkList()
	mean := scan.Rows() / int64(max(1, len(chunks)))
	for _, chunk := range slices.Backward(chunks) {
		if int64(t.ChunkRows(chunk)) < mean/2 || !t.Has(chunk) {
			continue
		}
		if !exec.FitsUnpacked(q.ctx, t.UnpackedSize(chunk, col)) {
			return nil
		}
		if a, err := t.Column(q.ctx, chunk, col); err != nil || a.Dict == nil {
			return nil
		}
		return d
	}
	return nil
}
