package schedule

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"time"
)

const percent = mixLimit / 100

// phase is some more memory that a job takes, and the time for which it then computes.
type phase struct {
	bytes int64
	cpu   time.Duration
}

// runPhases runs a job until it ends or has to restart, and returns its wait for memory.
func (m *mix) runPhases(ctx context.Context, ticket Ticket, quota int64, phases ...phase) time.Duration {
	ctx, j := m.Begin(ctx, ticket, quota)
	defer j.End()
	defer m.release(j)
	_ = j.Work(ctx, func(ctx context.Context) error {
		for _, s := range phases {
			if err := m.grow(ctx, j, s.bytes, Restart); err != nil {
				return err
			}
			if err := computeFor(ctx, s.cpu); err != nil {
				return err
			}
		}
		return nil
	})
	_, waits := j.Waits()
	return waits.Memory
}

// A starter begins a job, and lets some time pass.
type starter func(user, quota int64, delay time.Duration, phases ...phase)

// checkWait starts some jobs, and then one with a ticket, whose memory is free.
func checkWait(t *testing.T, ticket Ticket, most time.Duration, others func(starter)) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, _ *rand.Rand) {
		var jobs sync.WaitGroup
		defer jobs.Wait()
		ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
		defer cancel()
		others(func(user, quota int64, delay time.Duration, phases ...phase) {
			jobs.Go(func() { m.runPhases(ctx, Ticket{User: user}, quota, phases...) })
			time.Sleep(delay)
		})
		if waited := m.runPhases(ctx, ticket, 0, phase{15 * percent, mixStep}); waited > most {
			t.Errorf("%+v waits for %v", ticket, waited)
		}
	})
}

func TestAPauseOfAdmissionEndsAndLetsJobsWithLocksPass(t *testing.T) {
	others := func(start starter) {
		start(1, 0, 2*time.Second, phase{50 * percent, time.Hour})
		start(1, 0, ownedTime+stallPeriod, phase{15 * percent, mixStep}, phase{60 * percent, mixStep})
	}
	checkWait(t, Ticket{User: 1}, admissionPause, others)
	checkWait(t, Ticket{User: 1, HasLocks: true}, 0, others)
}

// The last job lacks the engine's memory until the first one ends, and then its user's quota.
func TestAJobThatLacksOnlyItsQuotaHoldsUpNoOtherUser(t *testing.T) {
	const quota = 85 * percent
	checkWait(t, Ticket{User: 3}, 0, func(start starter) {
		start(2, 0, 3*time.Second, phase{50 * percent, 8 * time.Second})
		start(1, quota, 1200*time.Millisecond, phase{12 * percent, 2 * time.Second}, phase{20 * percent, time.Hour})
		start(1, quota, 40*time.Second, phase{12 * percent, mixStep}, phase{55 * percent, time.Second})
	})
}
