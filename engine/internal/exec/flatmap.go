package exec

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// flatSink computes the rows of a plan.FlatMap.
type flatSink struct {
	q    *query
	node *plan.FlatMap
	down sink
	kept keptWorkers
}

func (q *query) flatMap(n *plan.FlatMap, s sink) error {
	f := streamingSink(q, n, func(kept keptWorkers) *flatSink { return &flatSink{node: n, kept: kept} })
	f.q, f.down = q, s
	return q.feed(n.Input, q.observe(n.Input, n, f))
}

func (f *flatSink) worker(w int) (sinkWorker, error) { return f.kept.connected(w, f.down, f.newWorker) }

func (f *flatSink) newWorker() streamingWorker {
	if n := f.node; n.Func != nil {
		return &flatWorker{run: n.Func.New(sqltype.Schema{Columns: n.Input.Fields(), Kinds: n.Kinds})}
	}
	return newUnnestWorker(f)
}

func (f *flatSink) finish(ctx context.Context) error { return f.down.finish(ctx) }

// flatOutput passes the rows of a FlatMap on. Columns of the input are repeated only where they are
// used.
type flatOutput struct {
	sinkWorker // downstream
	added, out vector.Batch
}

func (o *flatOutput) connect(down sinkWorker) { o.sinkWorker = down }

// emit passes on some rows of b, each next to a row of o.added.
func (o *flatOutput) emit(b *vector.Batch, rows []int32) error {
	o.out.Join(b, rows, &o.added, nil)
	o.out.Seq, o.out.Stop, o.out.Place = b.Seq, b.Stop, b.Place
	if err := o.sinkWorker.push(&o.out); err != nil || b.Stop == nil {
		return err
	}
	return b.Stop()
}

// flatWorker calls the function of a FlatMap.
type flatWorker struct {
	flatOutput
	run function.FlatRun
}

func (f *flatWorker) push(b *vector.Batch) error {
	return f.run(b, func(rows []int32, values *vector.Vec) error {
		f.added.SetCols(len(rows), []*vector.Vec{values})
		return f.emit(b, rows)
	})
}
