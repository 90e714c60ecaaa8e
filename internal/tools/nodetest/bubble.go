package nodetest

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// bubbles counts those that run, and has GOMAXPROCS from before the first.
var bubbles struct {
	sync.Mutex
	n, procs int
}

// Bubble is synctest.Test, on one processor if the race detector is on. In Go 1.26 all timers of a
// bubble share one context of the detector, which crashes if two threads fire them at once (see
// go.dev/issue/78156). It finds races by their lack of synchronization, also on one processor.
func Bubble(t *testing.T, f func(*testing.T)) {
	t.Helper()
	if testsize.Race {
		bubbles.Lock()
		if bubbles.n++; bubbles.n == 1 {
			bubbles.procs = runtime.GOMAXPROCS(1)
		}
		bubbles.Unlock()
		defer func() {
			bubbles.Lock()
			defer bubbles.Unlock()
			if bubbles.n--; bubbles.n == 0 {
				runtime.GOMAXPROCS(bubbles.procs)
			}
		}()
	}
	synctest.Test(t, f)
}
