package spool

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/types/times"
)

// A stream has batches in their order, without dictionaries, so that another process can read it.
// A header of 64-bit words comes before each block: for each column the times.Unit of its numbers
// or 0, and then the length of the block.

const maxBlockBytes = 1 << 40

// WriteStream passes the rows of b to write, as the next part of a stream. write may keep it.
func WriteStream(b *vector.Batch, write func([]byte) error) error {
	cols, arrays := make([]*vector.Vec, b.Width()), make([]*column.Array, b.Width())
	header := make([]byte, 8*len(cols)+8)
	for i := range cols {
		cols[i] = b.Native(i)
		if t := cols[i].Times; t != nil && !t.HasOdd() && slices.Equal(t.Forms, formsOf(t.Unit)) {
			binary.LittleEndian.PutUint64(header[8*i:], uint64(t.Unit))
		} else {
			cols[i] = b.Col(i)
		}
	}
	for lo, hi := 0, b.Len(); lo < b.Len(); lo, hi = hi, b.Len() {
		for _, v := range cols {
			if v.Type == column.String {
				hi = lo + vector.FirstText(v.Str[lo:hi], blockText)
			}
		}
		for i, v := range cols {
			var part vector.Vec
			part.Slice(v, lo, hi)
			arrays[i] = part.Array()
		}
		block, err := column.AppendRows(header, arrays)
		if err != nil {
			return err
		}
		binary.LittleEndian.PutUint64(block[8*len(cols):], uint64(len(block)-len(header)))
		if err := write(block); err != nil {
			return err
		}
	}
	return nil
}

// formsOf returns the spelling of the times that a stream has as numbers.
func formsOf(u times.Unit) []times.Form {
	switch u {
	case times.Day:
		return []times.Form{times.Date}
	case times.Second:
		return []times.Form{times.Seconds}
	}
	return []times.Form{times.Full}
}

// StreamReader reads a stream, which it does not trust.
type StreamReader struct {
	From    io.Reader
	Types   []column.Type
	Reserve func(bytes int64) error // is asked for the memory of each block; may be nil

	vectors []vector.Vec
}

// Next returns the next rows, or io.EOF. They are valid until the next call.
func (r *StreamReader) Next() (*vector.Batch, error) {
	header, types := make([]uint64, len(r.Types)+1), slices.Clone(r.Types)
	if err := binary.Read(r.From, binary.LittleEndian, header); err != nil {
		return nil, err
	}
	for i, t := range types {
		if header[i] != 0 && t == column.String {
			types[i] = column.Int
		}
	}
	arrays, err := r.readBlock(header[len(types)], types)
	if err != nil {
		return nil, err
	}
	if r.vectors == nil {
		r.vectors = make([]vector.Vec, len(types))
	}
	cols := make([]*vector.Vec, len(types))
	for i, a := range arrays {
		cols[i], a.Transient = &r.vectors[i], true
		vector.Load(cols[i], a, 0, a.N, nil)
		if types[i] != r.Types[i] && !markTimes(cols[i], times.Unit(header[i])) {
			return nil, fmt.Errorf("%w: column %d has numbers that are no times", column.ErrCorrupt, i)
		}
	}
	return vector.NewBatch(arrays[0].N, cols), nil
}

func (r *StreamReader) readBlock(size uint64, types []column.Type) ([]*column.Array, error) {
	if size > maxBlockBytes {
		return nil, fmt.Errorf("%w: a block of %d bytes", column.ErrCorrupt, size)
	}
	if r.Reserve != nil {
		if err := r.Reserve(int64(size)); err != nil {
			return nil, err
		}
	}
	block := make([]byte, size)
	if _, err := io.ReadFull(r.From, block); err == io.EOF {
		return nil, io.ErrUnexpectedEOF
	} else if err != nil {
		return nil, err
	}
	arrays, err := column.ReadRows(block, types, func(int) (*column.Dict, error) { return nil, column.ErrCorrupt })
	if err == nil && (arrays[0].N == 0 || arrays[0].N > vector.Size) {
		err = fmt.Errorf("%w: a batch of %d rows", column.ErrCorrupt, arrays[0].N)
	}
	return arrays, err
}

// markTimes makes the INTs of v times, and reports whether all are valid.
func markTimes(v *vector.Vec, u times.Unit) bool {
	if !slices.Contains([]times.Unit{times.Day, times.Second, times.Milli, times.Micro, times.Nano}, u) {
		return false
	}
	lo, hi := slices.Min(v.Int), slices.Max(v.Int)
	s := times.Between(u.Time(lo), u.Time(hi), u, formsOf(u)[0])
	v.Times = &vector.Times{Scale: s}
	return s != nil && s.Lo == lo && s.Hi == hi
}

// queueMemory is the size up to which a Queue needs no file.
const queueMemory = 4 << 20

// Queue stores a stream: its first part in memory, and the rest in a temporary file. It is for one
// goroutine, and must be closed.
type Queue struct {
	Space *tempfile.Space
	Types []column.Type

	head   bytes.Buffer
	rest   *tempfile.File // nil while head has all
	reader *StreamReader  // nil before the first Next
}

// Add adds the rows of b. It must not follow Next.
func (q *Queue) Add(b *vector.Batch) error { return WriteStream(b, q.write) }

func (q *Queue) write(block []byte) (err error) {
	if q.rest == nil {
		if q.head.Len()+len(block) <= queueMemory {
			q.head.Write(block)
			return nil
		}
		if q.rest, err = q.Space.CreateTemp(); err != nil {
			return err
		}
	}
	_, err = q.rest.Write(block)
	return err
}

// Next returns the next rows, or io.EOF.
func (q *Queue) Next() (*vector.Batch, error) {
	if q.reader == nil {
		q.reader = &StreamReader{From: &q.head, Types: q.Types}
		if q.rest != nil {
			q.reader.From = io.MultiReader(&q.head, io.NewSectionReader(q.rest, 0, q.rest.Size()))
		}
	}
	return q.reader.Next()
}

// Close removes the file.
func (q *Queue) Close() error {
	if q.rest == nil {
		return nil
	}
	return q.rest.Close()
}
