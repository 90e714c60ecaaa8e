package share

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// variation says how much two runs of a plan on the same tables may differ. Go functions are taken
// to depend only on their arguments.
type variation uint8

const (
	exact     variation = iota
	slight              // as by the last digits of a sum of FLOATs, or by the clock; too much for a hash
	arbitrary           // as by RAND; too much even for the side of a join that stays whole
)

// facts says what is the same in all runs of an operator.
type facts struct {
	rows    variation   // which rows there are; arbitrary if a column is
	columns []variation // their values

	isOrdered  bool // the rows always come in the same order
	isSortable bool // they do after a sort, which breaks ties by that order or by the keys of groups
}

// areExact reports whether the rows of n, and some expressions over them, are the same in all runs.
func (d *divider) areExact(n plan.Node, es []plan.Expr) bool {
	in := d.factsOf(n)
	return max(in.rows, d.ofExprs(in.columns, es...)) == exact
}

// ofExprs returns the greatest variation of some expressions, which may be nil, over some columns.
func (d *divider) ofExprs(columns []variation, es ...plan.Expr) (v variation) {
	for _, e := range es {
		plan.Walk(e, func(e plan.Expr) bool {
			switch e := e.(type) {
			case *plan.Column:
				if e.Index < len(columns) {
					v = max(v, columns[e.Index])
				}
			case *plan.Call:
				if e.Func.Varies == function.PerRow && e.Func != function.Raise {
					v = arbitrary
				}
				v = max(v, d.ofExprs(nil, e.Body))
			case *plan.Subquery:
				v = max(v, d.ofSubquery(e))
			}
			return true
		})
	}
	return v
}

func (d *divider) ofSubquery(q *plan.Subquery) variation {
	f := d.factsOf(q.Plan)
	return max(f.rows, greatest(f.columns), d.ofExprs(nil, q.Test))
}

// ofSubqueries returns the greatest variation of the subqueries of n itself.
func (d *divider) ofSubqueries(n plan.Node) (v variation) {
	for _, q := range plan.Subqueries(n) {
		v = max(v, d.ofSubquery(q))
	}
	return v
}

func greatest(all []variation) variation { return slices.Max(append([]variation{exact}, all...)) }

func (d *divider) factsOf(n plan.Node) *facts {
	if d.known[n] == nil {
		f := d.derive(n)
		if greatest(f.columns) == arbitrary {
			f.rows = arbitrary
		} else if d.ReadsClock {
			f.rows = max(f.rows, slight)
		}
		f.isSortable = f.isSortable || f.isOrdered
		d.known[n] = &f
	}
	return d.known[n]
}

func (d *divider) derive(n plan.Node) facts {
	in := d.ofInputs(n)
	f, own := in, d.ofExprs(in.columns, plan.Exprs(n)...)
	switch n := n.(type) {
	case *plan.Scan:
		return facts{rows: own, columns: all(n, exact), isOrdered: isPart(n) || d.HasOrder(n.Table)}
	case *plan.Read:
		_, isSlice := n.File.(plan.GoSlice)
		return facts{columns: all(n, exact), isOrdered: isSlice}
	case *plan.Values, *plan.Working:
		_, isList := n.(*plan.Values)
		return facts{columns: all(n, exact), isOrdered: isList}
	case *plan.Project:
		f.columns = nil
		for _, e := range n.Exprs {
			f.columns = append(f.columns, d.ofExprs(in.columns, e))
		}
	case *plan.Filter:
		f.rows = max(in.rows, own)
	case *plan.FlatMap:
		if n.Func != nil { // it reads all columns, and may give its values in any order
			own, f.isOrdered = greatest(in.columns), in.isOrdered && n.Func == function.Series
		}
		f.rows, f.isSortable = max(in.rows, own), false
		f.columns = append(f.columns, all(n, own)[len(f.columns):]...)
	case *plan.Join:
		f = facts{rows: max(in.rows, own), columns: all(n, exact)}
		if n.Kind == plan.Mark {
			in.columns = in.columns[:plan.WidthOf(n.Left)]
		}
		copy(f.columns, in.columns)
	case *plan.Union:
		f.columns = all(n, exact)
		for i, v := range in.columns {
			f.columns[i%len(f.columns)] = max(f.columns[i%len(f.columns)], v)
		}
		f.isSortable = false
	case *plan.Sort:
		f.isOrdered = in.isSortable && own == exact
		f.isSortable = false
		if hasLimit(n) {
			return f.cut()
		}
	case *plan.Limit:
		return f.cut()
	case *plan.Aggregate:
		return d.ofAggregate(n, in)
	case *plan.Window:
		return d.ofWindow(n, in)
	case *plan.Recursion: // any column may reach any other in a later round
		v := max(in.rows, own, greatest(in.columns))
		return facts{rows: v, columns: all(n, v)}
	default:
		return facts{rows: arbitrary, columns: all(n, arbitrary)}
	}
	return f
}

// ofInputs returns what holds for all inputs of n, with their columns side by side.
func (d *divider) ofInputs(n plan.Node) facts {
	f := facts{isOrdered: true, isSortable: true}
	for _, input := range n.Inputs() {
		in := d.factsOf(input)
		f.rows, f.columns = max(f.rows, in.rows), append(f.columns, in.columns...)
		f.isOrdered, f.isSortable = f.isOrdered && in.isOrdered, f.isSortable && in.isSortable
	}
	return f
}

// all returns v for each column of n.
func all(n plan.Node, v variation) []variation { return slices.Repeat([]variation{v}, plan.WidthOf(n)) }

// cut returns the facts after rows were dropped by their positions.
func (f facts) cut() facts {
	if !f.isOrdered {
		f.rows = arbitrary
	}
	return f
}

func (d *divider) ofAggregate(n *plan.Aggregate, in facts) facts {
	f := facts{rows: in.rows, isOrdered: len(n.Keys) == 0, isSortable: true}
	if d.ofExprs(in.columns, n.Keys...) != exact {
		f.rows = arbitrary
	}
	f.columns = make([]variation, len(n.Keys))
	for _, a := range n.Aggs {
		f.columns = append(f.columns, d.ofCall(a, in))
	}
	return f
}

func (d *divider) ofWindow(n *plan.Window, in facts) facts {
	f := in
	keys := plan.Exprs(&plan.Window{Partition: n.Partition, Order: n.Order, Ties: n.Ties})
	hasOneOrder := in.isOrdered || in.isSortable && len(n.Order) > 0
	if d.ofExprs(in.columns, keys...) != exact || n.OrdersPeers() && !hasOneOrder {
		f.rows = arbitrary
	}
	for _, c := range n.Calls {
		frame := d.ofExprs(in.columns, c.Only, c.Frame.From.Value, c.Frame.To.Value)
		f.columns = append(f.columns, max(d.ofCall(c.Agg, in), frame))
	}
	return f
}

// ofCall returns the variation of an aggregate or a window function. Most aggregates depend a
// little on the order in which threads add their rows.
func (d *divider) ofCall(a plan.Agg, in facts) variation {
	v := d.ofExprs(in.columns, plan.Exprs(&plan.Aggregate{Aggs: []plan.Agg{a}})...)
	switch {
	case a.Func.User:
	case a.Func == aggregate.Count, a.Func.Extreme != 0, a.Func.WindowOnly():
		return v
	case a.Func == aggregate.Sum && a.Args[0].Type() == column.Int:
		return v
	}
	return max(v, slight)
}
