package exec

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// attempts returns how often a plan runs, if its first attempt is f and the next succeed.
func attempts(t *testing.T, o Options, f func(*restarts, *query) error) (count int, err error) {
	var r restarts
	o.Memory = NewMemory(1 << 20)
	err = r.run(t.Context(), &plan.Values{}, o, func(q *query) error {
		count++
		if count > 1 {
			return nil
		}
		return f(&r, q)
	})
	return count, err
}

// One worker may come to a row while another waits for memory.
func TestAPlanEitherPassesARowOrGivesWay(t *testing.T) {
	count, err := attempts(t, Options{}, func(r *restarts, q *query) error {
		_ = r.noteRows()
		_ = r.giveWay(&ErrMemory{}, 1)
		return context.Cause(q.ctx)
	})
	if count != 1 || err != nil {
		t.Errorf("with the row first, %d attempts: %v", count, err)
	}
	count, err = attempts(t, Options{}, func(r *restarts, _ *query) error {
		return errors.Join(r.giveWay(&ErrMemory{}, 1), r.noteRows())
	})
	if count != 2 || err != nil {
		t.Errorf("with the row last, %d attempts: %v", count, err)
	}
}

func TestAPlanEndsWhenTheOneAroundItGivesWay(t *testing.T) {
	count, err := attempts(t, Options{}, func(outer *restarts, q *query) error {
		_ = outer.giveWay(&ErrMemory{}, 1)
		var inner restarts
		runs := 0
		return inner.run(q.ctx, &plan.Values{}, q.given, func(q *query) error {
			runs++
			if runs > 1 {
				t.Error("the inner plan has restarted")
				return nil
			}
			return context.Cause(q.ctx)
		})
	})
	if count != 2 || err != nil {
		t.Errorf("%d attempts: %v", count, err)
	}
}

// consuming stands for nodes that write the rows to a table themselves.
type consuming struct{ Distributor }

func (consuming) Distribute(_ context.Context, n plan.Node, _ Options) (*Distributed, error) {
	return &Distributed{Plan: n, Release: func() {}, IsConsumed: true}, nil
}

func TestAPlanDoesNotRestartAfterOtherNodesHaveWrittenItsRows(t *testing.T) {
	count, _ := attempts(t, Options{Remote: consuming{}}, func(r *restarts, q *query) error {
		if err := q.start(r.n, func(plan.Node) sink { return eachSink(nil) }); err != nil {
			t.Fatal(err)
		}
		return r.giveWay(&ErrMemory{}, 1)
	})
	if count != 1 {
		t.Errorf("%d attempts", count)
	}
}

// failsLate is an operator whose first morsel fails when the workers of later ones wait for it.
type failsLate struct {
	plan.Node
	err error
}

func (n failsLate) feed(q *query, s sink) error { return q.pipeline(n, s) }
func (failsLate) morsels() int                  { return 100 }

func (n failsLate) read(_ context.Context, _, m int, _ func(*vector.Batch) error) error {
	if m > 0 {
		return nil
	}
	synctest.Wait()
	return n.err
}

func TestAnErrorInALaterInputOfAUnionEndsTheWorkersThatWaitForTheirTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fields, rows := randomRows(10, 1)
		scan, failure := scanAll(newTable(fields, rows, 10)), errors.New("a bad value")
		bad := failsLate{&plan.Project{Input: &plan.Sort{Input: scan}}, failure}
		for _, later := range []plan.Node{bad, &plan.Union{Ins: []plan.Node{scan, bad}}} {
			n := &plan.Union{Ins: []plan.Node{scan, later}}
			got, err := collectErr(t.Context(), n, Options{Threads: 2, Memory: NewMemory(64 << 20)})
			if len(got) < len(rows) || !errors.Is(err, failure) {
				t.Errorf("%d rows, %v", len(got), err)
			}
		}
	})
}
