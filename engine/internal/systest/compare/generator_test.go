package compare

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// query is a generated SELECT. Its rows are the same under all right plans, but for their order and
// the last bits of floats.
type query struct {
	dialect   string
	views     []string // statements that must run before it
	sql       string
	isOrdered bool // the order of its rows is defined, too
	page      int  // unless 0, its ORDER BY has ties, and it is also read in two pages, split here
}

// String returns the query as a script for the shell.
func (q query) String() string {
	return strings.Join(slices.Concat([]string{"SET dialect = '" + q.dialect + "'"}, q.views, []string{q.sql}), ";\n") + ";"
}

// generator makes one query.
type generator struct {
	*rand.Rand
	names   int      // how many aliases and other names it has given
	with    []string // the elements of the WITH clause
	views   []string
	used    []string // the tables so far
	inView  bool     // a view cannot use the WITH clause
	maxRows float64  // for the estimate of a join
}

// generate returns the query with a number. It does not depend on the queries before it.
func generate(seed uint64, number int) query {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, uint64(number))), maxRows: 500_000}
	q := query{dialect: pick(g, "duckdb", "duckdb", "standard")}
	switch n := g.IntN(100); {
	case n < 62:
		q.sql = g.report(g.filtered(g.joins(1 + g.IntN(4))))
	case n < 70:
		q.sql = g.report(g.filtered(g.children()))
	case n < 84:
		q.sql, q.isOrdered = g.topRows(g.filtered(g.joins(g.IntN(4)))), true
	case n < 94:
		g.maxRows = 15_000
		q.sql, q.page = g.tiedRows(g.filtered(g.joins(1+g.IntN(3)))), pick(g, 1, 10, 100, 1000)
	default:
		q.sql = g.setOperation()
	}
	if g.with != nil {
		q.sql = "WITH " + strings.Join(g.with, ",\n  ") + "\n" + q.sql
	}
	q.views = g.views
	return q
}

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g *generator) chance(percent int) bool { return g.IntN(100) < percent }

// nests is chance for a choice that recurses. It ends the growth of a query.
func (g *generator) nests(percent int) bool { return len(g.used) < 10 && g.chance(percent) }

func (g *generator) name(prefix string) string {
	g.names++
	return fmt.Sprint(prefix, g.names)
}

// column returns a column that fits. Without one it returns the first, which is an integer.
func (g *generator) column(columns []column, fits func(column) bool) column {
	if fitting := where(columns, fits); len(fitting) > 0 {
		return pick(g, fitting...)
	}
	return columns[0]
}

func where(columns []column, fits func(column) bool) []column {
	return slices.DeleteFunc(slices.Clone(columns), func(c column) bool { return !fits(c) })
}

func isAny(column) bool         { return true }
func isKey(c column) bool       { return c.isKey }
func isLabel(c column) bool     { return c.size <= 20 }
func isInteger(c column) bool   { return c.typ == integer }
func isQuantity(c column) bool  { return c.domain == quantity }
func isAttribute(c column) bool { return !c.isUnique }

func of(d *domain) func(column) bool { return func(c column) bool { return c.domain == d } }

// report returns a query with aggregates.
func (g *generator) report(s *scope) string {
	var outputs, groups []string
	for i := range pick(g, 0, 1, 1, 2) {
		c := g.column(s.columns(), pick(g, isLabel, isLabel, isLabel, isKey))
		if c.size > 3000 || i > 0 && !isLabel(c) { // the answers stay short
			break
		}
		outputs, groups = append(outputs, c.sql), append(groups, fmt.Sprint(i+1))
	}
	for range 1 + g.IntN(3) {
		outputs = append(outputs, g.aggregate(pick(g, s.relations...), s))
	}
	sql := "SELECT " + strings.Join(outputs, ", ") + s.clauses()
	if groups != nil {
		sql += "\nGROUP BY " + strings.Join(groups, ", ")
		if g.chance(10) {
			sql += fmt.Sprint(" HAVING count(*) > ", g.IntN(50))
		}
	}
	return sql
}

// aggregate returns an aggregate of a relation whose value does not depend on the order of rows.
func (g *generator) aggregate(r relation, s *scope) string {
	own := g.column(r.columns, isQuantity).sql // rows that tie in the id of r have the same
	number := own
	if g.chance(6) {
		number = g.scalar(s)
	}
	form := pick(g,
		"count(*)", "count({any})", "sum({number})", "sum({number} * {other})", "avg({number})", "min({any})", "max({any})",
		"count(DISTINCT {any})", "count(DISTINCT {any})", "sum(DISTINCT {number})", "median({number})", "median({other})",
		"stddev_pop({number})", "bit_or({number})", "bool_or({condition})", "count(*) FILTER (WHERE {condition})",
		"sum(CASE WHEN {condition} THEN {other} END)", "arg_max({any}, {id})", "arg_min({own}, {id})",
		"list_sort(array_agg(DISTINCT {label}))")
	label := g.column(r.columns, isLabel)
	if !isLabel(label) {
		label.sql += " % 10"
	}
	return strings.NewReplacer("{number}", number, "{own}", own, "{label}", label.sql, "{id}", r.columns[0].sql,
		"{any}", g.column(r.columns, isAny).sql, "{other}", g.column(s.columns(), isQuantity).sql,
		"{condition}", g.comparison(g.column(r.columns, isAny))).Replace(form)
}

// outputs returns some columns and subqueries.
func (g *generator) outputs(s *scope) (outputs []string) {
	for range 1 + g.IntN(3) {
		outputs = append(outputs, g.column(s.columns(), isAny).sql)
	}
	if g.chance(30) {
		outputs = append(outputs, g.scalar(s))
	}
	if g.chance(30) {
		outputs = append(outputs, g.exists(s))
	}
	return outputs
}

// topRows returns a page of rows. It orders by all columns, so rows that tie are equal.
func (g *generator) topRows(s *scope) string {
	outputs := g.outputs(s)
	var order []string
	for _, i := range g.Perm(len(outputs)) {
		order = append(order, fmt.Sprint(i+1, pick(g, "", "", " DESC", " NULLS FIRST")))
	}
	return fmt.Sprintf("SELECT %s%s%s\nORDER BY %s LIMIT %d%s", pick(g, "", "", "", "DISTINCT "), strings.Join(outputs, ", "),
		s.clauses(), strings.Join(order, ", "), pick(g, 1, 10, 100), pick(g, "", "", " OFFSET 10", " OFFSET 1000"))
}

// tiedRows returns all rows, in an order with many ties.
func (g *generator) tiedRows(s *scope) string {
	var outputs []string
	for _, r := range s.relations {
		outputs = append(outputs, r.columns[0].sql)
	}
	outputs = append(outputs, g.outputs(s)...)
	return "SELECT " + strings.Join(outputs, ", ") + s.clauses() + "\nORDER BY " + g.column(s.columns(), isLabel).sql + pick(g, "", " DESC")
}

// setOperation combines the values that two joins have for a key.
func (g *generator) setOperation() string {
	left := g.filtered(g.joins(g.IntN(3)))
	c := g.column(left.columns(), pick(g, isKey, isQuantity))
	right := g.filtered(g.joins(g.IntN(2)))
	d := g.column(right.columns(), of(c.domain))
	if d.typ != c.typ {
		d.sql = "CAST(" + d.sql + " AS " + c.typ + ")"
	}
	return fmt.Sprintf("SELECT count(*), count(DISTINCT k), min(k), max(k) FROM (SELECT %s AS k%s\n%s\nSELECT %s%s) u", c.sql,
		left.clauses(), pick(g, "UNION", "UNION ALL", "EXCEPT", "EXCEPT ALL", "INTERSECT", "INTERSECT ALL"), d.sql, right.clauses())
}
