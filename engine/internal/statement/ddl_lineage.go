package statement

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// lineage says what a column of a bound plan is computed from.
type lineage uint8

const (
	fromAggregate    lineage = 1 << iota // an aggregate or a window function
	fromZone                             // a function of instants, which may use the time zone
	fromRetainColumn                     // the time by which the rows of a table expire
	isCount                              // a count, or a function of nothing else
	isSum                                // likewise for a sum
)

var totals = map[*aggregate.Func]lineage{aggregate.Count: isCount, aggregate.CountIf: isCount, aggregate.Sum: isSum}

func (l lineage) has(flag lineage) bool { return l&flag != 0 }

// lineages has the lineage of each column of a plan.
type lineages []lineage

// all returns the union of ls.
func (ls lineages) all() (union lineage) {
	for _, l := range ls {
		union |= l
	}
	return union
}

// with returns the columns that have a flag.
func (ls lineages) with(flag lineage) (cols []int) {
	for col, l := range ls {
		if l.has(flag) {
			cols = append(cols, col)
		}
	}
	return cols
}

// of returns the union for some columns.
func (ls lineages) of(cols []int) (union lineage) {
	for _, col := range cols {
		if col < len(ls) { // a view may have more columns than its query has now
			union |= ls[col]
		}
	}
	return union
}

// readBy returns the union for the columns that some expressions read.
func (ls lineages) readBy(exprs ...plan.Expr) lineage { return ls.of(plan.ColumnsIn(exprs...)) }

// lineageTracer remembers its results, since a plan may use a subplan many times.
type lineageTracer map[plan.Node]lineages

func (t lineageTracer) trace(n plan.Node) lineages {
	if known, ok := t[n]; ok {
		return known
	}
	var in lineages // the columns of all inputs
	for _, input := range n.Inputs() {
		in = append(in, t.trace(input)...)
	}
	out := make(lineages, len(n.Fields()))
	switch n := n.(type) {
	case *plan.Scan:
		traceScan(n, out)
	case *plan.Project:
		t.traceExprs(n.Exprs, in, out)
	case *plan.Aggregate:
		t.traceExprs(n.Keys, in, out)
		for i, a := range n.Aggs {
			out[len(n.Keys)+i] = fromAggregate | totals[a.Func]
			if key := shownKey(a, n.Keys); key >= 0 {
				out[len(n.Keys)+i] = out[key]
			}
		}
	case *plan.Window:
		for i := copy(out, in); i < len(out); i++ {
			out[i] = fromAggregate
		}
	case *plan.Union:
		for i, l := range in {
			out[i%len(out)] |= l
		}
	default:
		copy(out, in)
	}
	t[n] = out
	return out
}

// shownKey returns the key for whose text plan.Grouped has added a, or -1.
func shownKey(a plan.Agg, keys []plan.Expr) int {
	if a.Func != aggregate.Min {
		return -1
	}
	args := plan.CallOf(function.Sortable, a.Args[0])
	if args == nil {
		return slices.IndexFunc(keys, func(key plan.Expr) bool {
			nested, _ := optimize.GroupedNested([]plan.Expr{key}, a.Args[0])
			return nested != nil
		})
	}
	return slices.IndexFunc(keys, func(key plan.Expr) bool { return plan.Equal(key, plan.KeyOf(args[0])) })
}

func traceScan(n *plan.Scan, out lineages) {
	if t, ok := n.Table.(definedTable); ok {
		by, fields := t.Schema().RetainBy, n.Table.Fields()
		isIt := func(col int) bool { return col < len(fields) && fields[col].Name == by }
		if i := slices.IndexFunc(n.Cols, isIt); i >= 0 {
			out[i] = fromRetainColumn
		}
	}
}

func (t lineageTracer) traceExprs(exprs []plan.Expr, in, out lineages) {
	for i, e := range exprs {
		out[i] = in.readBy(e)
		if len(plan.ColumnsIn(e)) > 1 {
			out[i] &^= isCount | isSum
		}
		if _, isColumn := e.(*plan.Column); !isColumn && plan.AnySubexpr(e, plan.IsInstant) {
			out[i] |= fromZone
		}
		plan.Walk(e, func(e plan.Expr) bool {
			if q, ok := e.(*plan.Subquery); ok {
				out[i] |= t.trace(q.Plan).all()
			}
			return true
		})
	}
}
