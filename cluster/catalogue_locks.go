package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

// lockTable has the locks that this node manages: on names that are being assigned to tables, and
// on other exclusive operations; see Replacement.
type lockTable struct {
	mu  sync.Mutex
	all map[string]*namedLock
}

// namedLock is a lock in a lockTable.
type namedLock struct {
	mu    ctxMutex
	users int // the callers that hold the lock or wait for it
	// sharers has a channel for each holder of the shared lock, which is closed at its release.
	sharers map[chan struct{}]bool
}

// lock waits for the lock on a name. The caller must call release.
func (c *lockTable) lock(ctx context.Context, name string) (release func(), err error) {
	c.mu.Lock()
	one := c.enter(name)
	c.mu.Unlock()
	// While it waits for the present sharers, which may take long, new ones are let in.
	err = c.awaitSharers(ctx, one)
	if err == nil {
		err = one.mu.lock(ctx)
	}
	if err != nil {
		c.leave(name, one)
		return nil, err
	}
	release = func() { one.mu.unlock(); c.leave(name, one) }
	if err := c.awaitSharers(ctx, one); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// awaitSharers waits for those who share a lock now.
func (c *lockTable) awaitSharers(ctx context.Context, one *namedLock) error {
	c.mu.Lock()
	sharers := slices.Collect(maps.Keys(one.sharers))
	c.mu.Unlock()
	for _, released := range sharers {
		select {
		case <-released:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// share is lock for any number of holders at a time.
func (c *lockTable) share(ctx context.Context, name string) (release func(), err error) {
	c.mu.Lock()
	one := c.enter(name)
	c.mu.Unlock()
	if err := one.mu.lock(ctx); err != nil {
		c.leave(name, one)
		return nil, err
	}
	defer one.mu.unlock()
	released := make(chan struct{})
	c.mu.Lock()
	defer c.mu.Unlock()
	if one.sharers == nil {
		one.sharers = map[chan struct{}]bool{}
	}
	one.sharers[released] = true
	return func() {
		c.mu.Lock()
		delete(one.sharers, released)
		c.mu.Unlock()
		close(released)
		c.leave(name, one)
	}, nil
}

// tryLock is lock, unless somebody else holds the lock or waits for it.
func (c *lockTable) tryLock(name string) (release func(), free bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all[name] != nil {
		return nil, false
	}
	one := c.enter(name)
	one.mu <- struct{}{}
	return func() { one.mu.unlock(); c.leave(name, one) }, true
}

// isHeld reports whether somebody holds the lock on a name, or waits for it.
func (c *lockTable) isHeld(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.all[name] != nil
}

// enter returns the lock of a name with one user more. c.mu must be held.
func (c *lockTable) enter(name string) *namedLock {
	one := c.all[name]
	if one == nil {
		if c.all == nil {
			c.all = map[string]*namedLock{}
		}
		one = &namedLock{mu: newCtxMutex()}
		c.all[name] = one
	}
	one.users++
	return one
}

func (c *lockTable) leave(name string, one *namedLock) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if one.users--; one.users == 0 {
		delete(c.all, name)
	}
}

// lockTimeout is how long a node waits for a sign of life from the manager of a lock.
const lockTimeout = time.Second

// lock takes the cluster-wide lock on a name, so that two nodes that see each other never assign it
// at the same time. One of the members manages the lock of each name. If it does not answer, lock
// returns anyway: then two tables may get the name, and one of them is renamed. The caller must
// call release.
func (n *Node) lock(ctx context.Context, name string) (release func(), err error) {
	manager := n.Self() // a node that is leaving has no members
	if managers := Rank(n.Members(), name); len(managers) > 0 {
		manager = managers[0]
	}
	release, _, err = n.lockAt(ctx, manager, name)
	return release, err
}

// lockAt takes a lock that a member manages. granted is false if the member does not answer. The
// caller must call release.
func (n *Node) lockAt(ctx context.Context, m Member, name string) (release func(), granted bool, err error) {
	if m.ID == n.id {
		release, err := n.locks.lock(ctx, name)
		return release, err == nil, err
	}
	claim := n.startClaim(ctx, m.ID, kindClaim, name+holderSeparator+n.id)
	release = claim.release
	silent := time.NewTimer(lockTimeout)
	defer silent.Stop()
	for range 2 { // one answer comes at once, the other when the name is free
		select {
		case <-claim.answers:
			silent.Stop()
		case <-claim.done:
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

// claim is a request for a lock at another node, which holds the lock while the request runs.
type claim struct {
	answers chan []byte
	done    chan struct{} // closed when the request has ended, also by a panic
	err     error         // the request's result, once done is closed
	cancel  context.CancelFunc
}

func (n *Node) startClaim(ctx context.Context, node, kind, request string) *claim {
	ctx, cancel := context.WithCancel(ctx)
	c := &claim{answers: make(chan []byte), done: make(chan struct{}), cancel: cancel}
	task.Go(new(sync.WaitGroup), func() error {
		return n.net.Fetch(ctx, node, kind, []byte(request), func(answer []byte) error {
			select {
			case c.answers <- answer:
			case <-ctx.Done():
			}
			return nil
		})
	}, func(err error) {
		c.err = err
		close(c.done)
	})
	return c
}

func (c *claim) release() {
	c.cancel()
	<-c.done
}

// heldLocks are locks that are released together.
type heldLocks []func()

func (h *heldLocks) add(release func()) { *h = append(*h, release) }

// release releases the locks, the last one first.
func (h *heldLocks) release() {
	for _, release := range slices.Backward(*h) {
		release()
	}
	*h = nil
}

// lockMembers takes a lock on each of some members, in their order, and adds it to held, also if it
// fails at a later member. The error is ErrUnavailable if one does not answer.
func (n *Node) lockMembers(ctx context.Context, held *heldLocks, members []Member, name string) error {
	for _, m := range members {
		release, granted, err := n.lockAt(ctx, m, name)
		if err != nil {
			return err
		}
		held.add(release)
		if !granted {
			return atMember(m, fmt.Errorf("%w: it does not answer", ErrUnavailable))
		}
	}
	return nil
}

// holderSeparator follows the name in the request for a lock, before the id of the node that wants
// it.
const holderSeparator = "\xfe"

// serveLock holds a lock for another node, until that releases it by ending ctx, or cannot be
// reached. The connection of a node that is cut off would end much later.
func (n *Node) serveLock(ctx context.Context, request string, out func([]byte) error) error {
	name, holder, _ := strings.Cut(request, holderSeparator)
	if err := out([]byte{0}); err != nil {
		return err
	}
	release, err := n.locks.lock(ctx, name)
	if err != nil {
		return err
	}
	defer release()
	if err := out([]byte{1}); err != nil {
		return err
	}
	return n.awaitRelease(ctx, holder)
}

// awaitRelease waits until ctx ends, or the holder of a lock, unless that is "", cannot be reached.
func (n *Node) awaitRelease(ctx context.Context, holder string) error {
	for holder != "" {
		if !task.Sleep(ctx, lockTimeout) {
			return nil
		}
		if _, err := n.net.Call(ctx, holder, kindAwait, nil); errors.Is(err, ErrUnavailable) {
			return err
		}
	}
	<-ctx.Done()
	return nil
}

// pinRenamed returns entries that give tables their present names permanently. The tables were made
// with the name of e on nodes that did not see each other, and had to get another one. Without
// these entries, one of them would take the place of e's table when that goes.
func (n *Node) pinRenamed(e Entry) (entries []Entry) {
	n.mu.RLock()
	if n.catalogue.ids.Get(e.Name) == e.ID {
		for id, name := range n.catalogue.renamed {
			if other := n.catalogue.effective(id); other.Name == e.Name {
				other.Name = name
				entries = append(entries, other)
			}
		}
	}
	n.mu.RUnlock()
	for i := range entries {
		entries[i].Named = n.nextStamp()
	}
	return entries
}
