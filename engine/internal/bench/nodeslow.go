package main

import (
	"context"
	"errors"
	"sync"
	"syscall"
	"time"
)

// longScan lasts for several of a slow node's pauses.
var longScan = []query{{Name: "scan", SQL: "SELECT c, SUM(LN(f + id) * SQRT(u) + ATAN(m)) FROM big GROUP BY c"}}

// slow reports the work of a slow node as a share of the mean of the others.
func (r *nodesReport) slow(ctx context.Context) error {
	if err := r.start(ctx, r.options.nodes, nodeSetup{}); err != nil {
		return err
	}
	return r.each(ctx, func(q query, c comparison) error {
		last := len(r.many.list) - 1
		defer r.many.list[last].throttle()()
		var slow, others time.Duration
		for range 3 * r.options.runs {
			u, err := r.many.runAndCheck(ctx, q, c.one.answer)
			if err != nil {
				return err
			}
			slow, others = slow+u.each[last], others+u.all-u.each[last]
		}
		r.result("it does **%.0f %%** of the work of another node", 100*float64(last)*float64(slow)/float64(others))
		return nil
	})
}

// throttle stops the process for nine tenths of the time, until end is called.
func (p *process) throttle() (end func()) {
	const slice = 5 * time.Millisecond
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil && p.process.Process.Signal(syscall.SIGSTOP) == nil {
			time.Sleep(9 * slice)
			_ = p.process.Process.Signal(syscall.SIGCONT) // the next SIGSTOP has the same error
			time.Sleep(slice)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// frozen reports how much longer a query takes if a node has stopped just before it.
func (r *nodesReport) frozen(ctx context.Context) error {
	if err := r.start(ctx, r.options.nodes, nodeSetup{}); err != nil {
		return err
	}
	return r.each(ctx, func(q query, c comparison) error {
		victim := r.many.list[len(r.many.list)-1].process.Process
		if err := victim.Signal(syscall.SIGSTOP); err != nil {
			return err
		}
		u, err := r.many.runAndCheck(ctx, q, c.one.answer)
		if err == nil {
			r.result("it delays a query of %.2f s by **%.2f s**", c.many.took.Seconds(), (u.took - c.many.took).Seconds())
		}
		return errors.Join(err, victim.Signal(syscall.SIGCONT))
	})
}

func (n *nodes) runAndCheck(ctx context.Context, q query, want *answer) (usage, error) {
	u, err := n.runOnce(ctx, q, true)
	if err != nil {
		return u, err
	}
	return u, want.differs(u.answer, 0)
}
