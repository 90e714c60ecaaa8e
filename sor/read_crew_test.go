package sor

import (
	"slices"
	"testing"
	"time"
)

func TestWorkersJoinAsTheWorkPaysForThem(t *testing.T) {
	var started []int
	var used time.Duration
	c := &crew{most: 64, start: func(w int) { started = append(started, w) }, clock: func() time.Duration { return used }}
	c.growTo(workersFor(20 * workerText))
	for _, step := range []struct{ times, want int }{{0, 20}, {20, 20}, {21, 21}, {40, 40}, {1000, 64}} {
		used = time.Duration(step.times) * workerTime
		c.grow()
		if len(started) != step.want || slices.Index(started, step.want-1) != step.want-1 {
			t.Errorf("after %v, these have started: %v", used, started)
		}
	}
}
