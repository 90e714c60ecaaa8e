//go:build unix

package schedule

import (
	"os"
	"runtime"
	"sync/atomic"
	"testing"
)

func TestPollingRunsAGoroutineWhoseMessageHasArrived(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	var received atomic.Int64
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for b := make([]byte, 1); ; received.Add(1) {
			if _, err := r.Read(b); err != nil {
				return
			}
		}
	}()
	const messages = 100
	polls := 0
	for sent := int64(1); sent <= messages; sent++ {
		if _, err := w.Write([]byte{1}); err != nil {
			t.Fatal(err)
		}
		for ; received.Load() < sent; polls++ {
			if !pollNetwork() {
				t.Fatal("the network cannot be polled")
			}
		}
	}
	w.Close()
	<-ended
	r.Close()
	if polls > 3*messages {
		t.Errorf("%d messages take %d polls", messages, polls)
	}
}
