package compare

import (
	"fmt"
	"strings"
)

// filtered adds conditions to the WHERE clause of a scope.
func (g *generator) filtered(s *scope) *scope {
	for range pick(g, 0, 0, 1, 1, 1, 2) {
		s.conditions = append(s.conditions, g.condition(s))
	}
	g.Shuffle(len(s.conditions), func(i, j int) { s.conditions[i], s.conditions[j] = s.conditions[j], s.conditions[i] })
	return s
}

func (g *generator) condition(s *scope) string {
	switch n := g.IntN(100); {
	case n < 35:
		return g.comparison(g.column(s.columns(), isAny))
	case n < 65:
		return g.exists(s)
	case n < 77:
		return g.in(s)
	case n < 87:
		return g.column(s.columns(), isQuantity).sql + pick(g, " < ", " >= ", " = ") + g.scalar(s)
	case n < 92:
		return g.tuples(pick(g, s.relations...))
	default:
		return "(" + g.condition(s) + " OR " + g.comparison(g.column(s.columns(), isAny)) + ")"
	}
}

func (g *generator) literal(c column) string { return c.literal(g.IntN(c.size)) }

// comparison compares a column with constants.
func (g *generator) comparison(c column) string {
	switch n := g.IntN(100); {
	case n < 8:
		return c.sql + pick(g, " IS NULL", " IS NOT NULL", " IS NOT NULL")
	case n < 20:
		return c.sql + pick(g, " IN (", " NOT IN (") + g.literal(c) + ", " + g.literal(c) + ", " + g.literal(c) + ")"
	case n < 35 && c.typ == text:
		return fmt.Sprintf("%s %s '%%%d%s'", c.sql, pick(g, "LIKE", "NOT LIKE"), g.IntN(4), pick(g, "", "%"))
	case n < 35 && c.typ == integer:
		return fmt.Sprintf("%s %% %d = 1", c.sql, 2+g.IntN(9))
	case n < 45:
		from := g.IntN(c.size)
		return c.sql + " BETWEEN " + c.literal(from) + " AND " + c.literal(from+g.IntN(c.size-from))
	}
	return c.sql + pick(g, " = ", " <> ", " < ", " >= ") + g.literal(c)
}

// tuples compares two columns with a list of pairs.
func (g *generator) tuples(r relation) string {
	a, b := g.column(r.columns, isKey), g.column(r.columns, isAttribute)
	pairs := make([]string, pick(g, 2, 5, 20, 150))
	for i := range pairs {
		pairs[i] = "(" + g.literal(a) + ", " + g.literal(b) + ")"
	}
	return fmt.Sprintf("(%s, %s) %s (%s)", a.sql, b.sql, pick(g, "IN", "IN", "NOT IN"), strings.Join(pairs, ", "))
}

// subquery returns the clauses of a subquery, and its link to one relation of the scope around it.
func (g *generator) subquery(s *scope, fits func(link) bool) (*scope, link) {
	r, l := g.neighbour(scopeOf(pick(g, s.relations...)), fits)
	inner := scopeOf(r)
	if g.nests(10) {
		g.addJoin(inner)
	}
	if g.chance(50) {
		inner.conditions = append(inner.conditions, g.comparison(g.column(inner.columns(), isAttribute)))
	} else if g.nests(15) {
		inner.conditions = append(inner.conditions, g.condition(inner))
	}
	return inner, l
}

func (g *generator) exists(s *scope) string {
	inner, l := g.subquery(s, func(link) bool { return true })
	inner.conditions = append(inner.conditions, l.condition)
	if g.chance(10) {
		inner.conditions = append(inner.conditions, g.column(inner.columns(), isQuantity).sql+" > "+g.column(s.columns(), isQuantity).sql)
	}
	return pick(g, "", "NOT ") + "EXISTS (SELECT 1" + inner.inline() + ")"
}

func (g *generator) in(s *scope) string {
	inner, l := g.subquery(s, func(l link) bool { return l.outer.domain != nil })
	return l.outer.sql + pick(g, " IN", " IN", " NOT IN") + " (SELECT " + l.inner.sql + inner.inline() + ")"
}

// scalar returns a subquery whose value is an integer.
func (g *generator) scalar(s *scope) string {
	inner, l := g.subquery(s, func(l link) bool { return s.rows*l.fanOut <= 20*g.maxRows })
	isCorrelated := g.chance(90)
	if isCorrelated {
		inner.conditions = append(inner.conditions, l.condition)
	}
	r := inner.relations[0]
	value := g.column(r.columns, pick(g, isQuantity, isQuantity, isInteger)).sql
	switch {
	case l.isNearest && isCorrelated && len(inner.relations) == 1:
		return "(SELECT " + value + inner.inline() + " ORDER BY " + g.column(r.columns, of(day)).sql + " DESC LIMIT 1)"
	case l.isLookup && isCorrelated && inner.from == r.from && g.chance(50):
		return "(SELECT " + value + inner.inline() + ")"
	case g.chance(30):
		return "(SELECT " + value + inner.inline() + " ORDER BY " + g.totalOrder(r) + " LIMIT 1)"
	}
	return "(SELECT " + fmt.Sprintf(pick(g, "max(%s)", "min(%s)", "count(%s)", "sum(%s) %% 100", "count(DISTINCT %s)"), value) + inner.inline() + ")"
}
