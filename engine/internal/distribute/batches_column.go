package distribute

import (
	"math"
	"math/bits"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// columnWriter collects the rows of a column in the layout in which they travel. It copies them
// from the arrays of their chunks if it can, so that they are not widened on the way.
type columnWriter struct {
	column.Array        // only its layout, dictionary and values; not Bits
	bools        []bool // the values of a BOOL
	null         []bool // rows beyond its end are not NULL

	next    *column.Dict // the dictionary of the batch that is being written
	changes int          // how often the dictionary changed in a block that was not half full
}

// idleColumns has writers without rows, by the type of their last column. Each stage needs one for
// each partition and column, and growing them anew would cost more than many stages write.
var idleColumns [column.String + 1]sync.Pool

func newColumnWriter(t column.Type) *columnWriter {
	if c, ok := idleColumns[t].Get().(*columnWriter); ok {
		return c
	}
	return &columnWriter{}
}

// release lets another batchWriter use c.
func (c *columnWriter) release(t column.Type) {
	c.reset()
	c.Dict, c.next, c.changes = nil, nil, 0
	if cap(c.Data) <= 2*blockText {
		idleColumns[t].Put(c)
	}
}

// add appends column i of b. d is the dictionary of its codes, or nil if strings travel as plain
// strings.
func (c *columnWriter) add(b *vector.Batch, i int, d *column.Dict) {
	n := b.Len()
	c.Dict = d
	if a, lo, sel, ok := b.Array(i); !ok || a.Dict != d || !c.addArray(a, lo, n, sel) {
		c.addVec(b.Col(i))
	}
	c.N += n
}

// addArray appends n rows of a, as vector.Load finds them. It returns false if it cannot.
func (c *columnWriter) addArray(a *column.Array, lo, n int, sel []int32) bool {
	if c.N == 0 {
		c.Layout = a.Layout
	}
	if c.Layout != a.Layout {
		return false
	}
	switch a.Layout {
	case column.Int8:
		c.I8 = appendRows(c.I8, a.I8[lo:], n, sel)
	case column.Int16:
		c.I16 = appendRows(c.I16, a.I16[lo:], n, sel)
	case column.Int32:
		c.I32 = appendRows(c.I32, a.I32[lo:], n, sel)
	case column.Int64:
		c.I64 = appendRows(c.I64, a.I64[lo:], n, sel)
	case column.Float64:
		c.F64 = appendRows(c.F64, a.F64[lo:], n, sel)
	case column.Code8:
		c.C8 = appendRows(c.C8, a.C8[lo:], n, sel)
	case column.Code16:
		c.C16 = appendRows(c.C16, a.C16[lo:], n, sel)
	case column.Code32:
		c.C32 = appendRows(c.C32, a.C32[lo:], n, sel)
	case column.Plain:
		c.addPlain(a, lo, n, sel)
	default:
		return false
	}
	if a.Valid != nil {
		vector.LoadBits(c.nulls(n), a.Valid, lo, sel, true)
	}
	return true
}

// appendRows appends the values sel of src, or the first n if sel is nil.
func appendRows[T any](dst, src []T, n int, sel []int32) []T {
	if sel == nil {
		return append(dst, src[:n]...)
	}
	dst, added := extend(dst, n)
	kernel.Gather(added, src, sel)
	return dst
}

// extend returns s with n more values, and these values, which are undefined.
func extend[T any](s []T, n int) (all, added []T) {
	if len(s)+n > cap(s) {
		s = slices.Grow(s, max(n, len(s)))
	}
	return s[:len(s)+n], s[len(s) : len(s)+n]
}

// nulls returns the place for the NULLs of the next n rows.
func (c *columnWriter) nulls(n int) (added []bool) {
	c.null, added = extend(append(c.null, make([]bool, c.N-len(c.null))...), n)
	return added
}

// addVec appends the rows of v. Its NULL rows may have any value, but travel as zero.
func (c *columnWriter) addVec(v *vector.Vec) {
	switch {
	case v.Type == column.Bool:
		c.Layout, c.bools = column.Bits, append(c.bools, v.Bool...)
		zero(vector.BoolBytes(c.bools[c.N:]), v.Null)
	case v.Type == column.Int:
		c.addInts(v)
	case v.Type == column.Float:
		c.Layout, c.F64 = column.Float64, append(c.F64, v.Float...)
		zero(c.F64[c.N:], v.Null)
	case c.Dict != nil:
		c.addCodes(v)
	default:
		c.Layout = column.Plain
		if c.N == 0 {
			c.Off = append(c.Off, 0)
		}
		var ends []int32
		c.Off, ends = extend(c.Off, v.Len())
		data := c.Data
		for i, s := range v.Strings() {
			if !v.IsNull(i) {
				data = append(data, s...)
			}
			ends[i] = int32(len(data))
		}
		c.Data = data
	}
	if v.Null != nil {
		copy(c.nulls(len(v.Null)), v.Null)
	}
}

func zero[T kernel.Integer | float64](values []T, null []bool) {
	if null != nil {
		kernel.Fill(values, values, null, 0)
	}
}

func (c *columnWriter) addInts(v *vector.Vec) {
	if c.N == 0 {
		c.Layout = column.Int8
	}
	lo, hi := kernel.MinMax(v.Int)
	hi = max(hi, ^lo)
	if c.Layout == column.Int8 && hi > math.MaxInt8 {
		c.Layout, c.I16 = column.Int16, appendAs(c.I16, c.I8, nil)
	}
	if c.Layout == column.Int16 && hi > math.MaxInt16 {
		c.Layout, c.I32 = column.Int32, appendAs(c.I32, c.I16, nil)
	}
	if c.Layout == column.Int32 && hi > math.MaxInt32 {
		c.Layout, c.I64 = column.Int64, appendAs(c.I64, c.I32, nil)
	}
	switch c.Layout {
	case column.Int8:
		c.I8 = appendAs(c.I8, v.Int, v.Null)
	case column.Int16:
		c.I16 = appendAs(c.I16, v.Int, v.Null)
	case column.Int32:
		c.I32 = appendAs(c.I32, v.Int, v.Null)
	default:
		c.I64 = append(c.I64, v.Int...)
		zero(c.I64[c.N:], v.Null)
	}
}

func (c *columnWriter) addCodes(v *vector.Vec) {
	if c.N == 0 {
		c.Layout = column.Code8
	}
	// The codes of an early chunk are narrow if the dictionary was small when it was written.
	if c.Layout == column.Code8 && c.Dict.Len() > 1<<8 {
		c.Layout, c.C16 = column.Code16, appendAs(c.C16, c.C8, nil)
	}
	if c.Layout == column.Code16 && c.Dict.Len() > 1<<16 {
		c.Layout, c.C32 = column.Code32, appendAs(c.C32, c.C16, nil)
	}
	switch c.Layout {
	case column.Code8:
		c.C8 = appendAs(c.C8, v.Code, v.Null)
	case column.Code16:
		c.C16 = appendAs(c.C16, v.Code, v.Null)
	default:
		c.C32 = append(c.C32, v.Code...)
		zero(c.C32[c.N:], v.Null)
	}
}

// appendAs appends the numbers of src, which must fit, and zero for those that are null.
func appendAs[D, S kernel.Integer](dst []D, src []S, null []bool) []D {
	dst, added := extend(dst, len(src))
	kernel.Convert(added, src)
	zero(added, null)
	return dst
}

// array returns the rows. Their memory is used again after reset.
func (c *columnWriter) array() *column.Array {
	a := c.Array
	if a.Layout == column.Bits {
		a.Bits = column.Bools(c.bools, nil).Bits
	}
	if len(c.null) == 0 {
		return &a
	}
	c.nulls(0)
	valid := column.Bools(c.null, nil).Bits
	for i, null := range valid {
		a.Stats.Nulls += int64(bits.OnesCount8(null))
		valid[i] = ^null
	}
	if rest := a.N % 8; rest > 0 {
		valid[a.N/8] &= 1<<rest - 1
	}
	if a.Stats.Nulls > 0 {
		a.Valid = valid
	}
	return &a
}

func (c *columnWriter) reset() {
	c.N, c.null, c.bools = 0, c.null[:0], c.bools[:0]
	c.I8, c.I16, c.I32, c.I64, c.F64 = c.I8[:0], c.I16[:0], c.I32[:0], c.I64[:0], c.F64[:0]
	c.C8, c.C16, c.C32, c.Off, c.Data = c.C8[:0], c.C16[:0], c.C32[:0], c.Off[:0], c.Data[:0]
}
