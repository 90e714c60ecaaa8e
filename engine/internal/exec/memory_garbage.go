package exec

import (
	"runtime"
	"runtime/metrics"
)

// Bytes that a budget has released stay in the process until Go collects them. An operator that
// starts again to spill, or the next query, would fill the budget a second time meanwhile, and on a
// busy machine the collector falls behind. So a budget that has released much waits for it.

// minGarbageBytes is the least release that is worth a collection.
const minGarbageBytes = 32 << 20

// collectGarbage is called when m, a root budget, has grown from before to now bytes. If its use
// had fallen by half of the limit, it returns only after a collection.
func (m *Memory) collectGarbage(before, now int64) {
	high := m.high.Load()
	released := high - before
	if released < max(m.limit/2, minGarbageBytes) {
		if now > high {
			m.high.CompareAndSwap(high, now)
		}
		return
	}
	if !m.high.CompareAndSwap(high, now) { // another goroutine collects
		return
	}
	// In a smaller heap the garbage is gone already. A larger one is mostly that of the program
	// around the engine, and takes too long to collect for so little.
	if heap := heapBytes(); heap >= released/2 && heap <= 4*released {
		runtime.GC()
	}
}

// heapBytes returns the bytes of all objects, also of those that are garbage.
func heapBytes() int64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}
