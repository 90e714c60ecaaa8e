package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// An IN becomes a join if its subquery reads at least inJoinValues values, and inJoinFactor times
// as many as the outer query has rows.
const inJoinValues, inJoinFactor = 1 << 13, 16

// JoinSubqueries returns n with some conditions x IN (subquery) marked so that Unnest makes semi
// joins of them: those whose subquery joins or groups many more values than the other conditions
// leave rows. These rows then give its scans a runtime filter. fold folds constants.
func JoinSubqueries(n *plan.Filter, fold func(plan.Node) plan.Node) plan.Node {
	conds, rows, changed := slices.Clone(plan.Conjuncts(n.Cond)), 0.0, false
	for i, c := range conds {
		q, ok := c.(*plan.Subquery)
		if !ok || q.Kind != plan.InRows || q.Nested() || q.Step != "" || q.X.Type() != column.Int ||
			!plan.Has[*plan.Join](q.Plan) && !plan.Has[*plan.Aggregate](q.Plan) {
			continue
		}
		values := 0.0
		PushRuntimeFilter(q.Plan, 0, func(s *plan.Scan, col int) { values += scanDistinct(s, col) })
		if _, plain := q.X.(*plan.Column); !plain || values < inJoinValues {
			continue
		}
		if rows == 0 {
			_, others := split(conds, plan.HasSubquery)
			outer := filter(n.Input, others)
			if plan.HasParams(outer) || hasSubqueries(outer) {
				return n
			}
			rows = Rows(Optimize(fold(outer)))
		}
		if rows*inJoinFactor < values {
			nested := *q
			nested.Args = []plan.Expr{q.X}
			conds[i], changed = &nested, true
		}
	}
	if !changed {
		return n
	}
	return &plan.Filter{Input: n.Input, Cond: plan.And(conds...)}
}

func hasSubqueries(n plan.Node) bool {
	return slices.ContainsFunc(plan.Exprs(n), plan.HasSubquery) || slices.ContainsFunc(n.Inputs(), hasSubqueries)
}

// InValues estimates the rows of the subquery of an IN, and their distinct values. It returns 0 if
// an estimate may be far too high, as that for a HAVING. repeatable says that n can run several
// times, with the same rows and no further warnings.
func InValues(n plan.Node, sample Sampler) (rows, values float64, repeatable bool) {
	if hasSubqueries(n) {
		return 0, 0, false
	}
	known, repeatable, s := true, true, newEstimator(Options{Sample: sample})
	n = plan.Transform(PushFilters(n), func(n plan.Node) plan.Node {
		_, filter := n.(*plan.Filter)
		known = known && !(filter && (plan.Has[*plan.Aggregate](n) || plan.Has[*plan.Window](n)))
		repeatable = repeatable && !nondeterministic(n) && plan.Reporters(plan.Exprs(n)...) == 0 && !slices.ContainsFunc(plan.Exprs(n), plan.Volatile)
		return n
	})
	if !known {
		return 0, 0, false
	}
	n = s.orderJoins(n)
	return s.rows(n), min(s.rows(n), Distinct(n, plan.ColumnsOf(n)[0])), repeatable
}

// TakesAnyOrder reports whether the order of the input rows of n does not matter, given whether
// that of its own rows does not.
func TakesAnyOrder(n plan.Node, above bool) bool {
	switch n := n.(type) {
	case *plan.Aggregate:
		return !ordered(n)
	case *plan.Filter, *plan.Project, *plan.Union, *plan.Join:
		return above
	}
	return false
}

// RowsAmong returns a bound plan without the rows that few lacks, if that is much smaller and cheap
// to read again. Otherwise it returns n.
func RowsAmong(n, few plan.Node) plan.Node {
	const factor = 8
	if !repeatsSilently(few) || plan.Size(few) > maxSplitSize || plan.MaxRows(n) < inJoinValues || !slices.Equal(plan.Kinds(n), plan.Kinds(few)) ||
		plan.HasParams(n) || plan.HasParams(few) || hasSubqueries(n) || hasSubqueries(few) || plan.ReadsWorking(few) || factor*Rows(few) > Rows(n) {
		return n
	}
	j := &plan.Join{Kind: plan.Semi, Left: n, Right: few}
	cols, width := plan.ColumnsOf(&plan.Join{Left: n, Right: few}), plan.WidthOf(n)
	for i, c := range cols[:width] {
		keys, err := plan.Keys(false, c, cols[width+i])
		if err != nil || plan.KindOf(c).Of == column.Decimal {
			return n
		}
		j.On = plan.And(j.On, plan.Operator("<=>", keys[0], keys[1]))
	}
	return j
}

// CountsValues reports whether statistics know the distinct values in the first column of n.
func CountsValues(n plan.Node) bool {
	scan, _ := plan.ScanOf(n, plan.ColumnsOf(n)[0])
	return scan != nil
}

// FitsBitmap reports whether the first column of n has INTs that are known to lie close together.
func FitsBitmap(n plan.Node) bool {
	const bitsPerRow, cachedBits = 256, 1 << 23
	col := plan.ColumnsOf(n)[0]
	return col.Type() == column.Int && spanOf(n, col) <= max(cachedBits, bitsPerRow*float64(plan.MaxRows(n)))
}
