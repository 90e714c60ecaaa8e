package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

// replicaNodes returns the members that may have a replica of a value, without its home.
func (s *store) replicaNodes(k Key) []Member { return s.ranked(k, s.node.net.Members()) }

// ranked returns the given members without the home of k, in the order in which they should store
// replicas.
func (s *store) ranked(k Key, members []Member) []Member {
	var others []Member
	for _, m := range members {
		if m.ID != k.Home {
			others = append(others, m)
		}
	}
	return Rank(others, k.Name)
}

// replicate copies a value of this node to the other nodes that should have it. If one of them is
// dead and still among the members, or its disk is full, the next one takes its place. If none is
// left for a dead one, the value has fewer replicas, as it would once the death is noticed.
func (s *store) replicate(ctx context.Context, k Key, value []byte) error {
	if s.node.net == nil || s.node.replicas < 2 {
		return nil
	}
	to := s.ranked(k, staying(s.node.net.Members()))
	n := min(s.node.replicas-1, len(to))
	var spares atomic.Int64
	var g task.Group
	for _, m := range to[:n] {
		g.Go(func() error {
			for {
				err := s.putAt(ctx, m.ID, kindCopy, k, value)
				if errors.Is(err, ErrValueExists) { // an old value, because the node has missed its deletion
					if err = s.deleteReplicaAt(ctx, m, k); err == nil {
						err = s.putAt(ctx, m.ID, kindCopy, k, value)
					}
				}
				if !isAway(err) && !IsDiskError(err) {
					return err
				}
				if next := n + int(spares.Add(1)) - 1; next < len(to) {
					m = to[next]
					continue
				}
				if !isAway(err) {
					return err
				}
				s.node.logger().Warn("a value lacks a replica, because a node cannot be reached", "node", m.Name)
				return nil
			}
		})
	}
	return g.Wait()
}

// isAway reports whether a request has failed because its node is dead, cut off or closed.
func isAway(err error) bool { return errors.Is(err, ErrUnavailable) || errors.Is(err, ErrClosed) }

// deleteReplicas removes the replicas of a value from the members that can be reached.
func (s *store) deleteReplicas(ctx context.Context, k Key) error {
	if s.node.net == nil {
		return nil
	}
	var g task.Group
	for _, m := range s.replicaNodes(k) {
		g.Go(func() error {
			if err := s.deleteReplicaAt(ctx, m, k); !isAway(err) {
				return err
			}
			return nil
		})
	}
	return g.Wait()
}

func (s *store) deleteReplicaAt(ctx context.Context, m Member, k Key) error {
	_, err := s.node.net.Call(ctx, m.ID, kindUncopy, storage.AppendKey(nil, k))
	return atNode(m.ID, err)
}

// putAt sends a value to another node.
func (s *store) putAt(ctx context.Context, node, kind string, k Key, value []byte) error {
	out, err := s.node.net.Send(ctx, node, kind, storage.AppendKey(nil, k))
	if err != nil {
		return atNode(node, err)
	}
	defer out.Abort()
	if err := out.Send(value); err != nil {
		return atNode(node, err)
	}
	_, err = out.Finish()
	return atNode(node, err)
}

// servePut stores a value that another node has sent.
func (s *store) servePut(ctx context.Context, kind string, request []byte, next func() ([]byte, error)) error {
	k, err := parseKey(request)
	if err != nil {
		return err
	}
	b, err := next()
	if err != nil {
		return err
	}
	value := append([]byte{}, b...)
	if _, err := next(); !errors.Is(err, io.EOF) {
		return errors.Join(ErrGarbled, err)
	}
	if kind == kindPut {
		if k.Home != s.node.id {
			return fmt.Errorf("%w: %s", ErrNoNode, k.Home)
		}
		return s.Put(ctx, k, value)
	}
	err = s.node.backend.Put(k, value)
	if errors.Is(err, ErrCorrupt) {
		err = s.node.backend.Repair(k, value, false)
	}
	return err
}

// fetch returns a value from another node.
func (s *store) fetch(ctx context.Context, node, kind string, k Key) ([]byte, error) {
	var value []byte
	found := false
	err := s.node.net.Fetch(ctx, node, kind, storage.AppendKey(nil, k), func(b []byte) error {
		value, found = b, true
		return nil
	})
	if err == nil && !found {
		err = ErrNoValue
	}
	return value, atNode(node, err)
}

// serveGet answers the requests of fetch.
func (s *store) serveGet(ctx context.Context, kind string, request []byte, out func([]byte) error) error {
	k, err := parseKey(request)
	if err != nil {
		return err
	}
	var v []byte
	switch kind {
	case kindWait:
		v, err = s.GetAndWait(ctx, Key{Name: k.Name, Home: s.node.id})
	default:
		v, err = s.get(ctx, k)
	}
	if err != nil {
		return err
	}
	return out(v)
}

// getRemote returns a value whose home is another node. If the home cannot be reached it reads a
// replica.
func (s *store) getRemote(ctx context.Context, k Key) ([]byte, error) {
	v, err := s.fetch(ctx, k.Home, kindGet, k)
	if !errors.Is(err, ErrUnavailable) {
		return v, err
	}
	for _, m := range s.replicaNodes(k) {
		var v []byte
		var copyErr error
		if m.ID == s.node.id {
			v, copyErr = s.get(ctx, k)
		} else {
			v, copyErr = s.fetch(ctx, m.ID, kindGet, k)
		}
		if copyErr == nil {
			return v, nil
		}
	}
	return nil, err
}

// readRepair returns a value of this node that is damaged here from its replicas, and replaces it
// by that.
func (s *store) readRepair(ctx context.Context, k Key, damage error) (value []byte, err error) {
	err = s.change(ctx, k, func(Key) (err error) {
		if value, err = s.node.backend.Get(k); !errors.Is(err, ErrCorrupt) { // somebody else has changed it
			return err
		}
		for _, m := range s.replicaNodes(k) {
			v, err := s.fetch(ctx, m.ID, kindGet, k)
			if err == nil && s.node.backend.Repair(k, v, true) == nil { // otherwise it may be an older one
				value = v
				return nil
			}
		}
		return damage
	})
	return value, err
}

// homeRetryDelay is how long GetAndWait waits before it tries again to reach a home that is still a
// member.
const homeRetryDelay = time.Second

// waitRemote waits for a value whose home is another node. If the home is no longer a member and
// there is no replica, waitRemote returns an error.
func (s *store) waitRemote(ctx context.Context, k Key) ([]byte, error) {
	for {
		changed := s.node.net.Changed()
		v, err := s.fetch(ctx, k.Home, kindWait, k)
		if !errors.Is(err, ErrUnavailable) {
			return v, err
		}
		if v, err := s.getRemote(ctx, k); err == nil {
			return v, nil
		}
		here := false
		for _, m := range s.node.net.Members() {
			here = here || m.ID == k.Home
		}
		if !here {
			return nil, fmt.Errorf("%w: %s: %w", ErrNoNode, k.Home, err)
		}
		timer := time.NewTimer(homeRetryDelay)
		select {
		case <-changed:
		case <-timer.C:
		case <-s.closed:
			err = ErrClosed
		case <-ctx.Done():
			err = ctx.Err()
		}
		timer.Stop()
		if errors.Is(err, ErrClosed) || ctx.Err() != nil {
			return nil, err
		}
	}
}

// Each node knows the values that it has, as their home or as a replica. All nodes together know
// all values. But a replica does not count if its home answers and lacks the value: the replica's
// node has missed the deletion.

func (s *store) List(ctx context.Context, prefix string) ([]Key, error) {
	keys, err := s.list(ctx, prefix)
	return keys, failKey("list", Key{Name: prefix}, err)
}

func (s *store) list(ctx context.Context, prefix string) ([]Key, error) {
	// The store may be closed, or the prefix one that no name can have.
	if _, err := s.key(ctx, Key{Name: "x" + prefix}); err != nil {
		return nil, err
	}
	members := s.node.Members()
	found, away := make([][]Key, len(members)), make([]bool, len(members))
	var g task.Group
	for i, m := range members {
		g.Go(func() (err error) {
			if m.ID == s.node.id {
				found[i], err = s.node.backend.Keys(prefix)
				return err
			}
			b, err := s.node.net.Call(ctx, m.ID, kindList, []byte(prefix))
			// Other nodes have replicas of its values, or nobody has.
			if isAway(err) {
				away[i] = true
				return nil
			}
			if err == nil {
				found[i], err = parseKeys(b)
			}
			return atNode(m.ID, err)
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	answered := map[string]bool{}
	for i, m := range members {
		answered[m.ID] = !away[i]
	}
	var keys []Key
	for i, m := range members {
		for _, k := range found[i] {
			if k.Home == m.ID || !answered[k.Home] {
				keys = append(keys, k)
			}
		}
	}
	sorting.Sort(keys, func(a, b Key) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Home, b.Home)) })
	return slices.Compact(keys), ctx.Err()
}

func parseKey(b []byte) (Key, error) {
	r := codec.Reader{B: b}
	k := Key{Name: r.Text(), Home: r.Text()}
	if r.End() != nil {
		return Key{}, fmt.Errorf("%w: a key", ErrGarbled)
	}
	return k, storage.CheckName(k.Name)
}

func appendKeys(b []byte, keys []Key) []byte {
	for _, k := range keys {
		b = storage.AppendKey(b, k)
	}
	return b
}

// parseKeys reads the bytes of appendKeys.
func parseKeys(b []byte) (keys []Key, err error) {
	for r := (codec.Reader{B: b}); len(r.B) > 0; {
		k := Key{Name: r.Text(), Home: r.Text()}
		if r.Err != nil || storage.CheckName(k.Name) != nil {
			return nil, fmt.Errorf("%w: a list of keys", ErrGarbled)
		}
		keys = append(keys, k)
	}
	return keys, nil
}
