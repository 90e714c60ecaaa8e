package fragment

import "github.com/eau2db/eau2/engine/internal/plan"

// minPatchedShare is the part of its rows from which an update patches any chunk.
const minPatchedShare = 1.0 / 16

// consumeByChunk is consume for Options.ByChunk. If the rows are many, the holders of their chunks
// get them. Few rows of each chunk will be appended, so each node gets a range of the table then,
// and can join them to larger chunks without changing their order.
func (p *planner) consumeByChunk(f pending, want need) pending {
	last, least := plan.WidthOf(f.node)-1, float64(p.opt.ChunkRows)/2
	scan, _ := plan.ScanOf(f.node, plan.ColumnsOf(f.node)[last])
	if !f.spread || f.ranged || scan == nil {
		return p.gather(f, want)
	}
	chunks, atHolders := scan.ChunkList(), f.driver == scan
	if len(chunks) < 2 || float64(plan.MaxRows(f.node)) < least {
		return p.gather(f, want)
	}
	if !knowsRows(f.node) {
		f = p.materialize(f, want)
	}
	if f.rows() < least {
		return p.gather(f, want)
	}
	isDense := p.prefer(f.rows() >= minPatchedShare*float64(scan.Rows()))
	if !isDense || !atHolders {
		owners, reader := &plan.Placement{}, p.readerOf(scan)
		for i, chunk := range chunks {
			node := i * int(p.nodes) / len(chunks)
			if isDense {
				node = reader[chunk]
			}
			owners.Add(int64(chunk)<<32, node) // the id of its first row
		}
		f = p.route(f, &Stage{}, plan.ColumnsOf(f.node)[last:], ByRanges{Placement: owners}, want)
	}
	p.run(f, &Stage{Consume: true}, want, "")
	return onCoordinator(plan.NewValues(f.node.Fields()))
}
