package parquet

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/kernel"
)

// piece is the rows lo to hi of a vector.
type piece struct {
	values *vector.Vec
	lo, hi int
	slots  []slot // the levels, if the vector has only the values that are not NULL
	fixed  []byte // in place of the values of the vector: the UUIDs that are not NULL
}

// isValidJSON reports whether each string of p is JSON.
func (p piece) isValidJSON() bool {
	for row := p.lo; row < p.hi; row++ {
		if !p.values.IsNull(row) && !jsontext.Valid(p.values.Text(row)) {
			return false
		}
	}
	return true
}

// encoder makes the pages of a column chunk. Its buffers are used again for the next.
type encoder struct {
	chunk *columnChunk // its offsets are relative to the first page
	leaf  *leaf
	pages []byte // so far

	// Of the current page:
	rows, nulls  int
	valid        []byte   // a bit for each row; empty while none is NULL
	def, rep     []uint32 // instead of valid, for pieces with slots
	codes        []uint32
	ints         []int64
	floats       []float64
	plain        []byte
	body, packed []byte

	dict        []byte // the body of the dictionary page
	known       map[string]uint32
	translated  *column.Dict // the dictionary of the latest vectors, if it is small
	translation []uint32     // code plus one, by the code in translated or the offset of an integer
	lo, hi      string       // minimum and maximum
	some        bool         // they are set
}

var encoders = sync.Pool{New: func() any { return &encoder{known: map[string]uint32{}} }}

// encode appends the pages of a column chunk to pages, and describes them in c. c.dict is -1 if
// there is no dictionary.
func (c *columnChunk) encode(pages []byte, l *leaf, pieces []piece) []byte {
	e := encoders.Get().(*encoder)
	c.dict, e.chunk, e.pages, e.dict, e.codes = -1, c, pages, e.dict[:0], e.codes[:0]
	e.leaf = l
	switch c.kind {
	case fixedArrays:
		e.encodeFixed(pieces)
	case byteArrays:
		e.encodeStrings(pieces)
	case boolean:
		e.encodeBools(pieces)
	case floats, doubles:
		e.encodeFloats(pieces)
	default:
		e.encodeInts(pieces)
	}
	pages, c.size, e.chunk, e.pages = e.pages, int64(len(e.pages)), nil, nil
	if max(cap(e.body), cap(e.dict)) <= 2*maxDictBytes {
		encoders.Put(e)
	}
	return pages
}

// present appends the values that are not NULL to dst, and notes the levels of all.
func present[T any](e *encoder, dst []T, pieces []piece, of func(*vector.Vec) []T) []T {
	for _, p := range pieces {
		e.addLevels(p)
		if p.values.Null == nil {
			dst = append(dst, of(p.values)[p.lo:p.hi]...)
			continue
		}
		n, null := len(dst), vector.BoolBytes(p.values.Null[p.lo:p.hi])
		dst = slices.Grow(dst, len(null))[:n+len(null)]
		for i, x := range of(p.values)[p.lo:p.hi] {
			dst[n] = x
			n += 1 - int(null[i]) // a branch would often be mispredicted
		}
		dst = dst[:n]
	}
	return dst
}

func (e *encoder) encodeBools(pieces []piece) {
	values := present(e, nil, pieces, func(v *vector.Vec) []bool { return v.Bool })
	bits := make([]byte, (len(values)+7)/8)
	for i, x := range values {
		if x {
			bits[i/8] |= 1 << (i % 8)
		}
	}
	if len(values) > 0 {
		e.chunk.stats.min, e.chunk.stats.max = []byte{1}, []byte{0}
	}
	if slices.Contains(values, false) {
		e.chunk.stats.min[0] = 0
	}
	if slices.Contains(values, true) {
		e.chunk.stats.max[0] = 1
	}
	e.body = append(e.appendLevels(e.body[:0]), bits...)
	e.dataPage(plain)
}

func (e *encoder) encodeFixed(pieces []piece) {
	for _, p := range pieces {
		e.addLevels(p)
	}
	e.body = e.appendLevels(e.body[:0])
	for _, p := range pieces { // shred has left out the NULLs
		e.body = append(e.body, p.fixed...)
		for _, s := range p.values.Str {
			e.body = append(e.body, s...)
		}
	}
	e.dataPage(plain)
}

func (e *encoder) encodeFloats(pieces []piece) {
	e.floats = present(e, e.floats[:0], pieces, func(v *vector.Vec) []float64 { return v.Float })
	e.body = e.appendLevels(e.body[:0])
	if e.chunk.kind == floats {
		for _, x := range e.floats {
			e.body = e.appendFloat(e.body, x)
		}
	} else if len(e.floats) > 0 {
		e.body = append(e.body, view[byte](e.floats, 8*len(e.floats))...)
	}
	if len(e.floats) > 0 {
		lo, hi := kernel.MinMax(e.floats)
		e.chunk.stats.min, e.chunk.stats.max = e.appendFloat(nil, lo), e.appendFloat(nil, hi)
	}
	e.dataPage(plain)
}

func (e *encoder) encodeInts(pieces []piece) {
	e.ints = present(e, e.ints[:0], pieces, func(v *vector.Vec) []int64 { return v.Int })
	if len(e.ints) > 0 {
		lo, hi := kernel.MinMax(e.ints)
		e.chunk.stats.min, e.chunk.stats.max = e.appendNumber(nil, lo), e.appendNumber(nil, hi)
		if n := e.codeInts(lo, uint64(hi-lo)); n > 0 {
			e.dictionaryPages(n)
			return
		}
	}
	e.body = e.appendLevels(e.body[:0])
	if e.chunk.kind == int64s && len(e.ints) > 0 {
		e.body = append(e.body, view[byte](e.ints, 8*len(e.ints))...)
	} else {
		for _, x := range e.ints {
			e.body = e.appendNumber(e.body, x)
		}
	}
	e.dataPage(plain)
}

// codeInts sets dict and codes for integers from lo to lo+span, and returns the size of the
// dictionary. That is 0 if their range is wide, or if they do not repeat often.
func (e *encoder) codeInts(lo int64, span uint64) (n int) {
	if span >= 1<<16 {
		return 0
	}
	e.translation = slices.Grow(e.translation[:0], int(span+1))[:span+1]
	clear(e.translation)
	for _, x := range e.ints {
		code := &e.translation[x-lo]
		if *code == 0 {
			if n++; n > len(e.ints)/4 {
				return 0
			}
			*code, e.dict = uint32(n), e.appendNumber(e.dict, x)
		}
		e.codes = append(e.codes, *code-1)
	}
	return n
}

// appendNumber appends x in the width of the column.
func (e *encoder) appendNumber(b []byte, x int64) []byte {
	if e.chunk.kind == int32s {
		return binary.LittleEndian.AppendUint32(b, uint32(x))
	}
	return binary.LittleEndian.AppendUint64(b, uint64(x))
}

// appendFloat appends x in the width of the column.
func (e *encoder) appendFloat(b []byte, x float64) []byte {
	if e.chunk.kind == floats {
		return binary.LittleEndian.AppendUint32(b, math.Float32bits(float32(x)))
	}
	return binary.LittleEndian.AppendUint64(b, math.Float64bits(x))
}

// addLevels adds a piece to the levels of the current page.
func (e *encoder) addLevels(p piece) {
	at, v, lo, hi := e.rows, p.values, p.lo, p.hi
	if p.slots != nil {
		for _, s := range p.slots {
			e.def, e.rep = append(e.def, uint32(s.def)), append(e.rep, uint32(s.rep))
		}
		e.rows, e.nulls = e.rows+len(p.slots), e.nulls+len(p.slots)-(hi-lo)
		return
	}
	e.rows += hi - lo
	if v.Null == nil {
		return
	}
	for i, null := range v.Null[lo:hi] {
		if null {
			e.padLevels(at + i + 1)
			e.valid[(at+i)/8] &^= 1 << ((at + i) % 8)
			e.nulls++
		}
	}
}

// padLevels extends valid to n rows with rows that are not NULL.
func (e *encoder) padLevels(n int) {
	for 8*len(e.valid) < n {
		e.valid = append(e.valid, 0xff)
	}
}

// appendLevels appends the repetition and definition levels of the current page, each as one run
// after its length.
func (e *encoder) appendLevels(b []byte) []byte {
	if len(e.def) > 0 {
		add := func(levels []uint32, greatest int) {
			run := appendCodes(nil, levels, greatest+1)[1:]
			b = append(binary.LittleEndian.AppendUint32(b, uint32(len(run))), run...)
		}
		if e.leaf.rep > 0 {
			add(e.rep, e.leaf.rep)
		}
		add(e.def, e.leaf.def)
		return b
	}
	at := len(b)
	b = append(b, 0, 0, 0, 0)
	if e.nulls == 0 {
		b = append(binary.AppendUvarint(b, uint64(e.rows)<<1), 1)
	} else {
		e.padLevels(e.rows)
		e.valid[len(e.valid)-1] &= 0xff >> (-e.rows & 7)
		b = append(binary.AppendUvarint(b, uint64(len(e.valid))<<1|1), e.valid...)
	}
	binary.LittleEndian.PutUint32(b[at:], uint32(len(b)-at-4))
	return b
}

// dictionaryPages writes a dictionary of n values, and one page with all codes.
func (e *encoder) dictionaryPages(n int) {
	e.page(dictionaryPage, plain, n, e.dict)
	e.chunk.dict, e.chunk.data = 0, int64(len(e.pages))
	e.body = appendCodes(e.appendLevels(e.body[:0]), e.codes, n)
	e.dataPage(rleDictionary)
}

// appendCodes appends the number of bits of a code below n, and a run of all codes.
func appendCodes(b []byte, codes []uint32, n int) []byte {
	width, groups := max(bitsOf(n-1), 1), (len(codes)+7)/8
	b = binary.AppendUvarint(append(b, byte(width)), uint64(groups)<<1|1)
	end, word, bits := len(b)+groups*int(width), uint64(0), uint(0)
	for _, c := range codes {
		word |= uint64(c) << (bits & 63)
		if bits += width; bits >= 32 {
			b, word, bits = binary.LittleEndian.AppendUint32(b, uint32(word)), word>>32, bits-32
		}
	}
	for ; len(b) < end; word >>= 8 { // the last group of eight is padded
		b = append(b, byte(word))
	}
	return b
}

// dataPage writes the current page, whose body is complete, and begins the next.
func (e *encoder) dataPage(as encoding) {
	e.page(dataPage, as, e.rows, e.body)
	e.chunk.values, e.chunk.stats.nulls = e.chunk.values+int64(e.rows), e.chunk.stats.nulls+int64(e.nulls)
	e.clearLevels()
}

func (e *encoder) clearLevels() {
	e.rows, e.nulls, e.valid, e.def, e.rep = 0, 0, e.valid[:0], e.def[:0], e.rep[:0]
}

// page compresses body, and writes it after its header.
func (e *encoder) page(kind pageKind, as encoding, values int, body []byte) {
	e.packed = e.chunk.codec.pack(e.packed, body)
	t := thriftWriter{b: e.pages}
	t.begin()
	t.int32(1, int(kind))
	t.int32(2, len(body))
	t.int32(3, len(e.packed))
	t.int32(4, int(int32(crc32.ChecksumIEEE(e.packed))))
	id := 5
	if kind == dictionaryPage {
		id = 7
	}
	t.group(id, func() {
		t.int32(1, values)
		t.int32(2, int(as))
		if kind == dataPage {
			t.int32(3, int(rle))
			t.int32(4, int(rle))
		}
	})
	t.end()
	e.chunk.plain += int64(len(t.b)-len(e.pages)) + int64(len(body))
	e.pages = append(t.b, e.packed...)
}
