package exec

import (
	"context"
	"errors"
	"math"
	"sync"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// The memory that each worker of a plan needs to work efficiently, beside that of its source.
const (
	valueBytes    = 16              // a value of a vector
	efficientRows = vector.Size / 8 // the rows of its vectors
	rangeText     = 1 << 20         // the strings of a batch, or a range of a chunk
	// spillBytes is the buffer of a spool.Writer, with a block for each partition.
	spillBytes = minPartitions * blockSize
	// groupBytes is the hash table of a worker, and its first blocks of records.
	groupBytes = 2 << 20
)

// fewWorkers is the number of workers for which operators make do with smaller buffers.
const fewWorkers = 2

// Workers that take less than 1/crowdedDivisor of the budget are not why a query lacks memory.
const crowdedDivisor = 16

// The batches that the workers of an operator copy take 1/batchDivisor of the budget together.
const batchDivisor = 16

const readBuffers = "the buffers of a scan" // the label in out-of-memory errors

// chooseWorkers sets the number of workers that run n.
func (q *query) chooseWorkers(n plan.Node) {
	m, threads := q.opt.Memory, q.given.ThreadCount()
	if m == nil {
		return
	}
	source := sourceBytes(n, m.limit)
	each := source + int64(plan.Size(n))*valueBytes*efficientRows + rangeText + operatorBytes(n)
	least := schedule.Workers(min(threads, fewWorkers), m.limit, source)
	q.threads = max(schedule.Workers(threads, m.limit, each), least)
	q.crowded = q.threads > fewWorkers && int64(q.threads)*each > m.limit/crowdedDivisor
}

// operatorBytes returns the most memory that a worker takes for one of the operators of n. Those
// that spill at the same time share it: see newSpiller.
func operatorBytes(n plan.Node) (bytes int64) {
	switch n := n.(type) {
	case *plan.Aggregate:
		if len(n.Keys) > 0 || optimize.CanSplitAggregate(n) {
			bytes = groupBytes + spillBytes
		}
	case *plan.Partial:
		return operatorBytes(n.Aggregate)
	case *plan.Merge:
		bytes = groupBytes
	case *plan.Join, *plan.Sort, *plan.Top, *plan.Window:
		bytes = spillBytes
	}
	for _, in := range n.Inputs() {
		bytes = max(bytes, operatorBytes(in))
	}
	return bytes
}

// retryWithFewWorkers reports whether q, which has failed with err before it had a result, should
// run n again, and changes o for that. An operator that cannot spill may need just the memory that
// further workers have taken.
func (q *query) retryWithFewWorkers(n plan.Node, o *Options, err error) bool {
	refusal, ok := errors.AsType[*ErrMemory](err)
	if !ok || refusal.Disk != "" || !q.crowded {
		return false
	}
	if hasRunStages := o.Inputs == nil && q.opt.Inputs != nil; hasRunStages || plan.AnySideEffects(n) {
		return false
	}
	o.Threads = fewWorkers
	return true
}

// BatchBytes returns the most strings and nested values that each of some workers may make or copy
// for one batch. m may be nil.
func (m *Memory) BatchBytes(workers int) int64 {
	if m == nil {
		return math.MaxInt64
	}
	all := m.limit / batchDivisor
	return max(all/int64(workers), min(all, rangeText))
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

// cautiousSource is a source whose morsels may cost much, although the first may be all that is needed.
type cautiousSource interface {
	// startsAlone reports whether the other workers should wait until one has read the first morsel.
	startsAlone() bool
}

// newStartGate returns a function with which the other workers wait for the first, and one that it
// calls after each morsel. wait returns false if ctx has ended.
func newStartGate(src source) (wait func(context.Context) bool, done func()) {
	if cautious, ok := plainSource(src).(cautiousSource); !ok || !cautious.startsAlone() {
		return func(context.Context) bool { return true }, func() {}
	}
	gate := make(chan struct{})
	return func(ctx context.Context) bool {
		select {
		case <-gate:
			return true
		case <-ctx.Done():
			return false
		}
	}, sync.OnceFunc(func() { close(gate) })
}

type readersKey struct{}

// readers is what the Stream of a plan.Streamer knows of its query.
type readers struct {
	workers int
	mayStop bool
}

// MayStop reports whether ctx is that of a Stream of which only the first rows may be needed.
func MayStop(ctx context.Context) bool {
	r, _ := ctx.Value(readersKey{}).(readers)
	return r.mayStop
}

// Readers returns how many goroutines of a plan.Streamer may read at the same time, if ctx is that
// of its Stream. The query has reserved contract.BufferedTable.WorkerBytes for each. For any other
// context it returns otherwise.
func Readers(ctx context.Context, otherwise int) int {
	if r, ok := ctx.Value(readersKey{}).(readers); ok {
		return r.workers
	}
	return otherwise
}
