package exec

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"
)

// Go preempts a goroutine only after 10 ms. A short statement would wait that long for the workers
// of a long one, so these yield much more often while new statements arrive.

// begun counts the statements of all engines of the process, which share its threads.
var begun atomic.Uint64

// Begun tells the running queries that another statement has begun.
func Begun() { begun.Add(1) }

// minTimeSlice is the minimum time that a worker runs before it yields.
const minTimeSlice = 300 * time.Microsecond

// yielding is the context of a worker. Every long loop calls Err, which is where the worker yields.
type yielding struct {
	context.Context
	before uint64       // begun, when the query began
	next   atomic.Int64 // the end of the time slice, as the time since epoch; 0 before the first
}

var epoch = time.Now()

// Err first yields to other goroutines if the worker's time slice is over. The longer they take,
// the longer is its next slice, so it keeps a share of its thread.
func (p *yielding) Err() error {
	if begun.Load() != p.before {
		switch now, next := time.Since(epoch), time.Duration(p.next.Load()); {
		case next == 0:
			p.next.Store(int64(now + minTimeSlice))
		case now > next:
			runtime.Gosched()
			back := time.Since(epoch)
			p.next.Store(int64(back + max(minTimeSlice, (back-now)/2)))
		}
	}
	return p.Context.Err()
}
