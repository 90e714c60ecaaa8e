package plan

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
)

// ColumnsIn returns the indexes of the columns that some expressions read, in ascending order.
func ColumnsIn(es ...Expr) (cols []int) {
	for _, e := range es {
		EachColumn(e, func(c *Column) { cols = append(cols, c.Index) })
	}
	slices.Sort(cols)
	return slices.Compact(cols)
}

// Renumber returns n over another input, which has column i of the old one at at[i].
func Renumber(n, input Node, at []int) Node {
	return MapExprs(n, func(e Expr) Expr { return Remap(e, at) }).WithInputs([]Node{input})
}

// Stages cuts a filter into stages that each read more columns than those before. Comparisons of
// numbers and of the columns for which hasCodes is true come first, and those of other strings
// next. The others may fail, so they keep their order. complete is false if the stages leave out
// some of the filter, which must run exactly once.
func Stages(filter Expr, hasCodes func(col int) bool) (stages []Expr, complete bool) {
	rank := func(e Expr) int {
		if FilterCost(e) == MayFail {
			return 2
		}
		text := 0
		EachColumn(e, func(c *Column) {
			if c.T == column.String && !hasCodes(c.Index) {
				text = 1
			}
		})
		return text
	}
	conds := slices.Clone(Conjuncts(filter))
	slices.SortStableFunc(conds, func(a, b Expr) int { return cmp.Compare(rank(a), rank(b)) })
	var groups [][]Expr
	read := map[int]bool{}
	for _, cond := range conds {
		if complete = ColumnsIn(cond) != nil && !VariesPerRow(cond) && !CallsUser(cond); !complete {
			break
		}
		before := len(read)
		EachColumn(cond, func(c *Column) { read[c.Index] = true })
		if len(read) > before {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], cond)
	}
	for _, g := range groups {
		stages = append(stages, And(g...))
	}
	return stages, complete || filter == nil
}

// RunsUserCode reports whether the operator n itself calls a user-defined function of any kind,
// other than a table function.
func RunsUserCode(n Node) bool {
	switch n := n.(type) {
	case *Partial:
		return RunsUserCode(n.Aggregate)
	case *Merge:
		return RunsUserCode(n.Aggregate)
	case *Top:
		return RunsUserCode(&Sort{Input: n.Input, Keys: n.Keys})
	case *FlatMap:
		if n.Func != nil {
			return n.Func.User
		}
	}
	return AnyAggregate(n, func(a Agg) bool { return a.Func.User }) || slices.ContainsFunc(Exprs(n), CallsUser)
}

// CallsUser reports whether e calls a user-defined function.
func CallsUser(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && (c.Func.IsUser() || CallsUser(c.Body))
	})
}
