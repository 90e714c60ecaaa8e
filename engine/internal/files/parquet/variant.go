package parquet

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// maxVariantDepth limits the objects and arrays within each other in a variant.
const maxVariantDepth = 1000

// The basic types of variants, which are the two lowest bits of the first byte of a value.
const (
	primitiveVariant = iota
	shortStringVariant
	objectVariant
	arrayVariant
)

// The primitive types of variants, by their ids.
const (
	variantNull = iota
	variantTrue
	variantFalse
	variantInt8
	variantInt16
	variantInt32
	variantInt64
	variantDouble
	variantDecimal4
	variantDecimal8
	variantDecimal16
	variantDate
	variantMicros
	variantLocalMicros
	variantFloat
	variantBinary
	variantString
	variantTime
	variantNanos
	variantLocalNanos
	variantUUID
)

// variantSizes has the bytes that follow the first of a primitive value. Those of binary values and
// strings are their length.
var variantSizes = [...]int{
	variantInt8: 1, variantInt16: 2, variantInt32: 4, variantInt64: 8, variantFloat: 4, variantDouble: 8,
	variantDecimal4: 5, variantDecimal8: 9, variantDecimal16: 17, variantDate: 4, variantTime: 8,
	variantMicros: 8, variantLocalMicros: 8, variantNanos: 8, variantLocalNanos: 8,
	variantBinary: 4, variantString: 4, variantUUID: sqltype.UUIDBytes,
}

const maxVariantScale = 38

// variantDecoder makes JSON of values in the binary encoding of variants, which VariantEncoding.md
// of the format describes. After an error its text means nothing.
type variantDecoder struct {
	keyOffsets packedInts // the offset in keys of each object key
	keys       []byte

	// unread is the number of bytes of the current value that no part has used yet. Parts that
	// overlap use up more than there are, and could otherwise make a text of exponential length.
	unread int
	most   int // the length at which the text is too long
	times  typetext.Times
	lost   loss.NonFinite
	err    error // the first
}

// packedInts are unsigned little-endian numbers of 1 to 4 bytes each.
type packedInts struct {
	b    []byte
	size int
}

func (p packedInts) len() int { return len(p.b) / max(p.size, 1) }

func (p packedInts) at(i int) int64 {
	var n int64
	for shift, c := range p.b[i*p.size:][:p.size] {
		n |= int64(c) << (8 * shift)
	}
	return n
}

func (d *variantDecoder) fail(err error) {
	if d.err == nil {
		d.err = err
	}
}

// take splits the first n bytes from b. They are nil after an error.
func (d *variantDecoder) take(b []byte, n int64) (first, rest []byte) {
	if n > int64(len(b)) {
		d.fail(damaged("a variant is cut short"))
	} else if n > int64(d.unread) {
		d.fail(damaged("the parts of a variant overlap"))
	}
	if d.err != nil {
		return nil, nil
	}
	d.unread -= int(n)
	return b[:n], b[n:]
}

// takeInts is take for n numbers of size bytes.
func (d *variantDecoder) takeInts(b []byte, n int64, size int) (packedInts, []byte) {
	first, rest := d.take(b, n*int64(size))
	return packedInts{first, size}, rest
}

// takeCount is take for one number. It is 0 after an error.
func (d *variantDecoder) takeCount(b []byte, size int) (n int64, rest []byte) {
	count, rest := d.takeInts(b, 1, size)
	if d.err != nil {
		return 0, nil
	}
	return count.at(0), rest
}

// setMetadata reads the dictionary of keys for the values that follow.
func (d *variantDecoder) setMetadata(metadata []byte) {
	d.unread = len(metadata)
	header, rest := d.take(metadata, 1)
	if d.err != nil {
		return
	}
	if version := header[0] & 15; version != 1 {
		d.fail(fmt.Errorf("a variant has version %d of the encoding, and eau2 reads version 1", version))
	}
	size := int(header[0]>>6) + 1
	n, rest := d.takeCount(rest, size)
	if n == 0 { // some writers leave out the only offset
		d.keyOffsets, d.keys = packedInts{}, nil
		return
	}
	d.keyOffsets, d.keys = d.takeInts(rest, n+1, size)
}

// key returns the key with a number.
func (d *variantDecoder) key(id int64) []byte {
	if id+1 < int64(d.keyOffsets.len()) {
		lo, hi := d.keyOffsets.at(int(id)), d.keyOffsets.at(int(id)+1)
		if lo <= hi && hi <= int64(len(d.keys)) {
			return d.keys[lo:hi]
		}
	}
	d.fail(damaged("a key of a variant is not in its metadata"))
	return nil
}

// variantParts are the members of an object, or the elements of an array.
type variantParts struct {
	n       int
	ids     packedInts // the key id of each member of an object
	offsets packedInts // the offset of each part in values
	values  []byte
}

// parts reads the header of an object or array. It has no parts after an error.
func (d *variantDecoder) parts(value []byte) (p variantParts) {
	first, rest := d.take(value, 1)
	if d.err != nil {
		return p
	}
	header, isObject := int(first[0]>>2), first[0]&3 == objectVariant
	countSize := 1
	if isObject && header&16 != 0 || !isObject && header&4 != 0 {
		countSize = 4
	}
	n, rest := d.takeCount(rest, countSize)
	if isObject {
		p.ids, rest = d.takeInts(rest, n, header>>2&3+1)
	}
	p.offsets, p.values = d.takeInts(rest, n+1, header&3+1)
	if d.err == nil {
		p.n = int(n)
	}
	return p
}

// value returns the bytes that begin with part i.
func (p variantParts) value(i int) []byte {
	return p.values[min(p.offsets.at(i), int64(len(p.values))):]
}

// appendWhole appends a value that is not part of another encoded value.
func (d *variantDecoder) appendWhole(b, value []byte) []byte {
	d.unread = len(value)
	return d.append(b, value, 0)
}

// append appends the value that begins at the first byte of value. depth is the number of objects
// and arrays around it.
func (d *variantDecoder) append(b, value []byte, depth int) []byte {
	if len(b) > d.most { // a long key can recur in many objects
		d.fail(column.ErrTooMuchText)
	}
	b = grow(b, 0)
	if len(value) > 0 && value[0]&3 >= objectVariant {
		return d.appendParts(b, value, depth+1)
	}
	first, rest := d.take(value, 1)
	if d.err != nil {
		return b
	}
	if first[0]&3 == shortStringVariant {
		text, _ := d.take(rest, int64(first[0]>>2))
		return appendJSON(b, text)
	}
	return d.appendPrimitive(b, int(first[0]>>2), rest)
}

// appendParts appends an object or an array.
func (d *variantDecoder) appendParts(b, value []byte, depth int) []byte {
	if depth > maxVariantDepth {
		d.fail(fmt.Errorf("a variant is nested more than %d deep", maxVariantDepth))
	}
	isObject, brackets := value[0]&3 == objectVariant, "[]"
	if isObject {
		brackets = "{}"
	}
	p := d.parts(value)
	b = append(b, brackets[0])
	for i := 0; i < p.n && d.err == nil; i++ {
		if i > 0 {
			b = append(b, ',')
		}
		if isObject {
			b = append(appendJSON(b, d.key(p.ids.at(i))), ':')
		}
		b = d.append(b, p.value(i), depth)
	}
	return append(b, brackets[1])
}

// appendPrimitive appends a value of a primitive type, as a column of that type in a group would
// have it.
func (d *variantDecoder) appendPrimitive(b []byte, id int, value []byte) []byte {
	if id >= len(variantSizes) {
		d.fail(fmt.Errorf("a variant has a value of type %d, which eau2 does not know", id))
		return b
	}
	data, rest := d.take(value, int64(variantSizes[id]))
	if d.err != nil {
		return b
	}
	switch id {
	case variantNull:
		return append(b, null...)
	case variantTrue, variantFalse:
		return strconv.AppendBool(b, id == variantTrue)
	case variantInt8, variantInt16, variantInt32, variantInt64:
		return strconv.AppendInt(b, signed(data), 10)
	case variantFloat:
		return d.appendFloat(b, float64(math.Float32frombits(binary.LittleEndian.Uint32(data))))
	case variantDouble:
		return d.appendFloat(b, math.Float64frombits(binary.LittleEndian.Uint64(data)))
	case variantDecimal4, variantDecimal8, variantDecimal16:
		return d.appendDecimal(b, int(data[0]), data[1:])
	case variantString:
		text, _ := d.take(rest, int64(binary.LittleEndian.Uint32(data)))
		return appendJSON(b, text)
	case variantBinary:
		content, _ := d.take(rest, int64(binary.LittleEndian.Uint32(data)))
		return appendBase64(b, content)
	case variantUUID:
		return append(sqltype.AppendUUID(append(b, '"'), data), '"')
	}
	return append(d.appendTime(append(b, '"'), id, signed(data)), '"')
}

// appendDecimal appends a little-endian number of units.
func (d *variantDecoder) appendDecimal(b []byte, scale int, units []byte) []byte {
	if scale > maxVariantScale {
		d.fail(damaged("a decimal in a variant has %d digits after the point", scale))
		return b
	}
	bigEndian := bytes.Clone(units)
	slices.Reverse(bigEndian)
	if x, width := typetext.Decimal(bigEndian, scale); width == typetext.Narrow && scale > 0 {
		return column.AppendFloat(b, x)
	}
	return typetext.AppendDecimal(b, bigEndian, scale)
}

func (d *variantDecoder) appendTime(b []byte, id int, x int64) []byte {
	d.times.Digits = 6
	switch id {
	case variantDate:
		return d.times.Date(b, x)
	case variantTime:
		return d.times.Clock(b, x)
	case variantNanos, variantLocalNanos:
		d.times.Digits = 9
	}
	return d.times.Timestamp(b, x)
}

// signed returns a little-endian number of 1 to 8 bytes in two's complement.
func signed(b []byte) int64 {
	n := int64(int8(b[len(b)-1]))
	for i := len(b) - 2; i >= 0; i-- {
		n = n<<8 | int64(b[i])
	}
	return n
}

// appendBase64 appends bytes as a JSON string.
func appendBase64(b, content []byte) []byte {
	return append(base64.StdEncoding.AppendEncode(append(b, '"'), content), '"')
}

// appendFloat appends a number, and counts it if it becomes null.
func (d *variantDecoder) appendFloat(b []byte, x float64) []byte {
	d.lost.Add(x)
	return appendFloat(b, x)
}
