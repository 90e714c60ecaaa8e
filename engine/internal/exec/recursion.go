package exec

import (
	"context"
	"maps"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

const recursive = "WITH RECURSIVE" // names the operator in out-of-memory errors

// recursion runs the rounds (iterations) of a recursive CTE. It passes on their rows as it goes, so
// a LIMIT ends it.
func (q *query) recursion(n *plan.Recursion, s sink) error {
	if q.loop == nil {
		q.loop = newLoop(n)
		defer func() {
			q.loop.release()
			q.loop = nil
		}()
	}
	var g task.Group // a user-defined function may end its goroutine
	g.Go(func() error { return q.repeat(n, s) })
	return g.Wait()
}

// iteration is a running recursion.
type iteration struct {
	node    *plan.Recursion
	memory  *Memory
	seen    *key.Set                       // nil for UNION ALL
	filters map[*plan.Scan][]runtimeFilter // the outer query's filters; a round's own do not outlast it

	working  workingTable
	perRound []*workingTable // the plan.RoundTables that each round recomputes

	last, next *round
	rounds     int
	burst      *burst // takes the new rows while it is the source of a pipeline
}

func (q *query) repeat(n *plan.Recursion, s sink) error {
	it := &iteration{node: n, memory: q.memory(n).child(), filters: q.runtimeFilters, last: &round{}, next: &round{}}
	defer it.memory.close()
	it.seen = key.NewSet(n.Distinct, it.memory, recursive)
	if err := it.step(q, n.First); err != nil {
		return err
	}
	it.openTables(q.loop)
	u := &seqSink{down: s, workers: make([]sinkWorker, q.threads)}
	for {
		rows, failed := it.runAhead(q)
		c := &countSink{sink: u}
		if err := q.run(n, rows, c); err != nil {
			return err
		}
		u.base += c.morsels.Load()
		switch {
		case c.stopped.Load() || len(it.last.batches) == 0:
			return s.finish(q.ctx)
		case failed != nil:
			return failed
		}
		if err := it.step(q, n.Next); err != nil {
			return err
		}
	}
}

// openTables lets the operators of a round find the working table and the plan.RoundTables.
func (it *iteration) openTables(l *loop) {
	l.tables[it.node.Working] = &it.working
	for _, t := range it.node.Tables {
		l.tables[t.Working] = &workingTable{compute: func(q *query) (source, error) {
			rows := &round{}
			return rows, it.collect(q, t.Rows, func(_ int, b *vector.Batch) error { return rows.add(b, it.memory) })
		}}
		if plan.ReadsWorking(t.Rows) {
			it.perRound = append(it.perRound, l.tables[t.Working])
		}
	}
}

// collect passes the rows of an input to add, one batch at a time, in their order.
func (it *iteration) collect(q *query, in plan.Node, add eachSink) error {
	return q.feed(in, q.observe(in, it.node, newOrdered(q, -1, 0, add)))
}

// step runs one round.
func (it *iteration) step(q *query, in plan.Node) error {
	if it.rounds > plan.MaxRounds {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"the recursive query %s has not ended after %d rounds: end it with a condition, or use UNION without ALL if its "+
				"rows repeat", it.node.Working.Name, plan.MaxRounds)
	}
	q.runtimeFilters = maps.Clone(it.filters)
	it.working.rows = it.last
	for _, t := range it.perRound {
		if rows, ok := t.rows.(*round); ok {
			it.memory.Shrink(rows.bytes)
		}
		t.rows = nil
	}
	if err := it.collect(q, in, it.add); err != nil {
		return err
	}
	it.advance()
	return nil
}

// advance ends a round.
func (it *iteration) advance() {
	it.memory.Shrink(it.last.bytes)
	clear(it.last.batches)
	*it.last = round{batches: it.last.batches[:0]}
	it.last, it.next = it.next, it.last
	it.rounds++
}

// round has the rows of one round of a recursion.
type round struct {
	batches []*vector.Batch
	bytes   int64
}

// add retains the new rows of b. The batches come one at a time, in their order.
func (it *iteration) add(_ int, b *vector.Batch) error {
	if it.seen != nil {
		rows, err := it.seen.Add(b)
		if err != nil {
			return err
		}
		b.Select(rows)
	}
	if b.Len() == 0 {
		return nil
	}
	if it.burst != nil {
		return it.burst.add(b)
	}
	return it.retain(b)
}

// retain adds the rows of b to the next round.
func (it *iteration) retain(b *vector.Batch) error { return it.next.add(b, it.memory) }

func (r *round) add(b *vector.Batch, memory *Memory) error {
	if n := len(r.batches) - 1; n >= 0 && r.batches[n].Len()+b.Len() <= vector.Size/2 { // else they get smaller in each round
		r.batches[n] = vector.Concat(r.batches[n], b)
	} else {
		r.batches = append(r.batches, b.Detach())
	}
	bytes := b.Bytes()
	r.bytes += bytes
	return memory.Grow(bytes, recursive)
}

func (r *round) morsels() int { return len(r.batches) }

func (r *round) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	cols := make([]*vector.Vec, r.batches[m].Width())
	for i := range cols {
		if r.batches[m].IsNested(i) {
			cols[i] = r.batches[m].Nested(i)
		} else {
			cols[i] = r.batches[m].Col(i)
		}
	}
	var b vector.Batch // a copy, since the sink may change it
	b.SetCols(r.batches[m].Len(), cols)
	return push(&b)
}
