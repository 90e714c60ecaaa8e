package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/eau2db/eau2/internal/system/errno"
	"github.com/eau2db/eau2/internal/system/task"
)

// A node whose disk is full, or can no longer be written for another reason, holds up nobody. Other
// nodes give it no chunks of new tables, as if it had died. It applies changes of the catalogue in
// memory, and the repairer writes them as soon as there is room.

// diskErrors are the errors of a disk that stores nothing more, with the names that other nodes
// know them by.
var diskErrors = map[string]error{
	"disk full": syscall.ENOSPC, "quota": syscall.EDQUOT, "disk read only": syscall.EROFS, "disk error": syscall.EIO,
}

// IsDiskError reports whether err says that a disk stores nothing more, maybe on another node.
func IsDiskError(err error) bool {
	for _, e := range diskErrors {
		if errno.Is(err, e) {
			return true
		}
	}
	return false
}

// fullError is the error of a member that can store nothing more. It is an ErrUnavailable, because
// the statement can run again with the other members.
type fullError struct{ error }

func (e fullError) Unwrap() error        { return e.error }
func (e fullError) Is(target error) bool { return target == ErrUnavailable }

// suspects are the members that failed to store something: their disk is full, or they have died
// and gossip has not found out yet.
type suspects struct {
	mu       sync.Mutex
	failedAt map[string]time.Time // the last failure to store, by node id; zero if the node must be asked
	errs     map[string]error     // why they failed, by id
}

// causes returns the errors of the suspected members.
func (d *suspects) causes() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	var errs []error
	for _, id := range slices.Sorted(maps.Keys(d.failedAt)) {
		errs = append(errs, d.errs[id])
	}
	return errors.Join(errs...)
}

// note notes when and why a member has failed. d.mu must be held.
func (d *suspects) note(m Member, at time.Time, err error) {
	if d.failedAt == nil {
		d.failedAt, d.errs = map[string]time.Time{}, map[string]error{}
	}
	d.failedAt[m.ID], d.errs[m.ID] = at, atMember(m, err)
}

const (
	// suspectTime is how long a node believes that a member can store nothing, before it asks again.
	suspectTime = 10 * time.Second
	// probeTimeout is how long it waits for the answer.
	probeTimeout = time.Second
)

// atMember adds the name of a member to err. If the member could not store something, the next
// tables may avoid it.
func (n *Node) atMember(m Member, err error) error {
	full, at := IsDiskError(err), time.Time{}
	switch {
	case full:
		at = time.Now()
	case !errors.Is(err, ErrUnavailable):
		return atMember(m, err)
	}
	members := n.Members()
	n.suspects.mu.Lock()
	defer n.suspects.mu.Unlock()
	n.suspects.note(m, at, err)
	others := slices.ContainsFunc(members, func(m Member) bool { _, suspected := n.suspects.failedAt[m.ID]; return !suspected })
	if !full || !others {
		return atMember(m, err)
	}
	return fullError{atMember(m, err)}
}

// writableMembers returns the members that can store a new table. If none can, it returns all.
func (n *Node) writableMembers(ctx context.Context) []Member {
	members := staying(n.net.Members())
	n.suspects.mu.Lock()
	asked := maps.Clone(n.suspects.failedAt)
	n.suspects.mu.Unlock()
	ask := slices.ContainsFunc(members, func(m Member) bool {
		at, suspected := asked[m.ID]
		return suspected && time.Since(at) >= suspectTime
	})
	if ask { // all of them, because others may have been lost with that one
		var asking task.Group
		for _, m := range members {
			asking.Go(func() error { n.probeSpace(ctx, m); return nil })
		}
		_ = asking.Wait() // the member stays suspected after a panic
	}
	n.suspects.mu.Lock()
	defer n.suspects.mu.Unlock()
	can := slices.DeleteFunc(slices.Clone(members), func(m Member) bool { _, suspected := n.suspects.failedAt[m.ID]; return suspected })
	if len(can) == 0 {
		return members
	}
	return can
}

// probeSpace asks a member whether it can store something.
func (n *Node) probeSpace(ctx context.Context, m Member) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	_, err := n.call(ctx, m, kindRoom, nil)
	n.suspects.mu.Lock()
	defer n.suspects.mu.Unlock()
	if err == nil {
		delete(n.suspects.failedAt, m.ID)
	} else {
		n.suspects.note(m, time.Now(), err)
	}
}

// markDirty notes changes of the catalogue that could not be written, and returns nil. If no other
// node has them, or the cause is not the disk, it returns err.
func (n *Node) markDirty(entries []Entry, err error) error {
	if n.net == nil || !IsDiskError(err) || !n.joining.Load() && len(n.net.Members()) < 2 {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.dirty == nil {
		n.dirty = map[string]bool{}
	}
	for _, e := range entries {
		n.dirty[e.ID] = true
	}
	return nil
}

// lockAndFlushDirty is flushDirty for a caller that does not hold n.change.
func (n *Node) lockAndFlushDirty() error {
	n.change.Lock()
	defer n.change.Unlock()
	return n.flushDirty()
}

// flushDirty writes the changes of the catalogue that are only in memory. The caller must hold
// n.change.
func (n *Node) flushDirty() error {
	n.mu.RLock()
	ids := slices.Collect(maps.Keys(n.dirty))
	var entries []Entry
	for _, id := range ids {
		if e, known := n.catalogue.entries.Get(id); known {
			entries = append(entries, e)
		}
	}
	n.mu.RUnlock()
	if len(ids) == 0 {
		return nil
	}
	if err := n.backend.PutEntries(entries); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.dirty = nil
	return nil
}
