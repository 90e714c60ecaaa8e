package plan

import "slices"

// MakeRoom returns e for an input that has n more columns from index at on.
func MakeRoom(e Expr, at, n int) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Column); ok && c.Index >= at {
			return Shift(c, n)
		}
		return e
	})
}

// Identity returns the indexes below n, in ascending order.
func Identity(n int) []int {
	at := make([]int, n)
	for i := range at {
		at[i] = i
	}
	return at
}

// IsColumn reports whether e is a Column.
func IsColumn(e Expr) bool { _, ok := e.(*Column); return ok }

// Transform rebuilds a plan from the bottom up. It calls f with every operator after it has
// transformed the inputs, and replaces the operator by the result.
func Transform(n Node, f func(Node) Node) Node {
	return f(MapInputs(n, func(in Node) Node { return Transform(in, f) }))
}

// Remap returns e with new indexes for its columns: column i becomes column at[i].
func Remap(e Expr, at []int) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Column); ok && at[c.Index] != c.Index {
			return &Column{Index: at[c.Index], Name: c.Name, T: c.T, Kind: c.Kind}
		}
		return e
	})
}

// EachColumn calls f for every column in e.
func EachColumn(e Expr, f func(*Column)) {
	Walk(e, func(e Expr) bool {
		if c, ok := e.(*Column); ok {
			f(c)
		}
		return true
	})
}

// Has reports whether n or an operator below it is a T.
func Has[T Node](n Node) bool {
	_, ok := n.(T)
	return ok || slices.ContainsFunc(n.Inputs(), Has[T])
}

// Replace returns n with by in place of old, also in subqueries. Operators that n uses in several
// places stay the same in all of them.
func Replace(n, old, by Node) Node {
	done := map[Node]Node{old: by}
	var replace func(n Node) Node
	replace = func(n Node) Node {
		if r, ok := done[n]; ok {
			return r
		}
		r := MapInputs(n, replace)
		r = MapExprs(r, func(e Expr) Expr {
			return Rewrite(e, func(e Expr) Expr {
				s, ok := e.(*Subquery)
				if !ok {
					return e
				}
				p := replace(s.Plan)
				if p == s.Plan {
					return e
				}
				c := *s
				c.Plan = p
				return &c
			})
		})
		done[n] = r
		return r
	}
	return replace(n)
}

// OverColumns returns n, an operator with one input, with only columns and constants as its
// expressions. Its new input computes first, and then what n needs.
func OverColumns(n Node, first []Expr) (Node, *Project) {
	p := &Project{Input: n.Inputs()[0], Exprs: slices.Clip(first)}
	for _, e := range first {
		p.Names = append(p.Names, e.String())
	}
	n = MapExprs(n, func(e Expr) Expr {
		if _, ok := e.(*Const); ok {
			return e
		}
		i := IndexOf(p.Exprs, e)
		if i < 0 {
			i, p.Exprs, p.Names = len(p.Exprs), append(p.Exprs, e), append(p.Names, e.String())
		}
		return ColumnFor(e, i, p.Names[i])
	})
	return n.WithInputs([]Node{p}), p
}

// IndexOf returns the index of the first of es that equals e, or -1.
func IndexOf(es []Expr, e Expr) int {
	return slices.IndexFunc(es, func(x Expr) bool { return Equal(x, e) })
}
