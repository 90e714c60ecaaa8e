package wire

import (
	"fmt"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	flatbuffers "github.com/google/flatbuffers/go"
)

// checkRecord returns an error if reading the columns of a record could panic or read other memory.
// It finds buffers that are too short, offsets outside of the text, and codes that are not in the
// dictionary.
func checkRecord(r arrow.RecordBatch) error {
	if r.NumRows() < 0 {
		return fmt.Errorf("a record of %d rows", r.NumRows())
	}
	for i, c := range r.Columns() {
		err := fmt.Errorf("it has %d rows, the record %d", c.Len(), r.NumRows())
		if int64(c.Len()) == r.NumRows() {
			err = checkArray(c)
		}
		if err != nil {
			return fmt.Errorf("column %d: %w", i, err)
		}
	}
	return nil
}

// checkArray checks an array. It refuses types that eau2 does not send.
func checkArray(a arrow.Array) error {
	d := a.Data()
	if d.Offset() < 0 || d.Len() < 0 {
		return fmt.Errorf("rows %d to %d", d.Offset(), d.Len())
	}
	rows := d.Offset() + d.Len()
	need := func(buffer, bytes int) error {
		b := d.Buffers()
		if buffer >= len(b) {
			return fmt.Errorf("it lacks buffer %d", buffer)
		}
		have := 0
		if b[buffer] != nil {
			have = b[buffer].Len()
		}
		if have < bytes {
			return fmt.Errorf("%d bytes in place of %d", have, bytes)
		}
		return nil
	}
	if b := d.Buffers(); len(b) > 0 && b[0] != nil && b[0].Len() > 0 {
		if err := need(0, (rows+7)/8); err != nil {
			return fmt.Errorf("validity: %w", err)
		}
	} else if a.NullN() > 0 {
		return fmt.Errorf("validity: it is missing")
	}
	switch t := d.DataType().(type) {
	case *arrow.BooleanType:
		return need(1, (rows+7)/8)
	case *arrow.StringType, *arrow.BinaryType:
		if err := need(1, (rows+1)*arrow.Int32SizeBytes); err != nil {
			if d.Len() == 0 {
				return nil // an array without rows may have no offsets
			}
			return fmt.Errorf("offsets: %w", err)
		}
		return checkOffsets(d)
	case *arrow.DictionaryType:
		return checkCodes(a.(*array.Dictionary))
	case *arrow.Int8Type, *arrow.Int16Type, *arrow.Int32Type, *arrow.Int64Type,
		*arrow.Uint8Type, *arrow.Uint16Type, *arrow.Uint32Type, *arrow.Uint64Type,
		*arrow.Float32Type, *arrow.Float64Type:
		return need(1, rows*t.(arrow.FixedWidthDataType).Bytes())
	}
	return fmt.Errorf("the type %v is not one that can be sent", d.DataType())
}

// checkOffsets checks that the offsets of a string array ascend and stay within the text. The text
// need not be UTF-8, because strings in eau2 are bytes.
func checkOffsets(d arrow.ArrayData) error {
	offsets := arrow.Int32Traits.CastFromBytes(d.Buffers()[1].Bytes())[d.Offset() : d.Offset()+d.Len()+1]
	text := 0
	if b := d.Buffers(); len(b) > 2 && b[2] != nil {
		text = b[2].Len()
	}
	last := int32(0)
	for i, o := range offsets {
		if o < last {
			return fmt.Errorf("offset %d is %d, less than the one before", i, o)
		}
		last = o
	}
	if int(last) > text {
		return fmt.Errorf("offsets up to %d in %d bytes of text", last, text)
	}
	return nil
}

func checkCodes(a *array.Dictionary) error {
	if err := checkArray(a.Indices()); err != nil {
		return fmt.Errorf("codes: %w", err)
	}
	if err := checkArray(a.Dictionary()); err != nil {
		return fmt.Errorf("dictionary: %w", err)
	}
	n := a.Dictionary().Len()
	for i := range a.Len() {
		if a.IsValid(i) {
			if c := a.GetValueIndex(i); c < 0 || c >= n {
				return fmt.Errorf("row %d has code %d of %d", i, c, n)
			}
		}
	}
	return nil
}

// Positions of fields in the tables of Arrow's Message.fbs and Schema.fbs. The first field is at 4,
// the next at 6, and so on.
const (
	messageKind, messageHeader, messageMetadata               = 6, 8, 12
	schemaEndianness, schemaFields, schemaMetadata            = 4, 6, 8
	fieldName, fieldType, fieldDictionary                     = 4, 8, 12
	fieldChildren, fieldCustomMetadata                        = 14, 16
	entryKey, entryValue                                      = 4, 6
	dictionaryID, dictionaryData, dictionaryDelta             = 4, 6, 8
	recordRows, recordNodes, recordBuffers, recordCompression = 4, 6, 8, 10
	recordVariadic                                            = 12

	kindSchema, kindDictionary, kindRecord = 1, 2, 3
	typeInt, typeBool                      = 2, 6
	typeBinaryView, typeTextView           = 23, 24

	columnBytes = 24 // smallest size of a column in a schema
)

// checkHeader checks the header of an Arrow message. It returns an error if reading the message
// could take memory or time beyond its size: because of wrong lengths, or names that many columns
// share. It also refuses nested and compressed columns, which eau2 never sends.
func checkHeader(b []byte) error { return (&header{b: b}).check() }

// columns counts the columns of a schema, including those within others, and the views among them.
type columns struct {
	all, views      int
	dictionaries    map[int64]int // the bytes of the latest one with each id
	dictionaryBytes int
}

// Limits of the messages of other programs: how deep columns lie within others, and the bytes of
// the dictionaries in use.
const (
	maxDepth           = 64
	maxDictionaryBytes = 4 << 20
)

// checkExternal is checkHeader for messages of other programs. Their columns may have metadata and
// all types. Only the outer ones may have dictionaries, of plain values. c keeps the number of
// columns for the records that follow: if a record has fewer columns than its schema, arrow-go
// reads beyond them. body is the size of the message's body.
func checkExternal(b []byte, body int, c *columns) error {
	return (&header{b: b, body: body, foreign: c}).check()
}

// header is a header while it is checked.
type header struct {
	b       []byte
	body    int
	foreign *columns // nil for messages of eau2
	columns columns
	text    int // total length of names and metadata
	err     error
}

func (h *header) check() (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("an Arrow header that cannot be read: %v", p)
		}
	}()
	m := flatbuffers.Table{Bytes: h.b, Pos: flatbuffers.GetUOffsetT(h.b)}
	var t flatbuffers.Table
	o := m.Offset(messageHeader)
	if o == 0 {
		return fmt.Errorf("an Arrow message without a header")
	}
	m.Union(&t, flatbuffers.UOffsetT(o))
	h.metadata(m, messageMetadata)
	switch kind := m.GetByteSlot(messageKind, 0); {
	case kind == kindSchema:
		h.require(h.foreign == nil || t.GetInt16Slot(schemaEndianness, 0) == 0, "numbers that begin with their highest byte")
		h.metadata(t, schemaMetadata)
		h.schema(t, schemaFields, 0)
		if h.foreign != nil {
			*h.foreign = columns{all: h.columns.all, views: h.columns.views, dictionaries: map[int64]int{}}
		}
	case kind == kindDictionary:
		if c := h.foreign; c != nil {
			id, n := t.GetInt64Slot(dictionaryID, 0), len(h.b)+h.body
			c.dictionaryBytes, c.dictionaries[id] = c.dictionaryBytes+n-c.dictionaries[id], n
			h.require(c.dictionaryBytes <= maxDictionaryBytes, "dictionaries of more than 4 MiB in all: send the values themselves")
			h.foreign = &columns{all: 1}
		}
		d := t.Offset(dictionaryData)
		h.require(d != 0 && !t.GetBoolSlot(dictionaryDelta, false), "a dictionary without strings of its own")
		if d != 0 {
			h.record(flatbuffers.Table{Bytes: h.b, Pos: t.Indirect(t.Pos + flatbuffers.UOffsetT(d))})
		}
	case kind == kindRecord:
		h.record(t)
	default:
		return fmt.Errorf("an Arrow message of kind %d", kind)
	}
	return h.err
}

func (h *header) require(ok bool, format string, args ...any) {
	if !ok && h.err == nil {
		h.err = fmt.Errorf(format, args...)
	}
}

// vector returns the position of a vector and its number of elements, each of size bytes. If the
// vector is not complete it notes an error and returns 0.
func (h *header) vector(t flatbuffers.Table, field flatbuffers.VOffsetT, size int) (at flatbuffers.UOffsetT, n int) {
	o := t.Offset(field)
	if o == 0 {
		return 0, 0
	}
	at, n = t.Vector(flatbuffers.UOffsetT(o)), t.VectorLen(flatbuffers.UOffsetT(o))
	if n < 0 || n > (len(h.b)-int(at))/size {
		h.require(false, "%d elements in %d bytes", n, len(h.b))
		return 0, 0
	}
	return at, n
}

// tables calls f for each element of a vector of tables, until there is an error.
func (h *header) tables(t flatbuffers.Table, field flatbuffers.VOffsetT, f func(flatbuffers.Table)) {
	at, n := h.vector(t, field, 4)
	for i := 0; i < n && h.err == nil; i++ {
		f(flatbuffers.Table{Bytes: h.b, Pos: t.Indirect(at + flatbuffers.UOffsetT(4*i))})
	}
}

// name checks the length of a name. Several names may share the same bytes, but reading copies
// each.
func (h *header) name(t flatbuffers.Table, field flatbuffers.VOffsetT) {
	_, n := h.vector(t, field, 1)
	h.text += n
	h.require(h.text <= len(h.b), "names longer than all")
}

func (h *header) metadata(t flatbuffers.Table, field flatbuffers.VOffsetT) {
	h.tables(t, field, func(entry flatbuffers.Table) {
		h.require(h.foreign != nil, "metadata of columns")
		h.text += 8
		h.name(entry, entryKey)
		h.name(entry, entryValue)
	})
}

func (h *header) schema(t flatbuffers.Table, columns flatbuffers.VOffsetT, depth int) {
	h.tables(t, columns, func(f flatbuffers.Table) {
		h.columns.all++
		h.require(h.columns.all*columnBytes <= len(h.b), "more columns than there is room for")
		h.name(f, fieldName)
		h.metadata(f, fieldCustomMetadata)
		kind := f.GetByteSlot(fieldType, 0)
		view := kind == typeBinaryView || kind == typeTextView
		if view {
			h.columns.views++
		}
		_, n := h.vector(f, fieldChildren, 4)
		h.require(n == 0 || h.foreign != nil && depth < maxDepth, "column %d has columns within", h.columns.all)
		if h.foreign != nil {
			h.require(f.Offset(fieldDictionary) == 0 || depth+n == 0 && !view, "column %d has a dictionary: send its values themselves", h.columns.all)
			h.schema(f, fieldChildren, depth+1)
		} else {
			h.require(kind >= typeInt && kind <= typeBool, "column %d is of type %d", h.columns.all, kind)
		}
	})
}

func (h *header) record(t flatbuffers.Table) {
	h.require(t.Offset(recordCompression) == 0, "a compressed record")
	_, buffers := h.vector(t, recordBuffers, 16)
	at, n := h.vector(t, recordVariadic, 8)
	want := columns{}
	if h.foreign != nil {
		want = *h.foreign
	}
	h.require(n == want.views, "%d columns of several texts in place of %d", n, want.views)
	for i := range n {
		count := t.GetInt64(at + flatbuffers.UOffsetT(8*i))
		h.require(count >= 0 && count <= int64(buffers), "%d texts in %d buffers", count, buffers)
	}
	rows := t.GetInt64Slot(recordRows, 0)
	h.require(rows >= 0 && rows <= math.MaxInt32, "%d rows", rows)
	at, n = h.vector(t, recordNodes, 16)
	h.require(h.foreign == nil || n == want.all, "%d columns in place of %d", n, want.all)
	for i := range n {
		p := at + flatbuffers.UOffsetT(16*i)
		length, nulls := t.GetInt64(p), t.GetInt64(p+8)
		h.require(length >= 0 && length <= math.MaxInt32 && nulls >= 0 && nulls <= length, "column %d has %d rows, %d of them NULL", i, length, nulls)
	}
}
