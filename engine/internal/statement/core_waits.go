package statement

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// waitsText returns the end of the summary of EXPLAIN ANALYZE.
func waitsText(waits schedule.Waits) (text string) {
	if waits.Lock > 0 {
		text += fmt.Sprintf("; waited %.3f ms for locks", milliseconds(waits.Lock))
	}
	if waits.Memory > 0 {
		text += fmt.Sprintf("; waited %.3f ms for memory", milliseconds(waits.Memory))
	}
	if waits.Thread > 0 {
		text += fmt.Sprintf("; waited %.3f ms for threads", milliseconds(waits.Thread))
	}
	return text
}

// reportWaits adds to the progress of a statement whether it waits for a lock or for memory.
// Meanwhile it repeats the last report, since the statement makes none. It returns the context for
// the statement, and what to call instead of end.
func reportWaits(ctx context.Context, kind string, end func()) (context.Context, func()) {
	if !exec.WantsProgress(ctx) {
		return ctx, end
	}
	report, job, start := exec.ProgressOf(ctx), schedule.JobOf(ctx), time.Now()
	work := activity.Of(ctx)
	waitsFor := func() string {
		if work.WaitsForLock() {
			return forLock
		} else if reason, _ := job.Waits(); reason == schedule.ForMemory {
			return string(reason)
		}
		return ""
	}
	var mu sync.Mutex
	last := exec.Progress{Statement: kind}
	ctx, cancel := context.WithCancelCause(ctx)
	ctx = exec.WithProgress(ctx, 0, func(p exec.Progress) {
		mu.Lock()
		last = p
		mu.Unlock()
		p.Waiting = waitsFor()
		report(p)
	})
	stop := everyPause(cancel, func() {
		waiting := waitsFor()
		if waiting == "" {
			return
		}
		mu.Lock()
		p := last
		mu.Unlock()
		p.Waiting, p.Elapsed = waiting, time.Since(start)
		report(p)
	})
	return ctx, sync.OnceFunc(func() {
		stop()
		end()
	})
}

// everyPause calls f after each exec.ProgressPause, until stop is called or f panics. Then it calls
// cancel.
func everyPause(cancel context.CancelCauseFunc, f func()) (stop func()) {
	tick := time.NewTicker(exec.ProgressPause)
	done := make(chan struct{})
	var reporting sync.WaitGroup
	task.Go(&reporting, func() error {
		for {
			select {
			case <-tick.C:
				f()
			case <-done:
				return nil
			}
		}
	}, cancel)
	return func() {
		tick.Stop()
		close(done)
		reporting.Wait()
	}
}
