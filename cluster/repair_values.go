package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Each value that does not belong to a table is replicated by one node: by its home while that is a
// member, and otherwise by the first member that has a replica, in the order of rank. Only the home
// knows that a value was deleted. If the home is gone, and a node comes back that missed the
// deletion, its replica is as valid as any other, for readers too. Surplus replicas stay.

// keysPerRequest is the number of keys in a request.
const keysPerRequest = 1 << 10

// values copies the values on this node to members that should have a replica and have none.
func (r *repairer) values() error {
	if r.node.replicas < 2 && !r.node.Self().Departing || r.valuesHealthy {
		return nil
	}
	keys, errs := r.node.backend.Keys("")
	if errors.Is(errs, ErrCorrupt) { // other nodes have replicas, or nobody can read it any more
		errs = nil
	}
	for part := range slices.Chunk(keys, keysPerRequest) {
		repair := func(ctx context.Context) error { return r.someValues(ctx, part) }
		errs = errors.Join(errs, r.node.runRepair(r.ctx, "key-value pairs", repair))
		if errors.Is(errs, errKilled) {
			break
		}
	}
	r.valuesHealthy = errs == nil
	return errs
}

func (r *repairer) someValues(ctx context.Context, keys []Key) error {
	held, err := r.held(ctx, keys)
	if err != nil {
		return err
	}
	var errs []error
	for i, k := range keys {
		if at := held[k.Home]; at != nil && !at[i] {
			// The value was deleted at its home, or is damaged there. Then reading it repairs it.
			_, _ = r.node.store.fetch(ctx, k.Home, kindGet, k)
		}
		to := r.lacking(k, func(m Member) bool { return held[m.ID][i] })
		if len(to) == 0 {
			continue
		}
		if err := r.copyValue(ctx, k, to); err != nil {
			errs = append(errs, failKey("repair", k, err))
		}
	}
	return errors.Join(errs...)
}

// held returns which of the values each other member has.
func (r *repairer) held(ctx context.Context, keys []Key) (map[string][]bool, error) {
	request := appendKeys(nil, keys)
	held := map[string][]bool{}
	for _, m := range r.members {
		if m.ID == r.node.id {
			continue
		}
		b, err := r.node.net.Call(ctx, m.ID, kindHold, request)
		if err == nil && len(b) != len(keys) {
			err = ErrGarbled
		}
		if err != nil {
			return nil, atNode(m.ID, err)
		}
		held[m.ID] = make([]bool, len(keys))
		for i := range keys {
			held[m.ID][i] = b[i] != 0
		}
	}
	return held, nil
}

// lacking returns the members to which this node should copy a value.
func (r *repairer) lacking(k Key, has func(Member) bool) []Member {
	n := r.node
	home := slices.ContainsFunc(staying(r.members), func(m Member) bool { return m.ID == k.Home })
	if home && k.Home != n.id {
		return nil
	}
	want := n.replicas // replicas that there should be beside the home
	if home {
		want--
	}
	first := home // whether this node is the one that copies
	var to []Member
	for i, m := range n.store.ranked(k, staying(r.members)) {
		switch {
		case m.ID == n.id:
			first = true
		case has(m) && !first:
			return nil
		case !has(m) && i < want:
			to = append(to, m)
		}
	}
	return to
}

// copyValue copies a value of this node to members. Meanwhile it cannot change here.
func (r *repairer) copyValue(ctx context.Context, k Key, to []Member) error {
	s := r.node.store
	return s.change(ctx, k, func(Key) error {
		v, err := r.node.backend.Get(k)
		if errors.Is(err, ErrNoValue) { // deleted meanwhile
			return nil
		}
		if err != nil {
			return err
		}
		for _, m := range to {
			if err := s.putAt(ctx, m.ID, kindCopy, k, v); err != nil {
				return err
			}
		}
		return nil
	})
}

// holds returns a byte for each key of a request: 1 if its value is here.
func (n *Node) holds(ctx context.Context, request []byte) ([]byte, error) {
	keys, err := parseKeys(request)
	if err != nil {
		return nil, err
	}
	answer := make([]byte, len(keys))
	for i, k := range keys {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		_, err := n.backend.Get(k)
		if err != nil && !errors.Is(err, ErrNoValue) && !errors.Is(err, ErrCorrupt) {
			return nil, fmt.Errorf("look for %s: %w", k.Name, err)
		}
		if err == nil {
			answer[i] = 1
		}
	}
	return answer, nil
}
