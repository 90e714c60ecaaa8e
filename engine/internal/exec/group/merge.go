package group

import "math"

// mergeAll merges the accumulator f of several records into others: that of the state at
// src[from[i]] into that at dst[to[i]]. It saves a call for each record of the usual accumulators.
func (a *Aggregation) mergeAll(f accumulator, dst []uint64, to []uint32, src []uint64, from []uint32) {
	d, s, from := dst[f.start():], src[f.start():], from[:len(to)]
	switch f.(type) {
	case *countRows, *countValues, *sumInt, *sumProductInt:
		for i, o := range to {
			d[o] += s[from[i]]
		}
	case *extreme:
		for i, o := range to {
			d[o] = max(d[o], s[from[i]])
		}
	case *sumFloat, *sumProduct:
		for i, o := range to {
			addPair(d[o:], math.Float64frombits(s[from[i]]), math.Float64frombits(s[from[i]+1]))
		}
	default:
		for i, o := range to {
			f.merge(a, dst[o:], src[from[i]:])
		}
	}
}
