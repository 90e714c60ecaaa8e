package exec

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/contract"
)

const readBuffers = "the buffers of a scan" // the label in out-of-memory errors

// workersFor returns the number of workers that run n.
func workersFor(n plan.Node, threads int, m *Memory) int {
	if m == nil {
		return threads
	}
	return schedule.Workers(threads, m.limit, sourceBytes(n, m.limit))
}

// sourceBytes returns the most memory that a worker takes to read one of the sources of n.
func sourceBytes(n plan.Node, budget int64) (bytes int64) {
	switch n := n.(type) {
	case *plan.Scan:
		if t, ok := n.Table.(contract.BufferedTable); ok {
			return t.WorkerBytes(n.Cols, budget)
		}
	case *plan.Read:
		if t, ok := n.File.(contract.BufferedTable); ok {
			return t.WorkerBytes(n.Sample.Cols, budget)
		}
	}
	for _, in := range n.Inputs() {
		bytes = max(bytes, sourceBytes(in, budget))
	}
	return bytes
}

// reserveReaders reserves the buffers of up to most workers that read the source n. It returns how
// many fit, and the bytes that the caller must release. One worker reads even if it does not fit.
func (q *query) reserveReaders(n plan.Node, most int) (workers int, taken int64) {
	m := q.opt.Memory
	if m == nil {
		return most, 0
	}
	each := min(sourceBytes(n, m.limit), m.limit/2)
	if each == 0 {
		return most, 0
	}
	for workers = most; workers > 0; workers /= 2 {
		if taken = each * int64(workers); m.Grow(taken, readBuffers) == nil {
			return workers, taken
		}
	}
	return 1, 0
}

// limitedSource is a source that has buffers for only some workers.
type limitedSource interface{ mostWorkers() int }

type readersKey struct{}

// Readers returns how many goroutines of a plan.Streamer may read at the same time, if ctx is that
// of its Stream. The query has reserved contract.BufferedTable.WorkerBytes for each. For any other
// context it returns otherwise.
func Readers(ctx context.Context, otherwise int) int {
	if n, ok := ctx.Value(readersKey{}).(int); ok {
		return n
	}
	return otherwise
}
