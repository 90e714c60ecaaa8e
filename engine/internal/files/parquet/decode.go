package parquet

import (
	"encoding/binary"
	"math"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// values are some values of a column without its NULLs. Integers and booleans are in ints,
// floating-point numbers in floats, and strings in text[start[i]:end[i]].
type values struct {
	ints       []int64 // aliases own or the page; the page must not be changed
	own        []int64
	floats     []float64
	text       []byte
	start, end []uint32
	used       int // bytes of the page up to the end of the last plain string
}

func (v *values) reset() {
	v.ints, v.floats, v.start, v.end = nil, v.floats[:0], v.start[:0], v.end[:0]
}

// makeInts gives v n integers, which the caller must set.
func (v *values) makeInts(n int) []int64 {
	v.own = resize(v.own[:0], n)
	v.ints = v.own
	return v.ints
}

// pick sets v to some values of from. If that is v, picks must ascend.
func (v *values) pick(from *values, picks []uint32) {
	v.own = pick(v.own, from.ints, picks)
	v.ints, v.floats, v.text = v.own, pick(v.floats, from.floats, picks), from.text
	v.start, v.end = pick(v.start, from.start, picks), pick(v.end, from.end, picks)
}

// pick returns some values of from, in the memory of dst. It returns none if from has none.
func pick[T any](dst, from []T, picks []uint32) []T {
	if len(from) == 0 {
		return dst[:0]
	}
	dst = resize(dst[:0], len(picks))
	kernel.Gather(dst, from, view[int32](picks, len(picks)))
	return dst
}

// add appends the string text[lo:hi].
func (v *values) add(lo, hi int) {
	v.start, v.end = append(v.start, uint32(lo)), append(v.end, uint32(hi))
}

// decode sets v to values of a page: n values after the first skip. b has the encoded values, with
// padding, and v may keep it.
func (v *values) decode(e encoding, kind physical, length int, b []byte, skip, n int) error {
	v.reset()
	ok := false
	switch {
	case e == plain:
		ok = v.plain(kind, length, b, skip, n)
	case e == rle && kind == boolean && len(b) >= 4:
		codes, h := make([]uint32, n), hybrid{b: b[4:], width: 1}
		if ok = h.skip(skip) && h.read(codes); ok {
			kernel.Convert(v.makeInts(n), codes)
		}
	case e == deltaBinary && (kind == int32s || kind == int64s):
		if v.own, _, ok = deltas(v.own[:0], b, kind == int32s); ok {
			v.ints = v.own
			ok = v.cut(skip, n)
		}
	case e == deltaLength && kind == byteArrays:
		ok = v.lengths(b) && v.cut(skip, n)
	case e == deltaArray && (kind == byteArrays || kind == fixedArrays):
		ok = v.prefixes(b, skip, n) && v.cut(skip, n)
		for i := 0; ok && kind == fixedArrays && i < n; i++ {
			ok = int(v.end[i]-v.start[i]) == length
		}
	case e == byteStreamSplit:
		ok = v.plain(kind, length, joinStreams(b, width(kind, length)), skip, n)
	default:
		return damaged("it has values of type %d in encoding %d, which eau2 does not read", kind, e)
	}
	if !ok {
		return damaged("a page has fewer than %d values", skip+n)
	}
	return nil
}

// cut keeps the n values after the first skip.
func (v *values) cut(skip, n int) bool {
	if len(v.ints) > 0 || len(v.start) == 0 {
		if skip+n > len(v.ints) {
			return false
		}
		v.ints = v.ints[skip : skip+n]
		return true
	}
	if skip+n > len(v.start) {
		return false
	}
	v.start, v.end = v.start[skip:skip+n], v.end[skip:skip+n]
	return true
}

// width returns the number of bytes of a plain value, or 0 if they vary.
func width(kind physical, length int) int {
	switch kind {
	case int32s, floats:
		return 4
	case int64s, doubles:
		return 8
	case int96s:
		return 12
	case fixedArrays:
		return length
	}
	return 0
}

func (v *values) plain(kind physical, length int, b []byte, skip, n int) bool {
	size := width(kind, length)
	if size > 0 {
		if (skip+n)*size > len(b) {
			return false
		}
		b = b[skip*size:]
	}
	switch kind {
	case boolean:
		if skip+n > 8*len(b) {
			return false
		}
		for i := range v.makeInts(n) {
			v.ints[i] = int64(b[(skip+i)/8] >> ((skip + i) % 8) & 1)
		}
	case int32s:
		kernel.Convert(v.makeInts(n), view[int32](b, n))
	case int64s:
		v.ints = view[int64](b, n)
	case floats:
		v.floats = resize(v.floats, n)
		for i, x := range view[float32](b, n) {
			v.floats[i] = float64(x)
		}
	case doubles:
		v.floats = append(grow(v.floats, n), view[float64](b, n)...)
	case byteArrays:
		return v.strings(b, skip, n)
	default:
		v.text = b
		start, end := resize(v.start, n), resize(v.end, n)
		for i := range start {
			start[i], end[i] = uint32(i*size), uint32((i+1)*size)
		}
		v.start, v.end = start, end
	}
	return true
}

// view returns the first n numbers of b, which has them in native byte order.
func view[T, S any](b []S, n int) []T {
	return unsafe.Slice((*T)(unsafe.Pointer(unsafe.SliceData(b))), n)
}

// strings reads length-prefixed strings.
func (v *values) strings(b []byte, skip, n int) bool {
	v.text = b
	if skip+n > len(b)/4 {
		return false
	}
	v.start, v.end = resize(v.start, n), resize(v.end, n)
	at, start, end := 0, v.start, v.end
	for i := -skip; i < n; i++ {
		if at+4 > len(b) {
			return false
		}
		size := int(binary.LittleEndian.Uint32(b[at:]))
		at += 4
		if size > len(b)-at {
			return false
		}
		if i >= 0 {
			start[i], end[i] = uint32(at), uint32(at+size)
		}
		at += size
	}
	v.used = at
	return true
}

// deltas appends the numbers of the encoding DELTA_BINARY_PACKED to dst, and returns what follows
// them.
func deltas(dst []int64, b []byte, narrow bool) (all []int64, rest []byte, ok bool) {
	t := thrift{b: b} // the header uses Thrift's varints
	block, parts, n, last := t.uint(), t.uint(), t.uint(), t.int()
	if t.bad || parts == 0 || block%parts != 0 || block/parts%32 != 0 || block > 1<<20 || n > maxValues {
		return nil, nil, false
	}
	part := int(block / parts)
	if n > 0 {
		dst = append(dst, last)
		n--
	}
	for n > 0 {
		least := t.int()
		if t.bad || uint64(len(t.b)) < parts {
			return nil, nil, false
		}
		widths := t.b[:parts]
		t.b = t.b[parts:]
		for _, w := range widths {
			if n == 0 {
				break
			}
			size := part * int(w) / 8
			if w > 64 || size > len(t.b) {
				return nil, nil, false
			}
			m := min(int(n), part)
			for i := range m {
				last += least + int64(bitsAt(t.b, i*int(w), uint(w)))
				if narrow {
					last = int64(int32(last))
				}
				dst = append(dst, last)
			}
			t.b, n = t.b[size:], n-uint64(m)
		}
	}
	return dst, t.b, true
}

// bitsAt returns the number of width bits that begins at a bit of b.
func bitsAt(b []byte, bit int, width uint) uint64 {
	if width == 0 {
		return 0
	}
	at, shift := bit>>3, uint(bit&7)
	v := binary.LittleEndian.Uint64(b[at:at+8]) >> shift
	if shift+width > 64 {
		v |= uint64(b[at+8]) << (64 - shift)
	}
	return v & (^uint64(0) >> (64 - width))
}

// lengths reads DELTA_LENGTH_BYTE_ARRAY: all lengths, and then the strings.
func (v *values) lengths(b []byte) bool {
	sizes, text, ok := deltas(nil, b, true)
	if !ok {
		return false
	}
	v.text = text
	at := 0
	for _, size := range sizes {
		if size < 0 || int(size) > len(text)-at {
			return false
		}
		v.add(at, at+int(size))
		at += int(size)
	}
	return true
}

// prefixes reads DELTA_BYTE_ARRAY: the lengths of the prefixes that strings share with the one
// before them, and then the suffixes. It makes only the n strings after the first skip, since all
// may be far larger than the page.
func (v *values) prefixes(b []byte, skip, n int) bool {
	same, b, ok := deltas(nil, b, true)
	if !ok || !v.lengths(b) || len(same) != len(v.start) || skip+n > len(same) {
		return false
	}
	var text []byte
	last := 0 // the offset of the previous string
	for i, prefix := range same[:skip+n] {
		at := len(text)
		if prefix < 0 || int(prefix) > at-last || at > math.MaxInt32 {
			return false
		}
		if i <= skip { // it replaces the previous one
			at, text = 0, text[:prefix]
		} else {
			text = append(text, text[last:last+int(prefix)]...)
		}
		text = append(text, v.text[v.start[i]:v.end[i]]...)
		v.start[i], v.end[i], last = uint32(at), uint32(len(text)), at
	}
	v.text = text
	return true
}

// joinStreams returns plain values from the encoding BYTE_STREAM_SPLIT, which has the first byte of
// all values, then the second, and so on.
func joinStreams(b []byte, size int) []byte {
	if size == 0 {
		return nil
	}
	n := len(b) / size
	out := make([]byte, n*size)
	for k := range size {
		for i, c := range b[k*n : (k+1)*n] {
			out[i*size+k] = c
		}
	}
	return out
}
