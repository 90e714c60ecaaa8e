package distribute

import (
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/tables/summary"
)

const longChunks = 3 * summary.GroupChunks

// longTable has one row in each chunk, and counts how often it is asked for that.
type longTable struct {
	plan.Table
	summaries *summary.Cache
	reads     int
}

func (t *longTable) Chunks() int             { return longChunks }
func (t *longTable) Traits() contract.Traits { return contract.Traits{Summaries: t.summaries} }

func (t *longTable) ChunkRows(int) int {
	t.reads++
	return 1
}

func TestALongTableIsAssignedAgainOnlyIfItsHoldersChange(t *testing.T) {
	node, err := cluster.Open(t.Context(), cluster.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	table := &longTable{summaries: summary.NewCache(longChunks)}
	r := &replicas{node: node, table: table}
	holdAll := func(nodes ...cluster.Member) {
		r.holders = nil
		for range longChunks {
			r.holders = append(r.holders, nodes)
		}
	}
	want := func(nodes, reads int) {
		t.Helper()
		table.reads = 0
		if parts, err := r.assign(summary.Chunks(longChunks)); len(parts) != nodes || table.reads != reads {
			t.Errorf("%d parts after %d reads, want %d after %d: %v", len(parts), table.reads, nodes, reads, err)
		}
	}
	holdAll(cluster.Member{ID: "a"})
	want(1, longChunks)
	want(1, 0)
	holdAll(cluster.Member{ID: "a"}, cluster.Member{ID: "b"})
	want(2, longChunks)
	r.lost = map[string]error{"a": cluster.ErrUnavailable}
	want(1, longChunks)
}

func TestALimitNeedsOnlyTheFirstGroups(t *testing.T) {
	const group = summary.GroupChunks
	all := &plan.Scan{Table: &longTable{}}
	some := &plan.Scan{Table: all.Table, Filter: &plan.Column{}}
	for n, want := range map[*plan.Limit]int{
		{Input: all, Limit: group}:                   group,
		{Input: &plan.Project{Input: all}, Limit: 1}: group,
		{Input: all, Limit: group, Offset: 1}:        2 * group,
		{Input: all, Limit: -1}:                      longChunks,
		{Input: some, Limit: 1}:                      longChunks,
		{Input: &plan.Filter{Input: all}, Limit: 1}:  longChunks,
	} {
		if got := len(chunksForLimit(n, leaf(n))); got != want {
			t.Errorf("%v over a %T has %d chunks, want %d", n, n.Input, got, want)
		}
	}
}
