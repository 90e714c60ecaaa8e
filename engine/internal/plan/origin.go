package plan

// PassThrough is an operator with one input, whose columns it returns as its own first columns.
type PassThrough interface{ Passes() Node }

var _ = []PassThrough{&Filter{}, &Sort{}, &Limit{}, &Top{}, &FlatMap{}, &Window{}, &Colocated{}, &Remote{}}

func (n *Filter) Passes() Node    { return n.Input }
func (n *Sort) Passes() Node      { return n.Input }
func (n *Limit) Passes() Node     { return n.Input }
func (n *Top) Passes() Node       { return n.Input }
func (n *FlatMap) Passes() Node   { return n.Input }
func (n *Window) Passes() Node    { return n.Input }
func (n *Colocated) Passes() Node { return n.Input }
func (n *Remote) Passes() Node    { return n.Fragment }

// Source says where the values of a column come from.
type Source struct {
	Input  Node // nil if the operator makes the values itself, or has them from several inputs
	Expr   Expr // over Input
	Padded bool // an outer join adds NULLs
}

// Origin returns the expression over an input of n that makes column c of n.
func Origin(n Node, c *Column) Source {
	switch n := n.(type) {
	case PassThrough:
		if in := n.Passes(); c.Index < WidthOf(in) {
			return Source{Input: in, Expr: c}
		}
	case *Exchange:
		return Source{Input: n.Input, Expr: c}
	case *Project:
		return Source{Input: n.Input, Expr: n.Exprs[c.Index]}
	case *Merge:
		return Origin(n.Aggregate, c)
	case *Aggregate:
		if c.Index < len(n.Keys) {
			return Source{Input: n.Input, Expr: n.Keys[c.Index]}
		}
	case *Join:
		if width := WidthOf(n.Left); c.Index < width {
			return Source{n.Left, c, n.KeepRight}
		} else if n.Kind != Mark {
			return Source{n.Right, Shift(c, -width), n.KeepLeft}
		}
	}
	return Source{}
}

// OriginBelowJoins is Origin, but goes on while the input is a join. That takes time linear in the
// number of joins, whereas Origin computes the width of the left input anew for each.
func OriginBelowJoins(n Node, c *Column) Source {
	j, ok := n.(*Join)
	if !ok {
		return Origin(n, c)
	}
	index, width, padded := c.Index, WidthOf(j), false
	for ; ok; j, ok = n.(*Join) {
		right := addedWidth(j)
		switch left := width - right; {
		case index < left:
			n, width, padded = j.Left, left, padded || j.KeepRight
		case j.Kind == Mark:
			return Source{}
		default:
			n, width, index, padded = j.Right, right, index-left, padded || j.KeepLeft
		}
	}
	return Source{n, Shift(c, index-c.Index), padded}
}

// Column returns the index of the column of Input whose values are taken as they are, or -1.
func (s Source) Column() int {
	if c, ok := s.Expr.(*Column); ok && s.Input != nil {
		return c.Index
	}
	return -1
}
