package oracles

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// dirtyRow has the literals of the columns id, k, s, t and big.
type dirtyRow [5]string

var dirtyColumns = dirtyRow{"id", "k", "s", "t", "big"}

// operand is the value of an expression in the model.
type operand struct {
	n             int
	isNull, fails bool
	isOpen        bool // it is of a group or partition that a failed filter may change
}

// verdict is the result of a condition in the model.
type verdict int

const (
	dropsRow  verdict = iota
	mayRaise          // an operand fails, but the result does not depend on it
	mustRaise         // the result is unknown
	keepsRow
)

// modelExpr is an expression over a row of each table.
type modelExpr[T any] struct {
	sql  string
	eval func([]dirtyRow) T
}

// subqueries has ways to add the computed columns to the rows of @, in which id is unique.
var subqueries = []string{
	"SELECT *, s::BIGINT AS s_value, t::BIGINT AS t_value, big + 1 AS big_value FROM @",
	"SELECT *, max(s::BIGINT) s_value, sum(t::BIGINT) t_value, min(big + 1) big_value FROM @ GROUP BY ALL",
	"SELECT *, max(s::BIGINT) OVER w s_value, min(t::BIGINT) OVER w t_value, max(big + 1) OVER w big_value FROM @ " +
		"WINDOW w AS (PARTITION BY id, k, s, t, big)",
	"SELECT *, s::BIGINT s_value, t::BIGINT t_value, big + 1 big_value FROM @ WHERE id < 2 UNION ALL " +
		"SELECT *, s::BIGINT, t::BIGINT, big + 1 FROM @ WHERE id >= 2",
	"SELECT *, s::BIGINT s_value, t::BIGINT t_value, big + 1 big_value FROM @ JOIN range(9) r(id) USING (id)",
}

// dirtyJoins makes random inner joins of tables with some bad values.
type dirtyJoins struct {
	*rand.Rand
	tables [4][]dirtyRow
	// computed has the relations of the query with computed columns that no condition uses yet. From
	// two uses, further conditions may follow, which the model lacks.
	computed [5]bool
	// belowGroups has, for each relation, the filter below its GROUP BY or window, or nil.
	belowGroups [5]func([]dirtyRow) verdict
}

func (g *dirtyJoins) fill() (statements []string) {
	for i := range g.tables {
		g.tables[i] = nil
		var rows []string
		for id := range 2 + g.IntN(5) {
			const text = "{'0'|'1'|'2'|'3'|'0'|'1'|'2'|'7'|NULL|'bad'}"
			row := dirtyRow{
				strconv.Itoa(id), Choose(g.Rand, "{0|1|2|3|9|NULL}"), Choose(g.Rand, text), Choose(g.Rand, text),
				Choose(g.Rand, "{0|0|1|1|2|2|3|9223372036854775807}"),
			}
			g.tables[i], rows = append(g.tables[i], row), append(rows, "("+strings.Join(row[:], ", ")+")")
		}
		statements = append(statements,
			fmt.Sprintf("CREATE OR REPLACE TABLE t%d (id BIGINT, k BIGINT, s TEXT, t TEXT, big BIGINT)", i),
			fmt.Sprintf("INSERT INTO t%d VALUES %s", i, strings.Join(rows, ", ")))
	}
	return statements
}

// operand returns an expression over one table. It can fail only if mayFail is set.
func (g *dirtyJoins) operand(table int, mayFail bool) modelExpr[operand] {
	col := g.IntN(2)
	if mayFail {
		col = 2 + g.IntN(3)
	}
	form := [...]string{"%s", "%s", "%s::BIGINT", "%s::BIGINT", "%s + 1"}[col]
	var below func([]dirtyRow) verdict
	if mayFail && g.computed[table] && g.IntN(2) == 0 {
		form, g.computed[table], below = "%s_value", false, g.belowGroups[table]
	}
	return modelExpr[operand]{fmt.Sprintf(form, fmt.Sprintf("x%d.%s", table, dirtyColumns[col])), func(rows []dirtyRow) operand {
		literal := rows[table][col]
		n, _ := strconv.Atoi(strings.Trim(literal, "'"))
		isOpen := below != nil && below(rows) == mustRaise
		return operand{n + col/4, literal == "NULL", literal == "'bad'" || n == math.MaxInt, isOpen}
	}}
}

func compareOperands(x modelExpr[operand], sign string, y modelExpr[operand]) modelExpr[verdict] {
	return modelExpr[verdict]{x.sql + " " + sign + " " + y.sql, func(rows []dirtyRow) verdict {
		a, b := x.eval(rows), y.eval(rows)
		isNull := a.isNull || b.isNull
		switch fails := a.fails || b.fails; {
		case fails && isNull:
			return mayRaise
		case fails:
			return mustRaise
		case !isNull && map[string]bool{"=": a.n == b.n, "<": a.n < b.n, "<>": a.n != b.n}[sign]:
			return keepsRow
		case a.isOpen || b.isOpen: // only a condition on its keys surely drops a group
			return mayRaise
		}
		return dropsRow
	}}
}

// link returns a condition between two tables.
func (g *dirtyJoins) link(a, b int) modelExpr[verdict] {
	if g.IntN(2) == 0 {
		a, b = b, a
	}
	sign := Choose(g.Rand, "{=|=|=|=|=|<|<>}")
	return compareOperands(g.operand(a, g.IntN(2) == 0), sign, g.operand(b, g.IntN(8) == 0))
}

// filter returns a condition on one table.
func (g *dirtyJoins) filter(table int) modelExpr[verdict] {
	n := 1 + g.IntN(3)
	constant := modelExpr[operand]{strconv.Itoa(n), func([]dirtyRow) operand { return operand{n: n} }}
	return compareOperands(g.operand(table, g.IntN(2) == 0), Choose(g.Rand, "{<|<>|<>}"), constant)
}

// query returns a query, its tables and its conditions.
func (g *dirtyJoins) query() (sql string, tables []int, conds []modelExpr[verdict]) {
	var ids []string
	for i := range 2 + g.IntN(4) {
		tables, ids = append(tables, g.IntN(len(g.tables))), append(ids, fmt.Sprintf("x%d.id", i))
		from := fmt.Sprintf("t%d x%d", tables[i], i)
		g.computed[i], g.belowGroups[i] = false, nil
		var own func([]dirtyRow) verdict
		if g.IntN(4) == 0 {
			c := g.filter(i)
			own = c.eval
			distinct := Choose(g.Rand, "{|DISTINCT}")
			from, conds = fmt.Sprintf("(SELECT %s * FROM %s WHERE %s) x%d", distinct, from, c.sql, i), append(conds, c)
		}
		if g.computed[i] = g.IntN(3) == 0; g.computed[i] {
			subquery := subqueries[g.IntN(len(subqueries))]
			if strings.Contains(subquery, "max(") {
				g.belowGroups[i] = own
			}
			from = fmt.Sprintf("(%s) x%d", strings.ReplaceAll(subquery, "@", from), i)
		}
		sql += " " + from
		if i > 0 {
			on := []modelExpr[verdict]{g.link(g.IntN(i), i)}
			switch g.IntN(6) {
			case 0:
				on = append(on, g.link(g.IntN(i), i))
			case 1:
				on = append(on, g.filter(g.IntN(i+1)))
			}
			sql, conds = sql+" ON "+on[0].sql, append(conds, on...)
			if len(on) > 1 {
				sql += " AND " + on[1].sql
			}
		}
		sql += " JOIN"
	}
	sql = strings.TrimSuffix(sql, " JOIN") + " WHERE TRUE"
	for range g.IntN(3) {
		c := g.filter(g.IntN(len(tables)))
		sql, conds = sql+" AND "+c.sql, append(conds, c)
	}
	return "SELECT count(*) AS n, COALESCE(sum(" + strings.Join(ids, " + ") + "), 0) AS ids FROM" + sql, tables, conds
}

// dirtyResult is what the model says of a query.
type dirtyResult struct {
	rows, ids int
	counts    [keepsRow + 1]int // the combinations of rows, by the least verdict of their conditions
}

func (g *dirtyJoins) model(tables []int, conds []modelExpr[verdict], rows []dirtyRow, ids int, r *dirtyResult) {
	if len(rows) < len(tables) {
		for id, row := range g.tables[tables[len(rows)]] {
			g.model(tables, conds, append(slices.Clip(rows), row), ids+id, r)
		}
		return
	}
	least := keepsRow
	for i := 0; i < len(conds) && least != dropsRow; i++ {
		least = min(least, conds[i].eval(rows))
	}
	r.counts[least]++
	if least == keepsRow {
		r.rows, r.ids = r.rows+1, r.ids+ids
	}
}

// In any order of the joins, a query fails just if a condition fails for a combination of rows that
// no other condition drops.
func TestAJoinFailsOnlyForRowsThatNothingElseDrops(t *testing.T) {
	t.Parallel()
	o := Options{Threads: 2, Dialect: "duckdb"}
	usual, distorted, nodes := OpenEngine(t, o), OpenEngine(t, o), OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	g := &dirtyJoins{Rand: NewRand(*seed)}
	Core(distorted).Optimize = func(n plan.Node) plan.Node {
		distort := func(rows float64) float64 { return rows * math.Exp(9*g.Float64()-2) }
		return optimize.OptimizeWith(n, optimize.Options{Distort: distort})
	}
	total, failed := testsize.Of(30, 60, 3000), 0
	for i := range total {
		if i%15 == 0 {
			statements := g.fill()
			for _, e := range []*Engine{usual, distorted, nodes[0]} {
				RunAll(t, e, statements...)
			}
		}
		q, tables, conds := g.query()
		var want dirtyResult
		g.model(tables, conds, nil, 0, &want)
		failed += min(want.counts[mustRaise], 1)
		// The second run on usual has a cached plan.
		for _, e := range []*Engine{usual, usual, distorted, nodes[0]}[:3+i%3/2] {
			got := crossJoinWarning.ReplaceAllString(Text(t, e, q, false), "")
			isRight := want.counts[mustRaise] == 0 && withoutHeader(got) == fmt.Sprintf("%d | %d\n", want.rows, want.ids)
			if strings.Contains(got, "'bad' is not an INT") || strings.Contains(got, "INT overflow") {
				isRight = want.counts[mustRaise]+want.counts[mayRaise] > 0
			}
			if !isRight {
				t.Fatalf("query %d: %s\nof %v\ngot %s\nwant %+v\n%s", i, q, g.tables, got, want, Text(t, e, "EXPLAIN "+q, false))
			}
		}
	}
	if failed < total/10 || failed > total*9/10 {
		t.Errorf("%d of %d queries must fail", failed, total)
	}
}
