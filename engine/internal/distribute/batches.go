package distribute

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/codec"
)

// batchWriter serializes batches as blocks of bytes. A block holds the rows of many batches. It
// begins with the columns in the narrow layouts of chunks, as column.AppendRows writes them. Then
// comes a description, and the length of the description in four bytes:
//
//	kind            'b'
//	rows            number of rows
//	for each STRING column: 0, or 1 + the number of the dictionary that has the codes
//	runs            rows with the same Seq: their number, Seq
//
// In a block of kind 'd', block dictionaries follow the columns. Its description has, after the
// rows, the length of the columns, and for each STRING column that of its block dictionary or 0.
//
// The last block has kind 'e' and the number of blocks before it. Only losses may follow it.
type batchWriter struct {
	fields []column.Field
	dicts  map[*column.Dict]int // the numbers of the dictionaries that the reader has
	out    func(block []byte) error
	rows   int // a block is full at this number
	most   int // or at these bytes of text
	// compactor is nil if the reader may not know block dictionaries.
	compactor *dictCompactor

	n       int // rows buffered for the next block
	text    int // bytes of text in them
	columns []*columnWriter
	runs    []seqRun
	blocks  uint64
}

type seqRun struct {
	seq  uint64
	rows int
}

const (
	blockBatch = 'b'
	blockDicts = 'd'
	blockEnd   = 'e'
)

// A block is full when it has this many rows, or bytes of text, unless memory is short.
const (
	blockRows = 16 << 10
	blockText = 1 << 20
)

func newBatchWriter(fields []column.Field, dicts map[*column.Dict]int, out func([]byte) error) *batchWriter {
	return &batchWriter{fields: fields, dicts: dicts, out: out, rows: blockRows, most: blockText}
}

// minBlockBytes is the least that the budget leaves for a block.
const minBlockBytes = 64 << 10

// fit makes the blocks of w so small that the budget has room for some writers in each worker.
func (w *batchWriter) fit(o exec.Options, writers int) {
	bytes := max(o.Memory.BatchBytes(o.ThreadCount())/int64(writers), minBlockBytes)
	w.most = int(min(int64(w.most), bytes))
	w.rows = int(min(int64(w.rows), bytes/int64(8*len(w.fields)+1)+1))
}

// tableDicts returns the columns of a table by their dictionaries, for those that s reads.
func tableDicts(ctx context.Context, s *plan.Scan) (map[*column.Dict]int, error) {
	dicts := map[*column.Dict]int{}
	if t, ok := s.Table.(*cluster.Table); ok {
		for _, i := range s.Cols {
			if err := addDict(ctx, dicts, t, i, i); err != nil {
				return nil, err
			}
		}
	}
	return dicts, nil
}

// addDict gives a number to the dictionary of a column, if this node has it and has memory for it.
func addDict(ctx context.Context, dicts map[*column.Dict]int, t *cluster.Table, col, number int) error {
	d, err := exec.TableDict(ctx, t, col)
	if d != nil {
		dicts[d] = number
	}
	return err
}

// write adds the rows of a batch. It keeps nothing of the batch.
func (w *batchWriter) write(b *vector.Batch) error {
	if b.Len() == 0 {
		return nil
	}
	for _, f := range w.fields[len(w.columns):] {
		w.columns = append(w.columns, newColumnWriter(f.Type))
	}
	text, changed := 0, false
	for i, f := range w.fields {
		if f.Type != column.String {
			continue
		}
		c := w.columns[i]
		if c.next = w.dict(b, i); c.next == nil {
			text += textBytes(b, i)
		}
		changed = changed || c.next != c.Dict
	}
	if n := b.Len(); text > w.most && n > 1 {
		if err := w.write(b.Part(0, n/2)); err != nil {
			return err
		}
		return w.write(b.Part(n/2, n))
	}
	if changed {
		if err := w.flush(); err != nil {
			return err
		}
	}
	for i := range w.fields {
		w.columns[i].add(b, i, w.columns[i].next)
	}
	w.text += text
	if k := len(w.runs); k > 0 && w.runs[k-1].seq == b.Seq {
		w.runs[k-1].rows += b.Len()
	} else {
		w.runs = append(w.runs, seqRun{b.Seq, b.Len()})
	}
	if w.n += b.Len(); w.n >= w.rows || w.text >= w.most {
		return w.flush()
	}
	return nil
}

// maxDictChanges is the number of short blocks after which a column gets no more block
// dictionaries.
const maxDictChanges = 2

// dict returns the dictionary of the STRING column i of b, or nil if its strings must be written.
func (w *batchWriter) dict(b *vector.Batch, i int) *column.Dict {
	d, c := b.Dict(i), w.columns[i]
	if w.n > 0 && d == c.Dict {
		return d
	}
	if _, shared := w.dicts[d]; shared {
		return d
	}
	if w.n > 0 && w.n < w.rows/2 {
		c.changes++
	}
	if w.compactor == nil || c.changes > maxDictChanges || !isSmallDict(d) {
		return nil
	}
	return d
}

// encode returns the buffered columns, and their description without the runs.
func (w *batchWriter) encode() (block, tail []byte, err error) {
	arrays := make([]*column.Array, len(w.fields))
	var dicts []*column.Array // one for each STRING column
	var numbers, sizes []byte
	for i, f := range w.fields {
		arrays[i] = w.columns[i].array()
		if f.Type != column.String {
			continue
		}
		var own *column.Array
		number, shared := w.dicts[arrays[i].Dict]
		if shared {
			number++
		} else if d := arrays[i].Dict; d != nil && travelsWhole(d, w.n, w.blocks) {
			own = wholeDict(d)
		} else if d != nil {
			arrays[i], own = w.compactor.compact(arrays[i])
		}
		dicts, numbers = append(dicts, own), binary.AppendUvarint(numbers, uint64(number))
	}
	kind := byte(blockBatch)
	if slices.ContainsFunc(dicts, func(d *column.Array) bool { return d != nil }) {
		kind, block = blockDicts, make([]byte, 0, framesSize(arrays)+framesSize(dicts))
	}
	if len(arrays) > 0 {
		block, err = column.AppendRows(block, arrays)
	}
	if kind == blockDicts {
		sizes = binary.AppendUvarint(nil, uint64(len(block)))
		for _, d := range dicts {
			block = aligned(block)
			at := len(block)
			if d != nil && err == nil {
				block, err = column.AppendRows(block, []*column.Array{d})
			}
			sizes = binary.AppendUvarint(sizes, uint64(len(block)-at))
		}
	}
	return block, slices.Concat(binary.AppendUvarint([]byte{kind}, uint64(w.n)), sizes, numbers), err
}

// framesSize returns enough bytes for a frame of each of some arrays, which may be nil.
func framesSize(arrays []*column.Array) (size int64) {
	for _, a := range arrays {
		if a != nil {
			size += a.Size() + 1<<10
		}
	}
	return size
}

// flush writes the buffered rows as a block.
func (w *batchWriter) flush() error {
	if w.n == 0 {
		return nil
	}
	block, tail, err := w.encode()
	if err != nil {
		return err
	}
	for _, r := range w.runs {
		tail = binary.AppendUvarint(tail, uint64(r.rows))
		tail = binary.AppendUvarint(tail, r.seq)
	}
	for i := range w.columns {
		w.columns[i].reset()
	}
	w.n, w.text, w.runs = 0, 0, w.runs[:0]
	w.blocks++
	return w.out(withTail(block, tail))
}

// release gives the buffers of w to other writers.
func (w *batchWriter) release() {
	for i, c := range w.columns {
		c.release(w.fields[i].Type)
	}
	w.columns = nil
}

func withTail(block, tail []byte) []byte {
	return binary.LittleEndian.AppendUint32(append(block, tail...), uint32(len(tail)))
}

// end writes the buffered rows and the last block.
func (w *batchWriter) end() error { return endAll([]*batchWriter{w}, w.out) }

// endAll does what end does, for a response by several writers.
func endAll(writers []*batchWriter, out func([]byte) error) error {
	blocks := uint64(0)
	for _, w := range writers {
		if err := w.flush(); err != nil {
			return err
		}
		blocks += w.blocks
	}
	return out(endBlock(blocks))
}

func endBlock(blocks uint64) []byte {
	return withTail(nil, binary.AppendUvarint([]byte{blockEnd}, blocks))
}

// batchReader reads what a batchWriter has written. It keeps the blocks, because they take less
// memory than the rows in vectors.
type batchReader struct {
	fields []column.Field
	dict   func(number int) (*column.Dict, error)
	recent *recentDicts // may be nil
	blocks uint64
	ended  bool

	losses  []loss.Loss
	counted bool // the block with the losses has come
}

// read returns the rows of a block. It keeps the block. The last block has no rows.
func (r *batchReader) read(block []byte) ([]exec.Run, error) {
	block, tail, ok := cutTail(block)
	if ok && r.ended && !r.counted && tail[0] == blockLosses {
		r.counted = true
		return nil, cluster.Decode(block, &r.losses)
	}
	if !ok || r.ended {
		return nil, cluster.ErrGarbled
	}
	in := &codec.Reader{B: tail}
	kind, number := in.Byte(), in.Uvarint()
	switch {
	case kind == blockEnd && number == r.blocks && in.End() == nil:
		r.ended = true
		return nil, nil
	case in.Err != nil || kind != blockBatch && kind != blockDicts || number > math.MaxInt32:
		return nil, cluster.ErrGarbled
	}
	r.blocks++
	var dicts [][]byte
	if kind == blockDicts {
		block, dicts = r.cutDicts(block, in)
	}
	arrays, err := r.arrays(block, dicts, in)
	if err != nil {
		return nil, err
	}
	for _, a := range arrays {
		if a.N != int(number) {
			return nil, cluster.ErrGarbled
		}
		a.Transient = true
	}
	return readRuns(arrays, int(number), in)
}

func cutTail(block []byte) (rows, tail []byte, ok bool) {
	at := len(block) - 4
	if at < 1 {
		return nil, nil, false
	}
	n := int(binary.LittleEndian.Uint32(block[at:]))
	if n < 1 || n > at {
		return nil, nil, false
	}
	return block[: at-n : at-n], block[at-n : at], true
}

// rowsIn returns the number of rows that a block claims to have.
func rowsIn(block []byte) int64 {
	_, tail, ok := cutTail(block)
	if !ok || tail[0] != blockBatch && tail[0] != blockDicts {
		return 0
	}
	return (&codec.Reader{B: tail[1:]}).Size()
}

// cutDicts returns the frames of a block of kind blockDicts: that of the rows, and that of each
// column's block dictionary, which may be empty.
func (r *batchReader) cutDicts(block []byte, tail *codec.Reader) (rows []byte, dicts [][]byte) {
	next := func() []byte {
		frame := block[:tail.Count(len(block))]
		block = block[min((len(frame)+7)&^7, len(block)):]
		return frame
	}
	rows, dicts = next(), make([][]byte, len(r.fields))
	for i, f := range r.fields {
		if f.Type == column.String {
			dicts[i] = next()
		}
	}
	return rows, dicts
}

// arrays reads the columns, whose layouts the tail describes. dicts may be nil.
func (r *batchReader) arrays(block []byte, dicts [][]byte, tail *codec.Reader) ([]*column.Array, error) {
	types, coded := make([]column.Type, len(r.fields)), make([]int, len(r.fields))
	for i, f := range r.fields {
		types[i] = f.Type
		if f.Type == column.String {
			coded[i] = tail.Count(math.MaxInt32)
		}
	}
	if tail.Err != nil {
		return nil, cluster.ErrGarbled
	}
	if len(types) == 0 {
		return nil, nil
	}
	arrays, err := column.ReadRows(block, types, func(i int) (*column.Dict, error) {
		if dicts != nil && len(dicts[i]) > 0 {
			return r.recent.read(i, dicts[i])
		}
		if coded[i] == 0 {
			return nil, cluster.ErrGarbled
		}
		return r.dict(coded[i] - 1)
	})
	if errors.Is(err, column.ErrCorrupt) || errors.Is(err, column.ErrVersion) {
		err = fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	return arrays, err
}

// readRuns reads how many of the n rows have which Seq.
func readRuns(arrays []*column.Array, n int, tail *codec.Reader) (runs []exec.Run, err error) {
	lo := 0
	for len(tail.B) > 0 {
		rows, seq := tail.Count(n-lo), tail.Uvarint()
		if tail.Err != nil {
			return nil, cluster.ErrGarbled
		}
		runs = append(runs, exec.WindowRun(seq, arrays, lo, rows))
		lo += rows
	}
	if lo != n {
		return nil, cluster.ErrGarbled
	}
	return runs, nil
}

// close returns an error unless the end has been read.
func (r *batchReader) close() error {
	if !r.ended {
		return fmt.Errorf("%w: it is cut short", cluster.ErrGarbled)
	}
	return nil
}
