package arrowipc

import (
	"bytes"
	"encoding/binary"
	"io"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	flatbuffers "github.com/google/flatbuffers/go"
)

// magic begins and ends a file.
const magic = "ARROW1"

var padding [8]byte

// Writer writes record batches. After an error of its io.Writer, all calls return that error.
type Writer struct {
	out     io.Writer
	schema  *arrow.Schema
	meta    *flatbuffers.Builder
	file    bool
	written int64
	blocks  []int64 // three numbers for each batch: offset, metadata size and body size
	err     error
}

// NewFileWriter returns the writer of a file. It writes nothing before the first Write or Close.
func NewFileWriter(out io.Writer, schema *arrow.Schema) *Writer {
	return &Writer{out: out, schema: schema, meta: flatbuffers.NewBuilder(1024), file: true}
}

// AppendStream appends a stream of one record batch to dst. The columns are as for Write.
func AppendStream(dst []byte, schema *arrow.Schema, columns ...arrow.Array) ([]byte, error) {
	out := bytes.NewBuffer(dst)
	w := Writer{out: out, schema: schema, meta: flatbuffers.NewBuilder(1024)}
	_ = w.Write(columns) // Close returns the error
	err := w.Close()
	return out.Bytes(), err
}

// Write writes a record batch. The columns must have the types of the schema and equal lengths,
// and must not be slices of other arrays.
func (w *Writer) Write(columns []arrow.Array) error {
	w.start()
	if w.err != nil {
		return w.err
	}
	var rows, size int64
	body := make([][]byte, 0, 3*len(columns))
	nodes, ranges := make([]int64, 0, 2*len(columns)), make([]int64, 0, 6*len(columns))
	var add func(c arrow.ArrayData, nulls int)
	add = func(c arrow.ArrayData, nulls int) {
		nodes, body = append(nodes, int64(c.Len()), int64(nulls)), appendBuffers(body, c, nulls)
		for _, child := range c.Children() {
			add(child, child.NullN())
		}
	}
	for _, c := range columns {
		rows = int64(c.Len())
		add(c.Data(), c.NullN())
	}
	for _, b := range body {
		ranges = append(ranges, size, int64(len(b)))
		size += int64(len(b) + -len(b)&7)
	}
	at := w.written
	w.message(headerBatch, batchTable(w.meta, rows, nodes, ranges), size)
	w.blocks = append(w.blocks, at, w.written-at, size)
	for _, b := range body {
		w.writePadded(b)
	}
	return w.err
}

// Close writes the end. It must be called once, and does not close the io.Writer.
func (w *Writer) Close() error {
	w.start()
	w.writePrefix(0)
	if w.file && w.err == nil {
		w.meta.Finish(w.footerTable())
		footer := w.meta.FinishedBytes()
		w.write(footer)
		w.write(append(binary.LittleEndian.AppendUint32(nil, uint32(len(footer))), magic...))
	}
	return w.err
}

// appendBuffers appends the buffers of a column, without the bytes that its rows do not need.
func appendBuffers(body [][]byte, c arrow.ArrayData, nulls int) [][]byte {
	n, buffers := c.Len(), c.Buffers()
	part := func(i, from, to int) []byte {
		if from == to {
			return nil
		}
		return buffers[i].Bytes()[from:to]
	}
	switch nulls {
	case 0:
		body = append(body, nil)
	case n: // a column of only NULLs may have no bitmap in memory
		body = append(body, make([]byte, (n+511)/512*64))
	default:
		body = append(body, part(0, 0, (n+7)/8))
	}
	switch t := c.DataType().(type) {
	case arrow.FixedWidthDataType:
		return append(body, part(1, 0, (n*t.BitWidth()+7)/8))
	case *arrow.StructType:
		return body
	case arrow.NestedType:
		return append(body, part(1, 0, 4*(n+1)))
	}
	if buffers[1] == nil || buffers[1].Len() == 0 {
		return append(body, nil, nil)
	}
	offsets := arrow.GetData[int32](part(1, 0, 4*(n+1)))
	text := part(2, int(offsets[0]), int(offsets[n]))
	if old := offsets; old[0] != 0 {
		offsets = make([]int32, n+1)
		for i := range old {
			offsets[i] = old[i] - old[0]
		}
	}
	return append(body, arrow.GetBytes(offsets), text)
}

// start writes the beginning, unless that is done.
func (w *Writer) start() {
	if w.written > 0 {
		return
	}
	if w.file {
		w.writePadded([]byte(magic))
	}
	w.message(headerSchema, w.schemaTable(), 0)
}

// message writes the metadata of a message whose header is in w.meta, and empties w.meta.
func (w *Writer) message(kind byte, header offset, bodySize int64) {
	w.meta.Finish(messageTable(w.meta, kind, header, bodySize))
	b := w.meta.FinishedBytes()
	w.writePrefix(len(b) + -len(b)&7)
	w.writePadded(b)
	w.meta.Reset()
}

// writePrefix writes the continuation mark and the size of the metadata. Size 0 ends a stream.
func (w *Writer) writePrefix(size int) {
	w.write(binary.LittleEndian.AppendUint64(nil, uint64(size)<<32|math.MaxUint32))
}

// writePadded writes b, and zeros up to a multiple of eight bytes.
func (w *Writer) writePadded(b []byte) {
	w.write(b)
	w.write(padding[:-len(b)&7])
}

func (w *Writer) write(b []byte) {
	w.written += int64(len(b))
	if w.err == nil && len(b) > 0 {
		_, w.err = w.out.Write(b)
	}
}
