package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// eachFact calls f with the facts of n, the simple predicates that are true for all rows of n:
// comparisons of a column with constants, and equalities of two columns of one type. It adds by to
// the indexes of their columns.
func eachFact(n plan.Node, by int, f func(plan.Expr)) {
	conds := func(e plan.Expr) {
		for _, c := range plan.Conjuncts(e) {
			if isFact(c) {
				f(plan.Shift(c, by))
			}
		}
	}
	switch n := n.(type) {
	case *plan.Scan:
		conds(n.Filter)
	case *plan.Filter:
		conds(n.Cond)
		eachFact(n.Input, by, f)
	case plan.PassThrough:
		eachFact(n.Passes(), by, f)
	case *plan.Project:
		factsOfProject(n, by, f)
	case *plan.Join:
		if !n.KeepRight {
			eachFact(n.Left, by, f)
		}
		if n.Kind == plan.Inner && !n.KeepLeft {
			eachFact(n.Right, by+plan.WidthOf(n.Left), f)
			if !n.KeepRight {
				conds(n.On)
			}
		}
	}
}

// factsOfProject is eachFact for a Project. It gives the facts about the columns that n returns.
func factsOfProject(n *plan.Project, by int, f func(plan.Expr)) {
	at := map[int]int{}
	for i, e := range n.Exprs {
		if c, ok := e.(*plan.Column); ok {
			at[c.Index] = i
		}
	}
	eachFact(n.Input, 0, func(e plan.Expr) {
		if !refersTo(e, func(i int) bool { _, ok := at[i]; return !ok }) {
			f(plan.Rewrite(e, func(e plan.Expr) plan.Expr {
				if c, ok := e.(*plan.Column); ok {
					return &plan.Column{Index: at[c.Index] + by, Name: n.Names[at[c.Index]], T: c.T}
				}
				return e
			}))
		}
	})
}

func isFact(e plan.Expr) bool {
	_, _, same := sameColumns(e)
	return same || comparedColumn(e) != nil
}

// sameColumns returns the columns of a condition x = y between columns of one type.
func sameColumns(e plan.Expr) (x, y *plan.Column, ok bool) {
	if c, is := e.(*plan.Call); is && c.Func.Name == "=" {
		x, _ = c.Args[0].(*plan.Column)
		y, _ = c.Args[1].(*plan.Column)
	}
	return x, y, x != nil && y != nil
}

// comparedColumn returns the column that e compares with constants, or nil if e is another
// condition. If e is true for the column, it is true for every column that equals it.
func comparedColumn(e plan.Expr) *plan.Column {
	var x plan.Expr
	switch e := e.(type) {
	case *plan.In:
		x = e.X
	case *plan.Call:
		if e.Func.IsComparison() && e.Func.Name != "<>" {
			if _, ok := e.Args[1].(*plan.Const); ok {
				x = e.Args[0]
			}
		}
	}
	c, _ := x.(*plan.Column)
	return c
}

// facts are predicates that hold for all rows that a join returns. Equal columns form equivalence
// classes.
type facts struct {
	same    map[int]int    // leads from a column to one that equals it, or to itself
	columns []*plan.Column // the columns that equal another
	about   map[int][]plan.Expr
	order   []plan.Expr // the comparisons with constants, as they came
}

func newFacts() *facts { return &facts{same: map[int]int{}, about: map[int][]plan.Expr{}} }

func (f *facts) add(e plan.Expr) {
	if x, y, ok := sameColumns(e); ok {
		for _, c := range []*plan.Column{x, y} {
			if _, seen := f.same[c.Index]; !seen {
				f.same[c.Index], f.columns = c.Index, append(f.columns, c)
			}
		}
		f.same[f.class(x.Index)] = f.class(y.Index)
	} else if c := comparedColumn(e); c != nil && !f.has(c.Index, e) {
		f.about[c.Index], f.order = append(f.about[c.Index], e), append(f.order, e)
	}
}

func (f *facts) has(col int, e plan.Expr) bool {
	return slices.ContainsFunc(f.about[col], func(g plan.Expr) bool { return plan.Equal(e, g) })
}

// class returns the representative of the equivalence class of col.
func (f *facts) class(col int) int {
	for {
		next, ok := f.same[col]
		if !ok || next == col {
			return col
		}
		f.same[col] = f.same[next]
		col = next
	}
}

// implied returns the transitive predicates: each comparison with a constant, applied to the other
// columns of its class.
func (f *facts) implied() []plan.Expr {
	var all []plan.Expr
	done := map[int][]plan.Expr{} // the predicates of each class, as if they were about column 0
	for _, e := range f.order {
		from := comparedColumn(e)
		if _, ok := f.same[from.Index]; !ok {
			continue
		}
		class := f.class(from.Index)
		if e0 := plan.Shift(e, -from.Index); !contains(done[class], e0) {
			done[class] = append(done[class], e0)
		} else {
			continue
		}
		for _, to := range f.columns {
			if f.class(to.Index) != class {
				continue
			}
			c := plan.Rewrite(e, func(e plan.Expr) plan.Expr {
				if e == plan.Expr(from) {
					return to
				}
				return e
			})
			if !f.has(to.Index, c) {
				f.about[to.Index], all = append(f.about[to.Index], c), append(all, c)
			}
		}
	}
	return all
}

// impliedByOr returns what an OR implies for the columns for which is returns true: from (a.x = 1
// AND b.y = 2) OR a.x = 3 follows a.x = 1 OR a.x = 3. It returns nil if that is nothing.
func impliedByOr(e plan.Expr, is func(col int) bool) plan.Expr {
	or, ok := e.(*plan.Logic)
	if !ok || !or.Or {
		return nil
	}
	parts := make([]plan.Expr, len(or.Args))
	for i, a := range or.Args {
		part, _ := split(plan.Conjuncts(a), func(c plan.Expr) bool {
			return !refersTo(c, func(i int) bool { return !is(i) }) && !hasGoCall(c)
		})
		if parts[i] = plan.And(part...); parts[i] == nil {
			return nil
		}
	}
	return Simplify(plan.Or(parts...))
}

// nullable reports whether a column of n can be NULL because of an outer join in n.
func nullable(n plan.Node, col int) bool {
	s := plan.OriginBelowJoins(n, &plan.Column{Index: col})
	return s.Padded || s.Column() >= 0 && nullable(s.Input, s.Column())
}
