package oracles

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// In these queries, braces have the keys that break the ties in any case.
var queriesWithTies = []string{
	"SELECT w, COUNT(*) n FROM t GROUP BY w ORDER BY n DESC{, w}",
	"SELECT u, COUNT(*) n FROM t GROUP BY u ORDER BY n{, u} LIMIT 30 OFFSET 5",
	"SELECT SUM(row) FROM t GROUP BY s, x HAVING MIN(row) > 3 ORDER BY COUNT(*) DESC{, s, x} LIMIT 500",
	"SELECT DISTINCT u, p, f FROM t ORDER BY p DESC NULLS FIRST{, u, f} LIMIT 9",
	"SELECT at, w FROM t GROUP BY at, w ORDER BY w % 2{, at, w}",
	"SELECT a, w, COUNT(*) FROM t GROUP BY ROLLUP (a, w) ORDER BY a{, GROUPING(a, w), w}",
	"SELECT k FROM (SELECT 0 i, row, a, 'r' || row k FROM t UNION ALL SELECT 1, 0, MIN(a), u FROM t GROUP BY u " +
		"UNION ALL SELECT 2, w, MIN(a), 'w' || w FROM t GROUP BY w) ORDER BY a{, i, row, k}",
	"SELECT t.row, n FROM t LEFT JOIN (SELECT s, COUNT(*) n FROM t GROUP BY s) g ON t.s = g.s ORDER BY a{, t.row}",
	"SELECT t.row, m FROM (SELECT MIN(a) a, MAX(row) m, w FROM t GROUP BY w) g JOIN t ON t.a = g.a AND t.row < 20 ORDER BY g.a{, g.w, t.row}",
	"SELECT m FROM (SELECT u, MAX(row) m, MIN(a) a FROM t GROUP BY u) g WHERE EXISTS (SELECT 1 FROM t WHERE t.row = g.m + 1 AND p) ORDER BY a{, u}",
	"SELECT m, e FROM (SELECT u, MAX(row) m FROM t GROUP BY u) g, UNNEST([2, 1]) l (e) ORDER BY m % 3{, u, e DESC} LIMIT 50",
	"SELECT a, u FROM t EXCEPT ALL SELECT a, s FROM t ORDER BY a{, u}",
	"WITH g AS (SELECT w, MAX(row) m, COUNT(*) n FROM t GROUP BY w) SELECT m FROM g WHERE n >= (SELECT MIN(n) FROM g) ORDER BY n{, w} LIMIT 40",
	"SELECT MIN(row) m, ROW_NUMBER() OVER (PARTITION BY a ORDER BY COUNT(*){, u}) n FROM t GROUP BY a, u ORDER BY m",
	"SELECT u, w FROM t GROUP BY a, u, w QUALIFY ROW_NUMBER() OVER (PARTITION BY a ORDER BY COUNT(*) DESC{, u, w}) <= 2 ORDER BY a{, u, w}",
	"SELECT RANK() OVER (ORDER BY COUNT(*)) r, LAG(MIN(row)) OVER (ORDER BY COUNT(*){, x}) l FROM t GROUP BY x ORDER BY r{, x}",
	"SELECT SUM(MIN(row)) OVER (ORDER BY MIN(a){, w} ROWS 2 PRECEDING) s FROM t GROUP BY w ORDER BY w",
	"SELECT a, STRING_AGG(m, ',' ORDER BY n{, u}) l FROM (SELECT a, u, MIN(row) m, COUNT(*) n FROM t GROUP BY a, u) GROUP BY a ORDER BY a",
}

func TestTiesBetweenGroupsAreBrokenByTheirKeys(t *testing.T) {
	t.Parallel()
	rows := testsize.Of(60, 300, 900)
	engines := sameTable(t, RandomTable(NewRand(*seed), rows), rows/6)
	Core(engines["2 threads, reopened"]).Trial.Spill = 1
	Core(engines["4 threads"]).Trial.BatchRows = 16
	for _, q := range queriesWithTies {
		parts := strings.FieldsFunc(q, func(r rune) bool { return r == '{' || r == '}' })
		want := Text(t, engines["1 thread"], strings.Join(parts, ""), false)
		for i := 1; i < len(parts); i += 2 {
			parts[i] = ""
		}
		for name, e := range engines {
			if got := Text(t, e, strings.Join(parts, ""), false); got != want || strings.HasPrefix(got, "error") {
				t.Errorf("%s: %s gives\n%s, want\n%s", name, q, Head(got), Head(want))
			}
		}
	}
}

func TestOnlyTiesThatCanOccurAreBroken(t *testing.T) {
	e := Sample(t, 100, Options{})
	for q, want := range map[string]string{
		"SELECT s, a, COUNT(*) n FROM t GROUP BY s, a ORDER BY n DESC, a LIMIT 3":              "Sort n DESC, a, ties by s'",
		"SELECT ROW_NUMBER() OVER (PARTITION BY a ORDER BY COUNT(*)) FROM t GROUP BY s, a":     "COUNT(*), ties by s'",
		"SELECT s, a FROM t GROUP BY s, a ORDER BY COUNT(*), a DESC NULLS FIRST, s":            "",
		"SELECT s, a FROM t GROUP BY ROLLUP (s, a) ORDER BY s, a":                              "",
		"SELECT at FROM t GROUP BY at ORDER BY at":                                             "",
		"SELECT RANK() OVER w, SUM(a) OVER w FROM t GROUP BY s, a WINDOW w AS (ORDER BY a)":    "",
		"SELECT row FROM t x WHERE w > (SELECT AVG(w) FROM t y WHERE y.s = x.s) ORDER BY a":    "",
		"SELECT * FROM (SELECT s FROM t GROUP BY s ORDER BY s LIMIT 5) ORDER BY LENGTH(s) - 1": "",
	} {
		if plan := Text(t, e, "EXPLAIN "+q, false); !strings.Contains(plan, want) || want == "" && strings.Contains(plan, "ties") {
			t.Errorf("%s has the plan\n%s", q, plan)
		}
	}
}
