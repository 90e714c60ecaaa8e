package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/task"
)

// claims are the names that nodes give to tables at this moment, and what else only one may do at a
// time; see Replacement.
type claims struct {
	mu  sync.Mutex
	all map[string]*claim
}

// claim is a name. A node needs the turn to give it to a table.
type claim struct {
	turn  turn
	users int // that have the turn or wait for it
}

// take waits until nobody else has the name. The caller must call release.
func (c *claims) take(ctx context.Context, name string) (release func(), err error) {
	c.mu.Lock()
	one := c.enter(name)
	c.mu.Unlock()
	if err := one.turn.take(ctx); err != nil {
		c.leave(name, one)
		return nil, err
	}
	return func() { one.turn.pass(); c.leave(name, one) }, nil
}

// try does what take does if nobody else has the name or waits for it.
func (c *claims) try(name string) (release func(), free bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all[name] != nil {
		return nil, false
	}
	one := c.enter(name)
	one.turn <- struct{}{}
	return func() { one.turn.pass(); c.leave(name, one) }, true
}

// enter returns the claim of a name with one user more. c.mu must be held.
func (c *claims) enter(name string) *claim {
	one := c.all[name]
	if one == nil {
		if c.all == nil {
			c.all = map[string]*claim{}
		}
		one = &claim{turn: newTurn()}
		c.all[name] = one
	}
	one.users++
	return one
}

func (c *claims) leave(name string, one *claim) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if one.users--; one.users == 0 {
		delete(c.all, name)
	}
}

// claimTime is how long a node waits for a sign of life from the one that keeps the claims.
const claimTime = time.Second

// claim waits until no other node gives the name to a table, so that two nodes that see each other
// never give it at the same time. For each name one of the members keeps the claims. If it does not
// answer, claim returns anyway: then two tables may get the name, and one of them is renamed. The
// caller must call release.
func (n *Node) claim(ctx context.Context, name string) (release func(), err error) {
	keeper := n.Self() // also of a node that is leaving, which has no members
	if keepers := Rank(n.Members(), name); len(keepers) > 0 {
		keeper = keepers[0]
	}
	release, _, err = n.borrow(ctx, keeper, name)
	return release, err
}

// borrow takes a claim that a member keeps. granted is false if the member does not answer. The
// caller must call release.
func (n *Node) borrow(ctx context.Context, m Member, name string) (release func(), granted bool, err error) {
	if m.ID == n.id {
		release, err := n.claims.take(ctx, name)
		return release, err == nil, err
	}
	running, cancel := context.WithCancel(ctx)
	answers, done := make(chan struct{}), make(chan struct{})
	task.Go(new(sync.WaitGroup), func() error {
		return n.net.Fetch(running, m.ID, kindClaim, []byte(name), func([]byte) error {
			select {
			case answers <- struct{}{}:
			case <-running.Done():
			}
			return nil
		})
	}, func(error) { close(done) }) // after a panic, too, the member has not answered
	release = func() { cancel(); <-done }
	silent := time.NewTimer(claimTime)
	defer silent.Stop()
	for range 2 { // one answer comes at once, the other when the name is free
		select {
		case <-answers:
			silent.Stop()
		case <-done:
			return release, false, nil
		case <-silent.C:
			return release, false, nil
		case <-ctx.Done():
			release()
			return nil, false, context.Cause(ctx)
		}
	}
	return release, true, nil
}

// lend answers a claim. It returns when ctx ends, because the other node has given the name.
func (n *Node) lend(ctx context.Context, name string, out func([]byte) error) error {
	if err := out([]byte{0}); err != nil {
		return err
	}
	release, err := n.claims.take(ctx, name)
	if err != nil {
		return err
	}
	defer release()
	if err := out([]byte{1}); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// settled returns entries that give tables their present names for good. The tables were made with
// the name of e on nodes that did not see each other, and had to get another one. Without these
// entries, one of them would take the place of e's table when that goes.
func (n *Node) settled(e Entry) (entries []Entry) {
	n.mu.RLock()
	if n.catalogue.ids[e.Name] == e.ID {
		for id, name := range n.catalogue.renamed {
			if other := n.catalogue.live()[id]; other.Name == e.Name {
				other.Name = name
				entries = append(entries, other)
			}
		}
	}
	n.mu.RUnlock()
	for i := range entries {
		entries[i].Named = n.next()
	}
	return entries
}
