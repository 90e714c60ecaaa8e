package fragment

import (
	"cmp"
	"math"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sorting"
)

// clustering says that nearly each chunk of a scan has its own range of a column. Each node owns
// the ranges of the chunks that it reads.
type clustering struct {
	column int // an index into the scan's columns
	owners *plan.Placement
	strays bool // some rows may lie in the range of another node
}

// clustered returns the clustering of the scan of f by the column that key is, or nil.
func (p *planner) clustered(f pending, key plan.Expr) *clustering {
	scan, col := plan.ScanOf(f.node, key)
	if scan == nil || scan != f.driver {
		return nil
	}
	ranges := plan.Ranges(scan, plan.ColumnsOf(scan)[col])
	if ranges == nil {
		return nil
	}
	reader := p.readerOf(scan)
	c := &clustering{column: col, owners: &plan.Placement{}, strays: len(ranges) < len(scan.ChunkList())}
	for i, r := range ranges {
		c.owners.Add(r.From, reader[r.Chunk])
		overlaps := i+1 < len(ranges) && r.To >= ranges[i+1].From
		c.strays = c.strays || !r.Covers || overlaps
	}
	return c
}

// colocateCost returns the cost of colocate, and whether it is possible without moving rows that
// must stay.
func (p *planner) colocateCost(f pending, c *clustering, inPlace bool) (cost float64, ok bool) {
	if c == nil || !c.strays {
		return 0, c != nil
	}
	return costPerStage + float64(f.driver.Rows())*costPerStray/p.nodes, !inPlace && !f.pinned
}

// colocate returns f partitioned by a clustered key. A stage moves the strays, if there may be any.
func (p *planner) colocate(f pending, key plan.Expr, c *clustering) pending {
	scan := f.driver
	f.by = (&partitioning{[][]int{{key.(*plan.Column).Index}}, c.owners})
	if !c.strays {
		return f
	}
	same := *scan // the copy has no key filters
	p.chunks[&same] = p.chunks[scan]
	strays := pending{node: &plan.Colocated{Input: &same, Column: c.column, Owners: c.owners}, spread: true, rows: known(float64(len(c.owners.From)))}
	moved := p.partition(strays, plan.ColumnsOf(scan)[c.column:][:1], c.owners, need{}).node.(*plan.Exchange)
	return f.ownedBy(&plan.Colocated{Input: scan, Moved: moved, Column: c.column, Owners: c.owners})
}

// ownedBy returns f with own in the place of its scan.
func (f pending) ownedBy(own *plan.Colocated) pending {
	f.node = plan.Transform(f.node, func(n plan.Node) plan.Node {
		if n == own.Input {
			return own
		}
		return n
	})
	f.driver, f.ordered = nil, false
	return f
}

// chunkSlices is the number of ranges of keys in which the replicas of a chunk may share it.
const chunkSlices = 4

// colocateEvenly is colocate for a join with a number of build rows. If these are many, and the
// chunks too few to spread evenly, several replicas read a chunk, and each keeps some of its keys.
func (p *planner) colocateEvenly(f pending, key plan.Expr, c *clustering, buildRows float64) pending {
	scan := f.driver
	f = p.colocate(f, key, c)
	if c.strays || f.pinned || scan.Table.Traits().BaseID == "" || !isRepeatable(scan) {
		return f
	}
	busiest := 0.0 // the largest share of the rows on one node
	for _, chunks := range p.chunksOf(scan) {
		some := plan.Scan{Table: scan.Table, Chunks: append([]int{}, chunks...)}
		busiest = max(busiest, float64(some.Rows())/float64(scan.Rows()))
	}
	if !p.prefer(busiest*p.nodes > 1.15 && 4*buildRows > float64(scan.Rows()) && scan.Filter == nil) {
		return f
	}
	owners := p.shareChunks(scan, c.column)
	f.by = &partitioning{f.by.keys, owners}
	return f.ownedBy(&plan.Colocated{Input: scan, Moved: p.nothingMoves(scan, "Replicas share chunks"), Column: c.column, Owners: owners})
}

// shareChunks assigns the slices of the chunks of a scan, which is clustered by a column without
// strays. It returns their owners.
func (p *planner) shareChunks(scan *plan.Scan, col int) *plan.Placement {
	sliced := *scan
	sliced.Chunks = slices.Sorted(slices.Values(slices.Repeat(scan.ChunkList(), chunkSlices)))
	readers, chunks := map[int][]int{}, p.chunksOf(&sliced)
	if p.prefer(scan.Table.Chunks() < len(chunks) && !p.opt.Frugal && p.opt.Weights == nil) && evenOut(scan, chunks) {
		p.whole[scan] = true // each node fetches and caches the chunks with its ranges that it lacks
	}
	for node, some := range chunks {
		for _, c := range some {
			readers[c] = append(readers[c], node)
		}
		chunks[node] = slices.Compact(some)
	}
	p.chunks[scan] = chunks
	owners := &plan.Placement{}
	for _, r := range plan.Ranges(scan, plan.ColumnsOf(scan)[col]) {
		width := int64(uint64(scan.Stats(r.Chunk, col).Max.Int-r.From) / chunkSlices)
		for i, node := range readers[r.Chunk] {
			if i == 0 || width > 0 {
				owners.Add(r.From+int64(i)*width, node)
			}
		}
	}
	return owners
}

// evenOut gives slices of the busiest nodes to those that have none, and so no replica, until that
// no longer helps. It reports whether it has moved any.
func evenOut(scan *plan.Scan, slicesOf [][]int) (moved bool) {
	rows := func(node int) (rows int) {
		for _, c := range slicesOf[node] {
			rows += scan.Table.ChunkRows(c)
		}
		return rows
	}
	nodes := plan.Identity(len(slicesOf))
	idle := slices.DeleteFunc(slices.Clone(nodes), func(node int) bool { return len(slicesOf[node]) > 0 })
	byRows := func(a, b int) int { return rows(a) - rows(b) }
	for len(idle) > 0 {
		from, to := slices.MaxFunc(nodes, byRows), slices.MinFunc(idle, byRows)
		if len(slicesOf[from]) == 0 || rows(to)+scan.Table.ChunkRows(slicesOf[from][0]) >= rows(from) {
			break
		}
		slicesOf[to], slicesOf[from] = append(slicesOf[to], slicesOf[from][0]), slicesOf[from][1:]
		moved = true
	}
	return moved
}

// readers returns a placement that gives each value of a column to all nodes that read a chunk in
// which it may be, and how many these are on average.
func (p *planner) readers(scan *plan.Scan, col int) (_ *plan.Placement, copies float64) {
	type edge struct {
		at         int64
		node, step int
	}
	var edges []edge
	for node, chunks := range p.chunksOf(scan) {
		for _, c := range chunks {
			s := scan.Stats(c, col)
			switch complete := s.Rows == int64(scan.Table.ChunkRows(c)); {
			case complete && s.Nulls == s.Rows:
			case !complete || !s.Min.Valid || !s.Max.Valid || s.Max.Int == math.MaxInt64:
				return nil, 0
			default:
				edges = append(edges, edge{s.Min.Int, node, 1}, edge{s.Max.Int + 1, node, -1})
			}
		}
	}
	sorting.Sort(edges, func(a, b edge) int { return cmp.Compare(a.at, b.at) })
	all, open, values := &plan.Placement{Nodes: [][]int{nil}}, make([]int, int(p.nodes)), 0.0
	var nodes []int
	for i, e := range edges {
		if i > 0 && nodes != nil {
			n := float64(e.at) - float64(edges[i-1].at)
			values, copies = values+n, copies+n*float64(len(nodes))
		}
		open[e.node] += e.step
		if i+1 < len(edges) && edges[i+1].at == e.at {
			continue
		}
		nodes = nil
		for node, chunks := range open {
			if chunks > 0 {
				nodes = append(nodes, node)
			}
		}
		all.Add(e.at, nodes...)
	}
	return all, copies / max(values, 1)
}
