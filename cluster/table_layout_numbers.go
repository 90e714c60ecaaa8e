package cluster

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// Queries read a number leaf in place of its column. So a version has one also for a column that
// was added later, and beside the row ids.

// addNumberLeaves adds those that the first piece lacks.
func (l *layout) addNumberLeaves() {
	if l.state == nil {
		return
	}
	for col, c := range l.state.Schema.Columns {
		has := func(leaf shapes.Leaf) bool { return leaf.Col == col }
		if c.Declared.StoresDigits() && !slices.ContainsFunc(l.leaves, has) {
			l.leaves = append(l.leaves, shapes.NumberLeaf(col, c.Declared.Kind))
		}
	}
}

// leafFill returns what a leaf shows in the pieces that lack its column. ok is false if it cannot
// have that value.
func (l *layout) leafFill(leaf shapes.Leaf) (v column.Value, ok bool) {
	if l.state == nil || !leaf.IsNumber() {
		return v, false
	}
	c := l.state.Schema.Columns[leaf.Col]
	if !c.Fill.Valid {
		return column.Null(leaf.Type.Storage), true
	}
	if v, ok = c.Declared.NumberOf(c.Fill.Str); !ok {
		return column.Value{}, false
	}
	return v, true
}

// besideRowIDs returns the layout for Table.WithRowIDs. If there are number leaves, an unused leaf
// before all others has the place of the row ids.
func (l *layout) besideRowIDs() *layout {
	if !slices.ContainsFunc(l.leaves, shapes.Leaf.IsNumber) {
		return l
	}
	l.shifting.Do(func() {
		at := len(l.fields)
		s := &layout{id: l.id, state: l.state, contents: l.contents, chunks: l.chunks, rows: l.rows, shared: l.shared, fields: l.fields, hasRowIDLeaf: true}
		s.listed, s.published, s.rowIDSummaries = l.listed, l.published, l.rowIDSummaries
		s.leaves = slices.Concat([]shapes.Leaf{{}}, l.leaves)
		for i := range s.leaves {
			s.leaves[i].Unused = s.leaves[i].Unused || !s.leaves[i].IsOfDigits()
		}
		s.columns = slices.Insert(slices.Clone(l.columns), at, nil)
		for _, positions := range l.positions {
			s.positions = append(s.positions, slices.Insert(slices.Clone(positions), at, -1))
		}
		l.shifted = s
	})
	return l.shifted
}

// leavesAfterRowID returns the leaves of a result of besideRowIDs.
func (l *layout) leavesAfterRowID() []shapes.Leaf {
	if !l.hasRowIDLeaf {
		return nil
	}
	return l.leaves[1:]
}
