package fragment

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

func (e *encoder) join(n *plan.Join) {
	e.node(n.Left)
	e.node(n.Right)
	e.byte(byte(n.Kind))
	for _, f := range []bool{n.KeepLeft, n.KeepRight, n.BuildLeft} {
		e.flag(f)
	}
	for _, c := range []plan.Expr{n.On, n.Test} {
		e.flag(c != nil)
		if c != nil {
			e.expr(c)
		}
	}
	e.shared(n.Name)
}

func (d planDecoder) join(onlyFilters bool) plan.Node {
	n := &plan.Join{Left: d.node(), Right: d.node(), Kind: plan.JoinKind(d.Byte()), OnlyFilters: onlyFilters}
	n.KeepLeft, n.KeepRight, n.BuildLeft = d.Flag(), d.Flag(), d.Flag()
	both := slices.Concat(n.Left.Fields(), n.Right.Fields())
	for _, c := range []*plan.Expr{&n.On, &n.Test} {
		if d.Flag() && d.Err == nil {
			*c = d.cond(both)
		}
	}
	n.Name = d.shared()
	single, mark := n.Kind == plan.Single, n.Kind == plan.Mark
	if n.Kind > plan.Single || (n.KeepLeft || n.KeepRight) && n.Kind != plan.Inner && !single ||
		n.KeepRight && single || n.BuildLeft && (single || mark) || n.Test != nil && !mark || onlyFilters && (n.Kind != plan.Semi || n.BuildLeft) {
		d.Failf("no join is of this kind")
	}
	return n
}
