package app

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/cluster"
)

// Each call goes through the locations of its key, up to the first whose node lives. Those before
// it get no new values, but their replicas can be read and deleted.

type getter func(s cluster.Store, ctx context.Context, k Key) ([]byte, error)

func (s *Store) get(ctx context.Context, k Key, from getter) (b []byte, err error) {
	if err := checkName(k.Name); err != nil {
		return nil, err
	}
	plain, _ := cutRun(k)
	for i, at := range s.locations(k) {
		isStandIn := i > 0 && plain.Home != ""
		if isStandIn { // the node that was to put the value may be the lost one
			from = cluster.Store.Get
		}
		b, err = s.read(ctx, at, from)
		if !errors.Is(err, ErrNoValue) {
			return b, err
		}
		if errors.Is(err, errLost) {
			continue
		}
		if isStandIn {
			return nil, s.errNoHome(plain.Home)
		}
		break
	}
	return nil, err
}

// errNoReplica says that the node of a location is lost, and that no other has its value.
var errNoReplica = fmt.Errorf("%w: %w", ErrNoValue, errLost)

// read returns the value at a location, from its node or else from a replica.
func (s *Store) read(ctx context.Context, at Key, from getter) (b []byte, err error) {
	err = s.run.unlessLost(ctx, s.run.indexOf(at.Home), func(ctx context.Context) (err error) {
		b, err = from(s.values(), ctx, at)
		return err
	})
	if !errors.Is(err, errLost) {
		return b, err
	}
	failure := errNoReplica
	for _, m := range cluster.Rank(s.run.members, at.Name) {
		b, err := s.run.fetch(ctx, s.run.indexOf(m.ID), runRequest{Ask: askValue, Key: at})
		if err == nil {
			return b, nil
		} else if !isAbsent(err) {
			failure = err
		}
	}
	return nil, failure
}

// isAbsent reports whether err means that a node has no copy of a value, or is lost.
func isAbsent(err error) bool { return errors.Is(err, ErrNoValue) || errors.Is(err, errLost) }

func (s *Store) put(ctx context.Context, k Key, b []byte) error {
	if err := checkName(k.Name); err != nil {
		return err
	}
	if strings.HasPrefix(k.Name, "table/") {
		return errors.New("keys that begin with table/ are those of tables")
	}
	locations := s.locations(k)
	if home := locations[0].Home; s.run.indexOf(home) < 0 {
		return fmt.Errorf("%w: %s", cluster.ErrNoNode, home)
	}
	var skipped []string
	for i, at := range locations {
		err := s.write(ctx, at, b)
		if err == nil {
			return s.leaveHints(ctx, k, hint{Locations: locations[:i+1]}, skipped)
		} else if !errors.Is(err, errLost) {
			return err
		}
		skipped = append(skipped, at.Home)
	}
	return errLost // not reached: this node has a location
}

// write stores a value at a location. If its node is lost, it compares the value with a replica.
func (s *Store) write(ctx context.Context, at Key, b []byte) error {
	err := s.run.unlessLost(ctx, s.run.indexOf(at.Home), func(ctx context.Context) error {
		return s.values().Put(ctx, at, b)
	})
	if !errors.Is(err, errLost) {
		return err
	}
	old, err := s.read(ctx, at, cluster.Store.Get)
	if err == nil && !bytes.Equal(old, b) {
		return ErrValueExists
	}
	return err
}

// delete removes a value that has just been found.
func (s *Store) delete(ctx context.Context, k Key) error {
	locations, lostBefore := s.locations(k), s.run.lostIDs()
	var err error
	for i, at := range locations {
		if err = s.deleteAtHome(ctx, at); !errors.Is(err, errLost) {
			locations = locations[:i+1]
			break
		}
	}
	if err != nil && !errors.Is(err, ErrNoValue) {
		return err
	}
	// The replicas go last: while there is one, no Put stores a value that this call could remove.
	for _, at := range locations[:len(locations)-1] {
		if failure := s.deleteReplicas(ctx, at); failure == nil {
			err = nil
		} else if !errors.Is(failure, ErrNoValue) {
			return failure
		}
	}
	lost := s.run.lostIDs() // each may have the value, as its home or as a replica
	// If a node has died meanwhile, it may have removed the value before it could answer.
	if err != nil && len(lost) == len(lostBefore) {
		return err
	}
	return s.leaveHints(ctx, k, hint{Locations: locations, IsDelete: true}, lost)
}

func (s *Store) deleteAtHome(ctx context.Context, at Key) error {
	return s.run.unlessLost(ctx, s.run.indexOf(at.Home), func(ctx context.Context) error {
		return s.values().Delete(ctx, at)
	})
}

// deleteReplicas removes the value at a location whose node is lost. If there is none, the error is
// ErrNoValue. It repeats until no node has a replica, because repair may be copying one.
func (s *Store) deleteReplicas(ctx context.Context, at Key) error {
	result := ErrNoValue
	for again := true; again; {
		again = false
		for i := range s.run.members {
			if _, err := s.run.fetch(ctx, i, runRequest{Ask: askDiscard, Key: at}); err == nil {
				result, again = nil, true
			} else if !isAbsent(err) {
				return err
			}
		}
	}
	return result
}
