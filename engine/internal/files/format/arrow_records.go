package format

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"sync"
	"weak"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/engine/internal/files/buffers"
)

// arrowRecord is a record that is read once.
type arrowRecord struct {
	read  sync.Once
	batch arrow.RecordBatch
	err   error
}

// withRecord calls use with a record, of which it must keep no memory. Goroutines that read it at
// about the same time share it.
func (r *arrowReader) withRecord(ctx context.Context, i int, use func(arrow.RecordBatch)) error {
	size := r.sizeOf(i)
	if size <= r.limits.Large() {
		record := r.record(i)
		if record.err == nil {
			use(record.batch)
		}
		return record.err
	}
	key := buffers.Key{File: r, Offset: r.records[i].at}
	m, err := r.limits.Map(ctx, key, size, func(free []byte) (any, error) { return r.load(i, &arena{free}) })
	if err != nil {
		return err
	}
	defer m.Release()
	use(m.Value.(arrow.RecordBatch))
	return nil
}

// sizeOf returns the memory that it takes to load a record, with its dictionaries.
func (r *arrowReader) sizeOf(i int) int64 {
	m := r.records[i]
	size := m.loaded
	for _, d := range r.dicts[:m.dicts] {
		size += d.loaded
	}
	return size
}

// record returns a record on the heap, where it stays until the next garbage collection.
func (r *arrowReader) record(i int) *arrowRecord {
	r.mu.Lock()
	record := r.recent[i].Value()
	if record == nil {
		record = &arrowRecord{}
		r.recent[i] = weak.Make(record)
	}
	r.mu.Unlock()
	record.read.Do(func() { record.batch, record.err = r.load(i, memory.DefaultAllocator) })
	return record
}

// load reads a record as a stream of its own.
func (r *arrowReader) load(i int, into memory.Allocator) (batch arrow.RecordBatch, err error) {
	m := r.records[i]
	parts := []io.Reader{bytes.NewReader(r.head)}
	for _, d := range append(r.dicts[:m.dicts:m.dicts], m) {
		parts = append(parts, io.NewSectionReader(r.source, d.at, d.size))
	}
	err = recovering(func() error {
		s, err := ipc.NewReader(io.MultiReader(parts...), r.memory(into), ipc.WithBodySizeLimit(r.source.Size()))
		if err != nil {
			return fmt.Errorf("%w: %w", errArrow, err)
		}
		defer s.Release()
		if !s.Next() {
			return fmt.Errorf("%w: record %d: %w", errArrow, i, s.Err())
		}
		batch = s.RecordBatch()
		batch.Retain()
		return nil
	})
	return batch, err
}

// arrowAlignment is that of the buffers of Arrow.
const arrowAlignment = 64

// arena allocates from some zero bytes while they last, and then from the heap.
type arena struct{ free []byte }

func (a *arena) Allocate(size int) []byte {
	room := (size + arrowAlignment - 1) &^ (arrowAlignment - 1)
	if room > len(a.free) {
		return memory.DefaultAllocator.Allocate(size)
	}
	b := a.free[:size:size]
	a.free = a.free[room:]
	return b
}

func (a *arena) Reallocate(size int, old []byte) []byte {
	b := a.Allocate(size)
	copy(b, old)
	return b
}

func (a *arena) Free([]byte) {}
