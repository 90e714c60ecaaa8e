package exec

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// filterSink passes on the rows for which cond is true.
type filterSink struct {
	cond   *eval.Program
	memory *Memory
	down   sink
	kept   keptWorkers

	// If copies is set, its source may lend arrays that down may not borrow, as long as few rows pass.
	copies     bool
	passesMany atomic.Bool
}

func (q *query) filter(n *plan.Filter, s sink) error {
	f := streamingSink(q, n, func(kept keptWorkers) *filterSink {
		return &filterSink{cond: eval.Prepare(n.Cond), memory: q.opt.Memory, kept: kept}
	})
	f.down = s
	if read, ok := n.Input.(*plan.Read); ok {
		return q.read(read, n.Cond, f, q.observe(read, n, f))
	}
	return q.feed(n.Input, q.observe(n.Input, n, f))
}

func (f *filterSink) worker(w int) (sinkWorker, error) {
	return f.kept.connected(w, f.down, f.newWorker)
}

func (f *filterSink) newWorker() streamingWorker {
	fw := &filterWorker{f: f, cond: f.cond.New()}
	fw.room = vector.NewRoom(f.memory, fw.run)
	return fw
}

func (f *filterSink) finish(ctx context.Context) error { return f.down.finish(ctx) }

type filterWorker struct {
	sinkWorker // downstream
	f          *filterSink
	cond       *eval.Evaluator
	room       *vector.Room
}

func (f *filterWorker) connect(down sinkWorker)    { f.sinkWorker = down }
func (f *filterWorker) push(b *vector.Batch) error { return f.room.Run(b) }

func (f *filterWorker) run(b *vector.Batch) error {
	sel, err := f.cond.Filter(b)
	if err != nil || len(sel) == 0 {
		return err
	}
	copies := f.f.copies && b.HasReused()
	if copies && len(sel) > 1+b.Len()/fewRows {
		f.f.passesMany.Store(true)
	}
	b.Select(sel)
	if copies {
		admit := b.Admit
		b = b.Copy()
		b.Admit = admit
	}
	return f.sinkWorker.push(b)
}

// projectSink computes columns.
type projectSink struct {
	exprs    []plan.Expr
	programs []*eval.Program // nil for a plain column
	times    []*timeColumn   // see timeColumns; nil unless the rows are the result of the query
	memory   *Memory
	down     sink
	kept     keptWorkers
}

func (q *query) project(n *plan.Project, s sink) error {
	exprs := n.Exprs
	if q.result == plan.Node(n) && q.opt.HoldArrays {
		exprs = plan.WithLengthDigits(exprs)
	}
	p := streamingSink(q, n, func(kept keptWorkers) *projectSink {
		p := newProject(exprs, q.opt.Memory, nil)
		p.kept = kept
		return p
	})
	p.down = s
	if q.result == plan.Node(n) {
		p.times = timeColumns(n.Exprs)
	}
	return q.feed(n.Input, q.observe(n.Input, n, p))
}

func newProject(exprs []plan.Expr, memory *Memory, down sink) *projectSink {
	p := &projectSink{exprs: exprs, programs: make([]*eval.Program, len(exprs)), memory: memory, down: down}
	for i, e := range exprs {
		if _, plain := e.(*plan.Column); !plain {
			p.programs[i] = eval.Prepare(e)
		}
	}
	return p
}

func (p *projectSink) worker(w int) (sinkWorker, error) {
	return p.kept.connected(w, p.down, p.newWorker)
}

func (p *projectSink) newWorker() streamingWorker {
	width := len(p.exprs)
	pw := &projectWorker{exprs: make([]evaluator, width), from: make([]int, width), cols: make([]*vector.Vec, width)}
	for i, e := range p.exprs {
		if c, ok := e.(*plan.Column); ok {
			pw.from[i] = c.Index
		} else if p.times != nil && p.times[i] != nil {
			pw.exprs[i] = p.times[i].evaluator()
		} else {
			pw.exprs[i] = p.programs[i].New()
		}
	}
	pw.room, pw.recurs = vector.NewRoom(p.memory, pw.run), p.kept != nil
	return pw
}

func (p *projectSink) finish(ctx context.Context) error { return p.down.finish(ctx) }

// evaluator is an eval.Evaluator or a timeEvaluator.
type evaluator interface {
	EvalNested(b *vector.Batch) (*vector.Vec, error)
}

type projectWorker struct {
	sinkWorker             // downstream
	exprs      []evaluator // nil for a plain column
	from       []int       // the index of a plain column
	recurs     bool        // it serves the rounds of a recursion, which are short and never spill
	out        vector.Batch
	cols       []*vector.Vec
	room       *vector.Room
}

func (p *projectWorker) connect(down sinkWorker)    { p.sinkWorker = down }
func (p *projectWorker) push(b *vector.Batch) error { return p.room.Run(b) }

func (p *projectWorker) run(b *vector.Batch) error {
	for i, e := range p.exprs {
		if e == nil {
			continue
		}
		v, err := e.EvalNested(b)
		if err != nil {
			return err
		}
		p.cols[i] = v
	}
	p.out.Project(b, p.cols, p.from)
	return p.sinkWorker.push(&p.out)
}

// morselDone keeps an idle worker from holding on to the build side of a join that has ended.
func (p *projectWorker) morselDone(seq uint64) error {
	if !p.recurs {
		p.out.Forget()
	}
	return p.sinkWorker.morselDone(seq)
}

// countSink counts the morsels, and notes when the downstream sink needs no more rows.
type countSink struct {
	sink
	morsels  atomic.Uint64
	stopped  atomic.Bool
	restarts *restarts // of the input; may be nil
}

func (c *countSink) worker(w int) (sinkWorker, error) {
	down, err := c.sink.worker(w)
	return &countWorker{sinkWorker: down, c: c}, err
}

type countWorker struct {
	sinkWorker // downstream
	c          *countSink
}

func (w *countWorker) push(b *vector.Batch) error {
	if err := w.c.restarts.noteRows(); err != nil {
		return err
	}
	return w.c.note(w.sinkWorker.push(b))
}

func (w *countWorker) morselDone(seq uint64) error {
	if err := w.c.restarts.noteRows(); err != nil {
		return err
	}
	w.c.morsels.Add(1)
	return w.c.note(w.sinkWorker.morselDone(seq))
}

func (c *countSink) note(err error) error {
	if errors.Is(err, errStop) {
		c.stopped.Store(true)
	}
	return err
}

// seqSink renumbers the morsels of an input of a union. The union itself finishes the downstream
// sink.
type seqSink struct {
	down    sink
	base    uint64
	borrows bool         // the strings belong to operators that end before down does
	workers []sinkWorker // cached, since down may be asked only once for each worker
}

func (u *seqSink) worker(w int) (sinkWorker, error) {
	if u.workers[w] == nil {
		down, err := u.down.worker(w)
		if err != nil {
			return nil, err
		}
		u.workers[w] = down
	}
	return &seqWorker{sinkWorker: u.workers[w], u: u}, nil
}

func (u *seqSink) finish(context.Context) error { return nil }

type seqWorker struct {
	sinkWorker // downstream
	u          *seqSink
}

func (s *seqWorker) push(b *vector.Batch) error {
	b.Seq += s.u.base
	if s.u.borrows {
		b.MarkBorrowed()
	}
	return s.sinkWorker.push(b)
}

func (s *seqWorker) morselDone(seq uint64) error { return s.sinkWorker.morselDone(seq + s.u.base) }
