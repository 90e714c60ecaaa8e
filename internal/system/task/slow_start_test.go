package task

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestWorkersJoinInProportionToTheWorkDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		s := NewSlowStart(16)
		var begun atomic.Int64
		for w := range 16 {
			go func() {
				if s.Wait(ctx, w) {
					begun.Add(1)
				}
			}()
		}
		for pieces := range int64(30) {
			synctest.Wait()
			if want := min(1+slowStartGrowth*pieces, 16); begun.Load() != want {
				t.Errorf("after %d pieces, %d have begun, want %d", pieces, begun.Load(), want)
			}
			s.Advance()
		}
	})
}
