package fragment

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// ownOrder follows the name of a function such as FIRST_VALUE if it has an ORDER BY. So older
// nodes, which would ignore the order, refuse the name.
const ownOrder = " with ORDER BY"

// windowed returns n with a Shuffle by its partitions below it, if the nodes should compute it.
// Rows lose their order in a Shuffle, and without ORDER BY a window has no other.
func (s *splitter) windowed(n *plan.Window) (plan.Node, bool) {
	if s.opt.Nodes < 2 || len(n.Order) == 0 || !s.portable(n) || !s.streams(n.Input) {
		return nil, false
	}
	shuffle, partitions := &plan.Shuffle{Input: n.Input}, 1.0
	for _, k := range n.Partition {
		if c, ok := k.(*plan.Column); ok {
			shuffle.Keys = append(shuffle.Keys, c.Index)
			partitions *= plan.Distinct(n.Input, c)
		}
	}
	pays := s.opt.Always || plan.Rows(n.Input) >= minShuffleRows && partitions >= 2*float64(s.opt.Nodes)
	return n.WithInputs([]plan.Node{shuffle}), pays && shuffle.Keys != nil
}

func (e *encoder) window(n *plan.Window) {
	e.node(n.Input)
	e.exprs(n.Partition)
	e.keys(n.Order)
	e.number(n.Top)
	e.count(len(n.Calls))
	for _, c := range n.Calls {
		e.flag(c.Func.WindowOnly())
		e.agg(c.Agg)
		e.byte(byte(c.Frame.Unit))
		e.byte(byte(c.Frame.Exclude))
		e.number(c.Frame.From.Offset)
		e.number(c.Frame.To.Offset)
		for _, x := range []plan.Expr{c.Frame.From.Value, c.Frame.To.Value, c.Only} {
			if e.flag(x != nil); x != nil {
				e.expr(x)
			}
		}
	}
}

func (d planDecoder) window() plan.Node {
	n := &plan.Window{Input: d.node()}
	fields := n.Input.Fields()
	n.Partition, n.Order, n.Top = d.exprs(fields), d.keys(fields), d.Varint()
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
		} else if n.Top != 0 && c.Func != function.RowNumber && c.Func != function.Rank {
			d.Failf("the first rows for %s", c.Func.Name)
		}
		n.Calls = append(n.Calls, c)
	}
	if n.Calls == nil {
		d.Failf("a window without calls")
	}
	return n
}
