package format

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/spare"
)

// textBlock makes the text of some rows. It formats one column after the other, so that each step
// is a tight loop, and then copies the cells into the order of the rows.
type textBlock struct {
	cells        []byte
	starts, ends []uint32 // the bounds of the cells, row by row
	offsets      []int32  // a buffer for kernel.Concat
}

// A block stays in the processor's cache.
const blockRows, blockBytes = 256, 128 << 10

var textBlocks spare.List[textBlock]

// appendRows appends the rows from lo up to hi, but stops after enough bytes. It returns the next
// row.
func appendRows(b []byte, fields []textField, columns []*vector.Vec, lo, hi, enough int) (_ []byte, next int) {
	appenders := make([]appender, len(columns))
	for i, v := range columns {
		appenders[i] = fields[i].appenderOf(v)
	}
	k := textBlocks.Get()
	for enough += len(b); lo < hi && len(b) < enough; {
		n := rowsOfBlock(columns, lo, hi-lo)
		k.reset(n * len(columns))
		for i, v := range columns {
			k.addColumn(i, len(columns), &fields[i], appenders[i], v, lo)
		}
		if n == 1 { // the row may be too long for offsets
			b = append(b, k.cells...)
		} else {
			b = k.appendCells(b, (hi-lo-1)/n, enough)
		}
		lo += n
	}
	if cap(k.cells) <= partBytes {
		textBlocks.Put(k)
	}
	return b, lo
}

func (k *textBlock) reset(cells int) {
	k.starts, k.ends = slices.Grow(k.starts[:0], cells)[:cells], slices.Grow(k.ends[:0], cells)[:cells]
	k.cells, k.offsets = k.cells[:0], slices.Grow(k.offsets[:0], cells)[:cells]
}

// addColumn makes the cells of one of width columns, from a row of v on. Those with the same code
// in a small dictionary share their text.
func (k *textBlock) addColumn(col, width int, f *textField, value appender, v *vector.Vec, row int) {
	var known [blockRows]struct{ start, end uint32 } // indexed by code
	b, starts, ends := k.cells, k.starts, k.ends
	isCoded := v.Dict != nil && v.Dict.Len() <= len(known)
	for i := col; i < len(starts); i, row = i+width, row+1 {
		isNull := v.IsNull(row)
		if isCoded && !isNull && known[v.Code[row]].end > 0 {
			starts[i], ends[i] = known[v.Code[row]].start, known[v.Code[row]].end
			continue
		}
		starts[i] = uint32(len(b))
		b = appendShort(b, f.prefix)
		if isNull {
			b = appendShort(b, f.null)
		} else {
			b = value(b, row)
		}
		b = appendShort(b, f.suffix)
		ends[i] = uint32(len(b))
		if isCoded && !isNull {
			known[v.Code[row]].start, known[v.Code[row]].end = starts[i], ends[i]
		}
	}
	k.cells = b
}

// appendShort appends a string that mostly has at most one byte.
func appendShort(b []byte, s string) []byte {
	switch len(s) {
	case 0:
		return b
	case 1:
		return append(b, s[0])
	}
	return append(b, s...)
}

// appendCells appends the cells in the order of the rows. If b must grow, it gets room for some
// further blocks, up to about most bytes. Growing by steps would touch four times the memory.
func (k *textBlock) appendCells(b []byte, further, most int) []byte {
	at, size := len(b), int(kernel.Sum(k.ends)-kernel.Sum(k.starts))
	if at+size+kernel.Padding > cap(b) {
		later := min(further*size+size/2, max(most-at, 0))
		b = slices.Grow(b, size+later+kernel.Padding)
	}
	b, k.cells = b[:at+size], slices.Grow(k.cells, kernel.Padding)
	kernel.Concat(b[at:], 0, k.offsets, k.cells, k.starts, k.ends)
	return b
}

// rowsOfBlock returns how many of n rows from lo on make a block. That is at least one.
func rowsOfBlock(columns []*vector.Vec, lo, n int) int {
	for n = min(n, blockRows); n > 1; n /= 2 {
		bytes := 0
		for _, v := range columns {
			bytes += 8*n + textBytes(v, lo, lo+n)
		}
		if bytes <= blockBytes {
			break
		}
	}
	return n
}

// textBytes returns about the number of bytes that the strings in some rows have.
func textBytes(v *vector.Vec, lo, hi int) (n int) {
	switch {
	case v.Type != column.String:
	case v.IsNested():
		return int(vector.WeightOf(v.Nested.Array, v.Nested.Rows[lo:hi]))
	case v.Dict != nil:
		off, _ := v.Dict.Text()
		for _, code := range v.Code[lo:hi] {
			n += int(off[code+1] - off[code])
		}
	default:
		for _, s := range v.Str[lo:hi] {
			n += len(s)
		}
	}
	return n
}
