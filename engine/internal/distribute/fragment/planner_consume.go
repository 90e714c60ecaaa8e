package fragment

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// consume lets the nodes of f write its rows to a table if they fill some chunks. It returns the
// rows that are left for the coordinator: none, or all.
func (p *planner) consume(f pending, want need) pending {
	chunk := float64(p.opt.ChunkRows)
	least, scan, ranged := chunk*max(p.nodes/2, 2), f.driver, f.ranged
	if f.spread && !knowsRows(f.node) && !p.isConfirmed(f.node) && float64(plan.MaxRows(f.node)) >= least {
		f = p.counted(f, want)
	}
	if !f.spread || p.flow(f) < least || f.ordered && !ranged && scan == nil {
		return p.gather(f, want)
	}
	s := &Stage{Consume: true}
	if f.ordered && !ranged {
		chunks, first := scan.ChunkList(), exec.FirstSeqs(scan)
		var cuts []uint64
		if p.prefer(f.rows() >= float64(len(chunks))*chunk/4) { // the rows of each chunk stay where they are
			reader := p.readerOf(scan)
			for i := 1; i < len(chunks); i++ {
				if reader[chunks[i]] != reader[chunks[i-1]] {
					cuts = append(cuts, first[i])
				}
			}
			s.Routing = ByPosition{cuts}
		} else {
			for node := 1; node < int(p.nodes); node++ {
				cuts = append(cuts, first[node*len(chunks)/int(p.nodes)])
			}
			f = p.run(f, &Stage{Routing: ByPosition{cuts}}, want, "Exchange by position")
		}
	}
	p.run(f, s, want, "")
	return onCoordinator(plan.NewValues(f.node.Fields()))
}

// counted returns f with the exact number of its rows, and so that they can be read again. It
// materializes f, unless a second scan costs less than that copy.
func (p *planner) counted(f pending, want need) pending {
	if !p.isCheapScan(f.node) || p.opt.Read == nil || !p.prefer(p.flow(f) >= float64(f.driver.Rows())/8) {
		return p.materialize(f, want)
	}
	if knowsRows(f.node) {
		return f
	}
	counts := p.countEach(f, []plan.Expr{&plan.Const{Value: column.BoolValue(true)}})
	if counts == nil {
		return p.materialize(f, want)
	}
	f.rows = known(float64(counts[0]))
	return f
}

// isCheapScan reports whether n has columns of a stored table, with at most a filter on numbers.
func (p *planner) isCheapScan(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Project:
		return !slices.ContainsFunc(n.Exprs, func(e plan.Expr) bool { return len(plan.Children(e)) > 0 }) && isRepeatable(n) && p.isCheapScan(n.Input)
	case *plan.Scan:
		isString := func(col int) bool { return n.Field(col).Type == column.String }
		return n.Table.Traits().BaseID != "" && len(p.filters[n]) == 0 && isRepeatable(n) && !slices.ContainsFunc(plan.ColumnsIn(plan.Exprs(n)...), isString)
	}
	return false
}

// knowsRows reports whether the number of rows of n is more than an estimate.
func knowsRows(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan:
		return n.Filter == nil
	case *plan.Project, *plan.Sort, *plan.Window:
		return knowsRows(n.Inputs()[0])
	}
	_, done := n.(*plan.Exchange)
	return done
}

// isConfirmed reports whether n has the rows of the aggregate whose estimate is confirmed.
func (p *planner) isConfirmed(n plan.Node) bool {
	if project, ok := n.(*plan.Project); ok {
		return p.isConfirmed(project.Input)
	}
	return n == p.confirmed
}
