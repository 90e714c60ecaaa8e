package statement

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// waiting has what the jobs of a node wait for, by their Ticket.Order.
type waiting = map[int64]schedule.Reason

func (c *Core) waitingAt(ctx context.Context, m cluster.Member) (all waiting, err error) {
	if m.ID == c.Node.ID() {
		return c.Runner.Scheduler.Waiting(), nil
	}
	err = c.Node.Fetch(ctx, m, kindWaiting, nil, func(b []byte) error { return cluster.Decode(b, &all) })
	return all, err
}

// describeWait returns what a statement waits for, or nil. waits has an element for each member.
// Memory comes first, because those waits are longer.
func describeWait(q query, coordinator cluster.Member, members []cluster.Member, waits []waiting) any {
	for _, reason := range []schedule.Reason{schedule.ForMemory, schedule.ForThread} {
		var found any
		for i, m := range members {
			switch {
			case waits[i][q.Order] != reason:
			case m.ID == coordinator.ID:
				return string(reason)
			case found == nil:
				found = fmt.Sprintf("%s on %s", reason, m)
			}
		}
		if found != nil {
			return found
		}
	}
	return nil
}

// waitsText returns the end of the summary of EXPLAIN ANALYZE.
func waitsText(waits schedule.Waits) (text string) {
	if waits.Memory > 0 {
		text += fmt.Sprintf("; waited %.3f ms for memory", milliseconds(waits.Memory))
	}
	if waits.Thread > 0 {
		text += fmt.Sprintf("; waited %.3f ms for threads", milliseconds(waits.Thread))
	}
	return text
}

// reportWaits adds to the progress of a statement whether it waits for memory. Meanwhile it repeats
// the last report, since the statement makes none. It returns the context for the statement, and
// what to call instead of end.
func reportWaits(ctx context.Context, kind string, end func()) (context.Context, func()) {
	if !exec.WantsProgress(ctx) {
		return ctx, end
	}
	report, job, start := exec.ProgressOf(ctx), schedule.JobOf(ctx), time.Now()
	waitsForMemory := func() bool {
		reason, _ := job.Waits()
		return reason == schedule.ForMemory
	}
	var mu sync.Mutex
	last := exec.Progress{Statement: kind}
	ctx, cancel := context.WithCancelCause(ctx)
	ctx = exec.WithProgress(ctx, 0, func(p exec.Progress) {
		mu.Lock()
		last = p
		mu.Unlock()
		if waitsForMemory() {
			p.Waiting = string(schedule.ForMemory)
		}
		report(p)
	})
	stop := everyPause(cancel, func() {
		if !waitsForMemory() {
			return
		}
		mu.Lock()
		p := last
		mu.Unlock()
		p.Waiting, p.Elapsed = string(schedule.ForMemory), time.Since(start)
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
