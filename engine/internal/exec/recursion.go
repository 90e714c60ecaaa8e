package exec

import (
	"context"
	"maps"

	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/task"
)

const recursive = "WITH RECURSIVE" // in out-of-memory errors

// recursion runs the rounds (iterations) of a recursive CTE. It passes on the rows of each before
// the next, so a LIMIT ends it.
func (q *query) recursion(n *plan.Recursion, s sink) error {
	if q.rounds == nil {
		q.rounds, q.builds = map[*plan.Working]*round{}, map[*plan.Join]*join.Join{}
		defer func() {
			for _, j := range q.builds {
				j.Release()
			}
			q.rounds, q.builds = nil, nil
		}()
	}
	var g task.Group // a user-defined function may end its goroutine
	g.Go(func() error { return q.repeat(n, s) })
	return g.Wait()
}

func (q *query) repeat(n *plan.Recursion, s sink) error {
	memory := q.memory(n).child()
	defer memory.close()
	defer func(outer *round) { q.rounds[n.Working] = outer }(q.rounds[n.Working])
	seen, runtimeFilters := key.NewSet(n.Distinct, memory, recursive), q.runtimeFilters
	u, last := &seqSink{down: s, workers: make([]sinkWorker, q.threads)}, &round{}
	for i, in := 0, n.First; ; i, in = i+1, n.Next {
		if i > plan.MaxRounds {
			return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "the recursive query %s has not ended after %d rounds: end it with a condition, or use UNION without ALL if its rows repeat", n.Working.Name, plan.MaxRounds)
		}
		next := &round{memory: memory, seen: seen}
		q.runtimeFilters = maps.Clone(runtimeFilters) // the runtime filters of a round are of no use in the next
		if err := q.feed(in, q.observe(in, n, newOrdered(q, -1, 0, eachSink(next.add)))); err != nil {
			return err
		}
		memory.Shrink(last.bytes)
		last, q.rounds[n.Working] = next, next
		c := &countSink{sink: u}
		if err := q.run(n, next, c); err != nil {
			return err
		}
		u.base += c.morsels.Load()
		if c.stopped.Load() || next.batches == nil {
			return s.finish(q.ctx)
		}
	}
}

// round has the rows of one round of a recursion.
type round struct {
	memory  *Memory
	seen    *key.Set // nil for UNION ALL
	batches []*vector.Batch
	bytes   int64
}

// add retains the new rows of b. The batches come one at a time, in their order.
func (r *round) add(_ int, b *vector.Batch) error {
	if r.seen != nil {
		rows, err := r.seen.Add(b)
		if err != nil {
			return err
		}
		b.Select(rows)
	}
	if b.Len() == 0 {
		return nil
	}
	if n := len(r.batches) - 1; n >= 0 && r.batches[n].Len()+b.Len() <= vector.Size/2 { // else they get smaller in each round
		r.batches[n] = vector.Concat(r.batches[n], b)
	} else {
		r.batches = append(r.batches, b.Detach())
	}
	r.bytes += b.Bytes()
	return r.memory.Grow(b.Bytes(), recursive)
}

func (r *round) morsels() int { return len(r.batches) }

func (r *round) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	cols := make([]*vector.Vec, r.batches[m].Width())
	for i := range cols {
		cols[i] = r.batches[m].Col(i)
	}
	var b vector.Batch // which the sink may change
	b.SetCols(r.batches[m].Len(), cols)
	return push(&b)
}
