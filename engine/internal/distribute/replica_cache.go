package distribute

import (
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

// replicaCache says for how long the answers of the nodes about their replicas are used. The pieces
// of tables have these, so they outlast a change.
type replicaCache struct {
	mu      sync.Mutex
	calm    time.Time // the last change of members, or failure of a request
	members []cluster.Member
}

// of returns the holders of the chunks of a table, or nil if the nodes must be asked.
func (h *replicaCache) of(t *cluster.Table, members []cluster.Member) [][]cluster.Member {
	now := time.Now()
	calm := now.Sub(h.noteMembers(members))
	return t.RecentHolders(now.Add(-min(max(calm/2, minReplicaTTL), maxReplicaTTL, calm)))
}

// noteMembers notes the members that answer, and returns since when the cluster has been calm.
func (h *replicaCache) noteMembers(members []cluster.Member) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Equal(members, h.members) {
		h.members, h.calm = members, time.Now()
	}
	return h.calm
}

// noteStale notes that a request has failed.
func (h *replicaCache) noteStale() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.calm = time.Now()
}
