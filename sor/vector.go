package sor

import (
	"bytes"
	"math/bits"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// A vector has up to vectorRows rows, or fewer if they are wide. It is small enough to stay in the
// nearest cache, and large enough to convert each column in a long loop.
const (
	vectorRows  = kernel.TextRows
	vectorSlots = 4096
)

// vector is a batch of rows whose fields have been found, but whose values have not been read yet.
//
// Each row has stride slots, and each slot has two positions. The text of field j, with its
// quotes, begins two bytes after position 2j+1 of the row and ends at position 2j+2. A mark is the
// position of a byte that ends a field, and fills a slot: its second position is lower by shift,
// so that the next field begins two bytes after it.
//
//   - In SoR, whose layout is <a><b>…, field j begins two bytes after the bracket that closes field
//     j-1, or after the line break before the row. shift is 0, and the line break has a slot of its
//     own.
//   - In other formats, whose layout is a,b,…, a field begins right after the mark before it, so
//     shift is 1. The line break ends the last field, so a row has a slot less.
type vector struct {
	buf     []byte
	width   int // fields of a row
	stride  int
	shift   uint64
	room    int // rows that it has slots for
	limit   int // rows to collect before they are converted
	n       int // rows
	slots   []uint64
	lines   []span    // the bounds of the rows
	start   int       // first byte of the row being read
	row     int       // the first slot of that row
	next    int       // first free slot
	quotes  bool      // some fields may have quotes
	escapes bool      // some fields may have two quotes that stand for one
	loose   bool      // some fields begin with a quote that is part of their text; see quoted
	returns bool      // some rows may end with a carriage return, which is not part of the last field
	wide    []wideRow // rows with more fields than the table
	least   int       // see reader.leastFields
	short   []int     // rows with fewer fields than that
}

// span is a range of positions.
type span struct{ lo, hi int }

// wideRow is a row with more fields than the table.
type wideRow struct{ row, fields int }

func newVector(f format, width, rows int) vector {
	stride, shift := width, uint64(1)<<32
	if f == sorFormat {
		stride, shift = width+1, 0
	}
	rows = min(rows, max(vectorSlots/(width+1), 16))
	return vector{
		width: width, stride: stride, shift: shift, room: rows, limit: rows, lines: make([]span, rows),
		slots: make([]uint64, (rows+1)*stride+2*64),
	}
}

// mark returns the slot of a mark.
func (v *vector) mark(place int) uint64 { return uint64(uint32(place))*(1<<32+1) - v.shift }

// places returns the positions of all rows, 2*stride for each, from position from of the first row
// on.
func (v *vector) places(from int) []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(v.slots))), 2*len(v.slots))[from:]
}

// column returns the two positions of field j of the first row. Those of each next row are
// 2*stride further.
func (v *vector) column(j int) []uint32 { return v.places(2*j + 1) }

// begin prepares v for the rows of buf from lo on.
func (v *vector) begin(buf []byte, lo int) {
	v.buf, v.n, v.start, v.row, v.next = buf, 0, lo, 0, 1
	v.quotes, v.escapes, v.returns, v.loose = false, false, false, false
	if buf[lo-1] == '"' { // the quote is left from an earlier text
		buf[lo-1] = '\n'
	}
	v.slots[0] = v.mark(lo - 1)
	v.wide, v.short = v.wide[:0], v.short[:0]
}

// at returns the position of a row's first byte.
func (v *vector) at(row int) int { return v.lines[row].lo }

// line returns the text of a row.
func (v *vector) line(row int) []byte { return v.buf[v.lines[row].lo:v.lines[row].hi] }

// hasLine reports whether one of the rows is the line with the column names.
func (v *vector) hasLine(header []byte) bool {
	if header == nil {
		return false
	}
	for _, l := range v.lines[:v.n] {
		if n := l.hi - l.lo; (n == len(header) || n == len(header)+1) && isHeader(v.buf[l.lo:l.hi], header) {
			return true
		}
	}
	return false
}

// clear drops the collected rows, but keeps the row being read.
func (v *vector) clear() {
	copy(v.slots, v.slots[v.row:v.next])
	v.next -= v.row
	v.n, v.row = 0, 0
	v.wide, v.short = v.wide[:0], v.short[:0]
}

// emit fills slots with the positions of marks, which are bits for the 64 bytes at base.
func (v *vector) emit(base int, marks uint64) {
	slots := (*[64]uint64)(v.slots[v.next:])
	k := 0
	for ; marks != 0; marks &= marks - 1 {
		slots[k&63] = v.mark(base + bits.TrailingZeros64(marks))
		k++
	}
	v.next += k
}

// end ends the row being read at the line break at the position end, whose mark is in slot at.
// Fields that the row leaves out are missing: empty.
func (v *vector) end(at, end int) {
	if at-v.row < v.least {
		v.short = append(v.short, v.n)
	}
	p := v.places(2 * v.row)
	for j := at - v.row - (v.stride - v.width); j < v.width; j++ {
		p[2*j+1], p[2*j+2] = uint32(end), uint32(end)+2
	}
	v.take(end)
}

// take adds the row being read, whose fields are in their slots. end is the position of its line
// break.
func (v *vector) take(end int) {
	v.lines[v.n] = span{v.start, end}
	v.n++
	v.row += v.stride
	v.skip(end)
}

// add adds the row being read, which has these fields. end is the position of its line break.
func (v *vector) add(fields []field, end int) {
	if n := len(fields); n > v.width {
		v.wide = append(v.wide, wideRow{v.n, n})
		fields = fields[:v.width]
	} else if n < v.least {
		v.short = append(v.short, v.n)
	}
	p, start := v.places(2*v.row), uint32(v.start)
	for j := range v.width {
		var f field
		if j < len(fields) {
			f = fields[j]
		}
		if f.quoted {
			f.start, f.end = f.start-1, f.end+1
			v.quotes, v.escapes = true, v.shift != 0
		} else if f.start < f.end && v.buf[v.start+f.start] == '"' {
			v.loose = true
		}
		p[2*j+1], p[2*j+2] = start+uint32(f.start)-2, start+uint32(f.end)
	}
	v.take(end)
}

// quoted reports whether the field buf[s:e], which begins with a quote, is in quotes: all quotes
// within are doubled.
func (v *vector) quoted(s, e uint32) bool {
	if !v.loose {
		return true
	}
	if e-s < 2 || v.buf[e-1] != '"' {
		return false
	}
	for text := v.buf[s+1 : e-1]; ; {
		n := bytes.IndexByte(text, '"')
		if n < 0 {
			return true
		}
		if n+1 == len(text) || text[n+1] != '"' {
			return false
		}
		text = text[n+2:]
	}
}

// skip leaves out the row being read. end is the position of its line break.
func (v *vector) skip(end int) {
	v.places(2 * v.row)[1] = uint32(v.mark(end) >> 32)
	v.start, v.next = end+1, v.row+1
}
