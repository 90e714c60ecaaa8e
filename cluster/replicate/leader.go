package replicate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
)

func (g *group) AtLeader(ctx context.Context, f func(ctx context.Context, leader string) error) error {
	for failed := (time.Time{}); ; {
		g.mu.Lock()
		leader, err := g.leaderNode(), errNoLeader
		if time.Since(g.failedAt) < diskBackoff {
			err = g.failure
		}
		diverged := g.diverged
		g.mu.Unlock()
		if diverged {
			return fmt.Errorf("%w: %v", cluster.ErrNoMajority, g.Stale())
		} else if leader != "" {
			if err = g.watching(ctx, leader, f); !isTransient(err) {
				return err
			}
		}
		if g.ctx.Err() != nil {
			return cluster.ErrClosed
		} else if err := ctx.Err(); err != nil {
			return err
		}
		failed = cmp.Or(failed, time.Now())
		if err := g.probe(ctx); err != nil {
			return err
		}
		if time.Since(failed) > leaderTimeout { // no %w, so that nobody retries
			return fmt.Errorf("%w: %v", cluster.ErrNoMajority, err)
		}
		g.awaitFor(ctx, 2*tickInterval, func() bool { return g.leader != 0 && g.leaderNode() != leader })
	}
}

// silenceTime is how long a node waits for a silent leader before it doubts it.
const silenceTime = 500 * time.Millisecond

// watching calls f, which may rightly wait for long. It ends the context of f if the leader is
// replaced, or falls silent without a majority. A connection would notice that much later.
func (g *group) watching(ctx context.Context, leader string, f func(context.Context, string) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := make(chan struct{})
	watchdog := time.AfterFunc(silenceTime, func() {
		defer close(done)
		cancel(g.awaitLoss(ctx, leader))
	})
	err := f(ctx, leader)
	if !watchdog.Stop() {
		cancel(nil)
		<-done
	}
	if cause := context.Cause(ctx); isTransient(err) && errors.Is(cause, cluster.ErrNoMajority) {
		return cause
	}
	return err
}

// awaitLoss returns when a node no longer leads, or ctx ends.
func (g *group) awaitLoss(ctx context.Context, leader string) error {
	for ctx.Err() == nil && g.ctx.Err() == nil {
		g.mu.Lock()
		silent := !g.leads() && time.Since(g.heard) >= silenceTime
		g.mu.Unlock()
		if silent {
			if err := g.probe(ctx); err != nil {
				return err
			}
		}
		if g.awaitFor(ctx, silenceTime, func() bool { return g.leaderNode() != leader }) {
			if silent {
				g.host.Suspect(leader)
			}
			break
		}
	}
	return errNotLeader
}

var errNoLeader = errors.New("they have not elected a leader that this node can reach")

// isTransient reports whether another leader may succeed.
func isTransient(err error) bool {
	return errors.Is(err, cluster.ErrUnavailable) || errors.Is(err, cluster.ErrClosed) ||
		errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// probe tells the voters that the leader is missed. The error says if too few of them answer.
func (g *group) probe(ctx context.Context) error {
	r := g.roster.Load()
	if r.Group == 0 {
		return g.checkFoundable()
	}
	voters := r.voterIDs()
	enough := func(all reports) bool { return all.newest().Roster.compare(r) > 0 || r.hasMajority(all.occupies) }
	all := g.survey(ctx, voters, envelope{op: opDoubt}, enough)
	if enough(all) || ctx.Err() != nil {
		return ctx.Err()
	}
	var silent []string
	for _, s := range r.Seats {
		if s.Votes && !all.occupies(s) {
			silent = append(silent, s.Name)
		}
	}
	return errAway(fmt.Sprintf("changes need %d of the %d voters", len(voters)/2+1, len(voters)), silent)
}

func (g *group) IsStalled(ctx context.Context) bool {
	r := g.roster.Load()
	all := g.survey(ctx, append(r.voterIDs(), g.self.ID), envelope{op: opReport}, nil)
	stalled := r.countVoters(func(s seat) bool { return all.occupies(s) && all[s.ID].Stalled })
	return stalled > 0 && 2*stalled >= r.voters() && all.latest().Applied == all[g.self.ID].Applied
}

func errAway(need string, names []string) error {
	return fmt.Errorf("%w: %s, and there is no answer from %s; start what is missing, or repair the network",
		cluster.ErrNoMajority, need, strings.Join(names, ", "))
}
