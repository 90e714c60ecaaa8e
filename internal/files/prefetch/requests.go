package prefetch

const (
	// MaxRequests is the number of requests that a plan has in flight.
	MaxRequests = 64

	minRequest, maxRequest = 1 << 20, 4 << 20 // the bytes above which a range is split

	// Ranges are joined if their gap costs no more than the headers of a request, or if the gaps
	// stay below 1/gapDivisor of the wanted bytes.
	freeGap, gapDivisor = 2 << 10, 8
)

// requestSize returns the largest request for some bytes that are wanted together. Few bytes arrive
// sooner in short requests, and many cost less in long ones.
func requestSize(wanted int64) int64 { return min(max(wanted/(MaxRequests/2), minRequest), maxRequest) }

// requests returns those that fetch the bytes, each of at most size bytes.
func (all spans) requests(size int64) (requests []span) {
	for len(all) > 0 {
		joined, wanted, n := all[0], all[0].size(), 1
		for ; n < len(all); n++ {
			next := all[n]
			gap, with := next.lo-joined.hi, span{joined.lo, next.hi}
			wanted += next.size()
			isCheap := gap <= freeGap || with.size()-wanted <= wanted/gapDivisor
			if !isCheap || with.size() > size {
				break
			}
			joined = with
		}
		requests, all = append(requests, joined.split(size)...), all[n:]
	}
	return requests
}

// split returns s in equal parts of at most size bytes.
func (s span) split(size int64) (parts []span) {
	for n := (s.size() + size - 1) / size; n > 0; n-- {
		part := span{s.lo, s.lo + s.size()/n}
		parts, s.lo = append(parts, part), part.hi
	}
	return parts
}
