package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
)

// acquire takes l, and records it for the work of ctx. Every wait of this node for a named lock
// passes here. node is the id of the manager, or "" if all nodes ask the same one.
func (n *Node) acquire(ctx context.Context, l locks.Lock, node string, take activity.Take) (release func(), err error) {
	locks.MustBeInOrder(ctx, l)
	return activity.Acquire(ctx, n.describe(l, node), take)
}

// describe returns l as users see it.
func (n *Node) describe(l locks.Lock, node string) activity.Lock {
	kind := l.Kind.Traits()
	if kind.Subject == locks.OfTable {
		l.Subject = cmp.Or(n.nameOf(l.Subject), l.Subject)
	}
	return activity.Lock{Kind: kind.Word, Subject: l.Subject, Node: node, Shared: l.Shared}
}

// scopeAt returns the argument node of acquire, for a lock that the member with an id manages. A
// lock of the leader that is taken elsewhere excludes only those who ask that same member.
func (n *Node) scopeAt(id string, l locks.Lock) string {
	switch l.Kind.Traits().Manager {
	case locks.OneMember:
		return ""
	case locks.Leader:
		if n.isLeader(id) {
			return ""
		}
	}
	return id
}

// isLeader reports whether lockAtLeader would ask the member with an id.
func (n *Node) isLeader(id string) bool {
	if mode := n.logMode(); mode != replicatedLog {
		return mode == localLog
	}
	g, err := n.logGroup()
	return err == nil && g.Status().Leader.ID == id
}

// leastRemoteWait is the shortest lock_timeout for a lock at another node, whose answer takes time
// even if the lock is free.
const leastRemoteWait = 200 * time.Millisecond

// withTimeout makes take heed lock_timeout, if that applies to l.
func withTimeout(l locks.Lock, least time.Duration, take activity.Take) activity.Take {
	if !l.Kind.Traits().TimesOut {
		return take
	}
	return activity.WithTimeout(least, take)
}

// lockHere takes a lock that this node manages. The caller must call release.
func (n *Node) lockHere(ctx context.Context, l locks.Lock) (release func(), err error) {
	return n.lockHereAs(ctx, l, n.scopeAt(n.id, l))
}

// lockHereAs is lockHere with the argument node of acquire.
func (n *Node) lockHereAs(ctx context.Context, l locks.Lock, node string) (release func(), err error) {
	return n.acquire(ctx, l, node, func(ctx context.Context) (func(), error) {
		if release, free := n.locks.TryLock(l); free { // however short the timeout is
			return release, nil
		}
		return withTimeout(l, 0, func(ctx context.Context) (func(), error) { return n.locks.Lock(ctx, l) })(ctx)
	})
}

// tryLockHere is lockHere, unless somebody else holds the lock or waits for it.
func (n *Node) tryLockHere(ctx context.Context, l locks.Lock) (release func(), free bool) {
	if release, free = n.locks.TryLock(l); free {
		release = n.noteHeld(ctx, l, release)
	}
	return release, free
}

// noteHeld is acquire for a lock that was free at this node. The result calls release.
func (n *Node) noteHeld(ctx context.Context, l locks.Lock, release func()) func() {
	if w := activity.Of(ctx); w != nil {
		return w.Hold(n.describe(l, n.scopeAt(n.id, l)), release)
	}
	return release
}

// lockTimeout is how long a node waits for a sign of life from the manager of a lock.
const lockTimeout = time.Second

// lockAtOneMember takes a lock at the member that its key chooses. So two nodes that see each other
// never assign a name at the same time. If the member does not answer, it returns anyway: then two
// tables may get the name, and one of them is renamed. The caller must call release.
func (n *Node) lockAtOneMember(ctx context.Context, l locks.Lock) (release func(), err error) {
	manager := n.Self() // a node that is leaving has no members
	if managers := Rank(n.Members(), l.Key()); len(managers) > 0 {
		manager = managers[0]
	}
	release, _, err = n.lockAt(ctx, manager, l)
	return release, err
}

// lockAt takes a lock that a member manages. granted is false if the member does not answer, though
// it may still grant the lock later. The caller must call release.
func (n *Node) lockAt(ctx context.Context, m Member, l locks.Lock) (release func(), granted bool, err error) {
	if m.ID == n.id {
		release, err := n.lockHere(ctx, l)
		return release, err == nil, err
	}
	release, err = n.acquire(ctx, l, n.scopeAt(m.ID, l), func(ctx context.Context) (_ func(), err error) {
		c := n.startClaim(ctx, m.ID, kindClaim, l)
		silent := time.NewTimer(lockTimeout)
		defer silent.Stop()
		// One answer comes at once, the other when the lock is free.
		if granted, err = c.awaitAnswer(ctx, silent.C); !granted {
			return c.release, err
		}
		return withTimeout(l, leastRemoteWait, func(ctx context.Context) (_ func(), err error) {
			granted, err = c.awaitAnswer(ctx, nil)
			return c.release, err
		})(ctx)
	})
	if err != nil {
		return nil, false, err
	}
	return release, granted, nil
}

// claim is a request for a lock at another node, which holds the lock while the request runs.
type claim struct {
	answers chan []byte
	done    chan struct{} // closed when the request has ended, also by a panic
	err     error         // the request's result, once done is closed
	cancel  context.CancelFunc
}

func (n *Node) startClaim(ctx context.Context, node, kind string, l locks.Lock) *claim {
	request := l.Key() + holderSeparator + n.id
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

// awaitAnswer reports whether an answer comes before the request ends or silent fires. After an
// error c is released.
func (c *claim) awaitAnswer(ctx context.Context, silent <-chan time.Time) (bool, error) {
	select {
	case <-c.answers:
		return true, nil
	case <-c.done:
	case <-silent:
	case <-ctx.Done():
	}
	err := locks.Interrupted(ctx)
	if err != nil {
		c.release()
	}
	return false, err
}

// lockMembers takes a lock on each of some members, in their order, and adds it to held, also if it
// fails at a later member. The error is ErrUnavailable if one does not answer.
func (n *Node) lockMembers(ctx context.Context, held *locks.Holder, members []Member, l locks.Lock) error {
	ctx = held.Context(ctx)
	for _, m := range members {
		release, granted, err := n.lockAt(ctx, m, l)
		if err != nil {
			return err
		}
		held.Add(l, release)
		if !granted {
			return atMember(m, fmt.Errorf("%w: it does not answer", ErrUnavailable))
		}
	}
	return nil
}

// holderSeparator follows the key in the request for a lock, before the id of the node that wants
// it.
const holderSeparator = "\xfe"

// serveLock holds a lock for another node, until that releases it by ending ctx, or cannot be
// reached. The connection of a node that is cut off would end much later.
func (n *Node) serveLock(ctx context.Context, request string, out func([]byte) error) error {
	key, holder, _ := strings.Cut(request, holderSeparator)
	if err := out([]byte{0}); err != nil {
		return err
	}
	release, err := n.locks.Lock(ctx, locks.Parse(key))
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
