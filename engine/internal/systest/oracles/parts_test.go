package oracles

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestRowsOfAConditionAndOfItsOppositeAreAllRows checks queries over tables that are too large for
// the naive evaluator. The rows for which a condition is true, false and NULL must be all rows
// together, in ON, WHERE and HAVING. And there must be as many rows WHERE it is true as a CASE
// counts.
func TestRowsOfAConditionAndOfItsOppositeAreAllRows(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(*seed, 0))
	one, nodes := OpenEngine(t, Options{Threads: 2}), OpenNodes(t, 2, 1, Options{Threads: 2})
	var tables []relation
	for name, rows := range map[string]int{"small": 20, "large": 1000} {
		table := RandomTable(r, rows)
		file := WriteSoR(t, table)
		for _, e := range []*Engine{one, nodes[1]} {
			Core(e).ChunkRows = 170
			LoadTable(t, e, name, file, table.Columns)
		}
		tables = append(tables, relation{sql: name, columns: table.Columns})
	}
	slices.SortFunc(tables, func(a, b relation) int { return strings.Compare(b.sql, a.sql) })
	for i := range queryCount() / 4 {
		g := &generator{Rand: rand.New(rand.NewPCG(*seed, i)), level: 1, tables: &sources{tables: tables[:1], more: 1}} // subqueries read the small table
		left, right := g.named(tables[0]), g.named(tables[1])
		if g.pick(2) {
			left, right = right, left
		}
		both := g.over(slices.Concat(left.columns, right.columns), nil)
		width := len(left.columns)
		inner := left.sql + " JOIN " + right.sql + " ON " + both.equality(width).sql
		joined := strings.Replace(inner, " JOIN", []string{"", " LEFT", " RIGHT", " FULL"}[g.IntN(4)]+" JOIN", 1)
		row := fmt.Sprintf("COALESCE(`%s`, -1) * 2000 + COALESCE(`%s`, -1)", left.columns[0].Name, right.columns[0].Name)
		sums := fmt.Sprintf("SELECT COUNT(*), COALESCE(SUM(%s), 0), COALESCE(SUM((%[1]s) * (%[1]s) %% 1000003), 0) FROM ", row)
		where := sums + joined + " WHERE "
		cond := both.conditions(width).sql
		groups := g.over([]Column{{Name: "k", Type: Int}, {Name: "n", Type: Int}}, nil)
		for _, e := range []*Engine{one, nodes[0]} {
			partsAreAll(t, e, sums+inner+" AND ", cond, "")
			partsAreAll(t, e, where, cond, "")
			partsAreAll(t, e, fmt.Sprintf("SELECT COUNT(*), COALESCE(SUM(n), 0) FROM (SELECT `%s` AS k, COUNT(*) AS n FROM %s GROUP BY 1 HAVING ",
				right.columns[1].Name, joined), groups.conditions(2).sql, ") d")
			counted := fmt.Sprintf("SELECT COALESCE(SUM(CASE WHEN %s THEN 1 ELSE 0 END), 0) FROM %s", cond, joined)
			if got, want := RowsOf(t, e, counted)[0][0], RowsOf(t, e, where+cond)[0][0]; got != want {
				t.Errorf("%s gives %v,\nbut there are %v rows WHERE that is true", counted, got, want)
			}
		}
	}
}

// partsAreAll checks that the sums of a query are those of its parts by cond.
func partsAreAll(t *testing.T, e *Engine, before, cond, after string) {
	t.Helper()
	all := RowsOf(t, e, before+"TRUE"+after)[0]
	parts := make([]Value, len(all))
	for _, part := range []string{"(%s)", "NOT (%s)", "(%s) IS NULL"} {
		for i, v := range RowsOf(t, e, before+fmt.Sprintf(part, cond)+after)[0] {
			parts[i] = IntValue(parts[i].Int + v.Int)
		}
	}
	if !slices.Equal(all, parts) {
		t.Errorf("%s%s%s: the parts have %v, all rows have %v", before, cond, after, parts, all)
	}
}
