package compare

import (
	"fmt"
	"slices"
	"strings"
)

// relation is a table under an alias: its texts have no @.
type relation table

// rowsPer estimates its rows for one value of a column's domain.
func (r relation) rowsPer(c column) float64 { return max(1, float64(r.rows)/float64(c.size)) }

// scope is the FROM and WHERE clause of a query.
type scope struct {
	relations  []relation // those whose columns are visible
	from       string
	conditions []string
	rows       float64 // an estimate that ignores filters
}

func scopeOf(r relation) *scope {
	return &scope{relations: []relation{r}, from: r.from, rows: float64(r.rows)}
}

func (s *scope) columns() (all []column) {
	for _, r := range s.relations {
		all = append(all, r.columns...)
	}
	return all
}

func (s *scope) clauses() string {
	if s.conditions == nil {
		return "\nFROM " + s.from
	}
	return "\nFROM " + s.from + "\nWHERE " + strings.Join(s.conditions, "\n  AND ")
}

// inline returns the clauses on one line, for a subquery.
func (s *scope) inline() string { return " " + strings.Join(strings.Fields(s.clauses()), " ") }

// table chooses a table by weight.
func (g *generator) table() table {
	const maxWeight = 8
	for {
		if t := pick(g, tables...); g.IntN(maxWeight) < t.weight && float64(t.rows) <= g.maxRows {
			return t
		}
	}
}

func (g *generator) alias(t table) relation {
	name := g.name("t")
	r := relation(t)
	r.from, r.columns = strings.ReplaceAll(t.from, "@", name), slices.Clone(t.columns)
	for i := range r.columns {
		r.columns[i].sql = strings.ReplaceAll(r.columns[i].sql, "@", name)
	}
	return r
}

// relation returns a table as it is, or behind a WITH, a view or a subquery.
func (g *generator) relation(t table) relation {
	g.used = append(g.used, t.from)
	if !g.nests(20) {
		return g.alias(t)
	}
	inView := g.inView
	form := pick(g, "with", "view", "subquery")
	g.inView = inView || form == "view"
	body, derived := g.derive(t)
	g.inView = inView
	switch {
	case form == "view":
		name := g.name("v")
		g.views, derived.from = append(g.views, "CREATE OR REPLACE VIEW "+name+" AS "+body), name+" @"
	case form == "with" && !inView:
		name := g.name("w")
		g.with, derived.from = append(g.with, name+" AS ("+body+")"), name+" @"
	default:
		derived.from = "(" + body + ") @"
	}
	return g.alias(derived)
}

// derive returns a query on a table, and describes its result. Computed keys become plain columns.
func (g *generator) derive(t table) (sql string, derived table) {
	s := scopeOf(g.relation(t))
	if g.chance(50) {
		r, l := g.neighbour(s, func(l link) bool { return l.isLookup })
		s.join(pick(g, "JOIN", "JOIN", "LEFT JOIN"), r, l)
	}
	if g.nests(30) {
		s.conditions = append(s.conditions, g.condition(s))
	}
	derived.rows = s.relations[0].rows
	columns, suffix := s.columns(), ""
	if k := g.column(columns, isKey); !k.isUnique && g.chance(20) {
		total := "sum(" + g.column(columns, isQuantity).sql + ") % 100"
		columns, suffix = []column{unique("min("+columns[0].sql+")", columns[0].domain), unique(k.sql, k.domain), plain(total, quantity)}, " GROUP BY 2"
		derived.rows = k.size
	}
	var outputs []string
	for i, c := range columns {
		if c.isKey && suffix == "" && g.chance(15) {
			c.sql = fmt.Sprintf(g.disguise(c.domain), c.sql)
		}
		outputs = append(outputs, fmt.Sprintf("%s AS c%d", c.sql, i))
		isUnique := c.isUnique && i < len(s.relations[0].columns)
		derived.columns = append(derived.columns, column{fmt.Sprint("@.c", i), c.domain, isUnique})
	}
	return "SELECT " + strings.Join(outputs, ", ") + s.inline() + suffix, derived
}

// disguise returns the format of an expression that has the value of its argument.
func (g *generator) disguise(d *domain) string {
	if d.typ == text {
		return pick(g, "(%s || '')", "trim(%s)", "substring(%s, 1, 20)", "nullif(%s, '')")
	}
	return pick(g, "(%s + 0)", "abs(%s)", "CAST(%s AS BIGINT)", "(%s)::VARCHAR::INTEGER", "CASE WHEN %[1]s >= 0 THEN %[1]s END")
}

// link is a condition between a scope and a further relation.
type link struct {
	condition    string
	outer, inner column  // the sides of an equality of keys, or zero
	fanOut       float64 // the matches of a row of the scope
	isLookup     bool    // there is at most one
	isNearest    bool    // the condition is one for ASOF
}

// links returns the ways to join a relation to a scope.
func (g *generator) links(s *scope, r relation, fits func(link) bool) (links []link) {
	for _, old := range s.relations {
		for _, a := range old.columns {
			for _, b := range r.columns {
				if l := g.link(old, r, a, b); l.condition != "" && fits(l) {
					links = append(links, l)
				}
			}
		}
	}
	return links
}

// link returns the condition between a column of each of two relations, if they have one.
func (g *generator) link(old, r relation, a, b column) link {
	switch {
	case a.isKey && a.domain == b.domain:
		l := link{condition: g.equality(a, b), outer: a, inner: b, fanOut: r.rowsPer(b), isLookup: b.isUnique}
		if !a.isUnique && !b.isUnique {
			l.fanOut *= 3 // the frequent values meet
		}
		return l
	case a.domain == path && b.domain == pattern:
		return link{condition: g.match(a, b), fanOut: r.rowsPer(b), isLookup: b.isUnique}
	case a.domain == pattern && b.domain == path:
		return link{condition: g.match(b, a), fanOut: r.rowsPer(a)}
	case a.domain == quantity && b.domain == low:
		form := pick(g, "%[1]s BETWEEN %[2]s AND %[3]s", "%[1]s >= %[2]s AND %[1]s < %[3]s + 1", "abs(%[1]s - %[2]s - 4) < 5")
		return link{condition: fmt.Sprintf(form, a.sql, b.sql, g.column(r.columns, of(high)).sql), fanOut: r.rowsPer(b), isLookup: b.isUnique}
	case a.domain == day && b.domain == day && r.rows == rate.rows:
		wanted := g.column(old.columns, of(currency))
		if wanted.domain != currency {
			wanted.sql = currency.literal(g.IntN(currency.size))
		}
		same := g.column(r.columns, of(currency)).sql + " = " + wanted.sql
		return link{condition: same + " AND " + b.sql + " <= " + a.sql, fanOut: 1, isNearest: true}
	}
	return link{}
}

// equality compares two keys, often after computing something of one or both.
func (g *generator) equality(a, b column) string {
	sides := []any{a.sql, b.sql}
	if g.chance(50) {
		slices.Reverse(sides)
	}
	form := "%s = %s"
	switch n := g.IntN(100); {
	case n < 10:
		sides[1] = fmt.Sprintf(g.disguise(a.domain), sides[1])
	case n < 18 && a.typ == text:
		form = pick(g, "lower(%s) = lower(%s)", "%s || '.' = %s || '.'", "coalesce(%s, '') = %s")
	case n < 18:
		form = pick(g, "%s + 1 = %s + 1", "%s * 2 = 2 * %s", "coalesce(%s, -1) = %s", "'k' || %s = 'k' || %s")
	}
	return fmt.Sprintf(form, sides...)
}

// match tests a path against a pattern, which has no key.
func (g *generator) match(path, pattern column) string {
	return fmt.Sprintf(pick(g, "%s LIKE %s", "%s LIKE %s", "%s LIKE %s || 'item%%'", "starts_with(%s, rtrim(%s, '%%'))"), path.sql, pattern.sql)
}

// neighbour returns a relation with a link to the scope that fits. If it finds none, the link is
// to any row of a small table, by a remainder.
func (g *generator) neighbour(s *scope, fits func(link) bool) (relation, link) {
	for range 50 {
		before := *g
		t := g.table()
		if slices.Contains(g.used, t.from) && g.chance(85) { // few queries use a table twice
			continue
		}
		if len(g.links(s, g.alias(t), fits)) > 0 {
			*g = before
			r := g.relation(t)
			if links := g.links(s, r, fits); len(links) > 0 { // a GROUP BY may have lost them
				return r, pick(g, links...)
			}
		}
		*g = before // forget its names, views and WITH
	}
	r := g.alias(promo)
	outer := plain(s.relations[0].columns[0].sql+" % 25", promoID)
	return r, link{condition: g.equality(outer, r.columns[0]), outer: outer, inner: r.columns[0], fanOut: 1, isLookup: true}
}

// partner returns a neighbour whose join with the scope is not too large.
func (g *generator) partner(s *scope) (relation, link) {
	return g.neighbour(s, func(l link) bool { return s.rows*l.fanOut <= g.maxRows })
}

// isPlainJoin accepts the links that need no ASOF, and give no more rows than partner allows.
func (g *generator) isPlainJoin(s *scope) func(link) bool {
	return func(l link) bool { return !l.isNearest && s.rows*l.fanOut <= g.maxRows }
}

func (s *scope) join(kind string, r relation, l link) {
	s.from += "\n  " + kind + " " + r.from + " ON " + l.condition
	if kind != "SEMI JOIN" && kind != "ANTI JOIN" {
		s.relations, s.rows = append(s.relations, r), s.rows*l.fanOut
	}
}

// joins returns a scope with a number of joins.
func (g *generator) joins(n int) *scope {
	first := g.table()
	if g.chance(25) && float64(sale.rows) <= g.maxRows {
		first = sale
	}
	s := scopeOf(g.relation(first))
	if g.chance(15) {
		g.addByCommas(s, n)
		return s
	}
	for range n {
		g.addJoin(s)
	}
	return s
}

// addByCommas adds inner joins, and writes the relations in any order.
func (g *generator) addByCommas(s *scope, n int) {
	from := []string{s.from}
	for range n {
		r, l := g.neighbour(s, g.isPlainJoin(s))
		s.relations, s.rows = append(s.relations, r), s.rows*l.fanOut
		s.conditions = append(s.conditions, l.condition)
		from = slices.Insert(from, g.IntN(len(from)+1), r.from)
	}
	s.from = strings.Join(from, ", ")
}

func (g *generator) addJoin(s *scope) {
	r, l := g.partner(s)
	switch n := g.IntN(100); {
	case l.isNearest:
		s.join(pick(g, "ASOF JOIN", "ASOF LEFT JOIN"), r, l)
		return
	case n < 5:
		g.addLateral(s, r, l)
		return
	case n < 15:
		l.condition += " AND " + g.comparison(g.column(r.columns, isAttribute))
	case n < 19:
		l.condition += " AND " + g.column(r.columns, isQuantity).sql + pick(g, " < ", " <> ", " >= ") + g.column(s.columns(), isQuantity).sql
	case n < 22:
		l.condition += " AND " + g.column(r.columns, isQuantity).sql + " <= " + g.scalar(s)
	case n < 26:
		other := pick(g, append(g.links(s, r, g.isPlainJoin(s)), l)...)
		l.condition, l.fanOut = "("+l.condition+" OR "+other.condition+")", l.fanOut+other.fanOut
	}
	kind := pick(g, "JOIN", "JOIN", "LEFT JOIN")
	if g.chance(16) {
		kind = pick(g, "RIGHT JOIN", "FULL JOIN", "SEMI JOIN", "ANTI JOIN")
	}
	s.join(kind, r, l)
}

// addLateral joins the first few matches of each row.
func (g *generator) addLateral(s *scope, r relation, l link) {
	first := table{rows: r.rows}
	var outputs []string
	for i, c := range r.columns {
		outputs = append(outputs, fmt.Sprintf("%s AS c%d", c.sql, i))
		first.columns = append(first.columns, plain(fmt.Sprint("@.c", i), c.domain))
	}
	limit := pick(g, 1, 1, 3)
	first.from = fmt.Sprintf("LATERAL (SELECT %s FROM %s WHERE %s ORDER BY %s LIMIT %d) @",
		strings.Join(outputs, ", "), r.from, l.condition, g.totalOrder(r), limit)
	s.join(pick(g, "JOIN", "LEFT JOIN"), g.alias(first), link{condition: "true", fanOut: min(l.fanOut, float64(limit))})
}

// totalOrder returns an ORDER BY without ties.
func (g *generator) totalOrder(r relation) string {
	return g.column(r.columns, pick(g, of(day), isQuantity)).sql + pick(g, "", " DESC") + ", " + r.columns[0].sql
}

// children returns a parent with two children, whose pairs may be many.
func (g *generator) children() *scope {
	s := scopeOf(g.relation(pick(g, customer, product, store)))
	parent := *s
	for range 2 {
		r, l := g.neighbour(&parent, func(l link) bool { return l.fanOut > 1 && s.rows*l.fanOut <= 4*g.maxRows })
		s.join(pick(g, "JOIN", "LEFT JOIN", "LEFT JOIN"), r, l)
	}
	return s
}
