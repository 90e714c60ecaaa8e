package format

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"weak"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	flatbuffers "github.com/google/flatbuffers/go"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// arrowReader reads an Arrow IPC stream, or a file, which has a stream after its magic. The columns
// of a record batch are contiguous, so it reads whole records.
type arrowReader struct {
	source  Source
	schema  *arrow.Schema
	fields  []column.Field
	kinds   sqltype.Kinds
	leaves  []shapes.Leaf
	head    []byte         // the message with the schema
	dicts   []arrowMessage // messages with dictionaries
	views   map[any]int    // number of columns of views, by the id of their dictionary or nil
	records []arrowMessage
	chunks  []arrowChunk

	limits     buffers.Limits
	sizes      []int64 // the most bytes of each column in a chunk
	recordSize int64   // the most bytes of a record on the heap
	isCut      bool

	mu     sync.Mutex
	recent map[int]weak.Pointer[arrowRecord] // the records that are read now, by number
}

// arrowMessage is the location of a message in the file.
type arrowMessage struct {
	at, size int64
	dicts    int // number of messages with dictionaries before it
	arrowContent
}

// arrowChunk is a range of the rows of a record.
type arrowChunk struct{ record, lo, n int }

func openArrow(ctx context.Context, s Source, l buffers.Limits) (Reader, error) {
	r := &arrowReader{source: s, views: map[any]int{}, recent: map[int]weak.Pointer[arrowRecord]{}}
	if err := recovering(func() error { return r.open(ctx) }); err != nil {
		return nil, err
	}
	return r, r.limit(ctx, l)
}

// widen gives columns the types that their numbers need. Only the numbers tell: Arrow has no
// statistics.
func (r *arrowReader) widen(ctx context.Context) error {
	if !slices.ContainsFunc(r.schema.Fields(), mayBeWide) {
		return nil
	}
	remote := prefetch.NewPlan(ctx, len(r.records), func(i int) []prefetch.Range {
		return []prefetch.Range{{File: r.source, At: r.records[i].at, N: r.records[i].size}}
	}, prefetch.Options{})
	defer remote.Close()
	for i := range r.records {
		remote.Begin(i)
		err := r.withRecord(ctx, i, func(record arrow.RecordBatch) {
			for col, a := range record.Columns() {
				t := sqltype.NewType(r.fields[col].Type, r.kinds.At(col))
				t = widened(withHugeIntegers(t, r.schema.Field(col)), a)
				r.fields[col].Type = t.Storage
				r.kinds.Set(col, t.Kind)
			}
		})
		remote.End(i)
		if err != nil {
			return err
		}
	}
	r.addUnitsLeaves()
	return nil
}

var errArrow = errors.New("the file is damaged, or no Arrow IPC file")

// recovering returns a panic of f as an error. arrow-go trusts the offsets and lengths in a file.
func recovering(f func() error) (err error) {
	defer func() {
		switch p := recover(); p {
		case nil:
		case column.ErrTooMuchText:
			err = column.ErrTooMuchText
		default:
			err = fmt.Errorf("%w: %v", errArrow, p)
		}
	}()
	return f()
}

// open finds the messages.
func (r *arrowReader) open(ctx context.Context) error {
	const magic = "ARROW1\x00\x00"
	start := make([]byte, len(magic))
	if _, err := r.source.ReadAt(start, 0); err != nil {
		return errArrow
	}
	if string(start) != magic {
		return r.findMessages(ctx, 0, nil)
	}
	at := int64(len(magic))
	if r.hasBareSchema(at) {
		var err error
		if at, err = r.readBareSchema(at); err != nil {
			return err
		}
	}
	err := r.findMessages(ctx, at, r.remoteHeaders())
	for i := range r.records {
		if r.records[i].dicts == 0 { // a file, unlike a stream, may have its dictionaries last
			r.records[i].dicts = len(r.dicts)
		}
	}
	return err
}

// findMessages lists the messages from an offset on. The first is the schema, unless that is known.
// headers has those that are worth fetching ahead, in order.
func (r *arrowReader) findMessages(ctx context.Context, at int64, headers []prefetch.Range) error {
	remote := prefetch.NewPlan(ctx, len(headers), func(i int) []prefetch.Range { return headers[i : i+1] }, prefetch.Options{})
	defer remote.Close()
	for step := 0; ; {
		for ; step < len(headers) && headers[step].At < at; step++ {
			remote.End(step)
		}
		if step < len(headers) {
			remote.Begin(step)
		}
		kind, rows, m, err := r.message(r.source, at)
		if err != nil {
			return err
		}
		switch {
		case m.size == 0:
			if r.schema == nil {
				return errArrow
			}
			return nil
		case r.schema == nil:
			if err := r.readSchema(r.source, m); err != nil {
				return err
			}
		case kind == arrowDictionary:
			r.dicts = append(r.dicts, m)
		case kind == arrowRows:
			m.dicts = len(r.dicts)
			parts := (rows + column.ChunkRows - 1) / column.ChunkRows
			for p := range parts {
				lo, hi := p*rows/parts, (p+1)*rows/parts
				r.chunks = append(r.chunks, arrowChunk{len(r.records), lo, hi - lo})
			}
			r.records = append(r.records, m)
		}
		at += m.size
	}
}

// These are numbers of the format: the offsets of fields in the tables of a message, its kinds, and
// types.
const (
	messageKind, messageHeader, messageBody, messageMetadata   = 6, 8, 10, 12
	dictionaryID, dictionaryData, recordLength, recordVariadic = 4, 6, 4, 12
	schemaFields, schemaMetadata                               = 6, 8
	fieldType, fieldDictionary, fieldChildren, fieldMetadata   = 8, 12, 14, 16

	arrowSchema, arrowDictionary, arrowRows, arrowBinaryView, arrowTextView = 1, 2, 3, 23, 24

	maxArrowFields, maxArrowDepth = 1 << 16, 100
)

// checkVector returns the start and the length of a vector whose elements have size bytes. It
// panics unless all are in the message, because arrow-go allocates for them before it reads any.
func checkVector(t *flatbuffers.Table, slot flatbuffers.VOffsetT, size int) (start flatbuffers.UOffsetT, n int) {
	if o := flatbuffers.UOffsetT(t.Offset(slot)); o != 0 {
		start, n = t.Vector(o), t.VectorLen(o)
	}
	if n > (len(t.Bytes)-int(start))/size {
		panic(fmt.Sprintf("%d elements in a message of %d bytes", n, len(t.Bytes)))
	}
	return start, n
}

// checkFields panics if a vector of fields, with all their children, is too large. A field of a
// hostile file may contain itself. It adds the views among them to r.views[dict].
func (r *arrowReader) checkFields(t *flatbuffers.Table, slot flatbuffers.VOffsetT, dict any, depth int, count *int) {
	for at, n := checkVector(t, slot, 4); n > 0; at, n = at+4, n-1 {
		if *count++; *count > maxArrowFields || depth > maxArrowDepth {
			panic(fmt.Sprintf("it has more than %d fields, or one within %d others", maxArrowFields, maxArrowDepth))
		}
		field, dict := &flatbuffers.Table{Bytes: t.Bytes, Pos: t.Indirect(at)}, dict
		if o := flatbuffers.UOffsetT(field.Offset(fieldDictionary)); o != 0 {
			dict = (&flatbuffers.Table{Bytes: t.Bytes, Pos: t.Indirect(field.Pos + o)}).GetInt64Slot(dictionaryID, 0)
			r.views[dict] = 0 // fields may share it
		}
		if typ := field.GetByteSlot(fieldType, 0); typ == arrowBinaryView || typ == arrowTextView {
			r.views[dict]++
		}
		checkVector(field, fieldMetadata, 4)
		r.checkFields(field, fieldChildren, dict, depth+1, count)
	}
}

// checkViews panics if one of n columns of views claims more buffers than its record can describe.
func checkViews(record *flatbuffers.Table, n int) {
	for at, _ := checkVector(record, recordVariadic, 8); at > 0 && n > 0; at, n = at+8, n-1 {
		if buffers := record.GetUint64(at); buffers > uint64(len(record.Bytes)) {
			panic(fmt.Sprintf("a column has %d buffers", buffers))
		}
	}
}

// boundedMemory refuses to allocate far more than a file can contain, because arrow-go trusts the
// lengths in it.
type boundedMemory struct {
	memory.Allocator
	most int
}

// check panics if a buffer would be too large.
func (m boundedMemory) check(size int) {
	if size > m.most {
		panic(fmt.Sprintf("a buffer of %d bytes", size))
	}
}

func (m boundedMemory) Allocate(size int) []byte {
	m.check(size)
	return m.Allocator.Allocate(size)
}

func (m boundedMemory) Reallocate(size int, b []byte) []byte {
	m.check(size)
	return m.Allocator.Reallocate(size, b)
}

// mostBuffer returns the most bytes that a buffer may have. Repeated bytes compress very well.
func (r *arrowReader) mostBuffer() int64 { return min(64<<20+1024*r.source.Size(), 4<<30) }

// memory returns the option for reading the file with an allocator.
func (r *arrowReader) memory(from memory.Allocator) ipc.Option {
	return ipc.WithAllocator(boundedMemory{from, int(r.mostBuffer())})
}

// message returns what the message at an offset is. Its size is 0 at the end of the stream.
func (r *arrowReader) message(source Source, at int64) (kind byte, rows int, m arrowMessage, err error) {
	left := source.Size() - at
	b := make([]byte, 8)
	if left < 4 {
		return 0, 0, m, nil
	}
	if _, err := source.ReadAt(b[:min(8, left)], at); err != nil {
		return 0, 0, m, err
	}
	prefix, n := int64(4), int64(binary.LittleEndian.Uint32(b))
	if n == math.MaxUint32 { // old files lack this marker
		prefix, n = 8, int64(binary.LittleEndian.Uint32(b[4:]))
	}
	if n == 0 {
		return 0, 0, m, nil
	}
	if n > left-prefix {
		return 0, 0, m, fmt.Errorf("%w: it ends within a message", errArrow)
	}
	b = make([]byte, n)
	if _, err := source.ReadAt(b, at+prefix); err != nil {
		return 0, 0, m, err
	}
	t := flatbuffers.Table{Bytes: b, Pos: flatbuffers.GetUOffsetT(b)}
	body := t.GetInt64Slot(messageBody, 0)
	m = arrowMessage{at: at, size: prefix + n + body}
	if body < 0 || m.size > left {
		return 0, 0, m, fmt.Errorf("%w: it ends within a message", errArrow)
	}
	checkVector(&t, messageMetadata, 4)
	var record flatbuffers.Table
	t.Union(&record, flatbuffers.UOffsetT(t.Offset(messageHeader)))
	switch kind = t.GetByteSlot(messageKind, 0); kind {
	case arrowSchema:
		checkVector(&record, schemaMetadata, 4)
		r.checkFields(&record, schemaFields, nil, 0, new(int))
	case arrowDictionary:
		views := r.views[record.GetInt64Slot(dictionaryID, 0)]
		record.Union(&record, flatbuffers.UOffsetT(record.Offset(dictionaryData)))
		checkViews(&record, views)
		m.describe(&record, at+prefix+n)
	case arrowRows:
		length := record.GetInt64Slot(recordLength, 0)
		if length < 0 || length > math.MaxInt32 {
			return 0, 0, m, fmt.Errorf("%w: a record has %d rows", errArrow, length)
		}
		rows = int(length)
		checkViews(&record, r.views[nil])
		m.describe(&record, at+prefix+n)
	}
	return kind, rows, m, nil
}

func (r *arrowReader) readSchema(source Source, m arrowMessage) error {
	r.head = make([]byte, m.size)
	if _, err := source.ReadAt(r.head, m.at); err != nil {
		return err
	}
	s, err := ipc.NewReader(bytes.NewReader(r.head), r.memory(memory.DefaultAllocator))
	if err != nil {
		return fmt.Errorf("%w: %w", errArrow, err)
	}
	defer s.Release()
	r.schema = s.Schema()
	for i, f := range r.schema.Fields() {
		r.kinds.Set(i, kindOfField(f))
		r.fields = append(r.fields, column.Field{Name: f.Name, Type: typeOfArrow(f.Type)})
	}
	return nil
}

func (r *arrowReader) Fields() []column.Field  { return r.fields }
func (r *arrowReader) Chunks() int             { return len(r.chunks) }
func (r *arrowReader) ChunkRows(chunk int) int { return r.chunks[chunk].n }

func (r *arrowReader) Kinds() (kinds sqltype.Kinds) {
	for i := range r.fields {
		kinds.Set(i, writtenType(r.schema.Field(i), sqltype.NewType(r.fields[i].Type, r.kinds.At(i))).Kind)
	}
	return kinds
}

func (r *arrowReader) Decode(ctx context.Context, _ *parquet.Decoder, chunk, col int, _ []int32) (*column.Array, error) {
	if col >= len(r.fields) || !isNestedArrow(r.schema.Field(col).Type) {
		return nil, nil
	}
	f := r.schema.Field(col)
	var parts []*column.Array
	var lost loss.NonFinite
	weight := int64(0)
	err := r.readRows(ctx, chunk, col, func(a arrow.Array, lo, hi int) {
		part := childOfArrow(f, a, lo, hi)
		parts, weight = append(parts, part), weight+part.Weight(0, part.N)
		lost = nonFiniteIn(a, lo, hi)
	})
	if err != nil || weight > shapes.MaxWeight {
		return nil, err
	}
	if a := shapes.Concat(parts); a.Layout.IsNested() {
		lost.Report(loss.From(ctx), f.Name)
		return a, nil
	}
	return nil, nil
}

// ChunkStats returns nothing, because an Arrow file has no statistics.
func (r *arrowReader) ChunkStats(_, col int) column.Stats {
	none := column.Null(TypeOf(r, col))
	return column.Stats{Min: none, Max: none}
}

func (r *arrowReader) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error {
	if col >= len(r.fields) {
		return r.readUnits(ctx, chunk, r.leaves[col-len(r.fields)], b)
	}
	return r.readRows(ctx, chunk, col, func(a arrow.Array, lo, hi int) {
		appendArrow(b, r.schema.Field(col), a, lo, hi)
		lost := nonFiniteIn(a, lo, hi)
		lost.Report(loss.From(ctx), r.fields[col].Name)
	})
}

// readRows calls use with the array that has a column of a chunk, and with the rows of the chunk.
// use must copy what it keeps.
func (r *arrowReader) readRows(ctx context.Context, chunk, col int, use func(a arrow.Array, lo, hi int)) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	c := r.chunks[chunk]
	var failure error
	err := r.withRecord(ctx, c.record, func(record arrow.RecordBatch) {
		failure = recovering(func() error {
			use(record.Column(col), c.lo, c.lo+c.n)
			return nil
		})
	})
	if failure != nil {
		return fmt.Errorf("column %s: %w", r.fields[col].Name, failure)
	}
	return err
}
