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

// Shortage says that new rows are on fewer nodes than they should be, although enough nodes live.
// The statement has succeeded anyway, and the other nodes copy the rows when they can.
type Shortage struct {
	Table  string
	Copies int   // that there are of each chunk
	Wanted int   // that there should be
	Err    error // why a node stores nothing
}

// String returns the shortage as a warning.
func (s Shortage) String() string {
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

// shortages are the tables and additions that this node has made with too few copies.
type shortages struct {
	mu   sync.Mutex
	ids  map[string]bool
	tell func(context.Context, Shortage)
}

// OnShortage makes the node call f for each Shortage, with the context of the Commit. Call it
// before Join.
func (n *Node) OnShortage(f func(context.Context, Shortage)) { n.shortages.tell = f }

// checkCopies notes if a new table has fewer copies than the live nodes could keep. err is why the
// last one is missing, if the caller knows.
func (n *Node) checkCopies(ctx context.Context, table, id string, copies int, err error) {
	wanted := copiesOn(staying(n.Members()), n.replicas)
	if copies >= wanted {
		return
	}
	n.shortages.mu.Lock()
	if n.shortages.ids == nil {
		n.shortages.ids = map[string]bool{}
	}
	maps.DeleteFunc(n.shortages.ids, func(id string, _ bool) bool { return !n.isLive(id) })
	n.shortages.ids[id] = true
	n.shortages.mu.Unlock()
	if err == nil {
		err = n.doubts.why()
	}
	if n.shortages.tell != nil {
		n.shortages.tell(ctx, Shortage{table, copies, wanted, err})
	}
}

// Short returns the number of tables and additions that this node has made with fewer copies than
// the live nodes could keep, and that still have too few. err says why, as far as it is known.
func (n *Node) Short(ctx context.Context) (tables int, err error) {
	n.shortages.mu.Lock()
	ids := slices.Collect(maps.Keys(n.shortages.ids))
	n.shortages.mu.Unlock()
	for _, id := range ids {
		short, why := n.isShort(ctx, id)
		if short {
			tables++
			err = why
			continue
		}
		n.shortages.mu.Lock()
		delete(n.shortages.ids, id)
		n.shortages.mu.Unlock()
	}
	return tables, err
}

func (n *Node) isShort(ctx context.Context, id string) (bool, error) {
	e, known := n.entry(id)
	if !known || !e.hasValues() {
		return false, nil
	}
	t, err := n.TableOf(ctx, id)
	if err != nil {
		return !errors.Is(err, ErrNoTable), err
	}
	defer t.Release()
	members := staying(n.Members())
	safe, err := n.safeOn(ctx, t.stored, members)
	return safe < copiesOn(members, e.Replicas), err
}
