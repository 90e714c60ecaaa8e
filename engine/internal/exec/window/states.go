package window

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

func (r *run) newState() aggregate.State { return r.call.Func.NewState(r.call.Param, r.call.Separator) }

// forStates returns the arguments as aggregate.State.Add wants them.
func (r *run) forStates(args []*vector.Vec) []*vector.Vec {
	for i, v := range args {
		if v.Dict != nil {
			args[i] = &vector.Vec{Type: column.String, Str: v.Strings()}
		}
	}
	if r.call.Func.Ordered {
		positions := vector.Make(column.Int, len(r.entries))
		for i := range positions.Int {
			positions.Int[i] = int64(i)
		}
		args = append(args, positions)
	}
	return args
}

// merge computes an aggregate whose states are small, by merging those of parts of the frames.
func (r *run) merge(args []*vector.Vec, counts counter) {
	args = r.forStates(args)
	add := func(s aggregate.State, i int32) aggregate.State {
		if counts.has(i) && !r.stopped(i) && r.err == nil {
			if s == nil {
				s = r.newState()
			}
			r.fail(s.Add(args, int(i)))
		}
		return s
	}
	slide(r, counts, monoid[aggregate.State]{add, merger(r.newState)}, func(i int, s aggregate.State, _ int32) {
		if r.err == nil {
			r.fail(s.Result(&r.out, i))
		}
	})
}

// merger returns a function that combines two states, and changes neither. nil stands for no rows.
func merger(fresh func() aggregate.State) func(a, b aggregate.State) aggregate.State {
	return func(a, b aggregate.State) aggregate.State {
		if a == nil || b == nil {
			return cmp.Or(a, b)
		}
		s := fresh()
		s.Merge(a)
		s.Merge(b)
		return s
	}
}

// recompute computes any aggregate. It adds rows to a state as long as the frames only grow, and
// otherwise begins with a new one.
func (r *run) recompute(args []*vector.Vec, counts counter) {
	var ids, seen []int32 // DISTINCT only: each row's value id, and the last state that got each id
	if r.call.Distinct {
		ids, _ = r.identify(args)
		seen = make([]int32, len(r.entries))
	}
	args = r.forStates(args)
	order, _ := r.innerOrder()
	var state aggregate.State
	var last [3]span
	var rows []int32
	states, held := int32(0), 0
	for i, frame := range r.pieces {
		n := counts.in(frame)
		if n == 0 {
			r.out.Set(int(i), column.Null(r.call.T))
			state = nil
			continue
		}
		if state != nil && slices.Equal(frame, last[:len(frame)]) {
			r.out.Set(int(i), r.out.Value(int(i-1)))
			continue
		}
		done := last[0].hi
		if state == nil || len(frame) > 1 || order != nil || frame[0].lo != last[0].lo || frame[0].hi < done {
			r.shrink(held)
			state, states, done, held = r.newState(), states+1, 0, 0
		}
		rows = rows[:0]
		for k, s := range frame {
			for row := max(s.lo, done); row < s.hi; row++ {
				if counts.has(row) {
					rows = append(rows, row)
				}
			}
			last[k] = s
		}
		if order != nil {
			r.fail(kernel.SortFunc(rows, r.ctx.Err, func(a, b int32) int { return int(order[a] - order[b]) }))
		}
		for _, row := range rows {
			if ids != nil && seen[ids[row]] == states {
				continue
			} else if ids != nil {
				seen[ids[row]] = states
			}
			if r.fail(r.ctx.Err()) || r.fail(state.Add(args, int(row))) || r.fail(r.charge(state, &held)) {
				return
			}
		}
		if r.fail(state.Result(&r.out, int(i))) || r.call.T == column.String && r.fail(r.grow(len(r.out.Str[i]))) {
			return
		}
	}
	r.shrink(held)
}

// charge reserves memory for the growth of a state, and adds it to held.
func (r *run) charge(state aggregate.State, held *int) error {
	if s, ok := state.(aggregate.GrowingState); ok {
		if n := int(s.Grown()); n > 0 {
			*held += n
			return r.grow(n)
		}
	}
	return nil
}

// innerOrder sorts all indexes by the ORDER BY in the call, and also returns the place of each. It
// returns nil if the call has none.
func (r *run) innerOrder() (ranks []int32, sorted []entry) {
	var keys []radix.Key
	for _, k := range r.call.OrderBy {
		keys = append(keys, r.keyOf(r.values(k.Expr), k.Desc))
	}
	if keys == nil {
		return nil, nil
	}
	ranks, sorted = make([]int32, len(r.entries)), r.sortedBy(keys)
	for rank, e := range sorted {
		ranks[e.Row] = int32(rank)
	}
	return ranks, sorted
}
