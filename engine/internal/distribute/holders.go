package distribute

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// holdersTime is how long a node assumes that chunks stay where they are. To ask all nodes costs
// more than a small query. A query that was wrong about them asks again.
const holdersTime = 2 * time.Second

// recentHolders remembers which nodes had the chunks of tables a moment ago.
type recentHolders struct {
	mu      sync.Mutex
	since   time.Time
	members []cluster.Member
	tables  map[string][][]cluster.Member // by id
}

// of returns the holders of the chunks of a table, or nil if the nodes must be asked.
func (h *recentHolders) of(t *cluster.Table, members []cluster.Member) [][]cluster.Member {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.since) > holdersTime || !slices.Equal(members, h.members) {
		h.since, h.members, h.tables = time.Now(), members, nil
	}
	return h.tables[t.ID()]
}

// ask asks the nodes for the holders of the chunks of a table, and remembers them if each chunk has
// one.
func (h *recentHolders) ask(ctx context.Context, t *cluster.Table) ([][]cluster.Member, error) {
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
