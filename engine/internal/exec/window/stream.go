package window

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Streams reports whether Stream can compute n: no call keeps the values of a frame, or jumps
// around in a partition.
func Streams(n *plan.Window) bool {
	return !slices.ContainsFunc(n.Calls, func(c plan.WindowCall) bool {
		if picks(&c) && len(c.Args) == 2 {
			if _, fixed := c.Args[1].(*plan.Const); !fixed {
				return true
			}
		}
		f := c.Func
		return c.Distinct || len(c.OrderBy) > 0 || f.Grows || f.User || f.Joins || f == aggregate.ApproxCountDistinct
	})
}

// extent is a span of rows on disk.
type extent struct{ lo, hi int64 }

// stream is a window that goes through its sorted rows on disk, one by one.
type stream struct {
	ctx    context.Context
	node   *plan.Window
	order  []plan.Expr
	rows   *spool.Spool
	memory column.Budget
	blocks map[int64]*block // loaded blocks, keyed by their ends
	err    error

	row              cursor // positioned at row i
	i                int64
	partition, peers extent // the partition and the peer group of row i
	group            int64  // the number of the peer group in its partition, from 0
}

// call sets value k of out to the result of a call for the current row of a stream.
type call func(out *vector.Vec, k int) error

// Stream passes on the rows of the first partition of a spool with the results of n. They must be
// sorted by its window partitions and its order, and its expressions must be columns or constants.
// Stream keeps a few blocks in memory, however large a window partition is. The caller must release
// what it has reserved.
func Stream(ctx context.Context, n *plan.Window, rows *spool.Spool, memory column.Budget, push func(*vector.Batch) error) error {
	s := &stream{ctx: ctx, node: n, order: plan.Exprs(&plan.Sort{Keys: n.Order}), rows: rows, memory: memory, blocks: map[int64]*block{}}
	s.row.s = s
	partitions, peers, total := s.row, s.row, rows.Rows()[0]
	calls := make([]call, len(n.Calls))
	for i := range calls {
		calls[i] = s.newCall(&n.Calls[i])
	}
	for s.i < total && s.row.move(s.i) {
		b := s.row.in.batches[(s.i-s.row.in.lo)/vector.Size]
		cols := make([]*vector.Vec, b.Width())
		for i := range cols {
			cols[i] = b.Col(i).Clone()
		}
		for _, c := range n.Calls {
			cols = append(cols, vector.Make(c.T, b.Len()))
		}
		for k := range b.Len() {
			if s.i == s.partition.hi {
				s.partition, s.group = extent{s.i, partitions.endOf(n.Partition, s.i, total)}, -1
			}
			if s.i == s.peers.hi {
				s.peers, s.group = extent{s.i, peers.endOf(s.order, s.i, s.partition.hi)}, s.group+1
			}
			for i, c := range calls {
				if err := c(cols[b.Width()+i], k); err != nil || s.err != nil {
					return cmp.Or(s.err, n.Calls[i].Label.Wrap(fmt.Errorf("%s: %w", n.Calls[i].Agg, err)))
				}
			}
			s.i++
		}
		s.fail(push(vector.NewBatch(b.Len(), cols)))
	}
	return s.err
}

// fail notes the first error. It reports whether there is one.
func (s *stream) fail(err error) bool {
	s.err = cmp.Or(s.err, err)
	return s.err != nil
}

func (s *stream) newCall(c *plan.WindowCall) call {
	switch {
	case picks(c):
		return s.pick(c)
	case !c.Func.WindowOnly():
		return s.aggregate(c)
	}
	return func(out *vector.Vec, k int) (err error) {
		first, n := s.partition.lo, s.partition.hi-s.partition.lo
		switch c.Func {
		case aggregate.RowNumber:
			out.Int[k] = s.i - first + 1
		case aggregate.Rank:
			out.Int[k] = s.peers.lo - first + 1
		case aggregate.DenseRank:
			out.Int[k] = s.group + 1
		case aggregate.PercentRank:
			out.Float[k] = float64(s.peers.lo-first) / float64(max(n-1, 1))
		case aggregate.CumeDist:
			out.Float[k] = float64(s.peers.hi-first) / float64(n)
		case aggregate.Ntile:
			if tiles := s.row.value(c.Args[0], s.i); !tiles.Valid {
				out.SetNull(k)
			} else if tiles.Int < 1 {
				return errTiles(tiles.Int)
			} else {
				out.Int[k] = tileOf(s.i-first, n, tiles.Int)
			}
		}
		return nil
	}
}

// frames returns a function that finds the frame of the current row, as run.pieces does.
func (s *stream) frames(f plan.Frame) func() []extent {
	unused := cursor{s: s}
	from := edge{Bound: f.From, unit: f.Unit, ahead: unused, behind: unused}
	to := edge{Bound: f.To, unit: f.Unit, after: 1, ahead: unused, behind: unused}
	var frame [3]extent
	return func() []extent {
		lo, without := from.find(), s.peers
		hi := max(lo, to.find())
		switch f.Exclude {
		case plan.NoOthers:
			frame[0] = extent{lo, hi}
			return frame[:1]
		case plan.ExcludeRow:
			without = extent{s.i, s.i + 1}
		}
		frame = [...]extent{{lo, min(max(without.lo, lo), hi)}, {s.i, s.i}, {min(max(without.hi, lo), hi), hi}}
		if f.Exclude == plan.ExcludeTies && lo <= s.i && s.i < hi {
			frame[1].hi++
		}
		return frame[:]
	}
}

// pick returns the call of LAG, FIRST_VALUE and the like.
func (s *stream) pick(c *plan.WindowCall) call {
	unused := countingCursor{cursor: cursor{s: s}, only: c.Only}
	var pieces [3]struct{ lo, hi, value countingCursor }
	for i := range pieces {
		pieces[i].lo, pieces[i].hi, pieces[i].value = unused, unused, unused
	}
	n, frames := column.IntValue(1), s.frames(c.Frame) // the row of the frame; negative from its end
	if len(c.Args) == 2 {
		n = c.Args[1].(*plan.Const).Value
		n.Int = min(max(n.Int, -plan.Unbounded), plan.Unbounded)
	}
	if c.Func == aggregate.Lag || c.Func == aggregate.LastValue {
		n.Int = -n.Int
	}
	switch {
	case !n.Valid || c.Func == aggregate.NthValue && n.Int < 1:
		frames = func() []extent { return nil }
	case c.Func.Framed():
	case n.Int > 0:
		frames = s.frames(plan.Frame{Unit: plan.ByRows, From: plan.Bound{Offset: 1}, To: plan.Bound{Offset: plan.Unbounded}})
	case n.Int < 0:
		frames = s.frames(plan.Frame{Unit: plan.ByRows, From: plan.DefaultFrame.From, To: plan.Bound{Offset: -1}})
	default:
		return func(out *vector.Vec, k int) error { out.Set(k, s.row.value(c.Args[0], s.i)); return nil }
	}
	return func(out *vector.Vec, k int) error {
		var before, has [3]int64
		for i, e := range frames() {
			before[i] = pieces[i].lo.before(e.lo)
			has[i] = pieces[i].hi.before(e.hi) - before[i]
		}
		at, x := n.Int-1, column.Null(c.T)
		if n.Int < 0 {
			at = has[0] + has[1] + has[2] + n.Int
		}
		for i := 0; i < len(has) && at >= 0; i, at = i+1, at-has[i] {
			t := &pieces[i].value
			if at < has[i] {
				x = t.value(c.Args[0], t.nth(before[i]+at))
			}
		}
		out.Set(k, x)
		return nil
	}
}

// aggregate returns the call of an aggregate whose states are small.
func (s *stream) aggregate(c *plan.WindowCall) call {
	var args []*vector.Vec
	for _, e := range c.Args {
		args = append(args, vector.Make(e.Type(), 1))
	}
	position := vector.Make(column.Int, 1)
	if c.Func.Ordered {
		args = append(args, position)
	}
	fresh := func() aggregate.State { return c.Func.NewState(c.Param, c.Separator) }
	add := func(to aggregate.State, rows *cursor, i int64) aggregate.State {
		for k, e := range c.Args {
			x := rows.value(e, i)
			if !x.Valid {
				return to
			}
			x.Str = strings.Clone(x.Str) // the state must not keep the block alive
			args[k].Set(0, x)
		}
		position.Int[0] = i
		if to == nil {
			to = fresh()
		}
		s.fail(to.Add(args, 0))
		return to
	}
	unused := queue{add: add, plus: merger(fresh), in: cursor{s: s}, out: cursor{s: s}}
	of := plan.SummandsOf(s.node.Input, &c.Agg)
	queues, frames := [...]queue{unused, unused, unused}, s.frames(c.Frame)
	return func(out *vector.Vec, k int) error {
		var all aggregate.State
		for i, e := range frames() {
			all = unused.plus(all, queues[i].slide(e))
		}
		if all != nil {
			return of.Result(all, out, k)
		}
		if !c.Func.Counts {
			out.SetNull(k)
		}
		return nil
	}
}

// queue is a slider over rows on disk. Of the front stack, it keeps the top and every markRows-th
// state, from which it computes the others again.
type queue struct {
	extent
	add          func(to aggregate.State, rows *cursor, i int64) aggregate.State
	plus         func(a, b aggregate.State) aggregate.State
	in, out      cursor
	mid          int64
	back         aggregate.State   // the rows from mid on
	marks, front []aggregate.State // marks[k] has k*markRows rows before mid; front follows the last
}

const markRows = 1 << 10

// slide returns the aggregate of the rows of to, or nil if none counts.
func (q *queue) slide(to extent) aggregate.State {
	s := q.in.s
	switch {
	case to.lo >= q.hi || to.lo < q.lo || to.hi < q.hi:
		q.mid, q.hi, q.back = to.lo, to.lo, nil
	case to.lo > q.mid:
		q.mid, q.back, q.marks, q.front = q.hi, nil, append(q.marks[:0], nil), q.front[:0]
	}
	for q.lo = to.lo; q.hi < to.hi && s.err == nil; q.hi++ {
		q.back = q.add(q.back, &q.in, q.hi)
	}
	if q.lo == q.mid {
		return q.back
	}
	mark, k := int((q.mid-1-q.lo)/markRows), int((q.mid-1-q.lo)%markRows)
	if mark < len(q.marks)-1 {
		q.marks, q.front = q.marks[:mark+1], q.front[:0]
	}
	for len(q.marks) <= mark || len(q.front) <= k {
		if s.err != nil {
			return nil
		}
		if len(q.front) == markRows {
			q.marks, q.front = append(q.marks, q.front[markRows-1]), q.front[:0]
		}
		rest := q.marks[len(q.marks)-1]
		if len(q.front) > 0 {
			rest = q.front[len(q.front)-1]
		}
		i := q.mid - 1 - int64(len(q.marks)-1)*markRows - int64(len(q.front))
		q.front = append(q.front, q.plus(q.add(nil, &q.out, i), rest))
	}
	return q.plus(q.front[k], q.back)
}
