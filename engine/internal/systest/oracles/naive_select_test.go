package oracles

import (
	"fmt"
	"slices"
	"strings"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// statement makes a query over several tables, with WITH sometimes. Its rows have no order.
func (g *generator) statement() naiveQuery {
	with := ""
	for range g.IntN(5) / 3 {
		r := g.deeper().union(g.types(3), nil)
		name := g.tables.name()
		with += map[bool]string{true: "WITH ", false: ", "}[with == ""] + name + " AS (" + r.sql + ")"
		rows := r.rows(nil)
		g.tables.with = append(g.tables.with, relation{name, r.columns, func([]Value) [][]Value { return rows }})
	}
	q := g.union(g.types(4), nil)
	return naiveQuery{sql: strings.TrimSpace(with + " " + q.sql), answer: Table{Columns: q.columns, Rows: q.rows(nil)}}
}

// union returns a SELECT with columns of these types, or two of them.
func (g *generator) union(types []Type, around []Column) relation {
	a := g.selection(types, around)
	if !g.pick(8) {
		return a
	}
	b := g.selection(types, around)
	all := g.pick(2)
	return relation{a.sql + map[bool]string{true: " UNION ALL ", false: " UNION "}[all] + b.sql, a.columns, func(around []Value) [][]Value {
		rows := slices.Concat(a.rows(around), b.rows(around))
		if all {
			return rows
		}
		return distinctRows(rows)
	}}
}

func distinctRows(rows [][]Value) (out [][]Value) {
	seen := map[string]bool{}
	for _, r := range rows {
		if k := rowKey(r); !seen[k] {
			seen[k] = true
			out = append(out, r)
		}
	}
	return out
}

// filtered returns FROM and WHERE, and the rows that WHERE lets through.
func (g *generator) filtered(around []Column) relation {
	from := g.from([]int{1, 1, 2, 2, 3, 4}[g.IntN(6)], around)
	if g.pick(4) {
		return from
	}
	cond := g.over(from.columns, around).conditions(len(from.columns))
	return relation{from.sql + " WHERE " + cond.sql, from.columns, func(around []Value) [][]Value {
		var out [][]Value
		for _, r := range from.rows(around) {
			if g.tables.work--; g.tables.work < 0 {
				return nil
			}
			if cond.eval(slices.Concat(r, around)).Bool() {
				out = append(out, r)
			}
		}
		return out
	}}
}

// selection returns a SELECT with columns of these types.
func (g *generator) selection(types []Type, around []Column) relation {
	from := g.filtered(around)
	if g.pick(3) {
		return g.groups(from, types, around)
	}
	sub := g.over(from.columns, around)
	es := make([]naive, len(types))
	for i, t := range types {
		if sub.nests() && g.pick(2) {
			es[i] = sub.subquery(t)
		} else {
			es[i] = sub.expr(t, 1+g.IntN(2))
		}
	}
	out := relation{columns: g.columnsFor(es)}
	distinct := g.pick(5)
	out.sql = "SELECT " + map[bool]string{true: "DISTINCT "}[distinct] + itemsOf(es, out.columns) + " FROM " + from.sql
	out.rows = func(around []Value) [][]Value {
		var rows [][]Value
		for _, r := range from.rows(around) {
			rows = append(rows, evalAll(es, slices.Concat(r, around)))
		}
		if distinct {
			return distinctRows(rows)
		}
		return rows
	}
	return out
}

func (g *generator) columnsFor(es []naive) []Column {
	var columns []Column
	for _, e := range es {
		columns = append(columns, Column{Name: g.tables.name(), Type: e.typ})
	}
	return columns
}

func itemsOf(es []naive, columns []Column) string {
	var items []string
	for i, e := range es {
		items = append(items, e.sql+" AS "+columns[i].Name)
	}
	return strings.Join(items, ", ")
}

// groups returns a SELECT with GROUP BY or with aggregates over all rows.
func (g *generator) groups(from relation, types []Type, around []Column) relation {
	own := g.over(from.columns, nil)
	keyed := !g.pick(3)
	aggs := make([]naiveAggregate, len(types))
	keys := make([]naive, len(types)) // without SQL: an aggregate
	items := make([]naive, len(types))
	var by []string
	for i, t := range types {
		if keyed && g.pick(2) {
			keys[i] = g.over(from.columns, around).expr(t, g.IntN(2))
			by, items[i] = append(by, fmt.Sprint(i+1)), keys[i]
			continue
		}
		aggs[i] = own.total(t)
		items[i] = naive{sql: aggs[i].sql, typ: t}
	}
	out := relation{columns: g.columnsFor(items)}
	out.sql = "SELECT " + itemsOf(items, out.columns) + " FROM " + from.sql
	if len(by) > 0 {
		out.sql += " GROUP BY " + strings.Join(by, ", ")
	}
	having := naive{eval: func([]Value) Value { return BoolValue(true) }}
	if g.pick(3) {
		having = g.over(out.columns, around).conditions(len(types))
		out.sql += " HAVING " + having.sql
	}
	out.rows = func(around []Value) (rows [][]Value) {
		groups := map[string][][]Value{}
		var order []string
		if len(by) == 0 {
			order = []string{""}
		}
		for _, r := range from.rows(around) {
			k, r := "", slices.Concat(r, around)
			for _, e := range keys {
				if e.sql != "" {
					k += rowKey([]Value{e.eval(r)})
				}
			}
			if groups[k] == nil && len(by) > 0 {
				order = append(order, k)
			}
			groups[k] = append(groups[k], r)
		}
		for _, k := range order {
			row := make([]Value, len(types))
			for i := range row {
				if keys[i].sql != "" {
					row[i] = keys[i].eval(groups[k][0])
				} else {
					row[i] = aggs[i].fold(groups[k])
				}
			}
			if having.eval(slices.Concat(row, around)).Bool() {
				rows = append(rows, row)
			}
		}
		return rows
	}
	return out
}

// total returns an aggregate of type t that does not depend on the order of the rows, not even in
// the last bits.
func (g *generator) total(t Type) naiveAggregate {
	x := g.leaf(t)
	distinct, word := g.pick(4), ""
	if distinct {
		word = "DISTINCT "
	}
	if t == Int && g.pick(2) {
		some := g.leaf(g.anyType())
		if g.pick(3) {
			return naiveAggregate{"COUNT(*)", Int, func(rows [][]Value) Value { return IntValue(int64(len(rows))) }}
		}
		return folded("COUNT("+word+some.sql+")", Int, some, distinct, func(vs []Value) Value { return IntValue(int64(len(vs))) })
	}
	if (t == Int || t == Float) && g.pick(2) {
		return folded("SUM("+word+x.sql+")", t, x, distinct, func(vs []Value) Value {
			sum := vs[0]
			for _, v := range vs[1:] {
				sum.Int, sum.Float = sum.Int+v.Int, sum.Float+v.Float
			}
			return sum
		})
	}
	if g.pick(2) {
		return folded("MIN("+x.sql+")", t, x, false, func(vs []Value) Value { return slices.MinFunc(vs, Value.Compare) })
	}
	return folded("MAX("+x.sql+")", t, x, false, func(vs []Value) Value { return slices.MaxFunc(vs, Value.Compare) })
}
