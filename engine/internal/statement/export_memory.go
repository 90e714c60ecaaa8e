package statement

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// exportMemory is the reservation for the buffers of a COPY TO. It grows with the rows, so that the
// query has all memory until it has some, and a small COPY takes little.
type exportMemory struct {
	memory     *exec.Memory // nil in a client
	held, most int64
}

// limitExport gives o the budget of memory, which may be nil, and as many of some threads as fit.
func limitExport(
	ctx context.Context, memory *exec.Memory, f *format.Format, o *format.Options, threads int,
) *exportMemory {
	m := &exportMemory{memory: memory}
	threads = exec.Caps{}.LimitThreads(threads)
	if memory != nil {
		o.Budget = memory.Limit()
		each := f.WorkerBytes(*o)
		threads = schedule.Workers(threads, o.Budget, each)
		m.most = min(int64(threads)*each, o.Budget/4)
	}
	o.Threads = task.NewTeam(ctx, threads)
	return m
}

// LimitWriter fits the buffers and the threads of a writer of r to the budget of its query.
func (r *Result) LimitWriter(f *format.Format, o *format.Options) {
	if r.memory != nil {
		limitExport(context.Background(), r.memory, f, o, 0)
	}
}

// counting returns next, but reserves memory for the batches. If the query leaves none, it goes on
// without: the buffers are only a share of the budget.
func (m *exportMemory) counting(next func() (*vector.Batch, error)) func() (*vector.Batch, error) {
	return func() (*vector.Batch, error) {
		b, err := next()
		if b == nil || m.held == m.most {
			return b, err
		}
		more := min(b.Bytes(), m.most-m.held)
		if m.memory.GrowLeaving(more, m.memory.Limit()/4, "the buffers of COPY") == nil {
			m.held += more
		}
		return b, err
	}
}

func (m *exportMemory) release() { m.memory.Shrink(m.held) }
