package optimize

import (
	"maps"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// onlyNumbers reports whether n is a ROW_NUMBER of all rows, and nothing else.
func onlyNumbers(n *plan.Window) bool {
	isPlain := len(n.Partition) == 0 && n.Top == 0
	return isPlain && len(n.Calls) == 1 && n.Calls[0].Func == aggregate.RowNumber
}

// sortNumbers is true for the windows whose row numbers are used only as sort keys. Gaps in these
// numbers change nothing, so a filter may run before the window.
type sortNumbers map[*plan.Window]bool

// numberColumns has the windows of the columns that are row numbers, by the index of the column.
type numberColumns map[int]*plan.Window

func findSortNumbers(root plan.Node) sortNumbers {
	s := sortNumbers{}
	s.excludeAll(s.visit(root))
	return s
}

// visit notes how n and its inputs use row numbers, and returns those among the columns of n.
func (s sortNumbers) visit(n plan.Node) numberColumns {
	switch n := n.(type) {
	case *plan.Filter, *plan.Limit:
		in := s.visit(n.Inputs()[0])
		s.exclude(in, plan.Exprs(n)...)
		return in
	case *plan.Sort:
		in := s.visit(n.Input)
		s.visitKeys(in, n.Keys)
		return in
	case *plan.Project:
		return s.visitProject(n)
	case *plan.Window:
		return s.visitWindow(n)
	case *plan.Join:
		return s.visitJoin(n)
	}
	for _, in := range n.Inputs() {
		s.excludeAll(s.visit(in))
	}
	return numberColumns{}
}

func (s sortNumbers) visitKeys(in numberColumns, keys []plan.SortKey) {
	for _, k := range keys {
		e := k.Expr
		if null, ok := e.(*plan.IsNull); ok {
			e = null.X
		}
		if !plan.IsColumn(e) {
			s.exclude(in, e)
		}
	}
}

func (s sortNumbers) visitProject(n *plan.Project) numberColumns {
	in, out := s.visit(n.Input), numberColumns{}
	for i, e := range n.Exprs {
		if c, ok := e.(*plan.Column); ok && in[c.Index] != nil {
			out[i] = in[c.Index]
		} else {
			s.exclude(in, e)
		}
	}
	return out
}

func (s sortNumbers) visitWindow(n *plan.Window) numberColumns {
	in := s.visit(n.Input)
	s.visitKeys(in, n.Order)
	s.exclude(in, plan.Exprs(&plan.Window{Partition: n.Partition, Ties: n.Ties, Calls: n.Calls})...)
	if onlyNumbers(n) {
		in[plan.WidthOf(n.Input)] = n
		if _, isKnown := s[n]; !isKnown { // a CTE may have several readers
			s[n] = true
		}
	}
	return in
}

func (s sortNumbers) visitJoin(n *plan.Join) numberColumns {
	left := s.visit(n.Left)
	both := maps.Clone(left)
	for i, w := range s.visit(n.Right) {
		both[plan.WidthOf(n.Left)+i] = w
	}
	s.exclude(both, plan.Exprs(n)...)
	if n.Kind == plan.Inner || n.Kind == plan.Single {
		return both
	}
	return left
}

// exclude notes that expressions see the values of the row numbers that they use.
func (s sortNumbers) exclude(in numberColumns, es ...plan.Expr) {
	for _, e := range es {
		plan.EachColumn(e, func(c *plan.Column) {
			if w := in[c.Index]; w != nil {
				s[w] = false
			}
		})
	}
}

func (s sortNumbers) excludeAll(in numberColumns) {
	for _, w := range in {
		s[w] = false
	}
}
