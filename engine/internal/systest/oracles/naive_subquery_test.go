package oracles

import (
	"slices"

	. "github.com/eau2db/eau2/engine"
)

// subquery returns an expression of type t with a query in it, which may use the columns of g.
func (g *generator) subquery(t Type) naive {
	in := g.deeper()
	if t != Bool || g.pick(5) {
		return in.scalar(t)
	}
	if g.pick(3) {
		q := in.union(g.types(2), g.fields)
		return naive{"(EXISTS (" + q.sql + "))", Bool, func(row []Value) Value { return BoolValue(len(q.rows(row)) > 0) }}
	}
	return in.quantified()
}

// scalar returns a query with one row at most as a value. The columns of g are those around it.
func (g *generator) scalar(t Type) naive {
	var q relation
	switch g.IntN(4) {
	case 0: // the first row in an order
		q = g.selection([]Type{t}, g.fields)
		desc := g.pick(2)
		q.sql += " ORDER BY 1" + map[bool]string{true: " DESC"}[desc] + " LIMIT 1"
		rows := q.rows
		q.rows = func(around []Value) [][]Value {
			all := rows(around)
			slices.SortStableFunc(all, func(a, b []Value) int { return compareRows(a, b, []bool{desc}) })
			return all[:min(1, len(all))]
		}
	case 1: // the row with a number
		r := g.named(g.tables.tables[g.IntN(len(g.tables.tables))])
		x, key := g.over(r.columns, g.fields).expr(t, 1), g.leaf(Int)
		q.sql = "SELECT " + x.sql + " FROM " + r.sql + " WHERE `" + r.columns[0].Name + "` = " + key.sql
		q.rows = func(around []Value) (rows [][]Value) {
			for _, row := range r.rows(around) {
				if compare(row[0], key.eval(around), func(c int) bool { return c == 0 }).Bool() {
					rows = append(rows, []Value{x.eval(slices.Concat(row, around))})
				}
			}
			return rows
		}
	default: // an aggregate, and an expression over it
		from := g.filtered(g.fields)
		a := g.over(from.columns, nil).total(t)
		other := g.literal(t)
		text := a.sql
		if other.eval(nil).Valid {
			text = "COALESCE(" + a.sql + ", " + other.sql + ")"
		}
		q.sql = "SELECT " + text + " FROM " + from.sql
		q.rows = func(around []Value) [][]Value {
			v := a.fold(from.rows(around))
			if !v.Valid {
				v = other.eval(nil)
			}
			return [][]Value{{v}}
		}
	}
	return naive{"(" + q.sql + ")", t, func(row []Value) Value {
		if rows := q.rows(row); len(rows) > 0 {
			return rows[0][0]
		}
		return NullValue(t)
	}}
}

// quantified returns IN, NOT IN, ANY or ALL. The columns of g are those around the query.
func (g *generator) quantified() naive {
	types := g.types(1 + g.IntN(2))
	q := g.union(types, g.fields)
	xs := make([]naive, len(types))
	for i, t := range types {
		xs[i] = g.leaf(t)
	}
	left := sqlOf(xs, ", ")
	if len(xs) > 1 {
		left = "(" + left + ")"
	}
	// any is true if a row equals xs.
	any := func(row []Value, keep func(c int) bool) Value {
		out := BoolValue(false)
		for _, r := range q.rows(row) {
			same := BoolValue(true)
			for i, x := range xs {
				same = and(same, compare(x.eval(row), r[i], keep))
			}
			out = not(and(not(out), not(same)))
		}
		return out
	}
	equal := func(c int) bool { return c == 0 }
	if len(xs) > 1 || g.pick(2) {
		if g.pick(2) {
			return naive{"(" + left + " NOT IN (" + q.sql + "))", Bool, func(row []Value) Value { return not(any(row, equal)) }}
		}
		return naive{"(" + left + " IN (" + q.sql + "))", Bool, func(row []Value) Value { return any(row, equal) }}
	}
	if g.pick(2) {
		return naive{"(" + left + " < ANY (" + q.sql + "))", Bool, func(row []Value) Value {
			return any(row, func(c int) bool { return c < 0 })
		}}
	}
	return naive{"(" + left + " >= ALL (" + q.sql + "))", Bool, func(row []Value) Value {
		return not(any(row, func(c int) bool { return c < 0 }))
	}}
}
