package window

import (
	"math"
	"sort"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// computeMAD computes MAD from the ranks of the values of the frame.
func (r *run) computeMAD(args []*vector.Vec, counts counter) {
	ids, examples := r.identify(args)
	inFrame := make(rankSet, len(examples)+1)
	d := deviation{find: func(k int) float64 { return args[0].Float[examples[inFrame.nth(k)]] }}
	changed := false
	for i := range r.movingIDs(counts, ids, len(examples), r.call.Distinct, func(id, by int32) {
		changed = true
		d.n += int(by)
		inFrame.change(id, by)
	}) {
		switch {
		case d.n == 0:
			r.setNull(i)
		case changed:
			r.fail(aggregate.SetFinite(&r.out, int(i), d.median()))
		default:
			r.out.Float[i] = r.out.Float[i-1]
		}
		changed = false
	}
}

// deviation finds the median distance of n sorted values from their median. The half of them that
// is nearest to the median is adjacent, and moves little from one frame to the next.
type deviation struct {
	n     int
	find  func(k int) float64 // returns value k
	first int                 // the start of the nearest half in the previous frame
}

func (d *deviation) median() float64 {
	middle, half := aggregate.QuantileOf(0.5, d.n, d.find), (d.n+1)/2
	distance := func(k int) float64 {
		if k < 0 || k == d.n {
			return math.Inf(1)
		}
		return math.Abs(d.find(k) - middle)
	}
	d.first = searchNear(d.first, d.n-half, func(k int) bool { return distance(k) <= distance(k+half) })
	inside := max(distance(d.first), distance(d.first+half-1))
	if d.n%2 == 1 {
		return inside
	}
	return aggregate.Interpolate(inside, min(distance(d.first-1), distance(d.first+half)), 0.5)
}

// searchNear is sort.Search that begins at a guess, with steps that double.
func searchNear(guess, n int, f func(int) bool) int {
	lo, hi := 0, n
	for at, step := min(guess, n-1), 1; lo <= at && at < hi; step *= 2 {
		if f(at) {
			hi, at = at, at-step
		} else {
			lo, at = at+1, at+step
		}
	}
	return lo + sort.Search(hi-lo, func(i int) bool { return f(lo + i) })
}
