package exec

import (
	"context"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// sortedColumn is a column of the sorted rows, from which rows can be gathered.
type sortedColumn struct {
	typ  column.Type
	dict *column.Dict // dictionary of all parts, nil if they do not share one
	// fill sets v to the values of the rows in order.
	fill func(v *vector.Vec, order []key.Entry)
	null func(row uint32) bool // nil if there are no NULLs
	// array is nil, or returns the rows in order as an array. The other fields are then unused.
	array func(order []key.Entry) *column.Array
}

// gatherRows returns a batch of the rows in order.
func gatherRows(columns []sortedColumn, order []key.Entry) *vector.Batch {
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
func (s *sortedColumn) gather(order []key.Entry) *vector.Vec {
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
			v.Null[i] = s.null(e.Row)
		}
	}
	return v
}

// columns returns all columns, ready for gathering.
func (r *sortedRows) columns(ctx context.Context, c *comparer, threads int) ([]sortedColumn, error) {
	if len(r.parts) == 0 {
		return nil, nil
	}
	cols := make([]sortedColumn, len(r.parts[0].arrays))
	if r.n < morselRows {
		threads = 1
	}
	return cols, task.ForEach(ctx, threads, len(cols), func(_ context.Context, _, i int) error {
		cols[i] = r.column(c, i)
		return nil
	})
}

func (r *sortedRows) column(c *comparer, i int) sortedColumn {
	switch {
	case c.decodes(i):
		return c.decoder(i)
	case r.allUUIDs(i):
		return r.uuids(i)
	case r.allNested(i):
		return r.joined(i)
	case r.sameLayout(i):
		return r.encoded(i)
	case r.hasPlainArrays(i):
		return r.texts(i)
	}
	return r.loaded(i)
}

// decodes reports whether column i is the first sort key, and the words of this key can be turned
// back into values.
func (c *comparer) decodes(i int) bool {
	if len(c.keys) == 0 || !c.exact[0] || c.packed {
		return false
	}
	k, plain := c.keys[0].Expr.(*plan.Column)
	return plain && k.Index == i && (k.T == column.Int || k.T == column.Float)
}

// decoder returns column col, the first sort key, computed from its words.
func (c *comparer) decoder(col int) sortedColumn {
	by := c.keys[0]
	var flip uint64
	if by.Desc {
		flip = ^uint64(0)
	}
	s := sortedColumn{typ: by.Expr.Type()}
	s.fill = func(v *vector.Vec, order []key.Entry) {
		for i, e := range order {
			v.Int[i] = int64(e.Word ^ flip ^ 1<<63)
		}
	}
	if s.typ == column.Float {
		s.fill = func(v *vector.Vec, order []key.Entry) {
			for i, e := range order {
				f := key.WordFloat(e.Word ^ flip)
				if f == 0 { // 0 and -0 have the same word
					f = c.rows.parts[e.Row/sortStride].float(col, int(e.Row%sortStride))
				}
				v.Float[i] = f
			}
		}
	}
	return s
}

// float returns value i of the FLOAT column c.
func (p *sortPart) float(c, i int) float64 {
	if a := p.arrays[c]; a != nil {
		return a.F64[p.lo+i]
	}
	return p.vecs[c].Float[i]
}

// sameLayout reports whether column i is in arrays in all parts, with the same layout and
// dictionary.
func (r *sortedRows) sameLayout(i int) bool {
	first := r.parts[0].arrays[i]
	for _, p := range r.parts {
		a := p.arrays[i]
		if a == nil || a.Layout != first.Layout || a.Dict != first.Dict {
			return false
		}
	}
	return first.Layout != column.Bits && first.Layout != column.Plain
}

// allNested reports whether all parts have the children of column i, and these fit in one array.
func (r *sortedRows) allNested(i int) bool {
	weight := int64(0)
	for _, p := range r.parts {
		if p.own == nil || p.own[i] == nil || !shapes.AreAlike(p.own[i], r.parts[0].own[i]) {
			return false
		}
		weight += p.own[i].Weight(0, p.n)
	}
	return weight <= shapes.MaxWeight
}

// joined returns column i as the rows of one nested array.
func (r *sortedRows) joined(i int) sortedColumn {
	parts, first, n := make([]*column.Array, len(r.parts)), make([]int32, len(r.parts)), 0
	for k, p := range r.parts {
		parts[k], first[k], n = p.own[i], int32(n), n+p.n
		p.own[i] = nil
	}
	all := shapes.Concat(parts)
	return sortedColumn{typ: column.String, fill: func(v *vector.Vec, order []key.Entry) {
		rows := make([]int32, len(order))
		for k, e := range order {
			rows[k] = first[e.Row/sortStride] + int32(e.Row%sortStride)
		}
		if all.Layout.IsNested() {
			v.SetNested(all.Gather(rows), 0, len(rows), nil) // later passes then read sequentially
		} else {
			v.Fill(column.Null(column.String), len(rows)) // all rows are NULL
		}
	}}
}

// encoded returns column i, gathered from the arrays.
func (r *sortedRows) encoded(i int) sortedColumn {
	a := r.parts[0].arrays[i]
	s := sortedColumn{typ: a.Type, dict: a.Dict}
	switch a.Layout {
	case column.Int8:
		s.fill = intFill(windows(r, i, func(a *column.Array) []int8 { return a.I8 }))
	case column.Int16:
		s.fill = intFill(windows(r, i, func(a *column.Array) []int16 { return a.I16 }))
	case column.Int32:
		s.fill = intFill(windows(r, i, func(a *column.Array) []int32 { return a.I32 }))
	case column.Int64:
		s.fill = intFill(windows(r, i, func(a *column.Array) []int64 { return a.I64 }))
	case column.Float64:
		s.fill = floatFill(windows(r, i, func(a *column.Array) []float64 { return a.F64 }))
	case column.Code8:
		s.fill = codeFill(windows(r, i, func(a *column.Array) []uint8 { return a.C8 }))
	case column.Code16:
		s.fill = codeFill(windows(r, i, func(a *column.Array) []uint16 { return a.C16 }))
	case column.Code32:
		s.fill = codeFill(windows(r, i, func(a *column.Array) []uint32 { return a.C32 }))
	}
	s.null = r.nullsOfArrays(i)
	return s
}

// nullsOfArrays returns sortedColumn.null for a column that all parts have in arrays.
func (r *sortedRows) nullsOfArrays(i int) func(row uint32) bool {
	for _, p := range r.parts {
		if p.arrays[i].Valid != nil {
			return func(row uint32) bool {
				p := &r.parts[row/sortStride]
				return p.arrays[i].IsNull(p.lo + int(row%sortStride))
			}
		}
	}
	return nil
}

func windows[T any](r *sortedRows, i int, values func(*column.Array) []T) [][]T {
	w := make([][]T, len(r.parts))
	for j, p := range r.parts {
		w[j] = values(p.arrays[i])[p.lo : p.lo+p.n]
	}
	return w
}

// hasPlainArrays reports whether some part has column i as the plain strings of a chunk, and all
// have arrays.
func (r *sortedRows) hasPlainArrays(i int) (plain bool) {
	for _, p := range r.parts {
		if p.arrays[i] == nil {
			return false
		}
		plain = plain || p.arrays[i].Layout == column.Plain
	}
	return plain
}

// texts returns such a column. Vectors of all its strings would keep the garbage collector busy.
func (r *sortedRows) texts(i int) sortedColumn {
	arrays, firsts := make([]*column.Array, len(r.parts)), make([]int, len(r.parts))
	for j, p := range r.parts {
		arrays[j], firsts[j] = p.arrays[i], p.lo
	}
	return sortedColumn{typ: column.String, null: r.nullsOfArrays(i), fill: func(v *vector.Vec, order []key.Entry) {
		for k, e := range order {
			a, row := arrays[e.Row/sortStride], firsts[e.Row/sortStride]+int(e.Row%sortStride)
			if a.Layout == column.Plain {
				text := unsafe.String(unsafe.SliceData(a.Data), len(a.Data))
				v.Str[k] = text[a.Off[row]:a.Off[row+1]]
			} else if !a.IsNull(row) {
				v.Str[k] = a.Text(row)
			}
		}
	}}
}

// loaded returns column i, gathered from vectors.
func (r *sortedRows) loaded(i int) sortedColumn {
	parts := make([]*vector.Vec, len(r.parts))
	s := sortedColumn{}
	null := false
	for j := range r.parts {
		v := r.parts[j].column(i)
		if j == 0 {
			s.typ, s.dict = v.Type, v.Dict
		} else if v.Dict != s.dict {
			s.dict = nil
		}
		null = null || v.Null != nil
		parts[j] = v
	}
	switch {
	case s.dict != nil:
		s.fill = codeFill(slicesOf(parts, func(v *vector.Vec) []uint32 { return v.Code }))
	case s.typ == column.Int:
		s.fill = intFill(slicesOf(parts, func(v *vector.Vec) []int64 { return v.Int }))
	case s.typ == column.Float:
		s.fill = floatFill(slicesOf(parts, func(v *vector.Vec) []float64 { return v.Float }))
	case s.typ == column.Bool:
		bools := slicesOf(parts, func(v *vector.Vec) []bool { return v.Bool })
		s.fill = func(v *vector.Vec, order []key.Entry) {
			for i, e := range order {
				v.Bool[i] = bools[e.Row/sortStride][e.Row%sortStride]
			}
		}
	default:
		s.fill = func(v *vector.Vec, order []key.Entry) {
			for i, e := range order {
				v.Str[i] = stringAt(parts[e.Row/sortStride], int(e.Row%sortStride))
			}
		}
	}
	if null {
		s.null = func(row uint32) bool { return parts[row/sortStride].IsNull(int(row % sortStride)) }
	}
	return s
}

func slicesOf[T any](parts []*vector.Vec, values func(*vector.Vec) []T) [][]T {
	w := make([][]T, len(parts))
	for j, v := range parts {
		w[j] = values(v)
	}
	return w
}

func intFill[T int8 | int16 | int32 | int64](parts [][]T) func(*vector.Vec, []key.Entry) {
	return func(v *vector.Vec, order []key.Entry) {
		for i, e := range order {
			v.Int[i] = int64(parts[e.Row/sortStride][e.Row%sortStride])
		}
	}
}

func floatFill(parts [][]float64) func(*vector.Vec, []key.Entry) {
	return func(v *vector.Vec, order []key.Entry) {
		for i, e := range order {
			v.Float[i] = parts[e.Row/sortStride][e.Row%sortStride]
		}
	}
}

func codeFill[T uint8 | uint16 | uint32](parts [][]T) func(*vector.Vec, []key.Entry) {
	return func(v *vector.Vec, order []key.Entry) {
		for i, e := range order {
			v.Code[i] = uint32(parts[e.Row/sortStride][e.Row%sortStride])
		}
	}
}
