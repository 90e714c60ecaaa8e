package exec

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestABudgetIsNotFilledAgainBeforeItsGarbageIsCollected(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // the collector never comes on its own
	runtime.GC()
	base := heapBytes()
	bytes := max(2*minGarbageBytes, base)
	root := NewMemory(bytes)
	for round := range 3 {
		m := root.child()
		if err := m.Grow(bytes, "a test"); err != nil {
			t.Fatal(err)
		}
		rows := make([]byte, bytes)
		if grown := heapBytes() - base; grown > bytes*3/2 {
			t.Fatalf("round %d: a budget of %d bytes takes %d", round, bytes, grown)
		}
		runtime.KeepAlive(rows)
		m.close()
	}
}
