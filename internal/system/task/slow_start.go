package task

import "context"

// slowStartGrowth is the number of workers that join for each piece of work that is done.
const slowStartGrowth = 3

// SlowStart lets workers join one that has begun, in proportion to the work that is done. It is for
// work of which each piece costs much, although the first few may be all that is needed. If it is
// nil, nobody waits.
type SlowStart struct{ turns chan struct{} }

// NewSlowStart returns a SlowStart for a number of workers.
func NewSlowStart(workers int) *SlowStart { return &SlowStart{make(chan struct{}, workers)} }

// Wait returns when a worker may begin, or false if ctx ends before. Worker 0 begins at once.
func (s *SlowStart) Wait(ctx context.Context, worker int) bool {
	if s == nil || worker == 0 {
		return true
	}
	select {
	case <-s.turns:
		return true
	case <-ctx.Done():
		return false
	}
}

// Advance lets further workers begin. A worker calls it after each piece, and when it finds no more.
func (s *SlowStart) Advance() {
	for i := 0; s != nil && i < slowStartGrowth; i++ {
		select {
		case s.turns <- struct{}{}:
		default:
			return
		}
	}
}
