package oracles

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// joinTrees makes random queries over trees of joins, views and subqueries.
type joinTrees struct {
	*rand.Rand
	aliases int
	parts   []string // the joins, views and keys of the last query
}

// fromItem is a part of FROM. Its texts are numbers, except in some rows that few joins keep.
type fromItem struct {
	sql                 string
	keys, values, texts []string
	failing             []string // columns that cast a text
	lists               []string
	isJoin              bool
}

func (g *joinTrees) oneOf(all []string) string { return all[g.IntN(len(all))] }

func (g *joinTrees) alias() string {
	g.aliases++
	return fmt.Sprint("x", g.aliases)
}

// tables returns the statements for tables whose ids are unique, nearly so, or absent.
func (g *joinTrees) tables() (statements []string) {
	for i, rows := range []int{6, 9, 12, 12, 0} {
		statements = append(statements, fmt.Sprintf("CREATE OR REPLACE TABLE t%d (id BIGINT, k BIGINT, v BIGINT, s TEXT, l BIGINT[])", i))
		var all []string
		for id := range rows {
			k, s := Choose(g.Rand, "{0|0|1|2|3|4|5|7|NULL}"), Choose(g.Rand, "{'1'|'2'|'30'|NULL}")
			if id == rows-1 {
				id, k, s = 100*i, Choose(g.Rand, "{NULL|99}"), Choose(g.Rand, "{'bad'|'4'}")
			}
			key := fmt.Sprint(id + 1)
			if i == 3 && id < 2 {
				key = Choose(g.Rand, "{1|1|NULL}")
			}
			all = append(all, fmt.Sprintf("(%s, %s, %s, %s, %s)", key, k, Choose(g.Rand, "{-3|1|1|2|8|NULL}"), s,
				Choose(g.Rand, "{[1, 2, 2]|[]|NULL|[0, NULL]|[3]}")))
		}
		if all != nil {
			statements = append(statements, fmt.Sprintf("INSERT INTO t%d VALUES %s", i, strings.Join(all, ", ")))
		}
	}
	return statements
}

func (g *joinTrees) table() fromItem {
	a := g.alias()
	name := Choose(g.Rand, "{t0|t0|t1|t1|t2|t2|t3|t{3|3|4}}")
	return fromItem{
		sql: name + " " + a, keys: []string{a + ".id", a + ".k"}, values: []string{a + ".v"},
		texts: []string{a + ".s"}, lists: []string{a + ".l"},
	}
}

// key returns x, a key of a join that may be computed for all rows of in.
func (g *joinTrees) key(in fromItem, x string) string {
	g.parts = append(g.parts, "(SELECT "+x+" FROM "+in.sql+")")
	return x
}

func (g *joinTrees) castKey(in fromItem) string {
	return g.key(in, "CAST("+g.oneOf(in.texts)+" AS BIGINT)")
}

// on returns a condition between two items.
func (g *joinTrees) on(l, r fromItem) string {
	x, y := g.oneOf(l.keys), g.oneOf(r.keys)
	on := Choose(g.Rand, fmt.Sprintf("{%[1]s = %[2]s|%[1]s = %[2]s|%[1]s = %[2]s|%[1]s = %[2]s|%[1]s = %[2]s|"+
		"{%[1]s IS NOT DISTINCT FROM %[2]s|COALESCE(%[1]s, 1) = %[2]s|%[1]s %% 3 = %[2]s|%[1]s > %[2]s + 3}}", x, y))
	switch g.IntN(20) {
	case 0:
		return fmt.Sprintf("list_contains(%s, %s)", g.oneOf(l.lists), y)
	case 1:
		return fmt.Sprintf("%s = ANY(%s)", x, g.oneOf(r.lists))
	case 2:
		return fmt.Sprintf("%s = %s AND CAST(%s AS BIGINT) >= %s", x, y, g.oneOf(l.texts), g.oneOf(r.values))
	case 3:
		return on + " AND CAST(" + g.oneOf(slices.Concat(l.texts, r.texts)) + " AS BIGINT) > 1"
	case 4:
		return on + " AND " + g.oneOf(slices.Concat(l.failing, l.values)) + " = " + g.oneOf(r.values)
	case 5:
		return on + " AND " + g.oneOf(l.values) + " <= " + g.oneOf(r.values)
	case 6:
		return on + " AND " + g.oneOf(slices.Concat(l.values, r.values)) + " > 0"
	case 7:
		return g.castKey(l) + " = " + y
	case 8:
		return g.key(l, g.oneOf(slices.Concat(l.failing, l.keys))) + " = " + g.castKey(r)
	case 9:
		return fmt.Sprintf("CAST(%s AS BIGINT) %% 3 <> %s", g.oneOf(l.texts), y)
	}
	return on
}

func (g *joinTrees) item(tables int) fromItem {
	if tables == 1 {
		return g.table()
	}
	onRight := 1 + g.IntN(tables-1)*g.IntN(2)
	l, r := g.item(tables-onRight), g.item(onRight)
	if r.isJoin {
		r.sql = "(" + r.sql + ")"
	}
	both := fromItem{
		sql:  fmt.Sprintf("%s %s JOIN %s ON %s", l.sql, Choose(g.Rand, "{|||LEFT|LEFT|LEFT|LEFT|LEFT|RIGHT|FULL}"), r.sql, g.on(l, r)),
		keys: slices.Concat(l.keys, r.keys), values: slices.Concat(l.values, r.values), texts: slices.Concat(l.texts, r.texts),
		failing: slices.Concat(l.failing, r.failing), lists: slices.Concat(l.lists, r.lists), isJoin: true,
	}
	g.parts = append(g.parts, both.sql)
	if g.IntN(4) == 0 {
		both = g.view(both)
		g.parts = append(g.parts, both.sql)
	}
	return both
}

// subquery returns the part from FROM on of a subquery that is correlated with in, and its table.
func (g *joinTrees) subquery(in fromItem) (string, fromItem) {
	t := g.table()
	on := g.oneOf(in.keys) + " = " + g.oneOf(t.keys)
	switch g.IntN(12) {
	case 0, 1, 2:
		on += " AND " + g.oneOf(in.values) + " <> " + t.values[0]
	case 3:
		on += " AND CAST(" + t.texts[0] + " AS BIGINT) > 1"
	case 4:
		on = g.castKey(in) + " = " + g.oneOf(t.keys)
	}
	return "FROM " + t.sql + " WHERE " + on, t
}

func (g *joinTrees) where(in fromItem) string {
	v, k := g.oneOf(slices.Concat(in.values, in.failing)), g.oneOf(in.keys)
	from, t := g.subquery(in)
	return Choose(g.Rand, fmt.Sprintf("{||| WHERE {%[1]s > 0|%[1]s IS NULL|COALESCE(%[1]s, 1) = 1|%[1]s > 1 OR %[2]s < 3|"+
		"EXISTS (%[3]s)|NOT EXISTS (%[3]s)|%[1]s > 1 OR EXISTS (%[3]s)|%[1]s {|NOT} IN (SELECT %[4]s %[3]s)|"+
		"%[2]s = (SELECT %[4]s %[3]s ORDER BY 1 LIMIT 1)|%[2]s >= (SELECT MAX(%[4]s) %[3]s AND %[4]s <= %[1]s)}}", v, k, from, t.values[0]))
}

// view returns some columns of in, and computed ones, as a subquery.
func (g *joinTrees) view(in fromItem) fromItem {
	a := g.alias()
	out := fromItem{keys: []string{a + ".id", a + ".k"}, values: []string{a + ".v"}, texts: []string{a + ".s"}, lists: []string{a + ".l"}}
	if g.IntN(4) == 0 {
		out.sql = fmt.Sprintf("(SELECT %s AS id, COUNT(DISTINCT %s) AS k, MAX(%s) AS v, MIN(%s) AS s, [1, 2] AS l FROM %s GROUP BY 1) %s",
			g.oneOf(in.keys), g.oneOf(in.keys), g.oneOf(in.values), g.oneOf(in.texts), in.sql, a)
		return out
	}
	from, _ := g.subquery(in)
	v := Choose(g.Rand, fmt.Sprintf("{%[1]s|%[1]s + 1|COALESCE(%[1]s, 5)|7|EXISTS (%[2]s)::BIGINT|(SELECT v FROM t1 WHERE t1.id = %[1]s)}",
		g.oneOf(in.values), from))
	out.failing = []string{a + ".n"}
	out.sql = fmt.Sprintf("(SELECT %s AS id, %s AS k, %s AS v, %s AS s, CAST(%s AS BIGINT) AS n, %s AS l FROM %s%s) %s",
		g.oneOf(in.keys), Choose(g.Rand, fmt.Sprintf("{%[1]s|%[1]s|COALESCE(%[1]s, 0)}", g.oneOf(in.keys))), v,
		g.oneOf(in.texts), g.oneOf(in.texts), g.oneOf(in.lists), in.sql, g.where(in), a)
	return out
}

func (g *joinTrees) aggregate(in fromItem) string {
	v, w, k := g.oneOf(slices.Concat(in.values, in.failing)), g.oneOf(in.values), g.oneOf(in.keys)
	return Choose(g.Rand, fmt.Sprintf("{COUNT(*)|COUNT(%[3]s)|COUNT(DISTINCT %[3]s)|COUNT(DISTINCT %[3]s)|SUM(%[1]s)|AVG(%[1]s)|MAX(%[1]s)|"+
		"{MIN(%[4]s)|SUM(%[1]s * %[2]s)|SUM(COALESCE(%[1]s, 2))|SUM(CASE WHEN %[2]s > 1 THEN 1 ELSE 4 END)|SUM(%[1]s) FILTER (%[3]s > 1)}|"+
		"{SUM(DISTINCT %[1]s)|SUM(CAST(%[4]s AS BIGINT))|SUM(%[1]s::DECIMAL(18, 2))|SUM(%[1]s * 1000000000000000000)|COUNT(*) FILTER (%[2]s IS NULL)}|"+
		"{ARG_MAX(%[1]s, %[1]s)|ARG_MIN(%[2]s, %[2]s * 1000 + %[3]s)|FIRST(%[4]s ORDER BY %[4]s DESC)|LAST(%[1]s ORDER BY %[3]s, %[1]s)|BIT_OR(%[3]s)}|"+
		"{LIST_SORT(LIST(DISTINCT %[4]s))|LIST(DISTINCT %[3]s ORDER BY %[3]s) FILTER (%[2]s > 0)|APPROX_COUNT_DISTINCT(%[3]s)|MODE(%[2]s)}|"+
		"{STRING_AGG(DISTINCT %[4]s, '' ORDER BY %[4]s)|BOOL_OR(%[1]s > 1)|MEDIAN(%[1]s)|COUNT(COALESCE(%[3]s, 1))}}", v, w, k, g.oneOf(in.texts)))
}

// tiesHere marks where the plan that is not optimized needs the keys of the groups in ORDER BY.
const tiesHere, byKeys = "/* ties */", ", 1 NULLS FIRST, 2 NULLS FIRST"

// query returns a query, and whether its rows have one order.
func (g *joinTrees) query() (sql string, ordered bool) {
	g.parts = nil
	in := g.item(2 + g.IntN(4))
	from := " FROM " + in.sql + g.where(in)
	first := in.keys[0] + ", " + g.oneOf(slices.Concat(in.values[:1], in.texts[:1], in.keys))
	keys := Choose(g.Rand, fmt.Sprintf("{%s|%[1]s|%s|%[2]s %% 2, %s}", first, g.oneOf(in.keys), g.oneOf(in.texts)))
	aggs := g.aggregate(in) + " AS a, " + g.aggregate(in) + ", " + g.aggregate(in)
	switch g.IntN(8) {
	case 0:
		return "SELECT " + strings.Join(slices.Concat(in.keys, in.values, in.failing), ", ") + from, false
	case 1:
		return "SELECT " + Choose(g.Rand, "{DISTINCT|DISTINCT|} ") + keys + from, false
	case 2:
		sub, t := g.subquery(in)
		value := Choose(g.Rand, fmt.Sprintf("{COUNT(*) %[2]s|%[1]s %[2]s ORDER BY 1 LIMIT 1}", t.values[0], sub))
		order := slices.Concat(in.keys[:2], in.values[:1])
		if g.IntN(2) == 0 {
			order = slices.Concat(in.keys, in.values)
			for _, text := range in.texts {
				if strings.Contains(sub, "CAST("+text) { // rows that tie must have the same value
					order = append(order, text)
				}
			}
		} else {
			value = "COUNT(*) FROM t2 WHERE t2.k = " + in.keys[0]
		}
		return fmt.Sprintf("SELECT %[1]s, (SELECT %[2]s)%[3]s ORDER BY %[1]s %[4]s", strings.Join(order, ", "), value, from,
			Choose(g.Rand, "{LIMIT 3|LIMIT 4 OFFSET 2|OFFSET 3}")), true
	case 3:
		return "SELECT " + aggs + from, false
	case 4: // the keys break the ties
		return "SELECT " + keys + ", COUNT(DISTINCT " + g.oneOf(in.keys) + ") AS a, " + g.aggregate(in) + from +
			" GROUP BY ALL ORDER BY " + Choose(g.Rand, "{a|a DESC|1}"+tiesHere+" {|LIMIT 4|LIMIT 3 OFFSET 1}"), true
	}
	return "SELECT " + keys + ", " + aggs + from + " GROUP BY ALL", false
}

// crossJoinWarning depends on the estimates.
var crossJoinWarning = regexp.MustCompile("warning: a join without a condition.*\n")

// castOfText finds the casts that fail for 'bad'.
var castOfText = regexp.MustCompile(`CAST\((x\d+\.s) AS BIGINT\)`)

func withoutHeader(result string) string {
	_, rows, _ := strings.Cut(result, "\n")
	return rows
}

// With any estimates, the optimizer keeps the answer of a tree of joins, and adds no error. It may
// leave one out only if no value in its place would change the answer.
func TestOptimizedJoinTreesGiveTheSameAnswers(t *testing.T) {
	t.Parallel()
	o := Options{Threads: 2, Dialect: "duckdb"}
	plain, one, nodes := OpenEngine(t, o), OpenEngine(t, o), OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	Core(plain).Optimize = func(n plan.Node) plan.Node { return n }
	g := &joinTrees{Rand: NewRand(*seed)}
	latest, compared, failed := "", 0, 0
	Core(one).Trial.Useful = 1e-9 // runtime filters would hide errors
	for _, e := range []*Engine{one, nodes[0]} {
		Core(e).Optimize = func(n plan.Node) plan.Node {
			o := Core(e).OptimizerOptions(t.Context())
			o.Distort = func(rows float64) float64 { return rows * math.Exp(9*g.Float64()-2) }
			n = optimize.OptimizeWith(n, o)
			latest = plan.Format(n)
			return n
		}
	}
	// A join with an empty side may skip the other, and so hide its error.
	fails := func(from string) bool { return strings.Contains(Text(t, plain, "FROM "+from, false), "'bad' is not") }
	total := testsize.Of(100, 600, 20_000)
	for i := range total {
		if i%100 == 0 {
			statements := g.tables()
			for _, e := range []*Engine{plain, one, nodes[0]} {
				RunAll(t, e, statements...)
			}
		}
		q, ordered := g.query()
		want := Text(t, plain, strings.Replace(q, tiesHere, byKeys, 1), !ordered)
		if strings.Contains(want, "error") {
			failed++
			if !strings.Contains(want, "'bad'") && !strings.Contains(want, "range") && !strings.Contains(want, "overflow") {
				t.Fatalf("%s\n%s", q, want)
			}
			got := crossJoinWarning.ReplaceAllString(Text(t, one, q, !ordered), "")
			for _, number := range []string{"1", "2"} {
				mended := castOfText.ReplaceAllString(strings.Replace(q, tiesHere, byKeys, 1), "CAST(REPLACE($1, 'bad', '"+number+"') AS BIGINT)")
				if want := Text(t, plain, mended, !ordered); withoutHeader(got) != withoutHeader(want) && !strings.Contains(got+want, "error") {
					t.Fatalf("query %d hides an error: %s\ngot\n%s\nwith %s for it\n%s\nplan\n%s", i, q, got, number, want, latest)
				}
			}
			continue
		}
		compared++
		for _, e := range []*Engine{one, one, nodes[0]}[:2+i%4/3] {
			got := crossJoinWarning.ReplaceAllString(Text(t, e, q, !ordered), "")
			if got != want && !(strings.Contains(got, "'bad'") && slices.ContainsFunc(g.parts, fails)) {
				t.Fatalf("query %d: %s\ngot\n%s\nwant\n%s\nplan\n%s", i, q, got, want, latest)
			}
		}
	}
	if compared < total/2 || failed == 0 {
		t.Errorf("of %d queries, %d gave an answer and %d an error", total, compared, failed)
	}
}
