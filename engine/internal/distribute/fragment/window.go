package fragment

import (
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// ownOrder follows the name of a function such as FIRST_VALUE if it has an ORDER BY.
const ownOrder = " with ORDER BY"

func (e *encoder) window(n *plan.Window) {
	e.node(n.Input)
	e.exprs(n.Partition)
	e.keys(n.Order)
	e.number(n.Top)
	if e.staged {
		e.keys(n.Ties)
		e.flag(n.Positions)
	}
	e.count(len(n.Calls))
	for _, c := range n.Calls {
		e.flag(c.Func.WindowOnly())
		e.agg(c.Agg)
		e.byte(byte(c.Frame.Unit))
		e.byte(byte(c.Frame.Exclude))
		e.number(c.Frame.From.Offset)
		e.number(c.Frame.To.Offset)
		for _, x := range []plan.Expr{c.Frame.From.Value, c.Frame.To.Value, c.Only} {
			e.flag(x != nil)
			if x != nil {
				e.expr(x)
			}
		}
	}
}

func (d planDecoder) window() plan.Node {
	n := &plan.Window{Input: d.node()}
	fields := n.Input.Fields()
	n.Partition, n.Order, n.Top = d.exprs(fields), d.keys(fields), d.Varint()
	if d.nodes > 0 {
		n.Ties, n.Positions = d.keys(fields), d.Flag()
	}
	for calls := d.count(); calls > 0 && d.Err == nil; calls-- {
		c := plan.WindowCall{Agg: d.agg(fields, d.Flag())}
		c.Frame.Unit, c.Frame.Exclude = plan.FrameUnit(d.Byte()), plan.Exclusion(d.Byte())
		c.Frame.From.Offset, c.Frame.To.Offset = d.Varint(), d.Varint()
		for _, x := range []*plan.Expr{&c.Frame.From.Value, &c.Frame.To.Value, &c.Only} {
			if d.Flag() && d.Err == nil {
				*x = d.expr(fields)
			}
		}
		if d.Err != nil {
			return invalidNode
		}
		if err := c.Check(n.Order); err != nil {
			d.Fail(err)
		} else if n.Positions && (c.Func != aggregate.RowNumber || n.Calls != nil) {
			d.Failf("positions as %s", c.Func.Name)
		} else if n.Top != 0 && !c.Func.Position {
			d.Failf("the first rows for %s", c.Func.Name)
		}
		n.Calls = append(n.Calls, c)
	}
	if n.Calls == nil {
		d.Failf("a window without calls")
	}
	return n
}
