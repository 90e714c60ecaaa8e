package distribute

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// replicaCacheTTL is how long the locations of replicas are cached. Asking all nodes costs more
// than a small query. A query that finds them stale asks again.
const replicaCacheTTL = 2 * time.Second

// replicaCache caches which nodes have replicas of the chunks of tables.
type replicaCache struct {
	mu      sync.Mutex
	since   time.Time
	members []cluster.Member
	tables  map[string][][]cluster.Member // by id
}

// of returns the holders of the chunks of a table, or nil if the nodes must be asked.
func (h *replicaCache) of(t *cluster.Table, members []cluster.Member) [][]cluster.Member {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.since) > replicaCacheTTL || !slices.Equal(members, h.members) {
		h.since, h.members, h.tables = time.Now(), members, nil
	}
	return h.tables[t.ID()]
}

// ask asks the nodes for the holders of the chunks of a table, and caches them if each chunk has
// one.
func (h *replicaCache) ask(ctx context.Context, t *cluster.Table) ([][]cluster.Member, error) {
	holders, err := t.Holders(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.tables, t.ID())
	if err == nil && !slices.ContainsFunc(holders, func(m []cluster.Member) bool { return m == nil }) {
		if h.tables == nil {
			h.tables = map[string][][]cluster.Member{}
		}
		h.tables[t.ID()] = holders
	}
	return holders, err
}
