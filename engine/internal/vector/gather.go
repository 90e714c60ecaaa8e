package vector

import (
	"context"
	"math"
	"slices"
	"sort"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// Whole is a column of the rows of several batches, one after the other.
type Whole struct {
	Index int // of the column in the batches
	Type  column.Type
	UUIDs bool // Array may have the bytes of UUIDs, if the first batch has them

	// Gather sets one of these.
	Array *column.Array // has the narrowest layout that holds the values and the batches' arrays
	Vec   *Vec          // for strings without a common dictionary
}

// gatherRows is the number of rows that a worker copies at a time. It is a multiple of 8, so that
// no two workers share a byte of a bitmap.
var gatherRows = 1 << 15

// Gather sets some columns to the rows of bs. Up to threads workers each take a range of the rows
// of one column. The memory is not cleared first, so a range is first touched by its worker.
func Gather(ctx context.Context, threads int, bs []*Batch, cols []Whole) error {
	g := &gathering{batches: bs, first: make([]int, len(bs)+1), cols: make([]gatheredColumn, len(cols))}
	for k, b := range bs {
		g.first[k+1] = g.first[k] + b.n
	}
	n := g.first[len(bs)]
	threads = min(threads, 1+n*len(cols)/gatherRows)
	for i := range cols {
		g.cols[i].Whole = &cols[i]
	}
	err := g.each(ctx, threads, func(c *gatheredColumn, _ *gatherWorker, lo, hi int) { g.survey(c, lo, hi) })
	if err != nil {
		return err
	}
	err = task.ForEach(ctx, threads, len(cols), func(_ context.Context, _, i int) error {
		g.cols[i].allocate(n)
		return nil
	})
	if err != nil {
		return err
	}
	err = g.each(ctx, threads, g.fill)
	for _, c := range cols {
		if c.Array != nil && c.Array.Stats.Nulls == 0 {
			c.Array.Valid = nil
		}
	}
	return err
}

// gathering is the state of a call of Gather.
type gathering struct {
	batches []*Batch
	first   []int // the number of the first row of each batch, and then the number of all rows
	cols    []gatheredColumn
}

// gatheredColumn is a column that is being gathered.
type gatheredColumn struct {
	*Whole
	mu   sync.Mutex
	form form
}

// gatherWorker is the memory of a worker of Gather.
type gatherWorker struct {
	view        Batch
	vec         Vec
	null, bools []bool // those of a range
}

// each calls f for all ranges of rows of all columns.
func (g *gathering) each(ctx context.Context, threads int, f func(*gatheredColumn, *gatherWorker, int, int)) error {
	n, workers := g.first[len(g.batches)], make([]gatherWorker, threads)
	ranges := (n + gatherRows - 1) / gatherRows
	return task.ForEach(ctx, threads, ranges*len(g.cols), func(_ context.Context, worker, i int) error {
		lo := i / len(g.cols) * gatherRows
		f(&g.cols[i%len(g.cols)], &workers[worker], lo, min(lo+gatherRows, n))
		return nil
	})
}

// form is what the layout of a column must hold. The zero form is that of no rows.
type form struct {
	layout column.Layout
	dict   *column.Dict
	nulls  bool
	known  bool
}

func (f *form) add(o form) {
	if f.known && (f.dict != o.dict || f.layout == column.UUIDs != (o.layout == column.UUIDs)) {
		f.layout, o.layout, o.dict = column.Plain, column.Plain, nil
	}
	*f = form{max(f.layout, o.layout), o.dict, f.nulls || o.nulls, true}
}

// survey adds the batches that begin in a range of rows to the form of c.
func (g *gathering) survey(c *gatheredColumn, lo, hi int) {
	uuids := false
	if c.UUIDs {
		_, _, _, uuids = g.batches[0].UUIDs(c.Index)
	}
	var all form
	for k := sort.SearchInts(g.first, lo); g.first[k] < hi; k++ {
		if b := g.batches[k]; b.n > 0 {
			all.add(b.form(c.Index, uuids))
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if all.known {
		c.form.add(all)
	}
}

// form returns the form of column i, which it loads unless it is a flat array. With uuids, it
// prefers their bytes.
func (b *Batch) form(i int, uuids bool) form {
	if a, _, _, ok := b.UUIDs(i); ok && uuids {
		return form{layout: column.UUIDs, nulls: a.Valid != nil}
	}
	if a, _, _, ok := b.Array(i); ok && !uuids {
		return form{layout: a.Layout, dict: a.Dict, nulls: a.Valid != nil}
	}
	v := b.Col(i)
	f := form{layout: v.narrowest(), dict: v.Dict, nulls: v.Null != nil}
	if uuids && b.copyUUIDs(i, make([][kernel.UUIDBytes]byte, b.n), make([]bool, b.n)) {
		f.layout, f.dict = column.UUIDs, nil
	}
	return f
}

// narrowest returns the narrowest layout that holds the values of v.
func (v *Vec) narrowest() column.Layout {
	switch {
	case v.Type == column.Bool:
		return column.Bits
	case v.Type == column.Float:
		return column.Float64
	case v.Type == column.Int:
		return narrowestInts(v.Int, v.Null)
	case v.Dict == nil:
		return column.Plain
	case v.Dict.Len() <= 1<<8:
		return column.Code8
	case v.Dict.Len() <= 1<<16:
		return column.Code16
	}
	return column.Code32
}

func narrowestInts(ints []int64, null []bool) column.Layout {
	var lo, hi int64
	if null == nil && len(ints) > 0 {
		lo, hi = kernel.MinMax(ints)
	}
	for i, isNull := range null {
		if !isNull {
			lo, hi = min(lo, ints[i]), max(hi, ints[i])
		}
	}
	switch most := max(hi, ^lo); {
	case most <= math.MaxInt8:
		return column.Int8
	case most <= math.MaxInt16:
		return column.Int16
	case most <= math.MaxInt32:
		return column.Int32
	}
	return column.Int64
}

// allocate makes the array or the vector of c, with n undefined values.
func (c *gatheredColumn) allocate(n int) {
	if !c.form.known {
		c.form.layout = (&Vec{Type: c.Type}).narrowest()
	}
	if c.form.layout == column.Plain {
		if c.Vec = Make(column.String, n); c.form.nulls {
			c.Vec.Null = uninit.Make[bool](n)
		}
		return
	}
	a := &column.Array{Type: c.Type, Layout: c.form.layout, N: n, Dict: c.form.dict}
	a.Stats = column.Stats{Rows: int64(n), Min: column.Null(c.Type), Max: column.Null(c.Type)}
	switch c.Array = a; a.Layout {
	case column.Bits:
		a.Bits = uninit.Make[byte]((n + 7) / 8)
	case column.Int8:
		a.I8 = uninit.Make[int8](n)
	case column.Int16:
		a.I16 = uninit.Make[int16](n)
	case column.Int32:
		a.I32 = uninit.Make[int32](n)
	case column.Int64:
		a.I64 = uninit.Make[int64](n)
	case column.Float64:
		a.F64 = uninit.Make[float64](n)
	case column.Code8:
		a.C8 = uninit.Make[uint8](n)
	case column.Code16:
		a.C16 = uninit.Make[uint16](n)
	case column.Code32:
		a.C32 = uninit.Make[uint32](n)
	case column.UUIDs:
		a.Data = uninit.Make[byte](n * kernel.UUIDBytes)
	}
	if c.form.nulls {
		a.Valid = uninit.Make[byte]((n + 7) / 8)
	}
}

// fill sets a range of the rows of c.
func (g *gathering) fill(c *gatheredColumn, w *gatherWorker, lo, hi int) {
	w.null = w.null[:0]
	if c.form.nulls {
		w.null = resize(w.null, hi-lo)
		clear(w.null)
	}
	if c.form.layout == column.Bits {
		w.bools = resize(w.bools, hi-lo)
	}
	for k := sort.SearchInts(g.first, lo+1) - 1; g.first[k] < hi; k++ {
		if from, to := max(lo, g.first[k]), min(hi, g.first[k+1]); from < to {
			w.look(g.batches[k], c, from-g.first[k], to-g.first[k])
			w.store(c, from, from-lo)
		}
	}
	if c.Vec != nil {
		if c.form.nulls {
			copy(c.Vec.Null[lo:], w.null)
		}
		return
	}
	if c.form.layout == column.Bits {
		packBits(c.Array.Bits[lo/8:], w.bools, 0)
	}
	if c.form.nulls {
		packBits(c.Array.Valid[lo/8:], w.null, 0xff)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.Array.Stats.Nulls += kernel.Sum(BoolBytes(w.null))
	}
}

// look makes the view of w the rows lo to hi of column c of b. It does not change b.
func (w *gatherWorker) look(b *Batch, c *gatheredColumn, lo, hi int) {
	_, _, _, isFlat := b.Array(c.Index)
	_, _, _, isUUIDs := b.UUIDs(c.Index)
	if isFlat || isUUIDs && (c.form.layout == column.UUIDs || b.cols[c.Index] == nil) {
		w.view.SetColumn(b, c.Index, lo, hi)
		return
	}
	w.vec.Slice(b.cols[c.Index], lo, hi)
	w.view.n = hi - lo
	w.view.unload(1)
	w.view.arrays, w.view.cols[0] = nil, &w.vec
}

// store copies the view of w to c, from row at on. That is the row inRange of the range.
func (w *gatherWorker) store(c *gatheredColumn, at, inRange int) {
	b, all := &w.view, c.Array
	var null []bool
	if c.form.nulls {
		null = w.null[inRange:][:b.n]
	}
	if c.form.layout == column.UUIDs {
		b.copyUUIDs(0, UUIDsOf(all)[at:][:b.n], null)
		return
	}
	if a, lo, sel, ok := b.Array(0); ok && sel == nil && copyRange(all, at, a, lo, b.n) {
		if a.Valid != nil {
			LoadBits(null, a.Valid, lo, nil, true)
		}
		return
	}
	v := b.Col(0)
	copy(null, v.Null)
	switch c.form.layout {
	case column.Bits:
		ZeroNulls(w.bools[inRange:][:copy(w.bools[inRange:], v.Bool)], v.Null)
	case column.Int8:
		narrow(all.I8[at:], v.Int, v.Null, kernel.Convert)
	case column.Int16:
		narrow(all.I16[at:], v.Int, v.Null, kernel.Convert)
	case column.Int32:
		narrow(all.I32[at:], v.Int, v.Null, kernel.Convert)
	case column.Int64:
		narrow(all.I64[at:], v.Int, v.Null, copyAll)
	case column.Float64:
		narrow(all.F64[at:], v.Float, v.Null, copyAll)
	case column.Code8:
		narrow(all.C8[at:], v.Code, v.Null, kernel.Convert)
	case column.Code16:
		narrow(all.C16[at:], v.Code, v.Null, kernel.Convert)
	case column.Code32:
		narrow(all.C32[at:], v.Code, v.Null, copyAll)
	default:
		copy(c.Vec.Str[at:], v.Strings())
	}
}

func narrow[D, S number](dst []D, src []S, null []bool, convert func(dst []D, src []S)) {
	convert(dst[:len(src)], src)
	ZeroNulls(dst, null)
}

// copyRange copies n numbers or codes of a, from row lo on, to the rows of all from at on. It
// returns false unless both have the same layout of that kind. all may be nil.
func copyRange(all *column.Array, at int, a *column.Array, lo, n int) bool {
	if all == nil || all.Layout != a.Layout {
		return false
	}
	switch a.Layout {
	case column.Int8:
		copy(all.I8[at:], a.I8[lo:lo+n])
	case column.Int16:
		copy(all.I16[at:], a.I16[lo:lo+n])
	case column.Int32:
		copy(all.I32[at:], a.I32[lo:lo+n])
	case column.Int64:
		copy(all.I64[at:], a.I64[lo:lo+n])
	case column.Float64:
		copy(all.F64[at:], a.F64[lo:lo+n])
	case column.Code8:
		copy(all.C8[at:], a.C8[lo:lo+n])
	case column.Code16:
		copy(all.C16[at:], a.C16[lo:lo+n])
	case column.Code32:
		copy(all.C32[at:], a.C32[lo:lo+n])
	default:
		return false
	}
	return true
}

// packBits sets the first bits of dst to values, inverted by flip. The rest of their last byte is 0.
func packBits(dst []byte, values []bool, flip byte) {
	at := 0
	for eight := range slices.Chunk(BoolBytes(values), 8) {
		var bits byte
		for i, x := range eight {
			bits |= x << i
		}
		dst[at] = (bits ^ flip) & (0xff >> (8 - len(eight)))
		at++
	}
}
