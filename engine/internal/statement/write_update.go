package statement

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// estimateMargin is the factor by which the estimate of the updated rows may be too low. One that
// is too high costs little, because the updater decides for each chunk.
const estimateMargin = 8

// mayPatch reports whether an update should write only its own columns. rows is an estimate.
func mayPatch(t *cluster.Table, cols []int, rows float64) bool {
	isLarge := min(rows*estimateMargin, float64(t.Rows())) >= float64(load.MinPatchRows)
	return isLarge && !constrainsOtherRows(t.Schema(), cols) && !changesSortKey(t.Schema(), cols)
}

// openUpdater is the function Patches of m's target.
func (m *modifier) openUpdater(cols []int, rows float64) (ok bool, err error) {
	m.closeUpdater() // the query may be bound twice
	if !mayPatch(m.table, cols, rows) {
		return false, nil
	}
	if m.w == nil {
		if err := m.openWriter(); err != nil {
			return false, err
		}
	}
	m.updater, err = load.NewUpdater(m.ctx, m.table, cols, m.w)
	return m.updater != nil, err
}

func (m *modifier) closeUpdater() {
	if m.updater != nil {
		m.updater.Close()
		m.updater = nil
	}
}

// constrainsOtherRows reports whether new values in some columns must be compared with other rows.
// Such checks need the changed rows at the end of the table.
func constrainsOtherRows(s cluster.Schema, cols []int) bool {
	var names []string
	for _, k := range s.Keys {
		names = append(names, k.Columns...)
	}
	for _, k := range s.ForeignKeys {
		names = append(names, k.Columns...)
	}
	return slices.ContainsFunc(cols, func(col int) bool { return slices.Contains(names, s.Columns[col].Name) }) ||
		slices.ContainsFunc(s.Indexes, func(x cluster.Index) bool { return x.Unique })
}

// hasOnlyPatched reports whether the query lacks the columns of the table that are not Patched.
func (m *modifier) hasOnlyPatched() bool { return m.Width == len(m.Patched) }

// writeRows passes rows of the query to the writer, but those with an id to the updater if there is
// one.
func (m *modifier) writeRows(b *vector.Batch) error {
	if m.updater == nil {
		return m.w.Batch(m.ctx, b)
	}
	ids, values := b.Col(m.ID), make([]*vector.Vec, len(m.Patched))
	for i, col := range m.Patched {
		if m.hasOnlyPatched() {
			col = i
		}
		values[i] = load.NewValues(b, col)
	}
	var inserted []int32
	for row, null := range ids.Null {
		if null {
			inserted = append(inserted, int32(row))
		}
	}
	if err := m.updater.Add(m.ctx, ids, values); err != nil || inserted == nil {
		return err
	}
	part := new(vector.Batch)
	part.Sub(b, inserted)
	return m.w.Batch(m.ctx, part)
}

// mayShare reports whether other nodes may apply the rows of n, an optimized query. If these seem
// to be few, it is not worth a stage to count them.
func (m *modifier) mayShare(n plan.Node) bool {
	if _, isUpdate := m.st.Body.(*ast.Update); !isUpdate || m.Width == 0 {
		return false
	}
	if m.Returning != nil || m.planner.mode != executing || len(m.core.Node.Members()) < 2 {
		return false
	}
	if optimize.Rows(n)*estimateMargin < float64(m.w.ChunkRows()) {
		return false
	}
	m.table.Share()
	return m.table.WithRowIDs().Shared()
}

// applyShared lets the nodes that compute the rows of n apply them. This node gets the rows instead
// if they are few, or if no other can compute or write them.
func (m *modifier) applyShared(n plan.Node) (err error) {
	update := &load.SharedUpdate{Table: m.table, Matched: &m.matched, Writer: m.w, Updater: m.updater}
	o := m.core.Runner.OptionsFor(m.ctx, update)
	ctx, stop := m.core.report(m.ctx, n, &o)
	defer stop()
	if m.updater == nil {
		err = m.w.QueryWith(ctx, n, o, m.count)
	} else {
		err = exec.InOrder(ctx, n, o, m.apply)
	}
	if errors.Is(err, load.ErrChangedTwice) {
		return m.changedTwice("")
	}
	return err
}

// commitPatch commits the updater, and checks the chunks that it has patched.
func (m *modifier) commitPatch() error {
	chunks, err := m.updater.Commit(m.ctx)
	if err != nil || chunks == nil {
		return err
	}
	t, err := m.core.Node.Table(m.ctx, m.name)
	if err != nil {
		return err
	}
	defer t.Release()
	return m.core.checkPatch(m.ctx, t, chunks, m.Patched, &m.matched)
}
