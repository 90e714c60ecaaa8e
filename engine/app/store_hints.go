package app

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
)

// hint tells a lost node of a change of a key that it has missed. When the node is back at the
// start of a run, it removes its copies, and takes over the value if it is the key's home (hinted
// handoff). Without that, deleted values would come back, and those at stand-ins would disappear.
type hint struct {
	Locations []Key `json:"locations"` // those of the key, up to the one that was changed
	// Runs are the run of the change, and the node's last one before it. If the node has had another
	// run since, its copies may be newer than the hint.
	Runs     []string `json:"runs"`
	IsDelete bool     `json:"delete,omitempty"`

	node int // the index of the node, when the hint is applied
}

// leaveHints stores h, which is about a change of k, for each of some lost nodes.
func (s *Store) leaveHints(ctx context.Context, k Key, h hint, lost []string) error {
	if _, forRun := cutRun(k); forRun || s.run.dir == "" {
		return nil
	}
	for _, id := range lost {
		h.Runs = []string{s.run.id, s.run.peers[s.run.indexOf(id)].lastRun}
		b := cluster.Encode(h)
		name := fmt.Sprintf("%s%s/%.16x", hintPrefix, id, sha256.Sum256(b))
		if err := s.values().Put(ctx, Key{Name: name}, b); err != nil {
			return err
		}
	}
	return nil
}

// applyHints applies the hints for the living nodes, and removes them.
func (s *Store) applyHints(ctx context.Context) {
	hints, err := s.findHints(ctx)
	// A value is moved only when no node has a deleted one at its locations. Deletions go first:
	// what a Put then finds at the home is a second value.
	for _, isDelete := range []bool{true, false} {
		for _, h := range hints {
			if h.IsDelete == isDelete {
				err = errors.Join(err, s.discardMissed(ctx, h))
			}
		}
	}
	for at, h := range hints {
		if err == nil && !s.run.isLost(s.run.members[h.node].ID) {
			if err = s.handOver(ctx, h); err == nil {
				err = s.remove(ctx, at)
			}
		}
	}
	if err != nil && ctx.Err() == nil {
		s.run.log.Warn("a node that was lost has not got all changes of keys that it has missed", "error", err)
	}
}

// findHints returns the hints of earlier runs for the nodes of this one, by their locations.
func (s *Store) findHints(ctx context.Context) (map[Key]hint, error) {
	hints := map[Key]hint{}
	for i := range s.run.members {
		var keys []Key
		b, err := s.run.fetch(ctx, i, runRequest{Ask: askHints})
		if err == nil {
			err = cluster.Decode(b, &keys)
		}
		if err != nil && !errors.Is(err, errLost) {
			return hints, err
		}
		for _, at := range keys {
			id, _, _ := strings.Cut(strings.TrimPrefix(at.Name, hintPrefix), "/")
			if _, isKnown := hints[at]; isKnown || s.run.isLost(id) {
				continue
			}
			h := hint{node: s.run.indexOf(id)}
			b, err := s.read(ctx, at, cluster.Store.Get)
			if err == nil {
				err = cluster.Decode(b, &h)
			}
			if err == nil && len(h.Locations) > 0 {
				hints[at] = h
			} else if err != nil && !errors.Is(err, ErrNoValue) {
				return hints, err
			}
		}
	}
	return hints, nil
}

// discardMissed removes the copies that the node of a hint has of its key.
func (s *Store) discardMissed(ctx context.Context, h hint) error {
	isVoid := !slices.Contains(h.Runs, s.run.peers[h.node].lastRun)
	s.warnOfConflict(ctx, h, isVoid)
	if isVoid {
		return nil
	}
	for _, at := range h.Locations {
		if _, err := s.run.fetch(ctx, h.node, runRequest{Ask: askDiscard, Key: at}); err != nil && !isAbsent(err) {
			return err
		}
	}
	return nil
}

// warnOfConflict warns if a hint is for the key's home, and that keeps a value that was deleted,
// or loses one that was not.
func (s *Store) warnOfConflict(ctx context.Context, h hint, isVoid bool) {
	home, standIn := h.Locations[0], h.Locations[len(h.Locations)-1]
	if home.Home != s.run.members[h.node].ID || h.IsDelete != isVoid {
		return
	}
	old, err := s.run.fetch(ctx, h.node, runRequest{Ask: askValue, Key: home})
	if err != nil {
		return
	}
	if h.IsDelete {
		s.run.log.Warn("a key was deleted while its home was away; the home went on by itself, so its value stays",
			"key", s.describe(home))
	} else if b, err := s.read(ctx, standIn, cluster.Store.Get); err == nil && !bytes.Equal(old, b) {
		s.run.log.Warn("a key got two values while its home was away; that of the home is dropped",
			"key", s.describe(home))
	}
}

// handOver moves the value of a hint's key from its stand-in to its home, if the hint is for that.
func (s *Store) handOver(ctx context.Context, h hint) error {
	home, standIn := h.Locations[0], h.Locations[len(h.Locations)-1]
	if home == standIn || home.Home != s.run.members[h.node].ID {
		return nil
	}
	b, err := s.read(ctx, standIn, cluster.Store.Get)
	if errors.Is(err, ErrNoValue) {
		return nil
	} else if err != nil {
		return err
	}
	if err := s.write(ctx, home, b); errors.Is(err, ErrValueExists) {
		s.run.log.Warn("a key got two values while its home was away; that of the home stays", "key", s.describe(home))
	} else if err != nil {
		return err
	}
	return s.remove(ctx, standIn)
}

// remove deletes the value at a location, if there is one.
func (s *Store) remove(ctx context.Context, at Key) error {
	err := s.deleteAtHome(ctx, at)
	if errors.Is(err, errLost) {
		err = s.deleteReplicas(ctx, at)
	}
	if errors.Is(err, ErrNoValue) {
		return nil
	}
	return err
}
