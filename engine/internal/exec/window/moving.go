package window

import (
	"iter"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// moving yields each index after it has called change for the rows that count and have entered (1)
// or left (-1) the frame since the index before.
func (r *run) moving(counts counter, change func(row, by int32)) iter.Seq2[int32, []span] {
	all := func(lo, hi, by int32) {
		for row := lo; row < hi && !r.stopped(row); row++ {
			if counts.has(row) {
				change(row, by)
			}
		}
	}
	return func(yield func(int32, []span) bool) {
		var last [3]span
		for i, frame := range r.pieces {
			for k, s := range frame {
				old := last[k]
				all(old.lo, min(old.hi, s.lo), -1)
				all(max(old.lo, s.hi), old.hi, -1)
				all(s.lo, min(s.hi, old.lo), 1)
				all(max(s.lo, old.hi), s.hi, 1)
				last[k] = s
			}
			if r.err != nil || !yield(i, frame) {
				return
			}
		}
	}
}

// keyOf returns the values of all rows as a sort key.
func (r *run) keyOf(v *vector.Vec, desc bool) radix.Key {
	if v.Type == column.String && (v.Dict == nil || v.Dict.Len()/8 > r.rows()) {
		return radix.Key{Texts: v.Strings(), Null: v.Null, Desc: desc}
	}
	return radix.Key{Words: key.OrderedWords(make([]uint64, v.Len()), v, v.Dict), Null: v.Null, Desc: desc}
}

// sortedBy returns all indexes in the order of keys. The result is valid until the next call.
func (r *run) sortedBy(keys []radix.Key) []entry {
	r.byValue = radix.Numbered(r.byValue, len(r.entries))
	r.fail(r.sorter.Sort(r.byValue, keys, r.ctx.Err))
	return r.byValue
}

// identify numbers the distinct arguments in ascending order, from 0. It returns the id at each
// index, and an index for each id.
func (r *run) identify(args []*vector.Vec) (ids, examples []int32) {
	keys := make([]radix.Key, len(args))
	for i, v := range args {
		keys[i] = r.keyOf(v, false)
	}
	ids = make([]int32, len(r.entries))
	for i, e := range r.sortedBy(keys) {
		if i == 0 || e.Order == uint64(i) {
			examples = append(examples, e.Row)
		}
		ids[e.Row] = int32(len(examples) - 1)
	}
	return ids, examples
}

// movingIDs is moving for the n ids of identify. With distinct, it calls change only for the first
// row with an id that enters, and for the last that leaves.
func (r *run) movingIDs(counts counter, ids []int32, n int, distinct bool, change func(id, by int32)) iter.Seq2[int32, []span] {
	if !distinct {
		return r.moving(counts, func(row, by int32) { change(ids[row], by) })
	}
	rows := make([]int32, n)
	return r.moving(counts, func(row, by int32) {
		before := rows[ids[row]]
		rows[ids[row]] += by
		if before == 0 || before+by == 0 {
			change(ids[row], by)
		}
	})
}

func (r *run) countDistinct(args []*vector.Vec, counts counter) {
	ids, examples := r.identify(args)
	n := int64(0)
	for i := range r.movingIDs(counts, ids, len(examples), true, func(_, by int32) { n += int64(by) }) {
		r.out.Int[i] = n
	}
}

// slideDistinct is slide for the distinct values of each frame.
func slideDistinct[T comparable](r *run, counts counter, m monoid[T], result func(i int, x T, n int32)) {
	ids, examples := r.identify(r.arguments())
	values, n := newTree(len(examples), m.plus), int32(0)
	for i := range r.movingIDs(counts, ids, len(examples), true, func(id, by int32) {
		var x T
		if by > 0 {
			x = m.add(x, examples[id])
		}
		values.set(id, x)
		n += by
	}) {
		if n == 0 {
			r.out.SetNull(int(i))
		} else {
			result(int(i), values.root(), n)
		}
	}
}

// computeModes computes MODE with a tournament. The score of a value has its count, and below that
// its inverted id, so that the smallest wins a tie.
func (r *run) computeModes(args []*vector.Vec, counts counter) {
	ids, examples := r.identify(args)
	rows := make([]int32, len(examples))
	scores := newTree(len(examples), func(a, b uint64) uint64 { return max(a, b) })
	for i := range r.movingIDs(counts, ids, len(examples), r.call.Distinct, func(id, by int32) {
		rows[id] += by
		scores.set(id, uint64(rows[id])<<32|uint64(^uint32(id)))
	}) {
		if best := scores.root(); best>>32 > 0 {
			r.from[i] = r.numbers[examples[^uint32(best)]]
		}
	}
}

// computeQuantiles computes QUANTILE and QUANTILE_DISC from the ranks of the values of the frame.
func (r *run) computeQuantiles(args []*vector.Vec, counts counter) {
	ids, examples := r.identify(args)
	v, inFrame := args[0], make(rankSet, len(examples)+1)
	nth := func(k int) float64 {
		row := examples[inFrame.nth(k)]
		if v.Type == column.Int {
			return float64(v.Int[row])
		}
		return v.Float[row]
	}
	nthKey := func(k int) string { return v.Text(int(examples[inFrame.nth(k)])) }
	n, changed, discrete := 0, false, r.call.Func == aggregate.QuantileDisc
	for i := range r.movingIDs(counts, ids, len(examples), r.call.Distinct, func(id, by int32) {
		changed = true
		n += int(by)
		inFrame.change(id, by)
	}) {
		switch {
		case n == 0:
			r.setNull(i)
		case discrete && changed:
			r.from[i] = r.numbers[examples[inFrame.nth(aggregate.DiscreteIndex(r.call.Param, n))]]
		case discrete:
			r.from[i] = r.from[i-1]
		case v.Type == column.String:
			r.out.Str[i] = aggregate.WideQuantileOf(r.call.Param, n, nthKey)
		case changed:
			r.out.Float[i] = aggregate.QuantileOf(r.call.Param, n, nth)
		default:
			r.out.Float[i] = r.out.Float[i-1]
		}
		changed = false
	}
}
