package exec

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/contract"
	"github.com/eau2db/eau2/internal/task"
)

// A table in a directory unpacks whole arrays, and caches them. Its chunks may have been made with
// much more memory than the query has. So a scan asks the budget first, and reads a chunk that does
// not fit in ranges of rows.

const (
	chunkDivisor = 8                        // 1/8 of the budget is for the chunks that a scan has unpacked at one time
	chunkWorkers = 4                        // that share a chunk, with a morsel each
	smallChunk   = 1 << 20                  // bytes that are not worth reserving
	blockBytes   = 8 << 10                  // of the numbers in a column that are unpacked together anyway
	unpackedRows = "the columns of a chunk" // in out-of-memory errors
)

// unpackedSize returns the memory for some columns of the table of n in one chunk.
func unpackedSize(n *plan.Scan, chunk int, cols ...int) (size int64) {
	if t, ok := n.Table.(contract.RangeTable); ok {
		for _, col := range cols {
			size += t.UnpackedSize(chunk, col)
		}
	}
	return size
}

// fitsChunk reports whether this number of workers may unpack whole chunks of this size.
func (m *Memory) fitsChunk(size int64, workers int) bool {
	return m == nil || size <= smallChunk || size <= m.limit/chunkDivisor/int64((workers+chunkWorkers-1)/chunkWorkers)
}

// FitsUnpacked reports whether the statement of ctx may unpack size bytes at once, outside of its
// workers.
func FitsUnpacked(ctx context.Context, size int64) bool {
	return size <= smallChunk || MemoryOf(ctx, nil).fitsChunk(size, 1)
}

// fitsStatement is FitsUnpacked for some columns of the table of n in one chunk.
func fitsStatement(ctx context.Context, n *plan.Scan, chunk int, cols ...int) bool {
	return FitsUnpacked(ctx, unpackedSize(n, chunk, cols...))
}

// reserveChunk takes the share of one of the workers in a chunk, unless it must be read in ranges.
// sharers is the number of those that have the same chunk.
func (m *Memory) reserveChunk(size int64, workers, sharers int) (taken int64, ok bool) {
	if size <= smallChunk {
		return 0, true
	}
	taken = size / int64(min(workers, sharers))
	if !m.fitsChunk(size, workers*chunkWorkers/sharers) || m.Grow(taken, unpackedRows) != nil {
		return 0, false
	}
	return taken, true
}

// rangeScan reads a morsel in ranges.
type rangeScan struct {
	ctx    context.Context
	node   *plan.Scan
	all    []int // the indexes of its columns
	worker *scanWorker
	reader contract.RangeReader
	lo, n  int // the current range
}

// readRanges is scan.read for a chunk that does not fit in memory. Columns that the filter does not
// need are unpacked only for ranges in which a row passes it.
func (s *scan) readRanges(ctx context.Context, sw *scanWorker, p scanMorsel) error {
	memory := s.memory.limit / chunkDivisor / int64(len(s.workers))
	for memory > smallChunk && s.memory.Grow(memory, unpackedRows) != nil {
		memory /= 2
	}
	if memory > smallChunk {
		defer s.memory.Shrink(memory)
	}
	r := &rangeScan{ctx: ctx, node: s.node, all: s.all, worker: sw, lo: p.lo, n: vector.Size}
	r.reader = s.node.Table.(contract.RangeTable).OpenRanges(p.chunk, p.lo+p.n, memory/4*3)
	defer r.reader.Close()
	sw.chunk, sw.ranges = -1, r
	defer func() { sw.ranges = nil; clear(sw.arrays) }()
	first := s.all
	if s.filter != nil {
		first = s.filter.cols
	}
	for end := p.lo + p.n; r.lo < end; r.lo += r.n {
		if err := r.fit(min(2*r.n, vector.Size, end-r.lo), max(memory/4, smallChunk)+blockBytes*int64(len(s.node.Cols))); err != nil {
			return err
		}
		clear(sw.arrays)
		if s.rowIDs {
			sw.arrays[len(s.all)] = rowIDs(nil, p.chunk, r.lo, r.n, nil)
		}
		if err := r.load(first); err != nil {
			return err
		}
		if err := s.pushRows(ctx, sw, p, 0, r.n, r.lo); err != nil {
			return err
		}
	}
	return nil
}

// fit gives the next range n rows, or fewer if they would take more than memory.
func (r *rangeScan) fit(n int, memory int64) error {
	for r.n = n; r.n > 1; r.n /= 2 {
		size := int64(0)
		for _, col := range r.node.Cols {
			more, err := r.reader.Size(r.ctx, col, r.lo, r.n)
			if err != nil {
				return err
			}
			size += more
		}
		if size <= memory {
			break
		}
	}
	return r.ctx.Err()
}

// load unpacks those of some columns that the worker does not have.
func (r *rangeScan) load(cols []int) (err error) {
	for _, i := range cols {
		if arrays := r.worker.arrays; arrays[i] == nil && err == nil {
			arrays[i], err = readRange(r.ctx, r.node, r.reader, i, r.lo, r.n)
		}
	}
	return err
}

// readRange returns n rows from lo on of column i of a scan.
func readRange(ctx context.Context, s *plan.Scan, r contract.RangeReader, i, lo, n int) (*column.Array, error) {
	a, err := r.Column(task.WithChildren(ctx), s.Cols[i], lo, n)
	if err != nil {
		return nil, err
	}
	return s.Viewed(i, a)
}
