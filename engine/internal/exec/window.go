package exec

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/exec/window"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// window passes on the rows of the input of n with the results of its calls. It materializes them
// first, unless the calls can be computed while they pass.
func (q *query) window(n *plan.Window, s sink) error {
	if n.Positions {
		return q.feed(n.Input, q.observe(n.Input, n, positionSink{s, q}))
	}
	if window.Pipelines(n) {
		return q.pipelinedWindow(n, s)
	}
	return q.blocking(n, s, func(m *Memory) (breaker, error) {
		w, columns := window.New(n, q.threads, m)
		keep := eachSink(func(worker int, b *vector.Batch) error {
			return b.InParts(q.text, func(b *vector.Batch) error { return w.Keep(worker, b) })
		})
		return windowed{newProject(columns, q.opt.Memory, keep), w, m}, nil
	})
}

// windowed is the breaker of a plan.Window.
type windowed struct {
	sink
	w      *window.Window
	memory *Memory
}

func (b windowed) finish(ctx context.Context) error { return b.w.Finish(ctx) }
func (b windowed) morsels() int                     { return b.w.Morsels() }
func (b windowed) release()                         { b.w.Release() }

func (b windowed) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	return b.w.Read(m, push)
}
