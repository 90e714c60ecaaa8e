package exec

import (
	"context"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// sortedColumn is a column of the sorted rows, from which rows can be gathered.
type sortedColumn struct {
	typ  column.Type
	dict *column.Dict // dictionary of all parts, nil if they do not share one
	// fill sets v to the values of the rows in order.
	fill func(v *vector.Vec, order []radix.Entry)
	null func(radix.Entry) bool // nil if there are no NULLs
	// weight is nil, or returns the memory that fill takes for a row beside its place in v.
	weight func(radix.Entry) int64
	// array is nil, or returns the rows in order as an array. The other fields are then unused.
	array func(order []radix.Entry) *column.Array
}

// batchRows returns how many of the first rows of order make a batch of about the given size.
func batchRows(columns []sortedColumn, order []radix.Entry, bytes int64) int {
	order = order[:min(len(order), vector.Size)]
	if !slices.ContainsFunc(columns, func(c sortedColumn) bool { return c.weight != nil }) {
		return len(order)
	}
	for n, e := range order {
		for i := range columns {
			if weight := columns[i].weight; weight != nil {
				bytes -= weight(e)
			}
		}
		if bytes < 0 {
			return max(n, 1)
		}
	}
	return len(order)
}

// gatherRows returns a batch of the rows in order.
func gatherRows(columns []sortedColumn, order []radix.Entry) *vector.Batch {
	vecs := make([]*vector.Vec, len(columns))
	var arrays []*column.Array
	for i, c := range columns {
		if c.array == nil {
			vecs[i] = c.gather(order)
			continue
		}
		if arrays == nil {
			arrays = make([]*column.Array, len(columns))
		}
		arrays[i] = c.array(order)
	}
	return vector.NewBatchWith(len(order), vecs, arrays)
}

// gather returns the values of the rows in order.
func (s *sortedColumn) gather(order []radix.Entry) *vector.Vec {
	v := &vector.Vec{}
	if s.dict != nil {
		v.SetDict(s.dict, len(order))
	} else {
		v.Reset(s.typ, len(order))
	}
	s.fill(v, order)
	if s.null != nil {
		v.Null = make([]bool, len(order))
		for i, e := range order {
			v.Null[i] = s.null(e)
		}
	}
	return v
}

// columns returns all columns, ready for gathering. It ends the use of c for comparisons.
func (r *sortedRows) columns(ctx context.Context, c *comparer, threads int) ([]sortedColumn, error) {
	if r.n == 0 {
		return nil, nil
	}
	for k := range c.keys {
		c.keys[k].words, c.keys[k].vecs = nil, nil
	}
	if r.n < morselRows {
		threads = 1
	}
	cols := make([]sortedColumn, len(r.parts[0].arrays))
	for i := range cols { // one at a time, since some are copied
		var err error
		if cols[i], err = r.column(ctx, c, i, threads); err != nil {
			return nil, err
		}
	}
	return cols, nil
}

func (r *sortedRows) column(ctx context.Context, c *comparer, i, threads int) (sortedColumn, error) {
	if s, ok := c.decoder(i); ok {
		return s, nil
	}
	switch weight, isNested := r.nestedWeight(i); {
	case isNested && weight >= heavyRow*int64(r.n):
		return r.heavy(i), nil
	case isNested:
		return r.joined(i), nil
	case r.isInTable(i):
		return r.windows(i).column(), nil
	case r.hasTexts(i) && !r.allUUIDs(i):
		return r.texts(i, onThreads(ctx, threads))
	}
	// One wide part widens all rows of a copy, and the parts of a table stay beside it. UUIDs
	// free more than 8 bytes a row, so they never need inParts.
	freed := r.columnBytes(i)
	most := max(8*int64(r.n)+int64(r.n+7)/8-freed, 0)
	if most > 0 && r.mem.TryGrow(most, "ORDER BY") != nil {
		return r.inParts(i).column(), nil
	}
	w, err := r.whole(ctx, i, threads)
	if err != nil {
		r.mem.Shrink(most)
		return sortedColumn{}, err
	}
	more := min(max(w[0].Size()-freed, 0), most)
	r.mem.Shrink(most - more)
	r.widened += more
	return w.column(), nil
}

// columnBytes returns what the parts have reserved for the numbers, codes or UUIDs of column i.
func (r *sortedRows) columnBytes(i int) (bytes int64) {
	for k := range r.parts {
		switch p := &r.parts[k]; {
		case p.hasUUIDs(i):
			bytes += p.own[i].Size()
		case p.arrays[i] != nil:
			bytes += vector.KeptBytes(p.arrays[i], p.n)
		default:
			bytes += vecValueBytes * int64(p.n)
		}
	}
	return bytes
}

// inParts is whole without a copy of the arrays, whose layouts may differ.
func (r *sortedRows) inParts(i int) arrayWindows {
	w := r.windows(i)
	for k := range w {
		if w[k].Array == nil {
			w[k] = arrayWindow{Array: r.parts[k].vecs[i].Array()}
		}
	}
	r.drop(i)
	return w
}

// drop lets column i of the parts be freed.
func (r *sortedRows) drop(i int) {
	for k := range r.parts {
		p := &r.parts[k]
		p.arrays[i] = nil
		if p.vecs != nil {
			p.vecs[i] = nil
		}
		if p.own != nil {
			p.own[i] = nil
		}
	}
}

// float returns value i of the FLOAT column c.
func (p *sortPart) float(c, i int) float64 {
	if a := p.arrays[c]; a != nil {
		return a.F64[p.lo+i]
	}
	return p.vecs[c].Float[i]
}

// isInTable reports whether all parts have column i as numbers or codes in the arrays of a table,
// with the same layout and dictionary. A copy would take further memory.
func (r *sortedRows) isInTable(i int) bool {
	first := r.parts[0].arrays[i]
	for k := range r.parts {
		a := r.parts[k].arrays[i]
		if a == nil || a.Transient {
			return false
		}
		if a.Layout != first.Layout || a.Dict != first.Dict {
			return false
		}
	}
	return first.Layout != column.Plain
}

// hasTexts reports whether column i has strings without a common dictionary.
func (r *sortedRows) hasTexts(i int) bool {
	first, _, text := r.parts[0].columnForm(i)
	for k := 0; text && k < len(r.parts); k++ {
		if dict, _, _ := r.parts[k].columnForm(i); dict == nil || dict != first {
			return true
		}
	}
	return false
}

// arrayWindow is the rows of a part in an array, from lo on.
type arrayWindow struct {
	*column.Array
	lo int
}

// arrayWindows is a column of all parts.
type arrayWindows []arrayWindow

func (r *sortedRows) windows(i int) arrayWindows {
	w := make(arrayWindows, len(r.parts))
	for k := range r.parts {
		w[k] = arrayWindow{r.parts[k].arrays[i], r.parts[k].lo}
	}
	return w
}

// whole moves column i of all parts into one array. That is narrower than vectors, and lies in huge
// pages, so that its rows are read faster in any order.
func (r *sortedRows) whole(ctx context.Context, i, threads int) (arrayWindows, error) {
	batches := make([]*vector.Batch, len(r.parts))
	err := onThreads(ctx, threads)(len(r.parts), func(k int) {
		p, b := &r.parts[k], &vector.Batch{}
		switch batches[k] = b; {
		case p.hasUUIDs(i):
			b.SetWindow(p.own[i:i+1], 0, p.n)
		case p.arrays[i] != nil:
			b.SetWindow(p.arrays[i:i+1], p.lo, p.n)
		default:
			b.SetCols(p.n, p.vecs[i:i+1])
		}
	})
	if err != nil {
		return nil, err
	}
	all := []vector.Whole{{Type: r.parts[0].typeOf(i), UUIDs: true}}
	if err := vector.Gather(ctx, threads, batches, all); err != nil {
		return nil, err
	}
	r.drop(i)
	w, lo := make(arrayWindows, len(r.parts)), 0
	for k := range r.parts {
		w[k], lo = arrayWindow{all[0].Array, lo}, lo+r.parts[k].n
	}
	return w, nil
}

// column returns the column of windows whose layouts are not Plain, and differ at most in width.
func (w arrayWindows) column() sortedColumn {
	s := sortedColumn{typ: w[0].Type, dict: w[0].Dict}
	if slices.ContainsFunc(w, func(a arrayWindow) bool { return a.Valid != nil }) {
		s.null = w.isNull
	}
	if slices.ContainsFunc(w, func(a arrayWindow) bool { return a.Layout != w[0].Layout }) {
		s.fill = w.fillFromAnyWidths
		return s
	}
	switch w[0].Layout {
	case column.Bits:
		s.fill = func(v *vector.Vec, order []radix.Entry) {
			for k, e := range order {
				a, row := w.at(e)
				v.Bool[k] = a.Bits[row>>3]>>(row&7)&1 != 0
			}
		}
	case column.Int8:
		s.fill = intFill(windowValues(w, func(a *column.Array) []int8 { return a.I8 }))
	case column.Int16:
		s.fill = intFill(windowValues(w, func(a *column.Array) []int16 { return a.I16 }))
	case column.Int32:
		s.fill = intFill(windowValues(w, func(a *column.Array) []int32 { return a.I32 }))
	case column.Int64:
		s.fill = intFill(windowValues(w, func(a *column.Array) []int64 { return a.I64 }))
	case column.Float64:
		s.fill = floatFill(windowValues(w, func(a *column.Array) []float64 { return a.F64 }))
	case column.Code8:
		s.fill = codeFill(windowValues(w, func(a *column.Array) []uint8 { return a.C8 }))
	case column.Code16:
		s.fill = codeFill(windowValues(w, func(a *column.Array) []uint16 { return a.C16 }))
	case column.Code32:
		s.fill = codeFill(windowValues(w, func(a *column.Array) []uint32 { return a.C32 }))
	case column.UUIDs:
		s.array = w.uuids
	}
	return s
}

func (w arrayWindows) fillFromAnyWidths(v *vector.Vec, order []radix.Entry) {
	for k, e := range order {
		switch a, row := w.at(e); a.Layout {
		case column.Int8:
			v.Int[k] = int64(a.I8[row])
		case column.Int16:
			v.Int[k] = int64(a.I16[row])
		case column.Int32:
			v.Int[k] = int64(a.I32[row])
		case column.Int64:
			v.Int[k] = a.I64[row]
		default:
			v.Code[k] = a.Code(row)
		}
	}
}

// at returns the array of a row, and its index there.
func (w arrayWindows) at(e radix.Entry) (*column.Array, int) {
	p, row := placeOf(e)
	return w[p].Array, w[p].lo + row
}

func (w arrayWindows) isNull(e radix.Entry) bool {
	a, row := w.at(e)
	return a.IsNull(row)
}

// texts returns column i, which has strings. Those in arrays stay there, since vectors of them all
// would keep the garbage collector busy.
func (r *sortedRows) texts(i int, each forEach) (sortedColumn, error) {
	w, vecs := r.windows(i), make([]*vector.Vec, len(r.parts))
	var nulls atomic.Bool
	err := each(len(r.parts), func(k int) {
		if w[k].Array == nil {
			vecs[k] = r.parts[k].column(i)
		}
		if vecs[k] != nil && vecs[k].Null != nil || vecs[k] == nil && w[k].Valid != nil {
			nulls.Store(true)
		}
	})
	s := sortedColumn{typ: column.String, fill: func(v *vector.Vec, order []radix.Entry) {
		for k, e := range order {
			switch a, row := w.at(e); {
			case a == nil:
				p, row := placeOf(e)
				v.Str[k] = stringAt(vecs[p], row)
			case a.Layout == column.Plain:
				text := unsafe.String(unsafe.SliceData(a.Data), len(a.Data))
				v.Str[k] = text[a.Off[row]:a.Off[row+1]]
			case !a.IsNull(row):
				v.Str[k] = a.Text(row)
			}
		}
	}}
	if nulls.Load() {
		s.null = func(e radix.Entry) bool {
			if p, row := placeOf(e); vecs[p] != nil {
				return vecs[p].IsNull(row)
			}
			return w.isNull(e)
		}
	}
	return s, err
}

func windowValues[T any](w arrayWindows, values func(*column.Array) []T) [][]T {
	parts := make([][]T, len(w))
	for k, a := range w {
		parts[k] = values(a.Array)[a.lo:]
	}
	return parts
}

func intFill[T int8 | int16 | int32 | int64](parts [][]T) func(*vector.Vec, []radix.Entry) {
	return func(v *vector.Vec, order []radix.Entry) { pickValues(v.Int, parts, order) }
}

func floatFill(parts [][]float64) func(*vector.Vec, []radix.Entry) {
	return func(v *vector.Vec, order []radix.Entry) { pickValues(v.Float, parts, order) }
}

func codeFill[T uint8 | uint16 | uint32](parts [][]T) func(*vector.Vec, []radix.Entry) {
	return func(v *vector.Vec, order []radix.Entry) { pickValues(v.Code, parts, order) }
}

func pickValues[D, S kernel.Integer | float64](dst []D, parts [][]S, order []radix.Entry) {
	dst = dst[:len(order)]
	for i, e := range order {
		p, row := placeOf(e)
		dst[i] = D(parts[p][row])
	}
}
