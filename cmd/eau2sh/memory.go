package main

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	gauges "runtime/metrics"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/system/machine"
)

// A node whose tables are in mapped files has few live objects on its heap, so Go would collect
// garbage several times in one query. Instead, the node collects when its garbage fills a headroom,
// or a quarter of the live bytes if that is more. The headroom is no larger than it must be for a
// collection in each gcInterval of CPU time, because fresh pages cost more than a few collections.
// After an idleTime without work the node returns memory to the system.
const (
	nodeHeadroomBytes = 32 << 20
	maxHeadroomBytes  = 256 << 20
	gcInterval        = 200 * time.Millisecond
	idleTime          = time.Minute
	idleBytes         = 8 << 20  // allocations in that time that still count as idle
	minReleaseBytes   = 16 << 20 // less than this is not worth giving back
)

// setMemoryLimit makes the garbage collector run more often when the process is about to take much
// more memory than the budget of its engine, or all that it may take. GOMEMLIMIT in the
// environment has priority.
func setMemoryLimit(e *engine.Engine) {
	if os.Getenv("GOMEMLIMIT") == "" {
		_, budget := e.MemoryUsed()
		memory := machine.Memory()
		debug.SetMemoryLimit(min(machine.Process(budget)-budget/6, memory-memory/16)) // the collector overshoots
	}
}

// Names of metrics of the runtime.
const (
	metricLive      = "/gc/heap/live:bytes"
	metricAllocated = "/gc/heap/allocs:bytes"
	metricUnused    = "/memory/classes/heap/unused:bytes"
	metricFree      = "/memory/classes/heap/free:bytes"
	metricObjects   = "/memory/classes/heap/objects:bytes"
)

// leastGarbage returns the bytes of garbage that are always allowed. With less, a short query
// collects several times: the buffers of each core count as garbage, and a collection stops and
// wakes all cores.
func leastGarbage(cores int, budget int64) uint64 {
	const least, ofCore, budgetDivisor = 16 << 20, 2 << 20, 32
	return uint64(max(least, min(int64(cores)*ofCore, budget/budgetDivisor, maxHeadroomBytes)))
}

var garbageIsLimited sync.Once

// limitGarbage keeps Go's rule for a heap of medium size, but does not let a large one double.
func limitGarbage(e *engine.Engine) { garbageIsLimited.Do(func() { tuneGC(e, 100, maxHeadroomBytes) }) }

// tuneGC sets how much garbage there may be, up to most percent of the live bytes, and does so
// again after each collection. The headroom stays at least minHeadroom. GOGC in the environment has
// priority.
func tuneGC(e *engine.Engine, most int, minHeadroom uint64) {
	if os.Getenv("GOGC") != "" {
		return
	}
	_, budget := e.MemoryUsed()
	least := leastGarbage(runtime.GOMAXPROCS(0), budget)
	type sentinel struct{ _ [16]byte }
	var collected func(*sentinel)
	headroom, last := minHeadroom, machine.CPUTime()-gcInterval
	collected = func(s *sentinel) {
		live, now := metric(metricLive), machine.CPUTime()
		headroom, last = max(nextHeadroom(headroom, now-last), minHeadroom), now
		debug.SetGCPercent(max(min(gcPercent(live, headroom), most), int(least*100/max(live, 4<<20))))
		runtime.SetFinalizer(s, collected)
	}
	collected(&sentinel{})
}

// nextHeadroom returns the headroom after one that garbage has filled in some CPU time.
func nextHeadroom(headroom uint64, took time.Duration) uint64 {
	switch {
	case took < gcInterval:
		return min(2*headroom, maxHeadroomBytes)
	case took > 4*gcInterval:
		return headroom / 2
	}
	return headroom
}

// gcPercent returns how much garbage there may be, in percent of the live bytes.
func gcPercent(live, headroom uint64) int {
	return int(max(25, headroom*100/max(live, 4<<20)))
}

// metric returns a metric that is a number of bytes.
func metric(name string) uint64 {
	s := []gauges.Sample{{Name: name}}
	gauges.Read(s)
	if s[0].Value.Kind() != gauges.KindUint64 {
		return 0 // the running version of Go lacks the metric
	}
	return s[0].Value.Uint64()
}

// releaseIdleMemory gives memory back to the system whenever the process is idle, until ctx ends.
func releaseIdleMemory(ctx context.Context) {
	t := time.NewTicker(idleTime)
	defer t.Stop()
	last, given := metric(metricAllocated), uint64(0)
	for {
		select {
		case <-t.C:
		case <-ctx.Done():
			return
		}
		now := metric(metricAllocated)
		idle := now-last < idleBytes
		last = now
		if !idle || now-given < minReleaseBytes || metric(metricObjects)+metric(metricUnused)+metric(metricFree) < metric(metricLive)+minReleaseBytes {
			continue
		}
		debug.FreeOSMemory()
		given = metric(metricAllocated)
	}
}
