package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// UnderReplication says that new rows are on fewer nodes than they should be, although enough nodes
// live. The statement has succeeded anyway, and the other nodes copy the rows when they can.
type UnderReplication struct {
	Table  string
	Copies int   // the actual replicas of each chunk
	Wanted int   // the replicas that each chunk should have
	Err    error // why a node stores nothing
}

// String returns the text of a warning.
func (s UnderReplication) String() string {
	nodes := "nodes"
	if s.Copies == 1 {
		nodes = "node"
	}
	text := fmt.Sprintf("%s has copies on %d %s instead of %d", s.Table, s.Copies, nodes, s.Wanted)
	if s.Err != nil {
		text += ": " + strings.ReplaceAll(s.Err.Error(), "\n", "; ")
	}
	return text
}

// underReplicated tracks the tables and segments that this node has made with too few replicas.
type underReplicated struct {
	mu     sync.Mutex
	ids    map[string]bool
	pruned int // the size of ids after those of dropped tables were last removed
	report func(context.Context, UnderReplication)
}

// OnUnderReplication makes the node call f for each UnderReplication, with the context of the
// Commit. Call it before Join.
func (n *Node) OnUnderReplication(f func(context.Context, UnderReplication)) {
	n.underReplicated.report = f
}

// checkReplication notes if a new table has fewer replicas than the live nodes could store. err is
// why the last one is missing, if the caller knows.
func (n *Node) checkReplication(ctx context.Context, table, id string, copies int, err error) {
	replicas := n.replicasFor(id)
	if copies >= replicas || copies > 0 && !n.hasPeers() {
		return
	}
	wanted := replicasOn(staying(n.Members()), replicas)
	if copies >= wanted {
		return
	}
	n.underReplicated.mu.Lock()
	if n.underReplicated.ids == nil {
		n.underReplicated.ids = map[string]bool{}
	}
	if u := &n.underReplicated; len(u.ids) > 2*u.pruned {
		maps.DeleteFunc(u.ids, func(id string, _ bool) bool { return !n.isLive(id) })
		u.pruned = len(u.ids)
	}
	n.underReplicated.ids[id] = true
	n.underReplicated.mu.Unlock()
	if err == nil {
		err = n.suspects.causes()
	}
	if n.underReplicated.report != nil {
		n.underReplicated.report(ctx, UnderReplication{table, copies, wanted, err})
	}
}

// Short returns the number of tables and segments that this node has made with fewer replicas than
// the live nodes could store, and that still have too few. err says why, as far as it is known.
func (n *Node) Short(ctx context.Context) (tables int, err error) {
	n.underReplicated.mu.Lock()
	ids := slices.Collect(maps.Keys(n.underReplicated.ids))
	n.underReplicated.mu.Unlock()
	for _, id := range ids {
		short, why := n.isUnderReplicated(ctx, id)
		if short {
			tables++
			err = why
			continue
		}
		n.underReplicated.mu.Lock()
		delete(n.underReplicated.ids, id)
		n.underReplicated.mu.Unlock()
	}
	return tables, err
}

func (n *Node) isUnderReplicated(ctx context.Context, id string) (bool, error) {
	if !n.isLive(id) {
		return false, nil
	}
	t, err := n.TableOf(ctx, id)
	if err != nil {
		return !errors.Is(err, ErrNoTable), err
	}
	defer t.Release()
	members := staying(n.Members())
	safe, err := n.durableReplicas(ctx, t.stored, members)
	return safe.copies < replicasOn(members, n.replicasOf(id)), err
}
