package fragment

import (
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Spreads reports whether other nodes have something to do for n.
func Spreads(n plan.Node, o Options) bool { return newPlanner(o).readsRemote(n) }

// runDeferred computes the deferred tables of n, each once, and returns n with Exchanges in place
// of their scans. The outputs stay until the attempt ends. So all readers see the same rows, even
// if the next attempt computes others.
func (p *planner) runDeferred(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		t := plan.DeferredOf(n)
		if t == nil {
			return n
		}
		f, done := p.deferred[t]
		if !done {
			f = p.keep(p.runDeferred(t.Plan), t.Exact)
			p.deferred[t] = f
		}
		scan, x := n.(*plan.Scan), *f.node.(*plan.Exchange)
		x.Again, x.First, f.node = true, !done, &x
		p.kept[&x] = f
		var cols []plan.Expr
		for _, c := range scan.Cols {
			cols = append(cols, plan.ColumnsOf(&x)[c])
		}
		n = (&plan.Project{Input: &x, Exprs: cols, Names: plan.NamesOf(scan)})
		if scan.Filter != nil {
			n = &plan.Filter{Input: n, Cond: scan.Filter}
		}
		return n
	})
}

// keep runs n as a stage that has several readers. Few rows are read by the coordinator.
func (p *planner) keep(n plan.Node, exact bool) pending {
	want := need{order: wanted}
	if exact {
		want.order = required
	}
	f := p.place(n, want)
	if p.opt.Cluster == nil {
		f, p.opt.Cluster = p.gather(f, want), p.opt.Coordinator
		defer func() { p.opt.Cluster = nil }()
	}
	out := p.runInPlace(f, want, "Shared")
	if !f.spread || p.prefer(out.rows() < minExchangeRows) {
		return keptOnCoordinator(out)
	}
	return out
}

func keptOnCoordinator(f pending) pending {
	return pending{node: readAll(f, "Shared"), ordered: true, rows: f.rows}
}

// readKept places an Exchange that runDeferred has made.
func (p *planner) readKept(x *plan.Exchange) pending {
	if p.opt.Cluster == nil {
		return keptOnCoordinator(p.kept[x])
	}
	return p.kept[x]
}
