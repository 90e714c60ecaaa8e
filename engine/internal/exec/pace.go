package exec

import (
	"context"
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

// paced is the context of a worker. Every long loop calls Err, which is where the worker steps
// aside.
type paced struct {
	context.Context
	before uint64       // begun, when the query began
	next   atomic.Int64 // the end of the turn, as the time since epoch; 0 before the first
}

var epoch = time.Now()

// Err first lets other goroutines run if the turn of the worker is over. The longer they take, the
// longer is its next turn, so it keeps a share of its thread.
func (p *paced) Err() error {
	if begun.Load() != p.before {
		switch now, next := time.Since(epoch), time.Duration(p.next.Load()); {
		case next == 0:
			p.next.Store(int64(now + turnTime))
		case now > next:
			runtime.Gosched()
			back := time.Since(epoch)
			p.next.Store(int64(back + max(turnTime, (back-now)/2)))
		}
	}
	return p.Context.Err()
}
