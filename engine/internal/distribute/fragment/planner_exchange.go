package fragment

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// minExchangeRows is the number of rows from which an operator should run on all nodes, if that
// takes a further stage.
const minExchangeRows = 1 << 14

// partitioning says that rows with equal keys are on the same node.
type partitioning struct {
	keys      [][]int         // the columns that have each key
	placement *plan.Placement // nil if the hash of the keys chooses the node
}

// among returns for each key the index of an expression that is this key, or nil if one has none.
func (b *partitioning) among(exprs []plan.Expr) (at []int) {
	for i := 0; b != nil && i < len(b.keys); i++ {
		k := slices.IndexFunc(exprs, func(e plan.Expr) bool { return isOneOf(e, b.keys[i]) })
		if k < 0 {
			return nil
		}
		at = append(at, k)
	}
	return at
}

func isOneOf(e plan.Expr, cols []int) bool {
	c, ok := e.(*plan.Column)
	return ok && slices.Contains(cols, c.Index)
}

// within reports whether rows with equal values of exprs are on the same node.
func (b *partitioning) within(exprs []plan.Expr) bool { return b.among(exprs) != nil }

// onOneNode reports whether all rows of f come from one chunk. They then need no exchange, which
// would cost all other nodes more than their share of the work.
func (p *planner) onOneNode(f pending) bool {
	hasOneChunk := f.driver != nil && len(f.driver.ChunkList()) == 1
	return f.spread && hasOneChunk && p.prefer(true)
}

// common returns the partitioning of the rows of b and o together, or nil. Both may be nil.
func (b *partitioning) common(o *partitioning) *partitioning {
	if b == nil || o == nil || !b.placement.Equal(o.placement) || !slices.EqualFunc(b.keys, o.keys, slices.Equal) {
		return nil
	}
	return b
}

// through returns the partitioning of rows that begin with the columns exprs, or nil.
func (b *partitioning) through(exprs []plan.Expr) *partitioning {
	if !b.within(exprs) {
		return nil
	}
	out := &partitioning{keys: make([][]int, len(b.keys)), placement: b.placement}
	for i, cols := range b.keys {
		for k, e := range exprs {
			if isOneOf(e, cols) {
				out.keys[i] = append(out.keys[i], k)
			}
		}
	}
	return out
}

// run runs f as the stage s, and returns the fragment that reads its output on each node.
func (p *planner) run(f pending, s *Stage, want need, title string) pending {
	x := plan.NewExchange(f.node)
	s.Width = cmp.Or(s.Width, len(x.Schema))
	s.Rows = int64(min(p.flow(f), float64(x.Most)))
	s.Plan, s.Local, s.Chunks = p.withKeyFilters(f), !f.spread, map[*plan.Scan][][]int{}
	for _, scan := range plan.Leaves[*plan.Scan](s.Plan) {
		if f.spread && !p.whole[scan] {
			s.Chunks[scan] = p.chunksOf(scan)
		}
	}
	isTied := f.by != nil || f.pinned || p.opt.ChunkRows > 0 // later stages rely on where the rows are
	if !isTied && len(s.Chunks) == 1 && s.Chunks[movableScan(s.Plan)] != nil {
		s.Movable = movableScan(s.Plan)
	}
	ordered := f.ordered && want.order != anyOrder
	p.stages++
	s.Number, s.Ordered = p.stages, s.Ordered || ordered
	if p.err == nil {
		p.fail(p.opt.Cluster.Run(s))
	}
	x.Schema, x.Limits, x.Summands = x.Schema[:s.Width], x.Limits[:s.Width], x.Summands[:s.Width]
	x.Input, x.Stage, x.Ordered, x.Title = s.Plan, s.Number, ordered, title
	if s.Parts != nil {
		x.Most, x.Parts = s.Rows, s.Parts
	}
	return pending{node: x, spread: true, rows: known(float64(s.Rows))}
}

// movableScan returns the scan whose chunks n can read in any number of runs on any nodes, or nil.
func movableScan(n plan.Node) *plan.Scan {
	switch n := n.(type) {
	case *plan.Scan:
		return n
	case *plan.Filter, *plan.Project, *plan.FlatMap, *plan.Partial, *plan.Top:
		return movableScan(n.Inputs()[0])
	case *plan.Join:
		build, probe := join.Sides(n)
		isPartition := func(x *plan.Exchange) bool { return !x.All }
		if !n.EmitsBuild() && !slices.ContainsFunc(plan.Leaves[*plan.Exchange](build), isPartition) {
			return movableScan(probe)
		}
	}
	return nil
}

// chunksOf returns for each node the chunks that it reads for a scan.
func (p *planner) chunksOf(scan *plan.Scan) [][]int {
	if p.chunks[scan] == nil && p.err == nil {
		chunks, err := p.opt.Cluster.Assign(scan)
		p.chunks[scan] = chunks
		p.fail(err)
	}
	return p.chunks[scan]
}

// readerOf returns the node that reads each chunk of a scan.
func (p *planner) readerOf(scan *plan.Scan) map[int]int {
	reader := map[int]int{}
	for node, chunks := range p.chunksOf(scan) {
		for _, c := range chunks {
			reader[c] = node
		}
	}
	return reader
}

// materialize runs f, unless it only reads an output. Its rows stay on their nodes.
func (p *planner) materialize(f pending, want need) pending {
	if _, done := f.node.(*plan.Exchange); done && f.spread {
		return f
	}
	return p.runInPlace(f, want, "Materialize")
}

// materializeColumns is materialize for a projection of f, which may have the columns as they are.
func (p *planner) materializeColumns(f pending, columns *plan.Project, want need) pending {
	if !slices.EqualFunc(columns.Exprs, plan.ColumnsOf(f.node), plan.Equal) {
		f = f.with(columns)
		f.by = f.by.through(columns.Exprs)
	}
	return p.materialize(f, want)
}

// again returns a reader of f, which is materialized or counted, after which the rows stay for
// others.
func again(f pending) pending {
	if x, ok := f.node.(*plan.Exchange); ok {
		other := *x
		other.Again, other.First, f.node = true, false, &other
	}
	return f
}

// read returns the rows of f. If it fails, it returns none, and the next stage finds out why.
func (p *planner) read(f pending) [][]column.Value {
	if _, done := f.node.(*plan.Exchange); !done {
		f = p.run(f, &Stage{Deliver: true}, need{}, "")
	}
	n := p.gather(f, need{}).node
	if p.err != nil || p.opt.Read == nil {
		return nil
	}
	if rows, ok := p.opt.Read(n); ok {
		return rows
	}
	return nil
}

// runInPlace runs f as a stage whose rows stay on their nodes, and so keep their partitioning.
func (p *planner) runInPlace(f pending, want need, title string) pending {
	out := p.run(f, &Stage{}, want, title)
	out.by, out.ordered = f.by, out.node.(*plan.Exchange).Ordered
	return out
}

// readAll returns an Exchange that reads all partitions of f, which is materialized.
func readAll(f pending, title string) *plan.Exchange {
	x := *f.node.(*plan.Exchange)
	x.All, x.Title = true, title
	return &x
}

// gather returns the rows of f on the coordinator. Those of a scan stream there.
func (p *planner) gather(f pending, want need) pending {
	if !f.spread {
		return f
	}
	lowest := f.node
	if _, limit := lowest.(*plan.Limit); limit {
		lowest = lowest.Inputs()[0]
	}
	// A stage sends its key filters to each node once, and a Remote with each request.
	if p.opt.Cluster == nil || p.streams(lowest) && (want.streams || len(p.filters[f.driver]) == 0) {
		return pending{node: &plan.Remote{Fragment: f.node}, ordered: true, rows: f.rows}
	}
	if _, done := f.node.(*plan.Exchange); !done {
		f = p.run(f, &Stage{Deliver: true}, want, "")
	}
	return pending{node: readAll(f, "Gather"), ordered: true, rows: f.rows}
}

// canPartition reports whether rows can be partitioned by keys, which are then computed again.
func (p *planner) canPartition(keys []plan.Expr) bool {
	return p.opt.Cluster != nil && len(keys) > 0 && !slices.ContainsFunc(keys, plan.VariesPerRow)
}

// partitionBy returns the rows of f so that those with equal keys are on the same node.
func (p *planner) partitionBy(f pending, keys []plan.Expr, want need) pending {
	some := pick(keys, p.spreadingKeys(f.node, keys))
	var placement *plan.Placement
	if c := p.clustered(f, some[0]); c != nil && len(some) == 1 && p.prefer(len(keys) > 1 && float64(len(f.driver.ChunkList())) >= 8*p.nodes) {
		placement = c.owners // nearly all rows stay on their nodes
	} else {
		placement = p.denseRanges(f.node, some)
	}
	return p.balanceBy(p.partition(f, some, placement, want), some, keys, want)
}

// partition returns the rows of f on the nodes that a placement, or else the hash, gives their
// keys.
func (p *planner) partition(f pending, keys []plan.Expr, placement *plan.Placement, want need) pending {
	if placement != nil && want.order != required && p.isSmallTable(f, keys) &&
		!slices.ContainsFunc(placement.Nodes, func(to []int) bool { return len(to) != 1 }) {
		return p.ownRanges(f, keys[0].(*plan.Column).Index, placement)
	}
	return p.route(f, &Stage{}, keys, ByRanges{Placement: placement}, want)
}

// maxSmallChunks is the number of chunks up to which all nodes cache a table to partition it.
const maxSmallChunks = 4

// isSmallTable reports whether f has all rows of a table with so few chunks that most nodes would
// wait while it is routed by keys, and whether these are one INT column.
func (p *planner) isSmallTable(f pending, keys []plan.Expr) bool {
	scan, isScan := f.node.(*plan.Scan)
	_, isColumn := keys[0].(*plan.Column)
	return isScan && f.spread && isColumn && isOneInt(keys) && scan.Filter == nil && p.isCheapScan(scan) &&
		p.prefer(scan.Table.Chunks() <= min(maxSmallChunks, int(p.nodes)/2)) && !p.isTooWideToFetch(scan)
}

// ownRanges partitions a small table without a stage that moves rows: each node reads all of it,
// and keeps its own ranges of a column.
func (p *planner) ownRanges(f pending, col int, owners *plan.Placement) pending {
	own := &plan.Colocated{Input: p.replicate(f.node).node, Moved: p.nothingMoves(f.node, "Nothing moves"), Column: col, Owners: owners}
	return pending{node: own, spread: true, rows: f.rows, by: &partitioning{[][]int{{col}}, owners}}
}

// nothingMoves returns an Exchange with the columns of n and no rows. It asks no other node.
func (p *planner) nothingMoves(n plan.Node, title string) *plan.Exchange {
	return p.runInPlace(onCoordinator(plan.NewValues(n.Fields())), need{}, title).node.(*plan.Exchange)
}

// route is partition for a stage of which something is set already. to lacks its Keys, and without
// a Placement it stands for the hash.
func (p *planner) route(f pending, s *Stage, keys []plan.Expr, to ByRanges, want need) pending {
	all := &plan.Project{Input: f.node, Exprs: plan.ColumnsOf(f.node), Names: plan.NamesOf(f.node)}
	s.Width = len(all.Exprs)
	by, names := &partitioning{placement: to.Placement}, make([]string, len(keys))
	for i, k := range keys {
		if c, ok := k.(*plan.Column); ok {
			to.Keys, names[i] = append(to.Keys, c.Index), all.Names[c.Index]
		} else {
			to.Keys, names[i] = append(to.Keys, len(all.Exprs)), k.String()
			all.Exprs, all.Names, f.node = append(all.Exprs, k), append(all.Names, names[i]), all
		}
		by.keys = append(by.keys, to.Keys[i:i+1])
	}
	how := "Exchange by hash of "
	s.Routing = ByHash{to.Keys}
	if to.Placement != nil {
		s.Routing, how = to, "Exchange by ranges of "
	}
	out := p.run(f, s, want, how+strings.Join(names, ", "))
	if f.node != all {
		out.by = by
	}
	return out
}
