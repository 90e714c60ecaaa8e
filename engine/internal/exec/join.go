package exec

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// join builds from one input of n, probes with the other, and then adds the unmatched or matched
// build rows that are part of the result.
func (q *query) join(n *plan.Join, s sink) error {
	if n.OnlyFilters {
		return q.filterBy(n, s)
	}
	memory := q.budget(n)
	build, _ := join.Sides(n)
	ordered, kept := orderedPrefix(s) > 0, q.loop.operator(n)
	if kept != nil && kept.built {
		kept.join.Rewind()
		kept.join.Interleave = ordered
		return q.probe(n, kept.join, s, true, memory)
	}
	j, stays := join.New(n, q.threads, memory), false
	if x, ok := build.(*plan.Exchange); ok && q.opt.Inputs[x] != nil {
		j.Reserved = q.opt.Inputs[x].InMemory()
	}
	j.IsPartition = q.disk != nil && (q.depth(n) > 0 || q.isPass(n))
	j.Reader = exprsOf(s)
	if kept != nil {
		if kept.join != nil {
			j.Inherit(kept.join)
		}
		stays = kept.varies && !q.loop.operator(build).varies && !q.hasRuntimeFilter(build)
		kept.join, kept.built = j, stays
	}
	if !stays {
		defer j.Release()
	}
	var overflow *divertedRows
	if !ordered {
		overflow = q.newBuildOverflow(n, memory)
		defer overflow.close()
	}
	switch fits, err := q.fill(n, build, buildSink{j, ordered, q.text, memory, overflow}, memory, overflow != nil); {
	case err != nil:
		return err
	case !fits:
		j.Release()
		overflow.close()
		return q.spill(n, s)
	case overflow.hasBegun():
		j.Release()
		return q.joinDiverted(overflow, s)
	}
	j.Interleave = ordered
	return q.probe(n, j, s, stays, memory)
}

// exprsOf returns the expressions by which s reads its rows, or nil if it may read any column.
func exprsOf(s sink) []plan.Expr {
	switch s := s.(type) {
	case *observedSink:
		return exprsOf(s.sink)
	case *projectSink:
		return append([]plan.Expr{}, s.exprs...)
	case *groupBy:
		return exprsOf(*s)
	case groupBy:
		return append([]plan.Expr{}, plan.Exprs(s.Node())...)
	}
	return nil
}

// probe runs the probe side of n through j, and then adds the build rows that are part of the
// result. stays says that j serves other rounds of a recursion, too.
func (q *query) probe(n *plan.Join, j *join.Join, s sink, stays bool, memory *Memory) error {
	build, probe := join.Sides(n)
	nextRows := func() {}
	if n.EmitsBuild() {
		next, done := q.sumLosses()
		defer done()
		nextRows = next
	}
	u := &seqSink{down: s, workers: make([]sinkWorker, q.threads)}
	if !j.NeedsNoProbe() {
		if !stays {
			filters := memory.child()
			defer filters.close()
			q.addRuntimeFilters(j, build, q.rescanned(probe), filters)
			q.addRangeFilters(n, j)
		}
		c := &countSink{sink: q.observe(probe, n, probeSink{j, u, q.loop != nil})}
		if err := q.feed(probe, c); err != nil {
			return err
		}
		if c.stopped.Load() {
			return q.finish(s)
		}
		u.base = c.morsels.Load()
	} else if plan.AnySideEffects(probe) {
		if _, err := q.count(probe); err != nil {
			return err
		}
	}
	nextRows()
	morsels, err := j.Morsels()
	if err != nil {
		return err
	}
	if morsels == 0 && u.workers[0] != nil {
		return q.finish(s)
	}
	if err := q.run(n, unmatchedSource{j, morsels}, u); err != nil {
		return err
	}
	return q.finish(s)
}

// buildSink collects the build side of a join.
type buildSink struct {
	j        *join.Join
	ordered  bool          // the order of the rows of the join is observable
	text     int64         // see Memory.BatchBytes
	memory   *Memory       // may be nil
	overflow *divertedRows // takes all rows if they do not fit in memory; may be nil
}

func (k buildSink) Ordered() bool                    { return k.ordered }
func (k buildSink) worker(w int) (sinkWorker, error) { return buildWorker{k, w}, nil }

func (k buildSink) finish(ctx context.Context) error {
	if !k.overflow.hasBegun() {
		err := k.overflow.beginAfter(k.j.Finish(ctx))
		if err != nil || !k.overflow.hasBegun() {
			return err
		}
	}
	rows := k.j.TakeRows()
	return task.ForEach(ctx, k.overflow.q.threads, len(rows), func(ctx context.Context, w, i int) error {
		b := rows[i]
		rows[i], b.Stop, b.Losses = nil, ctx.Err, nil
		return k.overflow.push(w, b)
	})
}

type buildWorker struct {
	buildSink
	w int
}

func (k buildWorker) push(b *vector.Batch) error { return b.InParts(k.text, k.add) }

func (k buildWorker) add(b *vector.Batch) error {
	if !k.overflow.hasBegun() {
		err := k.j.Build(k.w, b)
		if err == nil {
			return k.overflow.beginAfter(k.overflow.trialRefusal())
		}
		if err := k.overflow.beginAfter(err); err != nil {
			return err
		}
	}
	return k.overflow.push(k.w, b)
}

func (k buildWorker) morselDone(uint64) error { return nil }

// probeSink probes the join with its rows, and passes on the matches.
type probeSink struct {
	j      *join.Join
	down   sink
	recurs bool // as in projectWorker
}

func (p probeSink) worker(w int) (sinkWorker, error) {
	down, err := p.down.worker(w)
	if err != nil {
		return nil, err
	}
	return probeWorker{down, p.j.Prober(w, down.push), p.recurs}, nil
}

func (p probeSink) finish(ctx context.Context) error { return p.down.finish(ctx) }

type probeWorker struct {
	sinkWorker // downstream
	prober     *join.Prober
	recurs     bool
}

func (p probeWorker) push(b *vector.Batch) error { return p.prober.Push(b) }

func (p probeWorker) morselDone(seq uint64) error {
	if !p.recurs {
		p.prober.Forget()
	}
	return p.sinkWorker.morselDone(seq)
}

// unmatchedSource has the build rows that follow the probe phase: see join.Join.Read.
type unmatchedSource struct {
	j *join.Join
	n int
}

func (r unmatchedSource) morsels() int { return r.n }

func (r unmatchedSource) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	return r.j.Read(m, push)
}
