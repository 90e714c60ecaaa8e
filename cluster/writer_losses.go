package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// A load fails when one of its members does. A piece for the log goes on while each chunk keeps a
// replica, because a commit needs only a majority of the nodes. Repair restores the other replicas.

// tolerateLosses lets s go on without members that fail, and places no chunk on those that cannot
// be reached now. Call it before Write.
func (s *replicatingSink) tolerateLosses(replicas int, bases storage.Bases) error {
	s.tolerant = true
	if err := s.openAll(s.ctx); err != nil {
		return err
	}
	reached := slices.DeleteFunc(slices.Clone(s.members), func(m Member) bool { return s.lossOf(m) != nil })
	if len(reached) == 0 {
		return s.firstLoss()
	}
	s.members, s.placed = reached, new(placements).ofPiece(s.id, bases, reached, replicas)
	return nil
}

// isLoss reports whether an error says that a member can store nothing now.
func isLoss(err error) bool {
	isGone := errors.Is(err, ErrUnavailable) || errors.Is(err, ErrClosed) || errors.Is(err, context.Canceled)
	return isGone || IsDiskError(err)
}

// survive returns the error of a member, or nil if s goes on without that member.
func (s *replicatingSink) survive(m Member, err error) error {
	st := s.streams[m.ID]
	if !s.tolerant || st == nil || !isLoss(err) {
		return err
	}
	st.lost.CompareAndSwap(nil, &err)
	return s.ctx.Err()
}

// lossOf returns why s has lost a member, or nil.
func (s *replicatingSink) lossOf(m Member) error {
	if st := s.streams[m.ID]; st != nil && st.lost.Load() != nil {
		return *st.lost.Load()
	}
	return nil
}

// firstLoss returns why s has lost one of its members, or nil.
func (s *replicatingSink) firstLoss() error {
	for id := range s.streams {
		if err := s.lossOf(Member{ID: id}); err != nil {
			return err
		}
	}
	return nil
}

// checkHomes returns an error if all homes of a chunk are lost.
func (s *replicatingSink) checkHomes(chunk int) (err error) {
	for _, m := range s.homes(chunk) {
		if err = s.lossOf(m); err == nil {
			break
		}
	}
	return err
}

// checkStored returns an error unless the members that have committed a table are enough for it.
func (s *replicatingSink) checkStored(table *storage.Manifest) error {
	stay := staying(s.node.Members())
	for _, m := range s.members {
		// One that leaves permanently may have handed over before what it has.
		if slices.ContainsFunc(stay, func(o Member) bool { return o.ID == m.ID }) {
			continue
		}
		left := atMember(m, fmt.Errorf("%w: it has left the cluster, or is leaving it", ErrUnavailable))
		if err := s.survive(m, left); err != nil {
			return err
		}
	}
	for _, chunk := range table.Chunks {
		if err := s.checkHomes(chunk); err != nil {
			return err
		}
	}
	return nil
}
