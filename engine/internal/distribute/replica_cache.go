package distribute

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// The locations of replicas are cached for half as long as the cluster has been calm, within these
// limits, because repair moves them after the members have changed. Asking all nodes costs more
// than a small query. A query that finds them stale asks again.
const (
	minReplicaTTL = 2 * time.Second
	maxReplicaTTL = time.Minute
)

// maxCachedChunks limits the size of the cache. The largest table may exceed it.
const maxCachedChunks = 1 << 17

// replicaCache caches which nodes have replicas of the chunks of tables.
type replicaCache struct {
	mu      sync.Mutex
	calm    time.Time // since when the members are the same, and no request has failed
	expires time.Time
	members []cluster.Member
	tables  map[string][][]cluster.Member // by id
	size    int
}

// of returns the holders of the chunks of a table, or nil if the nodes must be asked.
func (h *replicaCache) of(t *cluster.Table, members []cluster.Member) [][]cluster.Member {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Equal(members, h.members) {
		h.members, h.calm, h.expires = members, time.Now(), time.Time{}
	}
	if now := time.Now(); now.After(h.expires) || h.size > maxCachedChunks && h.tables[t.ID()] == nil {
		h.expires = now.Add(min(max(now.Sub(h.calm)/2, minReplicaTTL), maxReplicaTTL))
		h.tables, h.size = map[string][][]cluster.Member{}, 0
	}
	return h.tables[t.ID()]
}

// ask asks the nodes for the holders of the chunks of a table, and caches them if each chunk has
// one.
func (h *replicaCache) ask(ctx context.Context, t *cluster.Table) ([][]cluster.Member, error) {
	holders, err := t.Holders(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.tables[t.ID()] != nil { // a request has failed
		h.calm, h.expires = time.Now(), time.Now().Add(minReplicaTTL)
	}
	delete(h.tables, t.ID())
	if err == nil && !slices.ContainsFunc(holders, func(m []cluster.Member) bool { return m == nil }) {
		h.tables[t.ID()], h.size = holders, h.size+len(holders)+len(t.ID())/8
	}
	return holders, err
}
