package parquet

import (
	"encoding/binary"
	"math"
)

// The kinds of values in the compact protocol of Thrift.
const (
	kindTrue   = 1
	kindFalse  = 2
	kindByte   = 3
	kindI16    = 4
	kindI32    = 5
	kindI64    = 6
	kindDouble = 7
	kindBinary = 8
	kindList   = 9
	kindSet    = 10
	kindMap    = 11
	kindStruct = 12
	kindUUID   = 13
)

const maxThriftDepth = 32

// thrift reads values in the compact protocol of Thrift, without trusting them. After an error bad
// is set, and all values are zero.
type thrift struct {
	b     []byte // the unread input
	depth int
	bad   bool
	// isTrue is the value of the current field if that is a boolField: it has no bytes of its own.
	isTrue bool
}

func (t *thrift) fail() {
	t.b, t.bad = nil, true
}

func (t *thrift) byte() byte {
	if len(t.b) == 0 {
		t.fail()
		return 0
	}
	c := t.b[0]
	t.b = t.b[1:]
	return c
}

func (t *thrift) uint() uint64 {
	v, n := binary.Uvarint(t.b)
	if n <= 0 {
		t.fail()
		return 0
	}
	t.b = t.b[n:]
	return v
}

func (t *thrift) int() int64 {
	v := t.uint()
	return int64(v>>1) ^ -int64(v&1)
}

// small returns a number that must be from 0 to the greatest int32.
func (t *thrift) small() int {
	v := t.int()
	if v < 0 || v > math.MaxInt32 {
		t.fail()
		return 0
	}
	return int(v)
}

// binary returns bytes in the memory that t reads.
func (t *thrift) binary() []byte {
	n := t.uint()
	if n > uint64(len(t.b)) {
		t.fail()
		return nil
	}
	b := t.b[:n:n]
	t.b = t.b[n:]
	return b
}

// A tag is the type of a field and its id, as in intField | 3. A reader that switches on tags skips
// a field of an unexpected type like an unknown one, as Thrift's own readers do.
type tag int

// The types of tags. Integers of all widths have one encoding, and so have lists and sets.
const (
	otherField tag = iota << 16
	boolField
	byteField
	intField
	binaryField
	structField
	intsField    // a list of integers
	structsField // a list of structs, or an empty list, for which writers state any type
)

func (g tag) id() int       { return int(uint16(g)) }
func (g tag) is(t tag) bool { return g>>16 == t>>16 }

// typeOf returns the type of the tag for the next value, which has a kind.
func (t *thrift) typeOf(kind byte) tag {
	switch kind {
	case kindTrue, kindFalse:
		return boolField
	case kindByte:
		return byteField
	case kindI16, kindI32, kindI64:
		return intField
	case kindBinary:
		return binaryField
	case kindStruct:
		return structField
	case kindList, kindSet:
		ahead := *t
		switch n, element := ahead.listHeader(); {
		case n == 0, element == kindStruct:
			return structsField
		case element >= kindI16 && element <= kindI64:
			return intsField
		}
	}
	return otherField
}

// ids is a set of the ids of fields below 64.
type ids uint64

func idsOf(all ...int) (set ids) {
	for _, id := range all {
		set |= 1 << id
	}
	return set
}

// fields reads a struct. It calls read for each field; read must read the value, or return false.
// It fails if a needed field is there only with another type, since its zero value would be taken
// for what the file says.
func (t *thrift) fields(needed ids, read func(tag) bool) {
	t.enter()
	var id int16
	var taken, skipped ids
	for !t.bad {
		head := t.byte()
		if head == 0 {
			break
		}
		if delta := int16(head >> 4); delta > 0 {
			id += delta
		} else {
			id = int16(t.int())
		}
		kind, bit := head&15, ids(1)<<uint16(id)
		t.isTrue = kind == kindTrue
		field := t.typeOf(kind) | tag(uint16(id))
		if read(field) {
			taken |= bit
		} else {
			skipped |= bit
			t.skip(kind)
		}
	}
	if needed&skipped&^taken != 0 {
		t.fail()
	}
	t.depth--
}

// enter begins a value that has others within.
func (t *thrift) enter() {
	if t.depth++; t.depth > maxThriftDepth {
		t.fail()
	}
}

// listHeader returns the number of the elements of a list, and their kind.
func (t *thrift) listHeader() (n uint64, kind byte) {
	head := t.byte()
	if n = uint64(head >> 4); n == 15 {
		n = t.uint()
	}
	if n > uint64(len(t.b)) { // each element has at least one byte
		t.fail()
	}
	return n, head & 15
}

// list reads a list, and calls read for each element.
func (t *thrift) list(read func()) {
	for n, _ := t.listHeader(); n > 0 && !t.bad; n-- {
		read()
	}
}

func (t *thrift) skip(kind byte) {
	switch kind {
	case kindTrue, kindFalse:
	case kindByte:
		t.byte()
	case kindI16, kindI32, kindI64:
		t.uint()
	case kindDouble:
		t.drop(8)
	case kindUUID:
		t.drop(16)
	case kindBinary:
		t.binary()
	case kindList, kindSet:
		for n, element := t.listHeader(); n > 0 && !t.bad; n-- {
			t.skipElement(element)
		}
	case kindMap:
		n := t.uint()
		if n == 0 {
			return
		}
		kinds := t.byte()
		for ; n > 0 && !t.bad; n-- {
			t.skipElement(kinds >> 4)
			t.skipElement(kinds & 15)
		}
	case kindStruct:
		t.fields(0, func(tag) bool { return false })
	default:
		t.fail()
	}
}

// skipElement skips an element of a list. A boolean takes a byte there.
func (t *thrift) skipElement(kind byte) {
	if kind == kindTrue || kind == kindFalse {
		kind = kindByte
	}
	t.enter()
	t.skip(kind)
	t.depth--
}

func (t *thrift) drop(n int) {
	if n > len(t.b) {
		t.fail()
		return
	}
	t.b = t.b[n:]
}

// thriftWriter writes structs in the compact protocol of Thrift. Fields must come in the order of
// their numbers.
type thriftWriter struct {
	b    []byte
	last []int // the number of the last field of each struct that is not complete
}

func (t *thriftWriter) begin() { t.last = append(t.last, 0) }

func (t *thriftWriter) end() {
	t.b = append(t.b, 0)
	t.last = t.last[:len(t.last)-1]
}

func (t *thriftWriter) field(id int, kind byte) {
	last := &t.last[len(t.last)-1]
	if id > *last {
		t.b = append(t.b, byte(id-*last)<<4|kind) // the numbers of fields are less than 15 apart
	} else {
		t.b = append(t.b, kind)
		t.zigzag(int64(id))
	}
	*last = id
}

func (t *thriftWriter) int(id int, v int64) {
	t.field(id, kindI64)
	t.zigzag(v)
}

func (t *thriftWriter) int32(id, v int) {
	t.field(id, kindI32)
	t.zigzag(int64(v))
}

func (t *thriftWriter) zigzag(v int64) { t.b = binary.AppendUvarint(t.b, uint64(v<<1)^uint64(v>>63)) }

func (t *thriftWriter) text(id int, s string) {
	t.field(id, kindBinary)
	t.str(s)
}

func (t *thriftWriter) str(s string) {
	t.b = append(binary.AppendUvarint(t.b, uint64(len(s))), s...)
}

// list writes the header of a list. Its elements must follow.
func (t *thriftWriter) list(id int, kind byte, n int) {
	t.field(id, kindList)
	if n < 15 {
		t.b = append(t.b, byte(n)<<4|kind)
		return
	}
	t.b = binary.AppendUvarint(append(t.b, 15<<4|kind), uint64(n))
}

// group writes a field that is a struct with the fields that write writes.
func (t *thriftWriter) group(id int, write func()) {
	t.field(id, kindStruct)
	t.begin()
	write()
	t.end()
}
