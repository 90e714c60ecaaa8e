package exec

// prefetchedDivisor limits the bytes that all scans have fetched ahead to a part of each budget.
const prefetchedDivisor = 4

// GrowPrefetched implements prefetch.Memory.
func (m *Memory) GrowPrefetched(n int64) bool {
	fits := true
	for budget := m; budget != nil; budget = budget.parent {
		fits = budget.prefetched.Add(n) <= budget.limit/prefetchedDivisor && fits
	}
	if fits && m.GrowLeaving(n, m.limit/prefetchedDivisor, "the bytes of remote files") == nil {
		return true
	}
	m.addPrefetched(-n)
	return false
}

// ShrinkPrefetched implements prefetch.Memory.
func (m *Memory) ShrinkPrefetched(n int64) {
	m.addPrefetched(-n)
	m.Shrink(n)
}

func (m *Memory) addPrefetched(n int64) {
	for budget := m; budget != nil; budget = budget.parent {
		budget.prefetched.Add(n)
	}
}
