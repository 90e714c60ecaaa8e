package vector

import (
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// Nested is the form of a STRING vector whose values are rows of a nested array. Batch.Col and
// ordinary kernels get their texts, so only the callers of Batch.Nested see it.
type Nested struct {
	*column.Array // never changes, and is not Reused
	// Rows has the row of the array for each row of the vector. They may repeat, and come in any
	// order. That of a NULL is any row.
	Rows []int32
	// Formatted is nil, except in the result of a plan, where it works as that of Times.
	Formatted *atomic.Bool
}

// IsNested reports whether v has the nested form.
func (v *Vec) IsNested() bool { return v.Nested.Array != nil }

// SetNested makes v the rows lo+sel[k] of a nested array, or the n rows from lo on if sel is nil.
func (v *Vec) SetNested(a *column.Array, lo, n int, sel []int32) {
	if sel != nil {
		n = len(sel)
	}
	rows := resize(v.Nested.Rows, n)
	for i := range rows {
		rows[i] = int32(lo + i)
	}
	for i, row := range sel {
		rows[i] = int32(lo) + row
	}
	v.Reset(column.String, 0)
	v.Nested = Nested{Array: a, Rows: rows}
	v.loadNulls(a, lo, n, sel)
}

// ReplaceByNested gives v, which a kernel computes, some rows of a nested array, or all if rows is
// nil. Its NULLs and losses stay.
func (v *Vec) ReplaceByNested(a *column.Array, rows []int32) {
	null, lost, rounded, made := slices.Clone(v.Null), v.Lost, v.Rounded, v.made
	v.SetNested(a, 0, a.N, rows)
	v.AddNulls(null)
	v.Lost, v.Rounded, v.made = lost, rounded, made
}

// FormatFor is Format after it has charged the memory of the texts to payer.
func (v *Vec) FormatFor(payer, nested *Vec) error {
	if err := payer.Take(int(nested.Weight())); err != nil {
		return err
	}
	v.Format(nested)
	return nil
}

// Weight returns the WeightOf the values of a nested vector. A constant counts once.
func (v *Vec) Weight() int64 {
	rows := v.Nested.Rows
	if v.Const {
		rows = rows[:min(1, len(rows))]
	}
	return WeightOf(v.Nested.Array, rows)
}

// WeightOf returns the column.Array.Weight of some rows, or else a number above shapes.MaxWeight.
// It ignores negative rows.
func WeightOf(a *column.Array, rows []int32) (weight int64) {
	if a.Type != column.String && a.Spelling == nil {
		return 8 * int64(len(rows))
	}
	if a.Layout == column.Decimals { // all rows weigh the same
		return a.Weight(0, len(rows))
	}
	if a.Layout == column.List && a.Spelling == nil && a.Children[0].Type != column.String && a.Children[0].Spelling == nil {
		for _, row := range rows {
			if row >= 0 {
				weight += 8 + 8*int64(a.Off[row+1]-a.Off[row])
			}
		}
		return weight
	}
	if a.Layout == column.Struct && a.Spelling == nil {
		for k, c := range a.Children {
			weight += int64(len(a.Names[k]))*int64(len(rows)) + WeightOf(c, rows)
		}
		return weight + 8*int64(len(rows))
	}
	if a.Layout == column.Plain && a.Spelling == nil {
		for _, row := range rows {
			if row >= 0 {
				weight += 8 + int64(a.Off[row+1]-a.Off[row])
			}
		}
		return weight
	}
	for len(rows) > 0 && weight <= shapes.MaxWeight {
		n := 1
		for n < len(rows) && rows[n] == rows[0]+int32(n) && rows[0] >= 0 {
			n++
		}
		if rows[0] >= 0 {
			weight += a.Weight(int(rows[0]), int(rows[0])+n)
		}
		rows = rows[n:]
	}
	return weight
}

// IsLight reports whether a copy of each value of a nested vector takes little memory. Long values
// may be repeated, which their texts are without a copy.
func (v *Vec) IsLight() bool {
	const most = 16 << 20
	return v.Len() == 1 || WeightOf(v.Nested.Array, v.Nested.Rows) <= most
}

// Compact returns an array with just the rows of a nested vector. It may share their memory.
func (v *Vec) Compact() *column.Array {
	a, rows, adjacent := v.Nested.Array, v.Nested.Rows, true
	for i, row := range rows {
		adjacent = adjacent && row == rows[0]+int32(i)
	}
	for i, null := range v.Null {
		if null && !a.IsNull(int(rows[i])) {
			if &rows[0] == &v.Nested.Rows[0] {
				rows, adjacent = slices.Clone(rows), false
			}
			rows[i] = -1
		}
	}
	switch {
	case !adjacent || len(rows) == 0:
		return shapes.Pick(a, rows)
	case len(rows) == a.N:
		return a
	}
	return a.Slice(int(rows[0]), len(rows))
}

// longText is the length from which the text of a row is made only once for a vector.
const longText = 1 << 10

// Format makes v the texts of a nested vector.
func (v *Vec) Format(src *Vec) {
	if src.Nested.Formatted != nil {
		src.Nested.Formatted.Store(true)
	}
	v.Reset(column.String, src.Len())
	v.AddNulls(src.Null)
	v.Const = src.Const
	src.formatTo(v)
}

// formatTo sets the strings of to, which may be v.
func (v *Vec) formatTo(to *Vec) {
	f, last := column.NewFormatter(v.Nested.Array), -1
	var long map[int32]string
	for i, row := range v.Nested.Rows {
		switch {
		case v.IsNull(i):
			to.Str[i] = ""
			continue
		case last >= 0 && row == v.Nested.Rows[last]:
			to.Str[i] = to.Str[last]
		case long != nil && long[row] != "":
			to.Str[i] = long[row]
		default:
			to.SetTail(i, f.Append(to.Tail(), int(row)))
			if len(to.Str[i]) >= longText {
				if long == nil {
					long = map[int32]string{}
				}
				long[row] = to.Str[i]
			}
		}
		last = i
	}
}

// IsNested reports whether column i is a nested array or vector.
func (b *Batch) IsNested(i int) bool {
	if b.arrays != nil && b.arrays[i] != nil {
		return b.arrays[i].Layout.IsNested()
	}
	return b.vecs != nil && b.vecs[i] != nil && b.vecs[i].IsNested()
}

// Nested is Col for callers that can use children: it returns a nested vector if the column is one.
func (b *Batch) Nested(i int) *Vec {
	if !b.IsNested(i) {
		return b.Col(i)
	}
	in := &b.rows[b.sourceOf(i)]
	stored := b.arrays != nil && b.arrays[i] != nil
	if !stored && in.rows == nil {
		return b.vecs[i]
	}
	if len(b.nested) < b.Width() {
		b.nested = make([]*Vec, b.Width())
	}
	v := vecAt(b.nested, i)
	switch {
	case v.IsNested():
		return v
	case stored:
		v.SetNested(b.arrays[i], in.lo, b.n, in.rows)
	default:
		v.Gather(b.vecs[i], in.rows)
	}
	if in.null != nil {
		v.Const = false
		v.AddNulls(in.null)
	}
	return v
}

// detachNested returns a copy of a nested vector.
func detachNested(v *Vec) *Vec {
	d := v.Clone()
	if !v.IsLight() || v.Len() > v.Nested.N { // repeated rows share their children
		return d
	}
	if a := v.Compact(); a.Layout.IsNested() { // unless all are NULL
		d.SetNested(a, 0, a.N, nil)
		d.Nested.Formatted = v.Nested.Formatted
	}
	return d
}

// GatherNested is Gather for a column that is nested in all batches. It returns nil for others.
func GatherNested(bs []*Batch, i int) *column.Array {
	var parts []*column.Array
	weight := int64(0)
	for _, b := range bs {
		if !b.IsNested(i) {
			return nil
		}
		v := b.Nested(i)
		if weight += WeightOf(v.Nested.Array, v.Nested.Rows); weight > shapes.MaxWeight {
			return nil
		}
		parts = append(parts, v.Compact())
	}
	if a := shapes.Concat(parts); a.Layout.IsNested() {
		return a
	}
	return nil
}

// errTooHeavy is the error of nested values that exceed shapes.MaxWeight.
var errTooHeavy = sqlstate.New(sqlstate.ProgramLimitExceeded, "the lists of one row would take more than 1 GiB")

// TakeElements is Take for the elements of nested values. Those of a single row may take all that
// the budget allows.
func (v *Vec) TakeElements(bytes int64) error {
	r := v.room
	switch all := int64(v.made) + bytes; {
	case r == nil && all > rowRoom:
		return errRowRoom
	case r == nil:
	case all > shapes.MaxWeight && r.oneRow:
		return errTooHeavy
	case all > shapes.MaxWeight:
		return ErrRoom
	case r.oneRow && r.budget != nil:
		r.most += int(bytes)
	}
	return v.Take(int(bytes))
}
