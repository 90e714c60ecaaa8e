package fragment

import (
	"bytes"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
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

// broadcast reads rows that an older coordinator has put into the plan. STRINGs are codes, and
// their dictionaries come first.
func (d planDecoder) broadcast() plan.Node {
	n := d.bounds()
	n.All = true
	var types []column.Type
	for _, f := range n.Schema {
		types = append(types, f.Type)
	}
	n.Count = d.Count(math.MaxInt32)
	if n.Count == 0 || len(types) == 0 || d.Err != nil {
		return n
	}
	dicts := make([]*column.Dict, len(types))
	for i, t := range types {
		if t == column.String && d.Err == nil {
			dict, err := column.ReadDict(d.frame())
			if err != nil {
				d.Fail(err)
			}
			dicts[i] = dict
		}
	}
	if d.Err != nil {
		return n
	}
	columns, err := column.ReadRows(d.frame(), types, func(i int) (*column.Dict, error) { return dicts[i], nil })
	if err != nil {
		d.Fail(err)
		return n
	}
	for _, a := range columns {
		if a.N != n.Count {
			d.Failf("%d rows instead of %d", a.N, n.Count)
		}
	}
	n.Columns = columns
	return n
}

// frame returns a copy, because arrays must begin at a multiple of eight.
func (d planDecoder) frame() []byte { return bytes.Clone(d.Bytes()) }
