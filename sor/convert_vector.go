package sor

import (
	"bytes"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// A vector has up to vectorRows rows, or fewer if they are wide. It is small enough to stay in the
// nearest cache, and large enough to convert each column in a long loop.
const (
	vectorRows  = 512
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
	escapes bool      // some fields may have two quotes that stand for one
	loose   bool      // some fields begin with a quote that is part of their text; see quoted
	wide    []wideRow // rows with more fields than the table
	least   int       // see reader.leastFields
	short   []int     // rows with fewer fields than that

	longest     int  // no row that a kernel has marked is longer
	mayOverflow bool // in SoR, some fields may have an exponent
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
	rows = min(rows, max(vectorSlots/(width+1)&^7, 16)) // the kernels take eight at a time
	return vector{
		width: width, stride: stride, shift: shift, room: rows, limit: rows, lines: make([]span, rows+kernel.MarkSlack),
		slots: make([]uint64, (rows+1)*stride+1+kernel.MarkSlack),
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

// fields returns column j for the kernels.
func (v *vector) fields(j int) kernel.Fields {
	return kernel.Fields{Text: v.buf, Bounds: v.column(j), Stride: 2 * v.stride}
}

// values sets the bounds of the values of column j from a row on, without their quotes. It reports
// whether one has quotes. A missing value ends before it starts.
func (v *vector) values(j, first int, starts, ends []uint32) (quoted bool) {
	place, stride, t := v.column(j)[2*v.stride*first:], 2*v.stride, textOf(v.buf)
	_ = place[(len(starts)-1)*stride+1]
	ends = ends[:len(starts)]
	var some uint32
	for i, at := 0, uintptr(0); i < len(starts); i, at = i+1, at+uintptr(4*stride) {
		bounds := (*[2]uint32)(unsafe.Add(unsafe.Pointer(&place[0]), at))
		s, e := bounds[0]+2, bounds[1]
		quote := quoteCounts[t.byte(s)]
		if s == e {
			e, quote = e-1, 0
		}
		starts[i], ends[i], some = s+uint32(quote), e-uint32(quote), some|uint32(quote)
	}
	for i := 0; v.loose && i < len(starts); i++ {
		if s, e := place[i*stride]+2, place[i*stride+1]; starts[i] != s && !v.quoted(s, e) {
			starts[i], ends[i] = s, e
		}
	}
	return some != 0
}

// quoteCounts has 1 for a quote. Unlike a branch, it costs the same if only some values have one.
var quoteCounts = [256]uint8{'"': 1}

// begin prepares v for the rows of buf from lo on.
func (v *vector) begin(buf []byte, lo int) {
	v.buf, v.n, v.start, v.row = buf, 0, lo, 0
	v.escapes, v.loose, v.mayOverflow, v.longest = false, false, false, 0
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
	v.slots[0] = v.slots[v.row]
	v.n, v.row = 0, 0
	v.wide, v.short = v.wide[:0], v.short[:0]
}

// dropReturn lets the last field of a CSV end before a carriage return. The mark of its line break
// is in slot at.
func (v *vector) dropReturn(at int) {
	if v.shift != 0 && v.buf[uint32(v.slots[at])-1] == '\r' {
		v.slots[at]--
	}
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
	v.mayOverflow = true
	for j := range v.width {
		var f field
		if j < len(fields) {
			f = fields[j]
		}
		if f.quoted {
			f.start, f.end = f.start-1, f.end+1
			v.escapes = v.shift != 0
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
	v.start = end + 1
}
