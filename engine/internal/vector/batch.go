package vector

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
)

// Batch is up to Size rows on their way through a pipeline. A column is either a computed vector or
// an array: a column of a chunk, or one that a join keeps in memory. The batch has some rows of it:
// a range, or a selection. Columns with the same source share the selection. The first call of Col
// for a column loads its rows from the array, or gathers them from its vector.
type Batch struct {
	// Seq is the position of the rows in the order of the query's input. Batches of one morsel share
	// it.
	Seq uint64
	// Stop returns an error if the query should end. Code that works long on a batch must call it
	// now and then. If Stop is nil, the query runs to its end.
	Stop func() error
	// Losses counts the values that expressions cannot convert. It is nil if nobody counts them.
	Losses *loss.Tally
	// Admit is that of the worker, or nil.
	Admit Admitter
	// Place is where the rows come from. A selection of the rows keeps the Place of the whole batch.
	Place Place
	// Expected is the number of rows that would get here from the whole scan if all batches were as
	// selective as this one. It is 0 if that is not known.
	Expected int64
	room     *Room // memory for strings

	n    int
	cols []*Vec // nil if not loaded yet
	mine []*Vec // backing memory of cols
	own  []*Vec // backing memory of loaded columns; see vecAt

	gathered []*Vec // each column's result of Native for a selection; may be nil
	nested   []*Vec // each column's result of Nested, if it IsNested

	arrays []*column.Array // each column's array, or nil; a nil slice if all are computed
	vecs   []*Vec          // each column's computed vector, or nil; a nil slice if none has one
	source []uint8         // each column's index in rows; nil if all share one selection
	rows   []selection     // never empty
	fresh  bool            // nobody else uses the vectors
	fits   bool            // InParts has found that a copy of the strings fits the budget

	// Hold sets these to the results of TextBounds and Bytes.
	textBounds []int64
	bytes      int64
}

// Place is a position in a table: the row of a chunk at which a batch of rows begins. The zero
// Place is not known.
type Place struct {
	Table      string
	Chunk, Row int
}

// NewBatch returns a batch of computed vectors with n rows each. The caller must not use the
// vectors afterwards.
func NewBatch(n int, cols []*Vec) *Batch {
	b := &Batch{n: n, cols: cols, vecs: cols, rows: make([]selection, 1), fresh: true}
	b.unloadTexts()
	return b
}

// NewBatchWith is NewBatch with arrays of n rows in place of the vectors that are nil. arrays may
// be nil.
func NewBatchWith(n int, cols []*Vec, arrays []*column.Array) *Batch {
	b := NewBatch(n, cols)
	if arrays != nil {
		b.arrays = arrays
		b.unload(len(cols))
	}
	return b
}

// SetWindow makes b the rows lo to lo+n of a chunk's arrays. Row 0 of the window is row lo.
func (b *Batch) SetWindow(arrays []*column.Array, lo, n int) {
	b.arrays, b.vecs, b.n, b.fresh, b.Place, b.Expected = arrays, nil, n, false, Place{}, 0
	b.setSingleSource(lo)
	b.unload(len(arrays))
}

// SetCols makes b a batch of computed vectors with n rows each.
func (b *Batch) SetCols(n int, cols []*Vec) {
	b.arrays, b.vecs, b.n, b.cols, b.fresh, b.Place, b.Expected = nil, cols, n, cols, false, Place{}, 0
	b.setSingleSource(0)
	b.unloadTexts()
}

// setSingleSource gives all columns the rows from lo on.
func (b *Batch) setSingleSource(lo int) {
	b.source, b.rows, b.textBounds = nil, resize(b.rows, 1), nil
	b.rows[0].share(&selection{lo: lo})
}

// Project makes b the rows of src with other columns. Column i is computed[i], which must have
// src.Len rows. If computed[i] is nil, column i is column from[i] of src, in the same form if
// possible. src must not change while b is in use.
func (b *Batch) Project(src *Batch, computed []*Vec, from []int) {
	b.Seq, b.Stop, b.Losses, b.Place, b.n, b.fresh = src.Seq, src.Stop, src.Losses, src.Place, src.n, false
	b.Expected, b.Admit = src.Expected, src.Admit
	b.unload(len(computed))
	b.arrays, b.vecs, b.source = resize(b.arrays, len(computed)), resize(b.vecs, len(computed)), resize(b.source, len(computed))
	last := len(src.rows) // the rows of computed vectors, which are all
	b.rows = resize(b.rows, last+1)
	for i := range src.rows {
		b.rows[i].share(&src.rows[i])
	}
	b.rows[last].share(&selection{})
	for i, c := range computed {
		b.arrays[i], b.vecs[i], b.source[i] = nil, c, uint8(last)
		switch {
		case lacksText(c): // Col formats it
		case c != nil:
			b.cols[i] = c
		case src.arrays != nil && src.arrays[from[i]] != nil:
			b.arrays[i], b.cols[i], b.source[i] = src.arrays[from[i]], src.cols[from[i]], src.sourceOf(from[i])
		case src.IsNested(from[i]):
			b.vecs[i] = src.Nested(from[i])
		default:
			b.vecs[i] = src.Col(from[i])
			b.cols[i] = b.vecs[i]
		}
	}
	b.dropSources()
}

// NewRows returns a batch of n rows for Join, which may be more than Size. Column i is arrays[i]
// or, if that is nil, vecs[i]. Both stay the caller's, and must not change.
func NewRows(n int, arrays []*column.Array, vecs []*Vec) *Batch {
	b := &Batch{n: n, arrays: arrays, vecs: vecs, rows: make([]selection, 1)}
	b.unload(len(arrays))
	return b
}

// Join makes b the rows l of left, each next to one of the rows r of right. Numbers of rows may
// repeat and come in any order; nil means all rows, once. left, right, l and r must not change
// while b is in use. The caller must set Seq and Stop.
func (b *Batch) Join(left *Batch, l []int32, right *Batch, r []int32) {
	if len(left.rows)+len(right.rows) > maxSources {
		left, right = left.Detach(), right.Detach()
	}
	b.n, b.fresh, b.Place, b.Expected, b.Losses = left.n, false, Place{}, 0, cmp.Or(left.Losses, right.Losses)
	b.Admit = left.Admit
	if b.Admit == nil {
		b.Admit = right.Admit
	}
	if l != nil {
		b.n = len(l)
	}
	width := left.Width() + right.Width()
	b.unload(width)
	b.arrays, b.vecs, b.source = resize(b.arrays, width), resize(b.vecs, width), resize(b.source, width)
	b.rows = resize(b.rows, len(left.rows)+len(right.rows))
	b.take(left, l, 0, 0)
	b.take(right, r, left.Width(), len(left.rows))
}

// take makes the columns of src those of b from column at on, and their rows those from index
// source on. sel says which rows of src they are.
func (b *Batch) take(src *Batch, sel []int32, at, source int) {
	for i := range src.Width() {
		b.arrays[at+i], b.vecs[at+i] = nil, nil
		if src.arrays != nil {
			b.arrays[at+i] = src.arrays[i]
		}
		if src.vecs != nil {
			b.vecs[at+i] = src.vecs[i]
		}
		b.source[at+i] = uint8(source) + src.sourceOf(i)
	}
	for i := range src.rows {
		from, to := &src.rows[i], &b.rows[source+i]
		if sel == nil {
			to.share(from)
		} else {
			to.compose(from, sel)
		}
	}
}

// Pad makes some rows of b NULL in column i and in all that have their rows from the same batch of
// NewRows. Join must have selected these rows. null must not change while b is in use.
func (b *Batch) Pad(i int, null []bool) { b.rows[b.sourceOf(i)].null = null }

// maxSources limits the number of selections that a batch carries along.
const maxSources = 200

// dropSources removes the rows that no column has.
func (b *Batch) dropSources() {
	var used [maxSources + 1]bool
	for _, s := range b.source {
		used[s] = true
	}
	var at [maxSources + 1]uint8
	n := 0
	for i := range b.rows {
		if !used[i] && (i < len(b.rows)-1 || n > 0) {
			continue
		}
		at[i] = uint8(n)
		b.rows[n], b.rows[i] = b.rows[i], b.rows[n] // keeps the memory of both
		n++
	}
	if n == len(b.rows) {
		return
	}
	b.rows = b.rows[:n]
	for i, s := range b.source {
		b.source[i] = at[s]
	}
}

// sourceOf returns the index of the rows of column i.
func (b *Batch) sourceOf(i int) uint8 {
	if b.source == nil {
		return 0
	}
	return b.source[i]
}

// unload forgets which of the width columns are loaded.
func (b *Batch) unload(width int) {
	if len(b.own) < width {
		b.own, b.mine = make([]*Vec, width), make([]*Vec, width)
	}
	b.cols, b.gathered, b.textBounds = b.mine[:width], nil, nil
	clear(b.cols)
	for _, v := range b.nested {
		if v != nil {
			v.Nested.Array = nil
		}
	}
}

// vecAt returns vecs[i], which it makes at the first use. Each CASE has a batch of its own, and
// reads few of what may be thousands of columns.
func vecAt(vecs []*Vec, i int) *Vec {
	if vecs[i] == nil {
		vecs[i] = new(Vec)
	}
	return vecs[i]
}

// Len returns the number of rows.
func (b *Batch) Len() int { return b.n }

// Width returns the number of columns.
func (b *Batch) Width() int { return len(b.cols) }

// Dict returns the dictionary of column i, or nil if it has none. It loads no rows.
func (b *Batch) Dict(i int) *column.Dict {
	if a, _, _, ok := b.Array(i); ok {
		return a.Dict
	}
	return b.Col(i).Dict
}

// Col returns column i, with Len rows.
func (b *Batch) Col(i int) *Vec {
	if v := b.cols[i]; v != nil {
		return v
	}
	return b.load(i)
}

// Nulls returns the Null of Col, without formatting times or nested values.
func (b *Batch) Nulls(i int) []bool {
	if b.cols[i] == nil && b.hasTimes(i) {
		return b.Native(i).Null
	}
	return b.Nested(i).Null
}

// load is Col for a column that is not loaded yet.
func (b *Batch) load(i int) *Vec {
	b.cols[i] = b.fill(i, vecAt(b.own, i))
	return b.cols[i]
}

// fill sets v to column i and returns it. If the column is a vector with the same rows, it returns
// this instead.
func (b *Batch) fill(i int, v *Vec) *Vec {
	in := &b.rows[b.sourceOf(i)]
	switch {
	case b.IsNested(i):
		v.Format(b.Nested(i))
	case b.arrays != nil && b.arrays[i] != nil:
		Load(v, b.arrays[i], in.lo, b.n, in.rows)
	case b.hasTimes(i):
		v.format(b.Native(i))
	case in.rows == nil:
		return b.vecs[i]
	default:
		v.Gather(b.vecs[i], in.rows)
	}
	if in.null != nil {
		v.Const = false
		v.AddNulls(in.null)
	}
	return v
}

// Array returns column i in its encoded form. Row k of the batch is row lo+sel[k] of the array, or
// lo+k if sel is nil. The rows of sel may repeat, and come in any order. ok is false if the column
// is a computed vector, nested, the bytes of UUIDs, or padded with NULLs.
func (b *Batch) Array(i int) (a *column.Array, lo int, sel []int32, ok bool) {
	if a, lo, sel, ok = b.AnyArray(i); ok && (a.Layout.IsNested() || a.Layout == column.UUIDs) {
		return nil, 0, nil, false
	}
	return a, lo, sel, ok
}

// AnyArray is Array, but returns nested arrays and UUIDs, too.
func (b *Batch) AnyArray(i int) (a *column.Array, lo int, sel []int32, ok bool) {
	if b.arrays == nil || b.arrays[i] == nil || b.rows[b.sourceOf(i)].null != nil {
		return nil, 0, nil, false
	}
	in := &b.rows[b.sourceOf(i)]
	return b.arrays[i], in.lo, in.rows, true
}

// Select keeps the rows sel of b (ascending row numbers below Len) and drops all others. It does
// not keep sel.
func (b *Batch) Select(sel []int32) {
	if len(sel) == b.n {
		return
	}
	b.choose(b, sel)
}

// Range returns the row numbers from lo up to hi, for Select and Sub.
func Range(lo, hi int) []int32 {
	rows := make([]int32, hi-lo)
	for i := range rows {
		rows[i] = int32(lo + i)
	}
	return rows
}

// Sub makes b the rows sel of src and leaves src as it is. b takes a column from src only when it
// is asked for, so src must not change while b is in use.
func (b *Batch) Sub(src *Batch, sel []int32) {
	b.Seq, b.Stop, b.Losses, b.Place, b.room = src.Seq, src.Stop, src.Losses, src.Place, src.room
	b.arrays, b.vecs, b.Admit = src.arrays, src.vecs, src.Admit
	b.choose(src, sel)
}

// Part returns the rows lo to hi of b, as Sub does.
func (b *Batch) Part(lo, hi int) *Batch {
	part := &Batch{}
	part.Sub(b, Range(lo, hi))
	return part
}

// choose makes b, which has the columns of src, the rows sel of src.
func (b *Batch) choose(src *Batch, sel []int32) {
	if b != src {
		b.rows, b.source = resize(b.rows, len(src.rows)), src.source
	}
	for i := range b.rows {
		b.rows[i].compose(&src.rows[i], sel)
	}
	if b.Expected = src.Expected; b.Expected > 0 {
		b.Expected = b.Expected*int64(len(sel))/int64(max(src.n, 1)) + 1
	}
	b.n, b.fresh = len(sel), false
	b.unload(len(src.cols))
}

// Bytes returns roughly the memory that b takes when its columns are loaded.
func (b *Batch) Bytes() int64 {
	if b.textBounds != nil {
		return b.bytes
	}
	n := 8 * int64(b.n) * int64(len(b.cols))
	for i := range b.cols {
		if a, lo, sel, ok := b.Array(i); ok && sel == nil {
			if a.Layout == column.Plain {
				n += 8*int64(b.n) + int64(a.Off[lo+b.n]-a.Off[lo])
			}
			continue
		}
		if _, _, _, ok := b.UUIDs(i); ok {
			n += (8 + kernel.UUIDText) * int64(b.n)
			continue
		}
		if b.hasTimes(i) {
			n += timeBytes * int64(b.n)
			continue
		}
		if b.IsNested(i) {
			n += b.Nested(i).Weight()
			continue
		}
		v := b.Col(i)
		n += v.TextLen()
		if v.Type == column.String && v.Dict == nil {
			n += 8 * int64(b.n)
		}
	}
	return n
}

// One returns a batch of one row without columns, to compute a value that is the same in all rows
// of b.
func (b *Batch) One() *Batch {
	return &Batch{n: 1, Stop: b.Stop, Losses: b.Losses, room: b.room, rows: make([]selection, 1)}
}

// Detach returns a batch of the same rows, for callers that keep rows. Its vectors share no memory
// with b. If nobody else uses b's vectors, it is b itself. It has no Stop, because it may outlive
// the pipeline that b came through.
func (b *Batch) Detach() *Batch { return b.detachBut(nil) }

// detachBut is Detach, but refers to the arrays of the columns for which stays, unless nil, is set.
func (b *Batch) detachBut(stays []bool) *Batch {
	if b.fresh {
		b.Stop, b.Admit = nil, nil
		return b
	}
	cols := make([]*Vec, len(b.cols))
	var arrays []*column.Array
	if stays != nil {
		arrays = make([]*column.Array, len(cols))
	}
	for i := range cols {
		if stays != nil && stays[i] {
			continue
		}
		if a := b.DetachUUIDs(i); a != nil {
			if arrays == nil {
				arrays = make([]*column.Array, len(cols))
			}
			arrays[i] = a
		} else if b.hasTimes(i) {
			cols[i] = b.Native(i).Clone()
		} else if b.IsNested(i) && b.cols[i] == nil { // unless somebody has asked for its text
			cols[i] = detachNested(b.Nested(i))
		} else {
			cols[i] = b.Take(i)
		}
	}
	d := NewBatch(b.n, cols)
	if arrays != nil {
		d.arrays = arrays
		d.unload(len(cols))
	}
	for i := range stays {
		if stays[i] {
			d.refer(b, i)
		}
	}
	d.Seq, d.Losses, d.Place = b.Seq, b.Losses, b.Place
	return d
}

// Take returns column i as a vector that the caller may keep.
func (b *Batch) Take(i int) *Vec {
	if b.fresh {
		return b.Col(i)
	}
	v := &Vec{}
	if b.cols[i] != nil || b.fill(i, v) != v {
		v = b.Col(i).Clone()
	}
	if !v.Borrowed {
		return v
	}
	const maxCopied = 1 << 20 // bytes of computed strings, which may all alias one long string
	stored := b.arrays != nil && b.arrays[i] != nil
	if stored && b.arrays[i].Layout == column.UUIDs { // the text was formatted for just these rows
		return v
	}
	copies := !v.Const && (b.fits || v.TextLen() <= maxCopied)
	if stored {
		copies = b.rows[b.sourceOf(i)].rows != nil
	}
	if copies {
		ownStrings(v.Str)
		v.Borrowed = false
	}
	return v
}

// Owned returns v, or a copy with strings of its own if they are Borrowed.
func (v *Vec) Owned() *Vec {
	if !v.Borrowed {
		return v
	}
	v = v.Clone()
	v.Borrowed = false
	ownStrings(v.Str)
	return v
}

// ownStrings replaces strings by copies.
func ownStrings(all []string) {
	text := strings.Join(all, "")
	if len(all) == 1 {
		text = strings.Clone(text)
	}
	for i, s := range all {
		all[i], text = text[:len(s)], text[len(s):]
	}
}

// selection is a selection vector. It says which rows of arrays or vectors a batch has: row k is
// row lo+rows[k], or lo+k if rows is nil.
type selection struct {
	lo      int
	rows    []int32
	null    []bool // the rows that are NULL whatever they select; nil if there are none
	buf     []int32
	nullBuf []bool
}

// share selects the same rows as o.
func (s *selection) share(o *selection) { s.lo, s.rows, s.null = o.lo, o.rows, o.null }

// compose selects the rows sel among those that o selects. If o is s, sel must ascend.
func (s *selection) compose(o *selection, sel []int32) {
	old, null := o.rows, o.null
	s.lo, s.null = o.lo, nil
	if null != nil {
		s.nullBuf = resize(s.nullBuf, len(sel))
		for i, row := range sel {
			s.nullBuf[i] = null[row]
		}
		s.null = s.nullBuf
	}
	buf := s.buf[:0]
	if buf == nil {
		buf = make([]int32, 0, min(4*len(sel), Size)) // must not be nil, even for no rows
	}
	if old == nil {
		buf = append(buf, sel...)
	} else {
		buf = resize(buf, len(sel))
		kernel.Gather(buf, old, sel) // sel ascends, so a row is read before it is overwritten
	}
	s.rows, s.buf = buf, buf
}

// Like gives b the Stop, the Losses and the room of another batch.
func (b *Batch) Like(o *Batch) { b.Stop, b.Losses, b.room = o.Stop, o.Losses, o.room }
