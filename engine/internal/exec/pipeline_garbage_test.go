package exec

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestTheCollectorIsAwaitedBeforeBytesThatWouldExceedTheLimit(t *testing.T) {
	const room = 256 << 20
	defer func(was bool) { heapGuard.isNeeded = was }(heapGuard.isNeeded)
	heapGuard.isNeeded = true
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(heapBytes() + heapMargin + room))
	for bytes, want := range map[int64]uint32{0: 0, room / 2: 0, 4 * room: 1} {
		var before, after runtime.MemStats
		heapGuard.next.Store(0)
		runtime.ReadMemStats(&before)
		AwaitCollectorFor(bytes)
		runtime.ReadMemStats(&after)
		if got := after.NumForcedGC - before.NumForcedGC; got != want {
			t.Errorf("%d collections before %d bytes, want %d", got, bytes, want)
		}
	}
}
