package engine

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Join returns each row of d next to each row of o that matches it. Both must belong to the same
// Engine. on lists join keys, as names of columns that both have, and conditions:
//
//	orders.Join(customers, "customer")
//	orders.Join(customers, engine.Col("buyer").Eq(engine.Col("id")))
//
// The result has the columns of d and then those of o. Where both have a column of the same name,
// that of o gets the suffix _right, also in conditions. A column that is given by its name appears
// only once, at its position among those of d. So a table can be joined with itself:
//
//	sales.Join(sales, "day", engine.Col("price").Lt(engine.Col("price_right")))
//
// The order of the rows is not defined.
func (d *DataFrame) Join(o *DataFrame, on ...any) *DataFrame {
	return d.join("Join", o, plan.Join{}, on)
}

// LeftJoin is a left outer Join: it also returns the rows of d that match no row of o, with NULL
// in the columns of o.
func (d *DataFrame) LeftJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("LeftJoin", o, plan.Join{KeepLeft: true}, on)
}

// RightJoin is a right outer Join: it also returns the rows of o that match no row of d, with NULL
// in the columns of d, except for those that on names.
func (d *DataFrame) RightJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("RightJoin", o, plan.Join{KeepRight: true}, on)
}

// FullJoin is a full outer Join: it also returns the unmatched rows of both sides.
func (d *DataFrame) FullJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("FullJoin", o, plan.Join{KeepLeft: true, KeepRight: true}, on)
}

// SemiJoin keeps the rows of d that match a row of o. on is as in Join.
func (d *DataFrame) SemiJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("SemiJoin", o, plan.Join{Kind: plan.Semi}, on)
}

// AntiJoin keeps the rows of d that match no row of o. on is as in Join.
func (d *DataFrame) AntiJoin(o *DataFrame, on ...any) *DataFrame {
	return d.join("AntiJoin", o, plan.Join{Kind: plan.Anti}, on)
}

// CrossJoin returns each row of d next to each row of o, with the names of Join.
func (d *DataFrame) CrossJoin(o *DataFrame) *DataFrame {
	return d.join("CrossJoin", o, plan.Join{}, []any{Lit(true)})
}

// join joins d and o as n does. method is the one that was called.
func (d *DataFrame) join(method string, o *DataFrame, n plan.Join, on []any) *DataFrame {
	return d.both(method, o, func(l, r plan.Node) (plan.Node, error) {
		n := n
		n.Left, n.Right = l, r
		fields := joinFields(columnsOf(l), columnsOf(r))
		width := len(l.Fields())
		shown := make([]Expr, len(fields)) // columns of the result; empty for those that are not part of it
		for i, f := range fields {
			shown[i] = columnAt(i).As(f.Name)
		}
		var conds []Expr
		for _, c := range on {
			switch c := c.(type) {
			case Expr:
				conds = append(conds, c)
			case string:
				i, err := indexOf(c, columnsOf(l))
				if err != nil {
					return nil, fmt.Errorf("%s: %w", method, err)
				}
				j, err := indexOf(c, columnsOf(r))
				if err != nil {
					return nil, fmt.Errorf("%s: %w", method, err)
				}
				left, right := columnAt(i), columnAt(width+j)
				conds = append(conds, left.Eq(right))
				shown[width+j] = Expr{}
				if n.KeepRight {
					shown[i] = Call("COALESCE", left, right).As(c)
				}
			default:
				return nil, fmt.Errorf("%s takes column names and Exprs, not %T", method, c)
			}
		}
		if len(conds) == 0 {
			return nil, fmt.Errorf("%s: no column and no condition to join on; CrossJoin joins each row with each row", method)
		}
		bound, err := bindAll(conds, fields)
		if err == nil {
			err = checkOn(bound, fields, width)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", method, err)
		}
		n.On = plan.And(bound...)
		if n.Kind != plan.Inner {
			return &n, nil
		}
		shown = slices.DeleteFunc(shown, func(e Expr) bool { return e.bind == nil })
		columns, err := bindAll(shown, fields)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", method, err)
		}
		return &plan.Project{Input: &n, Exprs: columns, Names: namesOf(shown)}, nil
	})
}

// checkOn returns an error if a part of on is not a condition, or if all of on uses columns of one
// side only. fields are the columns of both sides, of which the first width are those of the left.
func checkOn(on []plan.Expr, fields []plan.Column, width int) error {
	var used [2][]string // names of columns, by side
	for _, c := range on {
		if c.Type() != column.Bool {
			hint := ""
			if _, ok := c.(*plan.Column); ok {
				hint = fmt.Sprintf("; to join on a column that both sides have, give its name: %q", c)
			}
			return fmt.Errorf("%s is %s, not a condition%s", c, c.Type(), hint)
		}
		plan.Walk(c, func(e plan.Expr) bool {
			if c, ok := e.(*plan.Column); ok {
				side := 0
				if c.Index >= width {
					side = 1
				}
				used[side] = append(used[side], c.Name)
			}
			return true
		})
	}
	if len(used[0]) == 0 == (len(used[1]) == 0) {
		return nil
	}
	side, other := "right", fields[width:]
	if len(used[0]) == 0 {
		side, other = "left", fields[:width]
	}
	names := make([]string, len(other))
	for i, f := range other {
		names[i] = f.Name
	}
	return fmt.Errorf("the condition uses no column of the %s side; they are called %q here", side, names)
}

// joinFields returns the columns l of the left side and r of the right side. Those of r whose names
// are in l get other names.
func joinFields(l, r []plan.Column) []plan.Column {
	fields := slices.Concat(l, r)
	has := func(fields []plan.Column, name string) bool {
		return slices.ContainsFunc(fields, func(f plan.Column) bool { return f.Name == name })
	}
	for i := range r {
		f := &fields[len(l)+i]
		if !has(l, f.Name) {
			continue
		}
		for f.Name += "_right"; has(fields[:len(l)+i], f.Name) || has(r, f.Name); {
			f.Name += "_right"
		}
	}
	return fields
}
