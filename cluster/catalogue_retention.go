package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

// A table or segment that has left the catalogue is retired: its node retains it for a while,
// because queries of other nodes may still ask for it (see retentionTime), and beyond that as long
// as a member says that it is in use. So that their number does not grow with the rate of changes,
// the node asks all members which of them are in use, and removes the others early.
const (
	collectEvery = 64   // retirements
	maxRetired   = 4096 // beyond these the oldest go, even if a member uses them or cannot say
)

// retention knows the retired tables of a node.
type retention struct {
	mu sync.Mutex
	// all has those that are retained or that a query holds, by id. A query may hold one that the node
	// no longer retains.
	all        map[string]retired
	count      int // the number of all retirements
	collected  int // count when the last collection began
	running    bool
	closed     bool
	collecting sync.WaitGroup
}

type retired struct {
	stored *stored
	number int // among the retirements
}

// retire notes that s has left the catalogue, and starts a collection if one is due. n.mu must be
// held.
func (n *Node) retire(s *stored) {
	r := &n.retention
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[string]retired{}
	}
	r.count++
	r.all[s.id] = retired{s, r.count}
	if storage.IsSuperseded(n.catalogue.live()[s.id]) { // each replacement leaves a copy of the whole table
		r.collected -= collectEvery / 2
	}
	if r.running || !r.due() {
		return
	}
	r.running = true
	r.collecting.Go(func() {
		for r.begin() {
			_ = task.Run(n.collect) // the timers remove what is left
		}
	})
}

// due reports whether it is time for a collection. r.mu must be held.
func (r *retention) due() bool { return !r.closed && r.count-r.collected >= collectEvery }

// begin begins a collection, or returns false if none is due.
func (r *retention) begin() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running = r.due(); r.running {
		r.collected = r.count
	}
	return r.running
}

// forget is called when nobody holds a table any more.
func (r *retention) forget(s *stored) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all[s.id].stored == s {
		delete(r.all, s.id)
	}
}

// start runs a removal in the background, unless the node has left its cluster.
func (r *retention) start(remove func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed {
		r.collecting.Go(remove)
	}
}

// close waits for the collection that is running. There are no further ones.
func (r *retention) close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.collecting.Wait()
}

// collect removes the retired tables that no member uses.
func (n *Node) collect() error {
	ids, kept := n.retainedTables()
	if len(ids) == 0 {
		return nil
	}
	used, err := n.askInUse(ids)
	for i, p := range kept {
		if err == nil && !used[i] || len(kept)-i > maxRetired {
			_ = p.discard() // else the next Open does it
		}
	}
	return err
}

// askInUse reports for each id whether a member says that it uses the table. The error is that of a
// member that does not say.
func (n *Node) askInUse(ids []string) (used []bool, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	members, request := n.Members(), []byte(strings.Join(ids, idSeparator))
	answers := make([][]byte, len(members))
	var g task.Group
	for i, m := range members {
		g.Go(func() error {
			answer, err := n.call(ctx, m, kindInUse, request)
			if err == nil && len(answer) != len(ids) {
				return ErrGarbled
			}
			answers[i] = answer
			return err
		})
	}
	err = g.Wait()
	used = make([]bool, len(ids))
	for _, answer := range answers {
		for i := range min(len(answer), len(ids)) {
			used[i] = used[i] || answer[i] != 0
		}
	}
	return used, err
}

// retainedTables returns the retired tables that the node retains, the oldest first.
func (n *Node) retainedTables() (ids []string, kept []*prepared) {
	n.retention.mu.Lock()
	all := slices.Collect(maps.Values(n.retention.all))
	n.retention.mu.Unlock()
	sorting.Sort(all, func(a, b retired) int { return cmp.Compare(a.number, b.number) })
	n.mu.RLock()
	defer n.mu.RUnlock()
	for _, r := range all {
		if p := n.prepared[r.stored.id]; p != nil && !p.awaited {
			ids, kept = append(ids, r.stored.id), append(kept, p)
		}
	}
	return ids, kept
}

// inUse returns a byte for each id: 1 if a query of this node holds the table, or may still open
// it.
func (n *Node) inUse(ids string) (used []byte) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	n.retention.mu.Lock()
	defer n.retention.mu.Unlock()
	for id := range strings.SplitSeq(ids, idSeparator) {
		holders := int64(0)
		if r, ok := n.retention.all[id]; ok {
			holders = r.stored.refs.Load()
		}
		if n.isRetired(id) {
			holders--
		}
		used = append(used, 0)
		if holders > 0 || n.piece(nil, id) != nil {
			used[len(used)-1] = 1
		}
	}
	return used
}
