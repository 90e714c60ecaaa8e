package exec

import (
	"math"
	"runtime"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

// Wide rows make gigabytes of garbage in a second. If the system deschedules a thread of the
// collector, its cycle cannot end, but Go lets all other threads allocate meanwhile. With more
// threads than cores the process would then exceed its memory limit, so the workers wait.

const (
	heapCheckInterval = time.Millisecond
	// heapMargin is for what counts against the memory limit beside the objects of the heap.
	heapMargin = 48 << 20
	// After a collection that has not helped, none is forced for uselessPause times its duration.
	uselessPause = 10
)

// heapGuard is the state of AwaitCollector.
var heapGuard = struct {
	isNeeded bool // few threads take turns with the collector anyway
	began    time.Time
	next     atomic.Int64 // the time of the next check, since began
	checking sync.Mutex
}{isNeeded: runtime.GOMAXPROCS(0) > fewWorkers, began: time.Now()}

// AwaitCollector returns after a garbage collection if the heap is about to exceed the limit of
// debug.SetMemoryLimit, and otherwise at once.
func AwaitCollector() { AwaitCollectorFor(0) }

// AwaitCollectorFor is AwaitCollector for a caller that allocates some bytes before its next call.
func AwaitCollectorFor(bytes int64) {
	g := &heapGuard
	isDue := func() bool { return int64(time.Since(g.began)) >= g.next.Load() }
	if !g.isNeeded || !isDue() {
		return
	}
	g.checking.Lock()
	defer g.checking.Unlock()
	if !isDue() {
		return
	}
	pause := heapCheckInterval
	if most := mostHeapBytes(); most == math.MaxInt64 {
		pause = time.Second
	} else if heapBytes()+bytes > most {
		start := time.Now()
		runtime.GC()
		if heapBytes() > most-heapMargin/4 {
			pause = uselessPause * time.Since(start)
		}
	}
	g.next.Store(int64(time.Since(g.began) + pause))
}

// mostHeapBytes returns the heap that the memory limit leaves, or math.MaxInt64 if there is none.
func mostHeapBytes() int64 {
	sample := []metrics.Sample{{Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(sample)
	limit := int64(sample[0].Value.Uint64())
	if limit == math.MaxInt64 {
		return limit
	}
	return limit - heapMargin
}
