package window

import (
	"iter"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function"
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

// identify returns a number for each row that counts. It is the same for rows with equal arguments.
func (r *run) identify(args []*vector.Vec, counts counter) []int32 {
	ids := make([]int32, len(r.entries))
	for _, v := range args {
		if v.Type == column.String && v.Dict == nil {
			refine(r, ids, v.Str, counts)
		} else if v.Dict != nil {
			refine(r, ids, v.Code, counts)
		} else {
			refine(r, ids, key.OrderedWords(make([]uint64, len(ids)), v, nil), counts)
		}
	}
	return ids
}

// refine changes ids so that rows with different values have different ids, too.
func refine[T comparable](r *run, ids []int32, values []T, counts counter) {
	type pair struct {
		before int32
		value  T
	}
	known := map[pair]int32{}
	for i := int32(0); int(i) < len(ids) && !r.stopped(i); i++ {
		p := pair{ids[i], values[i]}
		id, ok := known[p]
		if !ok && counts.has(i) {
			id, known[p] = int32(len(known)), int32(len(known))
		}
		ids[i] = id
	}
}

func (r *run) countDistinct(args []*vector.Vec, counts counter) {
	ids, rows, n := r.identify(args, counts), make([]int32, len(r.entries)), int64(0)
	for i := range r.moving(counts, func(row, by int32) {
		before := rows[ids[row]]
		rows[ids[row]] += by
		if before == 0 || before+by == 0 {
			n += int64(by)
		}
	}) {
		r.out.Int[i] = n
	}
}

// rankSet is a set of the numbers from 0 up to some n, as a Fenwick tree of length n+1.
type rankSet []int32

// change adds (1) or removes (-1) a number.
func (t rankSet) change(rank, by int32) {
	for at := int(rank) + 1; at < len(t); at += at & -at {
		t[at] += by
	}
}

// below returns how many numbers of the set are less than rank.
func (t rankSet) below(rank int32) (n int64) {
	for at := rank; at > 0; at -= at & -at {
		n += int64(t[at])
	}
	return n
}

// nth returns the number that has k others of the set below it.
func (t rankSet) nth(k int) (rank int) {
	for step := 1 << bits.Len(uint(len(t))); step > 0; step /= 2 {
		if rank+step < len(t) && int(t[rank+step]) <= k {
			rank += step
			k -= int(t[rank])
		}
	}
	return rank
}

// quantiles computes QUANTILE from the ranks of the rows of the frame.
func (r *run) quantiles(v *vector.Vec, counts counter) {
	n := len(r.entries)
	sorted, ranks, inFrame := make([]entry, n), make([]int32, n), make(rankSet, n+1)
	for i, word := range key.OrderedWords(make([]uint64, n), v, nil) {
		sorted[i] = entry{order: word, row: int32(i)}
	}
	r.fail(r.sortParts(r.ctx, [][]entry{sorted}))
	for i, e := range sorted {
		ranks[e.row] = int32(i)
	}
	nth := func(k int) float64 {
		row := sorted[inFrame.nth(k)].row
		if v.Type == column.Int {
			return float64(v.Int[row])
		}
		return v.Float[row]
	}
	changed := false
	for i, frame := range r.moving(counts, func(row, by int32) {
		changed = true
		inFrame.change(ranks[row], by)
	}) {
		if rows := counts.in(frame); rows == 0 {
			r.out.SetNull(int(i))
		} else if changed {
			r.out.Float[i], changed = function.QuantileOf(r.call.Param, int(rows), nth), false
		} else {
			r.out.Float[i] = r.out.Float[i-1]
		}
	}
}
