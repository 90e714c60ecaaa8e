package spare

import (
	"runtime"
	"testing"
)

func TestAValueIsReusedUntilItIsCollected(t *testing.T) {
	var l List[[]byte]
	b := l.Get()
	*b = make([]byte, 1<<20)
	l.Put(b)
	if l.Get() != b || l.Get() == b {
		t.Fatal("the value must come back once")
	}
	l.Put(b)
	runtime.GC()
	runtime.GC()
	if len(*l.Get()) > 0 {
		t.Error("the value has survived two collections")
	}
}
