package plan

import (
	"maps"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// onlyNumbers reports whether n is a ROW_NUMBER of all rows, and nothing else.
func (n *Window) onlyNumbers() bool {
	isPlain := len(n.Partition) == 0 && n.Top == 0
	return isPlain && len(n.Calls) == 1 && n.Calls[0].Func == aggregate.RowNumber
}

// sortNumbers is true for the windows whose row numbers are used only as sort keys. Gaps in these
// numbers change nothing, so a filter may run before the window.
type sortNumbers map[*Window]bool

// numberColumns has the windows of the columns that are row numbers, by the index of the column.
type numberColumns map[int]*Window

func findSortNumbers(root Node) sortNumbers {
	s := sortNumbers{}
	s.excludeAll(s.visit(root))
	return s
}

// visit notes how n and its inputs use row numbers, and returns those among the columns of n.
func (s sortNumbers) visit(n Node) numberColumns {
	switch n := n.(type) {
	case *Filter, *Limit:
		in := s.visit(n.Inputs()[0])
		s.exclude(in, Exprs(n)...)
		return in
	case *Sort:
		in := s.visit(n.Input)
		s.visitKeys(in, n.Keys)
		return in
	case *Project:
		return s.visitProject(n)
	case *Window:
		return s.visitWindow(n)
	case *Join:
		return s.visitJoin(n)
	}
	for _, in := range n.Inputs() {
		s.excludeAll(s.visit(in))
	}
	return numberColumns{}
}

func (s sortNumbers) visitKeys(in numberColumns, keys []SortKey) {
	for _, k := range keys {
		e := k.Expr
		if null, ok := e.(*IsNull); ok {
			e = null.X
		}
		if !isColumn(e) {
			s.exclude(in, e)
		}
	}
}

func (s sortNumbers) visitProject(n *Project) numberColumns {
	in, out := s.visit(n.Input), numberColumns{}
	for i, e := range n.Exprs {
		if c, ok := e.(*Column); ok && in[c.Index] != nil {
			out[i] = in[c.Index]
		} else {
			s.exclude(in, e)
		}
	}
	return out
}

func (s sortNumbers) visitWindow(n *Window) numberColumns {
	in := s.visit(n.Input)
	s.visitKeys(in, n.Order)
	s.exclude(in, Exprs(&Window{Partition: n.Partition, Ties: n.Ties, Calls: n.Calls})...)
	if n.onlyNumbers() {
		in[WidthOf(n.Input)] = n
		if _, isKnown := s[n]; !isKnown { // a CTE may have several readers
			s[n] = true
		}
	}
	return in
}

func (s sortNumbers) visitJoin(n *Join) numberColumns {
	left := s.visit(n.Left)
	both := maps.Clone(left)
	for i, w := range s.visit(n.Right) {
		both[WidthOf(n.Left)+i] = w
	}
	s.exclude(both, Exprs(n)...)
	if n.Kind == Inner || n.Kind == Single {
		return both
	}
	return left
}

// exclude notes that expressions see the values of the row numbers that they use.
func (s sortNumbers) exclude(in numberColumns, es ...Expr) {
	for _, e := range es {
		eachColumn(e, func(c *Column) {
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
