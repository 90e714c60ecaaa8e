package task

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestALoopEndsAfterBothTheCountAndTheTime(t *testing.T) {
	for pause, want := range map[time.Duration]int{time.Hour: maxRestarts, time.Second / 10: 301} {
		synctest.Test(t, func(t *testing.T) {
			var inner, outer RestartLimit
			restarts := 0
			for inner.Check(io.EOF) == nil {
				restarts++
				time.Sleep(pause)
			}
			if err := outer.Check(inner.Check(io.EOF)); restarts != want || !errors.Is(err, io.EOF) {
				t.Errorf("with pauses of %v: %d restarts, and the outer loop gets %v", pause, restarts, err)
			}
		})
	}
}
