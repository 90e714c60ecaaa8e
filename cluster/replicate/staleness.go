package replicate

import (
	"cmp"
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
	running chan struct{} // closed at its end; nil if none is running
	ended   time.Time
	err     error // the result of the last finished check
}

func (g *group) CheckStale(ctx context.Context, diskHangs <-chan struct{}) {
	c, started := g.startCheck()
	if c.running == nil || c.err != nil && !started {
		return
	}
	var limit <-chan time.Time
	if c.err != nil {
		limit = time.After(recheckTime)
	}
	select {
	case <-c.running:
	case <-limit:
	case <-diskHangs:
	case <-ctx.Done(): // the statement finds that, too
	}
}

// startCheck starts a check if one is due.
func (g *group) startCheck() (_ stalenessCheck, started bool) {
	g.readers.Lock() // Close takes it between ending g.ctx and waiting for the tasks
	defer g.readers.Unlock()
	c, r := &g.staleness, g.roster.Load()
	due := c.running == nil && (c.err != nil || time.Since(c.ended) > freshTime)
	if !due || r.Group == 0 || g.ctx.Err() != nil {
		return *c, false
	}
	c.running = make(chan struct{})
	needed := r.voters()/2 + 1
	if g.published.hadLeader { // else this directory may be an old copy, which proves nothing by itself
		needed = (r.voters() + 1) / 2
	}
	g.tasks.Go(func() { g.endCheck(g.compareWithVoters(r, needed)) })
	return *c, true
}

func (g *group) endCheck(err error) {
	g.mu.Lock()
	defer g.unlock()
	g.readers.Lock()
	defer g.readers.Unlock()
	if err != nil && g.staleness.err == nil {
		g.due, g.hasNews = true, true
	}
	close(g.staleness.running)
	g.staleness = stalenessCheck{ended: time.Now(), err: err}
}

// compareWithVoters returns nil when this node shows all commits that were acknowledged before.
func (g *group) compareWithVoters(r *roster, needed int) error {
	enough := func(all reports) bool { return r.countVoters(all.occupies) >= needed }
	all := g.survey(g.ctx, r.voterIDs(), envelope{op: opReport}, enough)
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
	g.survey(g.ctx, r.voterIDs(), envelope{op: opDoubt}, enough) // the last entries may wait for an election
	if !g.awaitFor(g.ctx, peerTimeout, shown) {
		return errBehind
	}
	return nil
}

func (g *group) CatchUpWithLive(ctx context.Context) {
	view, _ := g.host.View()
	all := g.survey(ctx, idsOf(view.Live), envelope{op: opReport}, nil)
	all.removeDiverged(g.self.ID)
	latest := all.latest()
	_ = g.await(ctx, func() bool { // manage gets the commits
		return g.diverged || g.roster.Load().compare(&latest.Roster) >= 0 && g.installed >= latest.Applied
	})
}

func (g *group) Stale() error {
	g.readers.Lock()
	defer g.readers.Unlock()
	return cmp.Or(g.published.diverged, g.staleness.err)
}
