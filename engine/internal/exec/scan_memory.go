package exec

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// The chunks of a directory may have been made with much more memory than a query has. So a scan
// asks the budget first. If a chunk does not fit, its cursor gets a limit, and caches nothing.

const (
	chunkDivisor = 8                        // 1/8 of the budget is for the chunks that a scan has unpacked at one time
	chunkWorkers = 4                        // workers that share a chunk, with a morsel each
	smallChunk   = 1 << 20                  // bytes that are not worth reserving
	blockBytes   = 8 << 10                  // bytes of a column's numbers that are unpacked together anyway
	unpackedRows = "the columns of a chunk" // the label in out-of-memory errors
)

// unpackedSize returns the memory for some columns of the table of n in one chunk, if a cursor
// reads those that are not cached.
func unpackedSize(n *plan.Scan, chunk int, cols ...int) int64 {
	return sumSizes(contract.RangeTable.CursorSize, n, chunk, cols)
}

func sumSizes(size func(contract.RangeTable, int, int) int64, n *plan.Scan, chunk int, cols []int) (sum int64) {
	if t, ok := n.Table.(contract.RangeTable); ok {
		for _, col := range cols {
			sum += size(t, chunk, col)
		}
	}
	return sum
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

// fitsStatement is FitsUnpacked for some columns of a chunk that are read without a cursor.
func fitsStatement(ctx context.Context, n *plan.Scan, chunk int, cols ...int) bool {
	return FitsUnpacked(ctx, sumSizes(contract.RangeTable.UnpackedSize, n, chunk, cols))
}

// reserveChunk takes the share of one of the workers in a chunk, unless it must be read in ranges.
// sharers is the number of those that have the same chunk.
func (m *Memory) reserveChunk(size int64, workers, sharers int) (taken int64, ok bool) {
	if size <= smallChunk {
		return 0, true
	}
	taken = size / int64(min(workers, sharers))
	if !m.fitsChunk(size, workers*chunkWorkers/sharers) || m.TryGrow(taken, unpackedRows) != nil {
		return 0, false
	}
	return taken, true
}

// reserveRanges returns the memory for one of the workers that read chunks in ranges, and how much
// of it was taken from the budget.
func (m *Memory) reserveRanges(workers int) (memory, taken int64) {
	for memory = m.limit / chunkDivisor / int64(workers); memory > smallChunk; memory /= 2 {
		if m.TryGrow(memory, unpackedRows) == nil {
			return memory, memory
		}
	}
	return max(memory, 4), 0
}
