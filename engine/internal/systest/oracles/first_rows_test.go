package oracles

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func openNumbered(t *testing.T) *engine.Engine {
	e := enginetest.OpenEngine(t, engine.Options{Threads: 2})
	enginetest.RowsOf(t, e, `CREATE TABLE t AS SELECT i, NULLIF(i * 7 % 23, 4) AS g, NULLIF(i * 31 % 101, 9) AS v,
		IF(i > 40000, 's' || i, NULL) AS late FROM range(50000) r(i)`)
	return e
}

func TestDistinctOnSortsOnlyTheRowsThatItKeeps(t *testing.T) {
	e := openNumbered(t)
	for _, order := range []string{"v", "v DESC", "v NULLS LAST, late DESC", "g"} {
		query := "SELECT DISTINCT ON (g) g, i FROM t ORDER BY g, " + order
		got := enginetest.Text(t, e, query, false)
		want := enginetest.Text(t, e, "SELECT g, LIST(i ORDER BY "+order+", i)[1] AS i FROM t GROUP BY g ORDER BY g", false)
		if got != want || strings.Count(got, "\n") != 24 {
			t.Errorf("%s gives\n%s\nwant\n%s", query, got, want)
		}
		if steps := enginetest.Text(t, e, "EXPLAIN "+query, false); strings.Count(steps, "Sort") != 1 {
			t.Errorf("%s sorts all rows:\n%s", query, steps)
		}
	}
}

func TestAnyValueReadsUpToTheFirstValue(t *testing.T) {
	e := openNumbered(t)
	for query, want := range map[string]string{
		"SELECT ANY_VALUE(late) FROM t":                 "s40001",
		"SELECT ANY_VALUE(late) FROM t WHERE i % 9 = 0": "s40005",
		"SELECT ANY_VALUE(late) FROM t WHERE i < 100":   "NULL",
	} {
		if got := enginetest.Text(t, e, query, false); !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", query, got, want)
		}
	}
	if steps := enginetest.Text(t, e, "EXPLAIN SELECT ANY_VALUE(late) FROM t", false); !strings.Contains(steps, "Limit 1") {
		t.Errorf("all rows are read:\n%s", steps)
	}
}

func TestTopOfRowsInReverseOrder(t *testing.T) {
	e := openNumbered(t)
	for _, order := range []string{"i // 7 + i % 5 DESC, late", "-i / 8, v DESC", "i DESC", "g + i DESC", "i % 3"} {
		got := enginetest.Text(t, e, "SELECT i FROM t ORDER BY "+order+" LIMIT 9 OFFSET 2", false)
		want := enginetest.Text(t, e, "SELECT UNNEST(LIST(i ORDER BY "+order+", i)[3:11]) AS i FROM t", false)
		if got != want || strings.Count(got, "\n") != 10 {
			t.Errorf("ORDER BY %s gives\n%s\nwant\n%s", order, got, want)
		}
	}
}

func TestFirstRowsOfPartitionsAreThoseOfAFullSort(t *testing.T) {
	e, r := openNumbered(t), enginetest.NewRand(*seed)
	const key = "{v|late|SIN(v)|v * 91000000000000003|" +
		"IF(i % 9000 = 5000, CHR(v + 9), CONCAT('a long prefix', i * 31 % 997))} {|DESC} {|NULLS FIRST|NULLS LAST}"
	for range testsize.Of(2, 8, 150) {
		query := enginetest.Choose(r, "SELECT COUNT(*), SUM(i * n) FROM (SELECT i, {RANK|ROW_NUMBER}() OVER "+
			"(PARTITION BY {g|g * 1000000007123|g / 3, v % 2|i // 4 * 1000003} ORDER BY "+key+", "+key+") n FROM t) "+
			"WHERE $ <= {1|3}")
		sameRows(t, e, strings.Replace(query, "$", "n", 1), strings.Replace(query, "$", "ABS(n)", 1))
	}
}
