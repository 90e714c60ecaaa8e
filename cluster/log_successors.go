package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
)

// Gossip may bring the end of a table before the log brings the next one with that name. So a node
// catches up with the log before it lets entries free a name.

// errStarting is the answer of a member that gossips already, but does not serve its log yet.
var errStarting = fmt.Errorf("%w: it has not joined yet", ErrUnavailable)

// startTimeout limits the wait for such members.
const startTimeout = 15 * time.Second

// mergeAfterSuccessors is merge for the entries that gossip brings. A starting member needs this
// node's gossip to go on. So the ends that must wait for its log are left to mergePostponed; after
// a crash, gossip brings them again.
func (n *Node) mergeAfterSuccessors(entries []Entry) error {
	if n.backend.Replica() == nil {
		return n.merge(entries)
	}
	ends, others := n.splitEnds(entries)
	if ends == nil {
		return n.merge(entries)
	}
	ctx, cancel := context.WithTimeout(context.Background(), lockTimeout) // less than an announcement waits
	defer cancel()
	if r := n.repairer(); r != nil && n.needsStartingMember(ctx) {
		r.postpone(ends)
		return n.merge(others)
	}
	n.awaitSuccessors(ctx)
	return n.merge(entries)
}

// splitEnds separates the entries that end a table whose name no other one of them has.
func (n *Node) splitEnds(entries []Entry) (ends, others []Entry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	c, given := &n.catalogue, map[string]bool{}
	for _, e := range entries {
		given[e.Name] = true
	}
	for _, e := range entries {
		applies := func(p provisionalChange) bool { return p.entry.ID == e.ID && p.applies }
		undoes := e.Dropped && slices.ContainsFunc(c.provisional, applies) // the log may have confirmed it
		frees := !storage.HasValues(e) && c.isNamed(e.ID) && !given[c.name(e.ID)]
		if undoes || frees && !n.coordinating[e.ID] { // a load that has failed has no successor
			ends = append(ends, e)
		} else {
			others = append(others, e)
		}
	}
	return ends, others
}

// awaitSuccessors returns when the node has all commits that it can get, or ctx ends.
func (n *Node) awaitSuccessors(ctx context.Context) {
	if g := n.group.Load(); g != nil && !n.LogStatus().HasMajority() {
		(*g).CatchUpWithLive(ctx)
		return
	}
	for errors.Is(n.catchUpWithLog(ctx), ErrNoMajority) && n.LogStatus().HasMajority() {
		if !briefPause(ctx) { // connections take a moment to come back after a pause of the process
			return
		}
	}
}

// needsStartingMember reports whether there is no leader, and another member is starting.
func (n *Node) needsStartingMember(ctx context.Context) bool {
	if n.LogStatus().HasLeader() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, lockTimeout/2)
	defer cancel()
	var asking task.Group
	for _, m := range n.Members() {
		if m.ID == n.id {
			continue
		}
		asking.Go(func() error {
			if _, err := n.exchange(ctx, m.ID, kindLog, nil); errors.Is(err, errStarting) {
				return err
			}
			return nil // a node with a log rejects the empty request
		})
	}
	return asking.Wait() != nil
}

// awaitStartingMembers is awaitSuccessors once the starting members serve their logs.
func (n *Node) awaitStartingMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for briefPause(ctx) && n.needsStartingMember(ctx) {
	}
	n.awaitSuccessors(ctx)
}

func (r *repairer) postpone(ends []Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.postponed = append(r.postponed, ends...)
	task.Wake(r.postponing)
}

// mergePostponed merges what mergeAfterSuccessors has left, until the node stops.
func (r *repairer) mergePostponed() {
	for {
		select {
		case <-r.postponing:
		case <-r.ctx.Done():
			return
		}
		r.mu.Lock()
		ends := r.postponed
		r.postponed = nil
		r.mu.Unlock()
		r.node.awaitStartingMembers(r.ctx)
		if r.ctx.Err() != nil {
			return
		}
		if err := task.Run(func() error { return r.node.merge(ends) }); err != nil {
			r.node.logger().Error("catalogue entries not merged", "err", err)
		}
	}
}

// briefPause waits between two attempts. It returns false if ctx has ended.
func briefPause(ctx context.Context) bool { return task.Sleep(ctx, lockTimeout/20) }
