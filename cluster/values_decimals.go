package cluster

import (
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A piece stores no text for the wide decimals, times of day and intervals that its leaves have:
// see package shapes.

// withDecimals adds to nested the kinds of the columns that w may store as column.Decimals. Those
// of keys stay text, by which constraints find their rows.
func (w *Writer) withDecimals(nested, found sqltype.Kinds, arrays []*column.Array) sqltype.Kinds {
	all := slices.Clone(nested)
	for col, k := range w.kindsBeside(found) {
		gains := col < len(arrays) && shapes.TakesDecimals(k) && shapes.HasManyDigits(arrays[col])
		if gains && !w.isInKey(col) {
			all.Set(col, k)
		}
	}
	return all
}

func (w *Writer) isInKey(col int) bool {
	if w.schema == nil || col >= len(w.schema.Columns) {
		return false
	}
	has := func(k UniqueKey) bool { return slices.Contains(k.Columns, w.schema.Columns[col].Name) }
	return slices.ContainsFunc(storage.EnforcedKeys(w.schema), has)
}

// withDigitTexts gives texts and statistics to the column.Decimals that have no stored form. It
// overwrites arrays, and returns them.
func (w *Writer) withDigitTexts(arrays, stored []*column.Array, dicts []*column.DictBuilder) []*column.Array {
	for col, a := range arrays {
		if a.Layout != column.Decimals || col < len(stored) && stored[col] != nil {
			continue
		}
		var dict *column.DictBuilder
		if col < len(dicts) {
			dict = dicts[col]
		}
		b := w.Kinds().At(col).NewBuilder(column.String, dict)
		b.AppendArray(a, 0, a.N)
		arrays[col] = b.Finish()
	}
	return arrays
}
