package task

import (
	"cmp"
	"runtime"
)

// Gate limits how many goroutines compute at a time. A nil Gate lets all pass.
type Gate chan struct{}

// NewGate returns a Gate for a number of threads, or nil if that is 0 or all of the process.
func NewGate(threads int) Gate {
	if threads <= 0 || threads >= runtime.GOMAXPROCS(0) {
		return nil
	}
	return make(Gate, threads)
}

// Threads returns how many goroutines can compute at a time.
func (g Gate) Threads() int { return cmp.Or(cap(g), runtime.GOMAXPROCS(0)) }

// Do calls f when there is a free thread. f must not wait for others that need one.
func (g Gate) Do(f func()) {
	if g != nil {
		g <- struct{}{}
		defer func() { <-g }()
	}
	f()
}
