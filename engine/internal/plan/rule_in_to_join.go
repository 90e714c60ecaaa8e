package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// An IN becomes a join if its subquery reads at least inJoinValues values, and inJoinFactor times
// as many as the outer query has rows.
const inJoinValues, inJoinFactor = 1 << 13, 16

// JoinSubqueries returns n with some conditions x IN (subquery) marked so that Unnest makes semi
// joins of them: those whose subquery joins or groups many more values than the other conditions
// leave rows. These rows then give its scans a runtime filter. fold folds constants.
func JoinSubqueries(n *Filter, fold func(Node) Node) Node {
	conds, rows, changed := slices.Clone(Conjuncts(n.Cond)), 0.0, false
	for i, c := range conds {
		q, ok := c.(*Subquery)
		if !ok || q.Kind != InRows || q.Nested() || q.Step != "" || q.X.Type() != column.Int || !Has[*Join](q.Plan) && !Has[*Aggregate](q.Plan) {
			continue
		}
		values := 0.0
		PushRuntimeFilter(q.Plan, 0, func(s *Scan, col int) { values += s.distinct(col) })
		if _, plain := q.X.(*Column); !plain || values < inJoinValues {
			continue
		}
		if rows == 0 {
			_, others := split(conds, HasSubquery)
			outer := filter(n.Input, others)
			if HasParams(outer) || hasSubqueries(outer) {
				return n
			}
			rows = Rows(Optimize(fold(outer)))
		}
		if rows*inJoinFactor < values {
			nested := *q
			nested.Args = []Expr{q.X}
			conds[i], changed = &nested, true
		}
	}
	if !changed {
		return n
	}
	return &Filter{Input: n.Input, Cond: And(conds...)}
}

func hasSubqueries(n Node) bool {
	return slices.ContainsFunc(Exprs(n), HasSubquery) || slices.ContainsFunc(n.Inputs(), hasSubqueries)
}

// InValues estimates the rows of the subquery of an IN, and their distinct values. It returns 0 if
// an estimate may be far too high, as that for a HAVING. repeatable says that n can run several
// times, with the same rows and no further warnings.
func InValues(n Node, sample Sampler) (rows, values float64, repeatable bool) {
	if hasSubqueries(n) {
		return 0, 0, false
	}
	known, repeatable, s := true, true, newEstimator(sample)
	n = Transform(PushFilters(n), func(n Node) Node {
		_, filter := n.(*Filter)
		known = known && !(filter && (Has[*Aggregate](n) || Has[*Window](n)))
		repeatable = repeatable && !nondeterministic(n) && Reporters(Exprs(n)...) == 0 && !slices.ContainsFunc(Exprs(n), volatile)
		return n
	})
	if !known {
		return 0, 0, false
	}
	n = s.order(n)
	return s.rows(n), min(s.rows(n), Distinct(n, ColumnsOf(n)[0])), repeatable
}

// TakesAnyOrder reports whether the order of the input rows of n does not matter, given whether
// that of its own rows does not.
func TakesAnyOrder(n Node, above bool) bool {
	switch n := n.(type) {
	case *Aggregate:
		return !ordered(n)
	case *Filter, *Project, *Union, *Join:
		return above
	}
	return false
}

// RowsAmong returns a bound plan without the rows that few lacks, if that is much smaller and cheap
// to read again. Otherwise it returns n.
func RowsAmong(n, few Node) Node {
	const factor = 8
	if !repeatable(few) || Size(few) > maxSplitSize || MaxRows(n) < inJoinValues || !slices.Equal(Kinds(n), Kinds(few)) ||
		HasParams(n) || HasParams(few) || hasSubqueries(n) || hasSubqueries(few) || ReadsWorking(few) || factor*Rows(few) > Rows(n) {
		return n
	}
	j := &Join{Kind: Semi, Left: n, Right: few}
	cols, width := ColumnsOf(&Join{Left: n, Right: few}), WidthOf(n)
	for i, c := range cols[:width] {
		keys, err := Keys(false, c, cols[width+i])
		if err != nil || KindOf(c).Of == column.Decimal {
			return n
		}
		j.On = And(j.On, Operator("<=>", keys[0], keys[1]))
	}
	return j
}

// CountsValues reports whether statistics know the distinct values in the first column of n.
func CountsValues(n Node) bool {
	scan, _ := ScanOf(n, ColumnsOf(n)[0])
	return scan != nil
}

// FitsBitmap reports whether the first column of n has INTs that are known to lie close together.
func FitsBitmap(n Node) bool {
	const bitsPerRow, cachedBits = 256, 1 << 23
	col := ColumnsOf(n)[0]
	return col.Type() == column.Int && spanOf(n, col) <= max(cachedBits, bitsPerRow*float64(MaxRows(n)))
}
