package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

// Nodes compare their clocks; see "Sick nodes" in the package documentation.
const (
	// maxClockOffset is by how much two clocks may differ and still agree.
	maxClockOffset = time.Second
	// clockTimeout limits a request for the time. The answer may be wrong by half of it.
	clockTimeout = time.Second
	// clockInterval is for how long commits rely on a comparison.
	clockInterval = time.Minute
	// clockRetry is that time for a comparison that has not confirmed the clock of this node.
	clockRetry = 5 * time.Second
)

// clocks has what a node knows of the clocks of the others.
type clocks struct {
	skew     atomic.Int64              // nanoseconds that tests add to the clock of this node
	isWrong  atomic.Bool               // the last comparison has found that of this node wrong
	compared atomic.Pointer[time.Time] // the end of the last comparison

	mu       sync.Mutex
	readings map[string]clockReading // keyed by node id; a node may be absent by now
}

// clockReading is the time of another node at a moment of this node's monotonic clock. So it stays
// valid if the wall clock of this node is set.
type clockReading struct{ wall, at time.Time }

// wall returns the time of this node, without the monotonic clock.
func (c *clocks) wall() time.Time { return time.Now().Round(0).Add(time.Duration(c.skew.Load())) }

// clockComparison is the clocks of a cluster at one moment.
type clockComparison struct {
	own    time.Time
	times  map[string]time.Time // keyed by node id
	voters []time.Time          // the known times of the voters, the earliest first
	quorum int
}

// shared returns the time on which a majority agrees. That is the own one, if possible.
func (c clockComparison) shared() (_ time.Time, agreed bool) {
	for _, t := range slices.Concat([]time.Time{c.own}, c.voters) {
		if c.isShared(t) {
			return t, true
		}
	}
	return c.own, false
}

func (c clockComparison) isShared(t time.Time) bool {
	votes := 0
	for _, other := range c.voters {
		if t.Sub(other).Abs() <= maxClockOffset {
			votes++
		}
	}
	return votes >= c.quorum
}

// problem says what is wrong with the clock of a node, or returns "".
func (c clockComparison) problem(node string) string {
	t, known := c.times[node]
	if !known || c.isShared(t) {
		return ""
	}
	if shared, agreed := c.shared(); agreed {
		return describeOffset(t.Sub(shared), "the majority")
	}
	for _, other := range c.voters {
		if text := describeOffset(t.Sub(other), "another node, and no majority agrees on the time"); text != "" {
			return text
		}
	}
	return ""
}

// describeOffset returns "" for an offset that is allowed.
func describeOffset(offset time.Duration, whose string) string {
	switch size := offset.Abs().Round(time.Second / 10); {
	case offset > maxClockOffset:
		return fmt.Sprintf("its clock is %v ahead of that of %s", size, whose)
	case offset < -maxClockOffset:
		return fmt.Sprintf("its clock is %v behind that of %s", size, whose)
	}
	return ""
}

// clockVoters returns the ids of the nodes whose clocks count: the voters, or all nodes while there
// are none.
func (n *Node) clockVoters() (ids []string) {
	for id, role := range n.LogStatus().Roles {
		if role != RoleLearner {
			ids = append(ids, id)
		}
	}
	if ids == nil {
		for _, m := range slices.Concat(n.Members(), n.missing()) {
			ids = append(ids, m.ID)
		}
	}
	if len(ids) == 0 {
		return []string{n.id}
	}
	return ids
}

// knownClocks compares the readings that were taken since a time. It asks no other node.
func (n *Node) knownClocks(since time.Time) clockComparison {
	voters := n.clockVoters()
	n.clocks.mu.Lock()
	defer n.clocks.mu.Unlock()
	own, now := n.clocks.wall(), time.Now()
	c := clockComparison{own: own, times: map[string]time.Time{n.id: own}, quorum: len(voters)/2 + 1}
	for id, r := range n.clocks.readings {
		if !r.at.Before(since) {
			c.times[id] = r.wall.Add(now.Sub(r.at))
		}
	}
	for _, id := range voters {
		if t, known := c.times[id]; known {
			c.voters = append(c.voters, t)
		}
	}
	sorting.Sort(c.voters, time.Time.Compare)
	return c
}

// compareClocks asks the members for their times. Unless it needs all, it stops when a majority
// agrees. The result also has the earlier readings of those that have not answered.
func (n *Node) compareClocks(ctx context.Context, needsAll bool) clockComparison {
	ctx, cancel := context.WithTimeout(ctx, clockTimeout)
	defer cancel()
	began := time.Now()
	var asking task.Group
	for _, m := range n.Members() {
		if m.ID == n.id {
			continue
		}
		asking.Go(func() error {
			n.readClock(ctx, m.ID)
			if _, agreed := n.knownClocks(began).shared(); agreed && !needsAll {
				cancel()
			}
			return nil
		})
	}
	_ = asking.Wait() // a panic only leaves out a reading
	n.clocks.compared.Store(new(time.Now()))
	n.clocks.mu.Lock()
	maps.DeleteFunc(n.clocks.readings, func(_ string, r clockReading) bool { return began.Sub(r.at) > readingTime })
	n.clocks.mu.Unlock()

	c := n.knownClocks(time.Time{})
	problem := c.problem(n.id)
	if wasWrong := n.clocks.isWrong.Swap(problem != ""); problem != "" && !wasWrong {
		n.logger().Error("this node is sick: " + problem)
	}
	return c
}

// readingTime is for how long the reading of an absent node counts. Clocks drift apart.
const readingTime = time.Hour

func (n *Node) readClock(ctx context.Context, node string) {
	var micros int64
	sent := time.Now()
	err := n.ask(ctx, node, kindClock, &micros)
	took := time.Since(sent)
	if err != nil || took > clockTimeout {
		return
	}
	n.clocks.mu.Lock()
	defer n.clocks.mu.Unlock()
	n.clocks.readings[node] = clockReading{time.UnixMicro(micros), sent.Add(took / 2)}
}

// refreshClocks compares the clocks, unless recent readings confirm that of this node.
func (n *Node) refreshClocks(ctx context.Context) clockComparison {
	c := n.knownClocks(time.Now().Add(-clockInterval))
	if c.isShared(c.own) && !n.clocks.isWrong.Load() {
		return c
	}
	if last := n.clocks.compared.Load(); last != nil && time.Since(*last) < clockRetry {
		return n.knownClocks(time.Time{})
	}
	return n.compareClocks(ctx, false)
}

// watchClocks compares the clocks after each change of the members, until ctx ends.
func (n *Node) watchClocks(ctx context.Context) {
	for ctx.Err() == nil {
		changed := n.net.Changed()
		n.compareClocks(ctx, true)
		select {
		case <-changed:
			task.Sleep(ctx, clockTimeout) // further changes may follow
		case <-ctx.Done():
		}
	}
}

// warnOfClock warns if the clock of this node is known to be wrong.
func (n *Node) warnOfClock(ctx context.Context) {
	if !n.clocks.isWrong.Load() {
		return
	}
	if problem := n.refreshClocks(ctx).problem(n.id); problem != "" {
		n.warn(ctx, "NOW() may be wrong at this node, because "+problem)
	}
}

// MajorityTime returns the latest time that the clocks of a majority of the voters have reached.
// Whatever expires should use it, so that no single clock deletes anything. If too few voters
// answer, the error is ErrNoMajority. A node without others returns its own time.
func (n *Node) MajorityTime(ctx context.Context) (time.Time, error) {
	began := time.Now()
	n.compareClocks(ctx, false)
	c := n.knownClocks(began)
	if len(c.voters) < c.quorum {
		return time.Time{}, fmt.Errorf("%w: too few voters have told their time", ErrNoMajority)
	}
	return c.voters[len(c.voters)-c.quorum], nil
}

// hasPassed reports whether this node and a majority are past a time.
func (n *Node) hasPassed(ctx context.Context, t time.Time) bool {
	if !n.clocks.wall().After(t) {
		return false
	}
	now, err := n.MajorityTime(ctx)
	return err == nil && now.After(t)
}

// sharedTime returns the time on which a majority agrees, by the last readings. If there is none,
// it takes the earliest clock that is not behind the last commit.
func (n *Node) sharedTime() time.Time {
	if !n.hasPeers() {
		return n.clocks.wall()
	}
	c := n.knownClocks(time.Time{})
	shared, agreed := c.shared()
	if agreed || len(c.voters) == 0 {
		return shared
	}
	last := n.lastVersionBefore(c.voters[len(c.voters)-1].Add(maxCommitLead))
	for _, t := range c.voters {
		if last.Sub(t) <= maxClockOffset {
			return t
		}
	}
	return c.own
}
