package exec

// Caps are what a session allows each of its statements on a node. They travel with the budget of
// the statement, and only lower other limits. Zero is no cap.
type Caps struct {
	Bytes   int64
	Threads int
}

// Capped returns a part of m that obeys some caps.
func (m *Memory) Capped(c Caps) *Memory {
	if c == (Caps{}) {
		return m
	}
	part := m.child()
	part.caps = c
	if c.Bytes > 0 {
		part.limit = min(m.limit, c.Bytes)
	}
	return part
}

// Caps returns those within which m lies. m may be nil.
func (m *Memory) Caps() Caps {
	for ; m != nil; m = m.parent {
		if m.caps != (Caps{}) {
			return m.caps
		}
	}
	return Caps{}
}

// LimitThreads returns the number of workers on a node with some threads, where 0 is one per core.
func (c Caps) LimitThreads(threads int) int {
	threads = Options{Threads: threads}.ThreadCount()
	if c.Threads > 0 {
		return min(threads, c.Threads)
	}
	return threads
}
