package postgres

import (
	"bytes"
	"context"
	"time"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// block has whole rows, and at least one.
type block struct {
	number, rows int
	data         []byte
}

// blockWriter makes blocks of the messages of a COPY. A server sends one for each row.
//
// If its reader stalls while another query waits for the connection, it spills the remaining
// blocks, since the reader may be waiting for that query.
type blockWriter struct {
	ctx  context.Context // the reader's context
	to   chan<- block
	free <-chan []byte // the data of earlier blocks

	contended <-chan struct{} // see queryFunc
	closed    <-chan struct{} // the statement has ended

	block
	begun   bool
	file    *tempfile.File // nil until it spills
	spilled []spilledBlock
}

type spilledBlock struct {
	number, rows, size int
	offset             int64
}

// stallTime is how long a reader may keep a contended connection waiting for one block.
const stallTime = 250 * time.Millisecond

func (w *blockWriter) Write(message []byte) (int, error) {
	row := message
	if !w.begun {
		if row, w.begun = bytes.CutPrefix(row, []byte(header)); !w.begun {
			return 0, errMalformed
		}
	}
	if len(row) == 0 || string(row) == trailer {
		return len(message), nil
	}
	w.data = append(w.data, row...)
	w.rows++
	if foreign.ChunkIsFull(w.number, w.rows, len(w.data)) {
		return len(message), w.flush()
	}
	return len(message), nil
}

// flush sends or spills the block. If the reader has gone, it drops it: an error would close the
// connection.
func (w *blockWriter) flush() (err error) {
	next := block{number: w.number + 1}
	switch {
	case w.file == nil && w.offer():
		select {
		case next.data = <-w.free:
		default:
		}
	case !receives(w.contended, w.closed):
		return context.Canceled
	case w.ctx.Err() == nil:
		err = w.spill()
		next.data = w.data[:0]
	}
	w.block = next
	return err
}

// offer sends the block, unless the reader has gone or stalls.
func (w *blockWriter) offer() bool {
	var stalled <-chan time.Time
	for contended := w.contended; w.ctx.Err() == nil; contended = nil {
		select {
		case w.to <- w.block:
			return true
		case <-contended:
			stalled = time.After(stallTime)
		case <-stalled:
			return false
		case <-w.ctx.Done():
		}
	}
	return false
}

func (w *blockWriter) spill() (err error) {
	if w.file == nil {
		if w.file, err = tempfile.SpaceOf(w.ctx, "").CreateTemp(); err != nil {
			return err
		}
	}
	offset, err := w.file.Append(w.data)
	w.spilled = append(w.spilled, spilledBlock{w.number, w.rows, len(w.data), offset})
	return err
}

// finish sends the spilled blocks and the last one, after the COPY.
func (w *blockWriter) finish() error {
	last := w.block
	w.contended = nil
	for _, s := range w.spilled {
		w.block = block{s.number, s.rows, make([]byte, s.size)}
		if _, err := w.file.ReadAt(w.data, s.offset); err != nil {
			return err
		}
		if !w.offer() {
			break
		}
	}
	w.block = last
	if w.rows > 0 {
		w.offer()
	}
	return w.ctx.Err()
}

func (w *blockWriter) close() {
	if w.file != nil {
		_ = w.file.Close() // nothing in it is needed any more
	}
}
