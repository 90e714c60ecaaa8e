package window

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/task"
)

// Frames may reach beyond a section of a large partition. Then a first pass aggregates the rows of
// each section, and prefix sums of these totals give each section what lies before and after it.

// total is the aggregate of some rows.
type total struct {
	count int32 // the rows that count; for DENSE_RANK, the groups of peers that begin among them
	value any   // nil if count is 0, or says all
}

// carry is what a call needs of the other sections of a partition.
type carry struct {
	before, after total              // the first pass sets them to the section's head and tail
	plus          func(a, b any) any // combines values
}

// carries reports whether c can be computed from the totals of the rows beyond a section.
func carries(c *plan.WindowCall) bool {
	if c.Distinct || len(c.OrderBy) > 0 || c.Frame.Exclude != plan.NoOthers {
		return false
	}
	switch f := c.Func; f {
	case aggregate.Count, aggregate.Avg, aggregate.WideSum, aggregate.BoolAnd, aggregate.BoolOr:
		return true
	case aggregate.Min, aggregate.Max, aggregate.ArgMin, aggregate.ArgMax:
		return f.Picks()
	default:
		return f.IsSum() || f.OfMoments()
	}
}

// looksBeyond reports whether c needs the rows before the entries of s, and those after them.
func (s *section) looksBeyond(c *plan.WindowCall) (before, after bool) {
	if !carries(c) {
		return c.Func == aggregate.DenseRank, false
	}
	f, inGroup := c.Frame, c.Frame.Unit == plan.ByPeers && s.group != span{}
	return f.From.Offset == -plan.Unbounded || inGroup && s.group.lo < s.skipped,
		f.To.Offset == plan.Unbounded || inGroup && s.group.hi > s.skipped+s.own.hi
}

// setCarries gives each of the sections of some partitions what its calls need of the others.
func (w *Window) setCarries(ctx context.Context, partitions [][]section, workers []run) error {
	var needed []*section
	for _, sections := range partitions {
		for i := range sections {
			s := &sections[i]
			if slices.ContainsFunc(s.calls, func(k int) bool { return s.isNeeded(&w.node.Calls[k]) }) {
				s.carries, needed = make([]carry, len(w.node.Calls)), append(needed, s)
			}
		}
	}
	err := task.ForEach(ctx, w.threads, len(needed), func(ctx context.Context, worker, i int) error {
		return workers[worker].compute(ctx, w, *needed[i], true)
	})
	for _, sections := range partitions {
		for _, k := range sections[0].calls {
			var before, after total
			for i := 0; i < len(sections) && err == nil; i++ {
				before = sections[i].pass(&w.node.Calls[k], k, before, true)
				after = sections[len(sections)-1-i].pass(&w.node.Calls[k], k, after, false)
			}
		}
	}
	return err
}

// isNeeded reports whether s takes part in the prefix sums of c.
func (s *section) isNeeded(c *plan.WindowCall) bool {
	before, after := s.looksBeyond(c)
	return before || after
}

// pass gives s the total so far of call k, in one direction. It returns that for the next section.
func (s *section) pass(c *plan.WindowCall, k int, soFar total, forward bool) total {
	if !s.isNeeded(c) {
		return total{}
	}
	before, after := s.looksBeyond(c)
	to, takes := &s.carries[k].after, after
	if forward {
		to, takes = &s.carries[k].before, before
	}
	if !takes {
		soFar = total{}
	}
	own := *to
	*to = soFar
	next := total{soFar.count + own.count, own.value}
	switch {
	case own.value == nil:
		next.value = soFar.value
	case soFar.value == nil:
	case forward:
		next.value = s.carries[k].plus(soFar.value, own.value)
	default:
		next.value = s.carries[k].plus(own.value, soFar.value)
	}
	return next
}

// sumUp is the first pass of a call. It sets the totals of the section. value may be nil.
func (r *run) sumUp(counts counter, value func(span) any, plus func(a, b any) any) {
	totalOf := func(s span) total {
		t := total{count: counts.in([]span{s})}
		if t.count > 0 && value != nil {
			t.value = value(s)
		}
		return t
	}
	*r.carry = carry{before: totalOf(r.head), plus: plus}
	r.carry.after = r.carry.before
	if r.tail != r.head {
		r.carry.after = totalOf(r.tail)
	}
}

// carried returns the number of the rows beyond the section that count for each frame.
func (r *run) carried() int32 { return r.carry.before.count + r.carry.after.count }
