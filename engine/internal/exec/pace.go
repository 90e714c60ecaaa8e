package exec

import (
	"runtime"
	"sync/atomic"
	"time"
)

// Go lets a goroutine run for 10 ms before others get its thread. A short statement would wait that
// long for the workers of a long one, so these step aside much more often while statements come.

// begun counts the statements of all engines of the process, which share its threads.
var begun atomic.Uint64

// Begun tells the running queries that another statement has begun.
func Begun() { begun.Add(1) }

// turnTime is how long a worker runs at least before it steps aside.
const turnTime = 300 * time.Microsecond

// pacer decides when a worker steps aside.
type pacer struct {
	before uint64 // begun, when the query began
	next   time.Time
}

// pace lets other goroutines run if the turn of the worker is over. The longer they take, the longer
// is its next turn, so it keeps a share of its thread.
func (p *pacer) pace() {
	if begun.Load() == p.before {
		return
	}
	switch now := time.Now(); {
	case p.next.IsZero():
		p.next = now.Add(turnTime)
	case now.After(p.next):
		runtime.Gosched()
		back := time.Now()
		p.next = back.Add(max(turnTime, back.Sub(now)/2))
	}
}
