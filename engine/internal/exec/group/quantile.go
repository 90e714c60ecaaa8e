package group

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/kernel"
)

// quantile returns the p-quantile of v. It interpolates linearly between the two values nearest to
// p*(len(v)-1). It reorders v, which must not be empty.
func (s *selector) quantile(v []float64, p float64) float64 {
	k, f := rankOf(p, len(v))
	lo, hi := s.pair(v, k)
	return aggregate.Interpolate(lo, hi, f)
}

// rankOf returns where the p-quantile of n sorted values is: at k, and the fraction f of the way to
// the next.
func rankOf(p float64, n int) (k int, f float64) {
	at := float64(p * float64(n-1))
	k = min(int(at), n-1)
	return k, at - float64(k)
}

const (
	sampleSize   = 32
	sampleMargin = 5   // places on both sides of the wanted one: about two standard deviations
	sampleFrom   = 128 // number of values from which sampling is worthwhile
)

// selector has the memory for selecting values.
type selector struct {
	bufs [2][]float64
	near []float64
}

// pair returns the values that would be at k and k+1 if v were sorted. If k is the last, it returns
// the same value twice. It reorders v. As long as there are many values, it keeps only those
// between two values of a sample, in one pass without branches (Floyd and Rivest, "Expected time
// bounds for selection", 1975).
func (s *selector) pair(v []float64, k int) (lo, hi float64) {
	for turn := 0; len(v) >= sampleFrom; turn ^= 1 {
		var sample [sampleSize]float64
		for i := range sample {
			sample[i] = v[i*len(v)/sampleSize+i%3]
		}
		slices.Sort(sample[:])
		n, place := len(v), k*sampleSize/len(v)
		from, to := sample[max(0, place-sampleMargin)], sample[min(sampleSize-1, place+1+sampleMargin)]
		if cap(s.bufs[turn]) < n {
			s.bufs[turn] = make([]float64, n)
		}
		dst := s.bufs[turn][:n]
		kept, below := kernel.Between(dst, v, from, to)
		if k < below || min(k+1, n-1) >= below+kept || 4*kept > 3*n {
			break // the sample was bad, or many values are equal
		}
		v, k = dst[:kept], k-below
	}
	lo = kernel.SelectNth(v, k)
	if k+1 == len(v) {
		return lo, lo
	}
	return lo, slices.Min(v[k+1:])
}
