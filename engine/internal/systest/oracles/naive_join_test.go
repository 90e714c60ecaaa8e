package oracles

import (
	"fmt"
	"slices"
	"strings"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// relation is a table or query as SQL, and a function that returns its rows. A query may use the
// columns of the queries around it: around is their row.
type relation struct {
	sql     string
	columns []Column
	rows    func(around []Value) [][]Value
}

// sources are the tables that a random query can read. Each has a column row, which is different in
// all rows.
type sources struct {
	tables []relation
	with   []relation // the queries that the statement has named
	names  int        // that the statement has given
	more   int        // that the statement may still read; then subqueries end
	work   int        // rows that the evaluator may still look at
}

// smallTable returns a table with few distinct values and many NULLs.
func smallTable(g *generator, rows int) Table {
	t := Table{Columns: []Column{{Name: "row", Type: Int}, {Name: "a", Type: Int}, {Name: "b", Type: Int}, {Name: "f", Type: Float}, {Name: "s", Type: String}, {Name: "p", Type: Bool}}}
	for i := range rows {
		row := []Value{IntValue(int64(i)), IntValue(int64(g.IntN(4) - 1)), IntValue(int64(g.IntN(9))), FloatValue(float64(g.IntN(5)) / 2), StringValue(Words[g.IntN(4)]), BoolValue(g.pick(2))}
		for c := 1; c < len(row); c++ {
			if g.pick(4) {
				row[c] = NullValue(row[c].Type)
			}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// name returns a name that is new in the statement.
func (s *sources) name() string {
	s.names++
	return fmt.Sprint("n", s.names)
}

// over returns a generator of expressions over rows with these columns, which may also use the
// columns around them.
func (g *generator) over(columns, around []Column) *generator {
	sub := *g
	sub.fields = slices.Concat(columns, around)
	return &sub
}

// from joins n random relations. The columns around are those of the queries around.
func (g *generator) from(n int, around []Column) relation {
	if n == 1 || g.tables.more <= 0 {
		return g.relation(around)
	}
	k := 1 + g.IntN(n-1)
	l, r := g.from(k, around), g.from(n-k, around)
	if n-k > 1 {
		r.sql = "(" + r.sql + ")"
	}
	return g.join(l, r, around)
}

// relation returns a table, or a query in parentheses, with a new name.
func (g *generator) relation(around []Column) relation {
	g.tables.more--
	all := slices.Concat(g.tables.tables, g.tables.with, g.tables.with)
	r := all[g.IntN(len(all))]
	if g.pick(2) {
		r = all[len(all)-1] // the first tables have few rows
	}
	if g.nests() && g.pick(5) {
		r = g.deeper().union(g.types(3), around)
		r.sql = "(" + r.sql + ")"
	}
	return g.named(r)
}

func (g *generator) named(r relation) relation {
	name := g.tables.name()
	r.sql += " " + name
	r.columns = slices.Clone(r.columns)
	for i := range r.columns {
		r.columns[i].Name = name + "`.`" + r.columns[i].Name // leaf puts ` around it
	}
	return r
}

// nests reports whether there can be a query in the one of g.
func (g *generator) nests() bool { return g.tables != nil && g.level > 0 && g.tables.more > 0 }

// deeper returns a generator for a query in the one of g.
func (g *generator) deeper() *generator {
	sub := *g
	sub.level--
	return &sub
}

func (g *generator) types(most int) []Type {
	ts := make([]Type, 1+g.IntN(most))
	for i := range ts {
		ts[i] = g.anyType()
	}
	return ts
}

// equality compares one of the first n fields with one of the others. It returns another condition
// if their types differ.
func (g *generator) equality(n int) naive {
	i := g.IntN(n)
	if n == len(g.fields) {
		return g.condition(2)
	}
	k := n + g.IntN(len(g.fields)-n)
	if g.fields[i].Type != g.fields[k].Type {
		return g.condition(1)
	}
	x, y := "`"+g.fields[i].Name+"`", "`"+g.fields[k].Name+"`"
	if g.pick(6) {
		return naive{x + " <=> " + y, Bool, func(row []Value) Value {
			return BoolValue(row[i].Valid == row[k].Valid && (!row[i].Valid || row[i].Compare(row[k]) == 0))
		}}
	}
	return naive{x + " = " + y, Bool, func(row []Value) Value {
		return compare(row[i], row[k], func(c int) bool { return c == 0 })
	}}
}

// conditions returns several conditions, of which equalities of the first n fields with others are
// the most frequent.
func (g *generator) conditions(n int) naive {
	var all []naive
	for range 1 + g.IntN(5)/3 {
		switch {
		case g.IntN(5) < 3:
			all = append(all, g.equality(n))
		case g.nests() && g.pick(2):
			x := g.subquery(Bool)
			if g.pick(2) {
				inner := x
				x = naive{"NOT " + x.sql, Bool, func(row []Value) Value { return not(inner.eval(row)) }}
			}
			all = append(all, x)
		default:
			all = append(all, g.condition(2))
		}
	}
	return naive{sqlOf(all, " AND "), Bool, func(row []Value) Value {
		out := BoolValue(true)
		for _, x := range all {
			out = and(out, x.eval(row))
		}
		return out
	}}
}

func sqlOf(es []naive, between string) string {
	texts := make([]string, len(es))
	for i, e := range es {
		texts[i] = e.sql
	}
	return strings.Join(texts, between)
}

// join joins two relations by nested loops.
func (g *generator) join(l, r relation, around []Column) relation {
	kind := []string{"", "", "LEFT ", "RIGHT ", "FULL ", "SEMI ", "ANTI ", "CROSS "}[g.IntN(8)]
	semi, anti := kind == "SEMI ", kind == "ANTI "
	keepLeft, keepRight := kind == "LEFT " || kind == "FULL ", kind == "RIGHT " || kind == "FULL "
	out := relation{sql: l.sql + " " + kind + "JOIN " + r.sql, columns: slices.Concat(l.columns, r.columns)}
	on := naive{eval: func([]Value) Value { return BoolValue(true) }}
	if kind != "CROSS " {
		on = g.over(out.columns, around).conditions(len(l.columns))
		out.sql += " ON " + on.sql
	}
	if semi || anti {
		out.columns = l.columns
	}
	out.rows = func(around []Value) (rows [][]Value) {
		left, right := l.rows(around), r.rows(around)
		matched := make([]bool, len(right))
		for _, x := range left {
			found := false
			for i, y := range right {
				if g.tables.work--; g.tables.work < 0 {
					return nil
				}
				if !on.eval(slices.Concat(x, y, around)).Bool() {
					continue
				}
				found, matched[i] = true, true
				if !semi && !anti {
					rows = append(rows, slices.Concat(x, y))
				}
			}
			if found && semi || !found && anti {
				rows = append(rows, x)
			} else if !found && keepLeft {
				rows = append(rows, slices.Concat(x, nulls(r.columns)))
			}
		}
		for i, y := range right {
			if !matched[i] && keepRight {
				rows = append(rows, slices.Concat(nulls(l.columns), y))
			}
		}
		return rows
	}
	return out
}

func nulls(fields []Column) []Value {
	var row []Value
	for _, f := range fields {
		row = append(row, NullValue(f.Type))
	}
	return row
}
