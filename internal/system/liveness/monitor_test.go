package liveness

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

// work returns a call that takes some time on the clock of a bubble.
func work(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error {
		task.Sleep(ctx, d)
		return ctx.Err()
	}
}

func TestOnlyANodeThatIsFarLaterThanOthersIsSilent(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		work, a, b    time.Duration
		pings, silent bool
	}{
		"short call":          {100 * ms, time.Hour, ms, false, false},
		"long call":           {time.Minute, ms, ms, true, false},
		"slow node":           {time.Minute, 300 * ms, ms, true, false},
		"busy cluster":        {time.Minute, 3000 * ms, 1000 * ms, true, false},
		"frozen node":         {800 * ms, time.Hour, ms, true, true},
		"another frozen node": {time.Minute, ms, time.Hour, true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var pinged atomic.Bool
			m := New(func() []string { return []string{"a", "b"} }, func(ctx context.Context, node string) {
				pinged.Store(true)
				task.Sleep(ctx, map[string]time.Duration{"a": c.a, "b": c.b}[node])
			})
			defer m.Close()
			err := m.Watch(t.Context(), Only("a"), work(c.work))
			if IsSilence(err) != c.silent || pinged.Load() != c.pings {
				t.Errorf("%s: %v, with pings: %v", name, err, pinged.Load())
			}
			if err := m.Watch(t.Context(), Only("a"), work(0)); IsSilence(err) != c.silent {
				t.Errorf("%s: the next call returns %v", name, err)
			}
			task.Sleep(t.Context(), 2*time.Hour)
			if nodes := m.Silent(); nodes != nil {
				t.Errorf("%s: %v are silent after their answers", name, nodes)
			}
		})
	}
}
