package distribute

import (
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/summary"
)

// assignment is the summary that says which nodes read all chunks of a table.
type assignment struct {
	parts   []part             // nil after an error
	holders [][]cluster.Member // keeps the address that names the variant from being reused
}

// assignStored is assign for a stored table. It assigns all chunks of a long one only once, because
// a runtime filter may leave so few of them that this is most of the query.
func (r *replicas) assignStored(chunks []int) ([]part, error) {
	if len(chunks) <= summary.GroupChunks || !slices.Equal(chunks, summary.Chunks(r.table.Chunks())) {
		return r.assignAmong(chunks, r.usable)
	}
	r.mu.Lock()
	now := &replicas{node: r.node, table: r.table, holders: r.holders} // a failure may change r
	now.lost, now.silent = maps.Clone(r.lost), maps.Clone(r.silent)
	r.mu.Unlock()
	variant := fmt.Sprintf("%p %v %v %v", now.holders, now.lost, now.silent, r.slow) // all inputs
	key := summary.Key{Name: "assignment", Variant: variant}
	parts := slices.Clone(summary.Whole(r.table.Traits().Summaries, key, func() assignment {
		parts, _ := r.assignAmong(chunks, now.usable) // each query gets an error of its own below
		return assignment{parts, now.holders}
	}).parts)
	if parts == nil {
		return r.assignAmong(chunks, r.usable)
	}
	for i := range parts {
		parts[i].chunks = slices.Clone(parts[i].chunks)
	}
	return parts, nil
}

// chunksForLimit returns the chunks of the scan of n, without the groups that come after the limit
// is sure to be reached.
func chunksForLimit(n *plan.Limit, scan *plan.Scan) []int {
	chunks, in := scan.ChunkList(), n.Input
	if p, ok := in.(*plan.Project); ok {
		in = p.Input
	}
	if _, direct := in.(*plan.Scan); !direct || scan.Filter != nil || n.Limit < 0 {
		return chunks
	}
	for end := summary.GroupChunks; end < len(chunks); end *= 2 {
		first := plan.Scan{Table: scan.Table, Chunks: chunks[:end:end]}
		if first.Rows()-n.Offset >= n.Limit {
			return first.Chunks
		}
	}
	return chunks
}
