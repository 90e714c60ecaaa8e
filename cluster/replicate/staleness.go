package replicate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"
)

// A quiescent group has no heartbeats, so a node cannot tell by itself that it misses commits. It
// asks the voters how far their logs reach. Half of them have each commit, so that takes no leader.

const (
	freshTime = 250 * time.Millisecond // how long the result of a check counts
	// recheckTime is how long a statement waits for a check if the last one has failed.
	recheckTime = 2 * tickInterval
)

var errBehind = errors.New("it does not get the commits of the leader")

// stalenessCheck is the last check of a node, or the one that is running.
type stalenessCheck struct {
	running bool
	ended   time.Time
	err     error // of the last one that has ended
}

func (g *group) CheckStale(ctx context.Context) {
	g.mu.Lock()
	c, r := &g.staleness, g.roster.Load()
	due := !c.running && (c.err != nil || time.Since(c.ended) > freshTime)
	if due && r.Group != 0 && g.ctx.Err() == nil {
		c.running = true
		needed := r.voters()/2 + 1
		if g.hadLeader { // else this directory may be an old copy, which proves nothing by itself
			needed = (r.voters() + 1) / 2
		}
		g.tasks.Go(func() {
			err := g.compareWithVoters(r, needed)
			g.mu.Lock()
			defer g.unlock()
			if err != nil && c.err == nil {
				g.due, g.hasNews = true, true
			}
			*c = stalenessCheck{ended: time.Now(), err: err}
		})
	}
	running, failed := c.running, c.err != nil
	g.mu.Unlock()
	ended := func() bool { return !c.running }
	if running && !failed {
		_ = g.await(ctx, ended) // the statement finds the end of ctx, too
	} else if running && due {
		g.awaitFor(ctx, recheckTime, ended)
	}
}

// compareWithVoters returns nil when this node shows all commits that were acknowledged before.
func (g *group) compareWithVoters(r *roster, needed int) error {
	enough := func(all reports) bool { return r.countVoters(all.occupies) >= needed }
	all := g.survey(g.ctx, r.voterIDs(), opReport, enough)
	if !enough(all) {
		return fmt.Errorf("it reaches only %d of the %d voters", r.countVoters(all.occupies), r.voters())
	}
	maps.DeleteFunc(all, func(_ string, r report) bool { return r.Diverged })
	longest := all.longest()
	shown := func() bool {
		superseded := g.store.Replica().AppliedTerm > longest.LastTerm && g.installed == g.commit
		return g.installed >= longest.Last || superseded
	}
	if g.awaitFor(g.ctx, silenceTime, shown) {
		return nil
	}
	g.mu.Lock()
	g.due, g.hasNews = true, true // another follower may have them
	g.unlock()
	g.survey(g.ctx, r.voterIDs(), opDoubt, enough) // the last entries may wait for an election
	if !g.awaitFor(g.ctx, peerTimeout, shown) {
		return errBehind
	}
	return nil
}

func (g *group) CatchUpWithLive(ctx context.Context) {
	view, _ := g.host.View()
	all := g.survey(ctx, idsOf(view.Live), opReport, nil)
	all.removeDiverged(g.self.ID)
	latest := all.latest()
	_ = g.await(ctx, func() bool { // manage gets the commits
		return g.diverged || g.roster.Load().compare(&latest.Roster) >= 0 && g.installed >= latest.Applied
	})
}

func (g *group) Stale() error {
	if err := g.stale.Load(); err != nil {
		return *err
	}
	return nil
}

// publishStale sets the result of Stale. g.mu must be held.
func (g *group) publishStale() {
	if err := g.divergence(); err != nil {
		g.stale.Store(new(err))
	} else if err := g.staleness.err; err != nil {
		g.stale.Store(new(err))
	} else {
		g.stale.Store(nil)
	}
}
