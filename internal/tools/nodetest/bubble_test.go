package nodetest

import (
	"sync"
	"testing"
	"time"
)

func TestMain(m *testing.M) { VerifyTestMain(m) }

// With synctest.Test, this crashes the race detector.
func TestTimersOfABubbleMayFireAtOnce(t *testing.T) {
	Bubble(t, func(t *testing.T) {
		began := time.Now()
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				for range 200 {
					for range 20 {
						<-time.After(0)
					}
					time.Sleep(time.Second)
				}
			})
		}
		all.Wait()
		if time.Since(began) != 200*time.Second {
			t.Errorf("it took %v", time.Since(began))
		}
	})
}
