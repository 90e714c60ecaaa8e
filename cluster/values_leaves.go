package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A Writer stores the members of structs as leaves: further columns, which Fields does not list. So
// it does with the numbers of times and decimals that chunks store as strings. What is known at the
// first chunk decides which leaves a table has, and its segments have the same. A query can always
// read their column instead: see values_nested.go.

// Leaves returns the parts of nested columns, and the numbers of strings, that t stores as columns.
// Leaf i is column len(Fields())+i for all methods. The caller must not change them.
func (t *Table) Leaves() []shapes.Leaf {
	if t.hasRowIDs() {
		return t.version.leavesAfterRowID()
	} else if t.version != nil {
		return t.version.leaves
	}
	return t.content.manifest.Leaves
}

// appendedLeaves returns the leaves that new rows of t get. Their numbers may fit even if those of
// earlier rows do not.
func (t *Table) appendedLeaves() []shapes.Leaf {
	leaves := slices.DeleteFunc(slices.Clone(t.firstLeaves()), shapes.Leaf.IsOfDigits)
	inUse := func(l shapes.Leaf) bool { return slices.Contains(t.Leaves(), l) }
	var declared sqltype.Kinds
	for col := range t.Fields() {
		k := t.Declaration(col).Kind
		declared.Set(col, k)
		number, units := shapes.NumberLeaf(col, k), shapes.UnitsLeavesOf(col, k)
		if k.StoresDigits() {
			leaves = append(leaves, number)
		}
		needsUnits := !inUse(number) || slices.ContainsFunc(units, inUse)
		if needsUnits && t.Rows() > 0 { // else the first chunk decides
			leaves = append(leaves, units...)
		}
	}
	return shapes.WithMagnitudes(leaves, declared, false)
}

// firstLeaves returns the leaves of the first piece of t, or those that it will have.
func (t *Table) firstLeaves() []shapes.Leaf {
	g := t.version
	if g == nil {
		return t.Leaves()
	} else if len(g.pieces) == 0 {
		return append(shapes.LeavesOf(t.Kinds()), shapes.ValueLeaves(t.Kinds(), 0, nil)...)
	}
	return leavesAt(g.contents[0].manifest, g.positions[0][:len(g.fields)])
}

// leafWriter is the part of a Writer that makes the leaves.
type leafWriter struct {
	once     sync.Once
	splitter *shapes.Splitter // nil if there are no leaves
	held     atomic.Int64     // bytes of the budget, for dictionaries
}

// SkipLeaves makes w store no leaves and no children, because the table is read only once. Call it
// before Write.
func (w *Writer) SkipLeaves() { w.skipsLeaves = true }

// WriteNested is Write with what lets the table store children and leaves: the kinds of the columns
// of a new table if they are not declared yet, and the dictionaries of the arrays that have codes
// but no Dict. Both are by column, and may be shorter than arrays.
func (w *Writer) WriteNested(ctx context.Context, seq int, arrays []*column.Array, kinds sqltype.Kinds, dicts []*column.DictBuilder) error {
	return w.write(ctx, seq, func() []*column.Array {
		arrays = slices.Clone(arrays)
		w.encodeUUIDs(arrays, kinds)
		texts := func(col int) *column.Array {
			if col >= len(arrays) || arrays[col].Type != column.String {
				return nil
			}
			a := *arrays[col]
			if storage.IsCoded(a.Layout) && a.Dict == nil {
				if col >= len(dicts) || dicts[col] == nil {
					return nil
				}
				a.Dict = dicts[col].Partial()
			}
			return &a
		}
		s := w.splitter(kinds, arrays, texts)
		if s == nil || len(arrays) == 0 {
			return withStored(w.withDigitTexts(arrays, nil, dicts), nil, nil, texts)
		}
		nested := w.nestedKinds(kinds, len(arrays))
		size := splitBytes(s.Leaves(), nested, arrays)
		if !w.hasRoom(size) || w.node.memory.Grow(size, "the leaves of a table") != nil {
			arrays = w.withDigitTexts(arrays, nil, dicts)
			return append(withStored(arrays, nil, nil, texts), s.Split(arrays[0].N, func(int) *column.Array { return nil })...)
		}
		defer w.node.memory.Shrink(size)
		stored, leaves := s.Store(arrays[0].N, w.withDecimals(nested, kinds, arrays), texts)
		return append(withStored(w.withDigitTexts(arrays, stored, dicts), stored, nested, texts), leaves...)
	})
}

// nestedKinds returns the kinds of the columns that w may store as nested arrays.
func (w *Writer) nestedKinds(found sqltype.Kinds, columns int) (nested sqltype.Kinds) {
	for col, k := range w.kindsBeside(found) {
		if k.IsNested() && col < columns {
			nested.Set(col, k)
		}
	}
	return nested
}

// withStored returns arrays with those of stored in their place that are not nil. The other nested
// columns become plain texts, so that they need no dictionary.
func withStored(arrays, stored []*column.Array, nested sqltype.Kinds, texts func(col int) *column.Array) []*column.Array {
	arrays = slices.Clone(arrays)
	for col, a := range arrays {
		switch {
		case col < len(stored) && stored[col] != nil:
			arrays[col] = stored[col]
		case a.Layout.IsNested() || a.Reused && a.Layout == column.Plain:
			arrays[col] = a.Texts().Owned()
			arrays[col].Transient = false
		case nested.At(col).IsNested() && storage.IsCoded(a.Layout) && texts(col) != nil && texts(col).Weight(0, a.N) < int64(shapes.MinStoredBytes):
			plain := column.NewBuilder(column.String, nil)
			plain.AppendArray(texts(col), 0, a.N)
			arrays[col] = plain.Finish()
		}
	}
	return arrays
}

// splitter chooses the leaves when it is first called, for a first chunk that may be nil.
func (w *Writer) splitter(kinds sqltype.Kinds, first []*column.Array, texts func(int) *column.Array) *shapes.Splitter {
	lw := w.leaves
	lw.once.Do(func() {
		leaves, isLarge := w.tableLeaves, len(first) > 0 && first[0].N >= manyRows
		if w.fields == nil {
			if kinds == nil {
				kinds = w.Kinds()
			}
			leaves = shapes.LeavesOf(kinds)
			if isLarge {
				leaves = shapes.Dense(leaves, kinds, texts)
			}
			leaves = slices.Concat(leaves, shapes.ValueLeaves(w.kindsBeside(kinds), len(first), texts), w.tableLeaves)
		}
		all := w.kindsBeside(kinds)
		leaves = shapes.WithMagnitudes(shapes.WithUnits(leaves, all, texts), all, isLarge)
		nested := w.nestedKinds(kinds, len(first))
		if skips := w.skipsLeaves || w.hasParts; skips || leaves == nil && nested == nil {
			return
		}
		if !w.hasRoom(splitBytes(leaves, nested, first)) && w.fields == nil {
			return
		}
		lw.splitter = shapes.NewSplitter(leaves, w.growLeaves)
	})
	return lw.splitter
}

// kindsBeside returns the kinds that a reader has found, and else those that were declared.
func (w *Writer) kindsBeside(found sqltype.Kinds) sqltype.Kinds {
	kinds := slices.Clone(w.Kinds())
	for col, k := range found {
		if k.Of != column.NoKind {
			kinds.Set(col, k)
		}
	}
	return kinds
}

// growLeaves reserves memory for the dictionaries of the leaves.
func (w *Writer) growLeaves(bytes int64) error {
	if !w.hasRoom(4 * (w.leaves.held.Load() + bytes)) {
		return errNoRoom
	}
	err := w.node.memory.Grow(bytes, "the leaves of a table")
	if err == nil {
		w.leaves.held.Add(bytes)
	}
	return err
}

// SetLeaves says which leaves the chunks of parts have after their columns. It returns the
// dictionary of each, or nil, which the caller must fill before Commit.
func (w *Writer) SetLeaves(leaves []shapes.Leaf) (dicts []*column.DictBuilder) {
	w.resetLeaves()
	w.leaves.once.Do(func() {
		if leaves != nil {
			w.leaves.splitter = shapes.NewSplitter(leaves, w.growLeaves)
			dicts = w.leaves.splitter.Dicts()
		}
	})
	return dicts
}

// Leaves returns the leaves of the chunks so far, and the dictionary of each, or nil.
func (w *Writer) Leaves() (leaves []shapes.Leaf, dicts []*column.Dict) {
	s := w.splitter(nil, nil, nil)
	if s == nil {
		return nil, nil
	}
	for i, d := range s.Dicts() {
		dicts = append(dicts, nil)
		if d != nil {
			dicts[i] = d.Dict()
		}
	}
	return s.Leaves(), dicts
}

// manyRows in a first chunk show that the room for its leaves matters.
const manyRows = 1 << 13

var errNoRoom = errors.New("the leaves have used up their share of the memory")

// splitBytes returns about the memory that it takes to make the leaves and the nested arrays of a
// chunk.
func splitBytes(leaves []shapes.Leaf, nested sqltype.Kinds, arrays []*column.Array) (size int64) {
	counted := map[int]bool{}
	for col, k := range nested {
		if k.IsNested() {
			size, counted[col] = size+2*arrays[col].Size(), true
		}
	}
	for _, l := range leaves {
		if l.Col < len(arrays) {
			size += 12 * int64(arrays[l.Col].N)
			if !counted[l.Col] {
				size, counted[l.Col] = size+int64(len(arrays[l.Col].Data)), true
			}
		}
	}
	return size
}

// hasRoom reports whether leaves may take further memory. They must leave enough for the texts,
// above all where tables stay in memory.
func (w *Writer) hasRoom(bytes int64) bool {
	b, ok := w.node.memory.(interface {
		storage.LimitedBudget
		Used() int64
	})
	if !ok {
		return true
	}
	if !w.node.onDisk() {
		bytes += b.Used()
	}
	return bytes <= b.Limit()/4
}

// withLeaves returns the columns and dictionaries of the manifest, and its leaves.
func (w *Writer) withLeaves(fields []column.Field, dicts []*column.Dict) ([]column.Field, []*column.Dict, []shapes.Leaf) {
	leaves, leafDicts := w.Leaves()
	all := slices.Clone(fields)
	for _, l := range leaves {
		all = append(all, l.Field(fields))
	}
	dicts = slices.Concat(dicts, leafDicts)
	for col, k := range w.Kinds() {
		mayLackText := k.IsNested() || shapes.TakesDecimals(k)
		if mayLackText && col < min(len(fields), len(dicts)) && !storage.HasCodes(w.chunks, col) {
			dicts[col] = nil
		}
	}
	return all, dicts, leaves
}

// resetLeaves releases the memory of the leaves, and forgets them.
func (w *Writer) resetLeaves() {
	if w.leaves != nil {
		w.node.memory.Shrink(w.leaves.held.Swap(0))
	}
	w.leaves = &leafWriter{}
}
