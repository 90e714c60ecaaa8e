package group

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// The sample of values that stay in their runs.
const (
	longSampleSize   = 2048
	longSampleMargin = 80      // three and a half standard deviations
	longFrom         = 1 << 16 // also the fewest values that are worth a further goroutine
	nearValues       = 1 << 12 // the length of the runs that a pass makes
)

// valueRuns is the values of a large group, which several workers select from.
type valueRuns struct {
	runs [][]float64
	n    int
}

// pairOfRuns is pair for at least longFrom values. Each pass copies only those that a sample shows
// to be near the wanted ones. ok is false if a sample was misleading.
func (s *selector) pairOfRuns(
	ctx context.Context, threads int, all valueRuns, k int,
) (lo, hi float64, ok bool, err error) {
	for all.n >= longFrom {
		from, to := all.bracket(k)
		// Values that equal the bounds are left out, since there may be any number of them.
		above, under := math.Nextafter(from, math.Inf(1)), math.Nextafter(to, math.Inf(-1))
		near, below, err := all.between(ctx, threads, above, under)
		if err != nil {
			return 0, 0, false, err
		}
		next := min(k+1, all.n-1)
		if below <= k && next < below+near.n && near.n < all.n {
			all, k = near, k-below
			continue
		}
		_, less, err := all.between(ctx, threads, from, math.Inf(-1))
		_, upTo, errTo := all.between(ctx, threads, math.Nextafter(to, math.Inf(1)), math.Inf(-1))
		if err = cmp.Or(err, errTo); err != nil || k < less || next >= upTo || near.n == all.n {
			return 0, 0, false, err
		}
		least, most := near.bounds()
		switch {
		case next < below:
			return from, from, true, nil
		case k >= below+near.n:
			return to, to, true, nil
		case k < below:
			return from, min(least, to), true, nil
		}
		return most, to, true, nil
	}
	s.near = slices.Grow(s.near[:0], all.n)
	for _, run := range all.runs {
		s.near = append(s.near, run...)
	}
	lo, hi = s.pair(s.near, k)
	return lo, hi, true, nil
}

// bracket returns two values between which the one with the rank k very likely is.
func (v valueRuns) bracket(k int) (from, to float64) {
	sample, step := make([]float64, 0, 2*longSampleSize), v.n/longSampleSize
	random := rand.New(rand.NewPCG(1, 2)) // even steps could match a period of the values
	at := 0
	for _, run := range v.runs {
		for ; at < len(run); at += 1 + step/2 + random.IntN(step) {
			sample = append(sample, run[at])
		}
		at -= len(run)
	}
	place := int(float64(k) / float64(v.n) * float64(len(sample)))
	from, to = math.Inf(-1), math.Inf(1)
	if place >= longSampleMargin {
		from = kernel.SelectNth(sample, place-longSampleMargin)
	}
	if place+longSampleMargin < len(sample) {
		to = kernel.SelectNth(sample, place+longSampleMargin)
	}
	return from, to
}

// between returns copies of the values from lo to hi, in any order, and the number of those below.
func (v valueRuns) between(ctx context.Context, threads int, lo, hi float64) (near valueRuns, below int, err error) {
	type worker struct {
		runs  [][]float64
		last  []float64
		below int
	}
	workers := make([]worker, min(threads, v.n/longFrom))
	step := len(v.runs)/(v.n/longFrom) + 1
	err = task.ForRanges(ctx, len(workers), len(v.runs), step, func(k, first, end int) {
		w := workers[k]
		for _, run := range v.runs[first:end] {
			if cap(w.last)-len(w.last) < len(run) {
				w.runs, w.last = append(w.runs, w.last), uninit.Make[float64](nearValues + len(run))[:0]
			}
			kept, less := kernel.Between(w.last[len(w.last):cap(w.last)], run, lo, hi)
			w.last, w.below = w.last[:len(w.last)+kept], w.below+less
		}
		workers[k] = w
	})
	for _, w := range workers {
		below += w.below
		for _, run := range append(w.runs, w.last) {
			if len(run) > 0 {
				near.runs, near.n = append(near.runs, run), near.n+len(run)
			}
		}
	}
	return near, below, err
}

// bounds returns the least value and the greatest, or else infinities in the wrong order.
func (v valueRuns) bounds() (least, most float64) {
	least, most = math.Inf(1), math.Inf(-1)
	for _, run := range v.runs {
		lo, hi := kernel.MinMax(run)
		least, most = min(least, lo), max(most, hi)
	}
	return least, most
}
