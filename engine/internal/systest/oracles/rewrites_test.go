package oracles

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// These tests are for rules and operators that need more rows than random queries have.

func TestAggregatesBelowJoinsThatMultiplyRows(t *testing.T) {
	t.Parallel()
	g, r, below := newRig(t, 70, spanTables...), NewRand(*seed), map[int]int{}
	const agg = "{COUNT(*)|COUNT(x.s)|COUNT(y.hi)|SUM(x.lo)|SUM(y.price)|SUM(x.price * y.lo)|ROUND(AVG(y.lo), 6)|SUM(x.lo * y.hi)|SUM(x.k + y.k)|SUM(2)|" +
		"MIN(x.ts)|MAX(y.s)|MAX(x.k - y.k)|COUNT(DISTINCT y.k)|SUM(DISTINCT x.k)|SUM(COALESCE(y.lo, 5))|SUM(x.lo) FILTER (WHERE y.b)|COUNT(*) FILTER (WHERE x.b)|" +
		"BOOL_OR(y.k IS NULL)|SUM(x.big // 4000000)|MEDIAN(x.k)}"
	for range testsize.Of(8, 60, 1500) {
		q := Choose(r, "SELECT {|x.b,|y.k,|x.k, y.b,} "+agg+" a, "+agg+" c FROM many x {||LEFT|RIGHT|FULL} JOIN {many|many|(FROM many WHERE id * id = 2)} y ON "+
			"{x.k = y.k|x.far = y.far|x.k = y.k + 1|x.id % 3 = y.lo % 4|x.k < y.k|true} GROUP BY ALL")
		g.check(t, q, q)
		below[strings.Count(g.explain(t, q), "Aggregate")-1]++
	}
	both := g.explain(t, "SELECT x.s, y.b, SUM(x.lo), AVG(y.f) FROM many x, many y GROUP BY ALL")
	_, sides, _ := strings.Cut(both, "Cross join")
	if below[1]+below[2] == 0 || strings.Count(sides, "Aggregate") != 2 {
		t.Errorf("plans by their grouped sides: %v\n%s", below, both)
	}
}

func TestNotInAndAllKeepTheirNullsAsSeveralJoins(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, spanTables...), NewRand(*seed)
	for range testsize.Of(3, 25, 600) {
		cond := Choose(r, "{(lo, s) NOT IN (SELECT hi, s|(id, k, b) IN (SELECT id + 4, k, b|(k, ts, lo) NOT IN (SELECT k, ts, hi|lo NOT IN (SELECT hi|f >= ALL (SELECT f|ts < ANY (SELECT d} "+
			"FROM {many|few} y WHERE {true|y.far = x.far|y.k = x.k} AND {true|y.hi + y.f > 0 AND y.s > ''|y.id * y.id = 2})")
		q := Choose(r, "{SELECT id, "+cond+" c FROM many x|SELECT id FROM many x WHERE "+cond+"}")
		g.check(t, q, q)
	}
}

const monotonicTable = `CREATE TABLE t AS SELECT i id, i // 7 - 20 run, IF(i % 9 = 0 OR i // 40 = 3, NULL, (150 - i) / 8) f, i * 37 % 400 mixed,
	TIMESTAMP '2022-12-01 00:00:00' + INTERVAL (i * 53) HOUR ts FROM range(400) r(i)`

func TestChunksAreSkippedThroughMonotonicFunctions(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 20, monotonicTable), NewRand(*seed)
	for range testsize.Of(10, 120, 2000) {
		x := Choose(r, "{id|run|f|YEAR(ts) - 2023|EPOCH(ts) // 9000000 - 190|ts::DATE - DATE '2023-03-01'}")
		for range r.IntN(4) {
			x = strings.Replace(Choose(r, "{FLOOR(@)|CEIL(@ / -#)|ROUND(@, -1)|@::INT // #|# - @|-@|@ * run|@ + f|SIGN(@)|COALESCE(@, #)|ABS(@)|@::INT % #}"), "@", "("+x+")", 1)
		}
		q := Choose(r, "SELECT COUNT(*), SUM(id) FROM t WHERE {|NOT} ("+x+" {< #|= #|>= -#|<> 0|IN (1, #)|IS NULL|> run|= id})")
		g.check(t, q, q)
	}
	for _, cond := range []string{"FLOOR(id / 10) > 38", "7 - id * 2 > 0", "YEAR(ts) = 2022", "DATE_TRUNC('month', ts) = '2022-12-01'", "f::INT > 17"} {
		if text := g.explain(t, "FROM t WHERE "+cond); !strings.Contains(text, "1 of 20") {
			t.Error(text)
		}
	}
}

func TestAnOffsetSkipsChunks(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 20, monotonicTable), NewRand(*seed)
	for range testsize.Of(5, 40, 400) {
		q := Choose(r, "SELECT id FROM t {|ORDER BY run|ORDER BY run DESC, mixed|ORDER BY f|ORDER BY ts DESC|ORDER BY mixed} {|LIMIT #} OFFSET {#0|1##|3##|400}")
		g.check(t, q, q)
	}
	if text := g.explain(t, "FROM t ORDER BY ts DESC OFFSET 390"); !strings.Contains(text, "1 of 20") {
		t.Error(text)
	}
}

// sameRows checks that two queries have the same rows in the same order.
func sameRows(t *testing.T, e *Engine, q, reference string) {
	t.Helper()
	if err := SameRows(RowsOf(t, e, q), RowsOf(t, e, reference)); err != nil {
		t.Errorf("%s: %v", q, err)
	}
}

func TestLargeSetsAndSorts(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 2})
	QueryAll(t, e, `CREATE TABLE t AS SELECT i, NULLIF(MD5(i::TEXT), MD5('6')) s, i * 1000003 far, NULLIF(i % 5, 2) a, NULLIF(i % 3, 0) = 1 b, i * 7919 % 1000 - 500 c
		FROM range(140000) r(i)`)
	QueryAll(t, e, "CREATE TABLE few AS FROM range(5, 8) r(x)")
	for i, c := range [][2]string{
		{"SELECT SUM(i) FROM t WHERE s IN (SELECT s FROM t WHERE i % 3 = 0)", "SELECT SUM(i) FROM t WHERE i % 3 = 0 AND i <> 6"},
		{"SELECT i FROM t WHERE s NOT IN (SELECT s FROM t WHERE i > 99)", "SELECT i FROM t WHERE i < 100 AND i <> 6"},
		{"SELECT s NOT IN (SELECT s FROM t WHERE i > 2) FROM t LIMIT 9", "SELECT IF(i > 2 AND i <> 6, false, NULL) FROM t LIMIT 9"},
		{"SELECT i FROM t WHERE far NOT IN (SELECT far + 3000009 FROM t)", "FROM range(3)"},
		{"SELECT SUM(i) FROM t WHERE i IN (SELECT i * 7 % 9001 - 3 FROM t)", "SELECT SUM(i) FROM t WHERE i < 8998"},
		{"SELECT s FROM t INTERSECT ALL FROM (VALUES (MD5('139000')), (NULL), (NULL), ('x')) ORDER BY 1", "VALUES (NULL), (MD5('139000'))"},
		{"FROM (VALUES (1), (2), (NULL)) EXCEPT SELECT a FROM t", "SELECT 2"},
		{"SELECT COUNT(*), COUNT(DISTINCT far) FROM (SELECT DISTINCT far FROM t LIMIT 70)", "SELECT 70, 70"},
		{"SELECT COUNT(*) FROM (SELECT DISTINCT i // 9000, i // 9001 * 0 FROM t LIMIT 15)", "SELECT 15"},
		{"SELECT SUM(i) FROM t LEFT JOIN (SELECT a, b FROM t GROUP BY ALL) USING (a)", "SELECT SUM(i * IF(a IS NULL, 1, 3)) FROM t"},
		{"SELECT i, a FROM t ORDER BY a DESC, b, c DESC OFFSET 110000", "SELECT i, a FROM t ORDER BY COALESCE(b::INT, -1) * 2000 - COALESCE(a, -1) * 9000 - c LIMIT 30000 OFFSET 110000"},
		{"SELECT i FROM t WHERE s NOT IN (SELECT s FROM t GROUP BY s HAVING MIN(i) > 6)", "FROM range(6)"},
		{"SELECT x.i FROM t x LEFT JOIN t y ON x.i = y.i + 4 WHERE y.far IS NULL ORDER BY 1", "FROM range(4)"},
		{"SELECT x.i FROM t x LEFT JOIN t y ON x.i = y.i + 1 WHERE y.s IS NULL ORDER BY 1", "VALUES (0), (7)"},
		{"SELECT i FROM (SELECT i, a FROM t WHERE i > 139990 UNION ALL SELECT i, a FROM t) ORDER BY a DESC LIMIT 3 OFFSET 1", "VALUES (139999), (4), (9)"},
		{"SELECT i FROM t JOIN (VALUES (5, 6), (NULL, 99), (9, 9)) v(lo, hi) ON i BETWEEN lo AND hi", "VALUES (5), (6), (9)"},
		{"SELECT (SELECT SUM(i) FROM t WHERE s = MD5(x::TEXT)) FROM few ORDER BY x", "VALUES (5), (NULL), (7)"},
		{"SELECT p.i FROM t x LEFT JOIN LATERAL (FROM t y WHERE y.i < x.i ORDER BY far DESC LIMIT 1) p ON true WHERE x.far < 2000000 ORDER BY 1", "VALUES (NULL), (0)"},
		{"SELECT i FROM t ORDER BY i // 3 DESC, -i LIMIT 4", "FROM range(139999, 139995, -1)"},
	} {
		if InShare(i, 6, 1) {
			sameRows(t, e, c[0], c[1])
		}
	}
}

func TestLongSeriesOfDates(t *testing.T) {
	t.Parallel()
	g := newRig(t, 20)
	for _, args := range []string{
		"DATE '2000-01-31', DATE '2030-01-31', INTERVAL 1 MONTH", "'2024-01-01', '2025-01-01'", "DATE '2024-01-01', DATE '2023-12-01', INTERVAL -90 MINUTE",
		"TIMESTAMP '2024-01-01 10:00:00.5', TIMESTAMP '2026-01-01', INTERVAL 2 DAY", "'9999-01-01', '9999-12-31', INTERVAL 1 DAY",
		"'2024-01-01T10:00:00+02:00', '2024-02-01', INTERVAL '1 hour 7 minutes'",
	} {
		for _, q := range []string{"FROM range(" + args + ")", "SELECT COUNT(*), MAX(x) FROM generate_series(" + args + ") g(x)"} {
			g.check(t, q, q)
		}
	}
}

func TestRecursionsOfManySmallRounds(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 2})
	QueryAll(t, e, "CREATE TABLE link AS SELECT i, i + 1 next FROM range(5000) r(i)")
	for q, reference := range map[string]string{
		"(x, s) AS (SELECT 0, 's0' UNION ALL SELECT x + 1, NULLIF('s' || x % 9 + 1, 's3') FROM n WHERE x < 4999) FROM n": "SELECT i, NULLIF('s' || (i - 1) % 9 + 1, 's3') FROM link",
		"(x) AS (SELECT 0 UNION SELECT next % 5000 FROM n JOIN link ON i = x) FROM n":                                    "FROM range(5000)",
		"(x) AS (SELECT 0 UNION ALL SELECT MAX(x) + 1 FROM n HAVING MAX(x) < 99) FROM n":                                 "FROM range(100)",
		"(x) AS (SELECT 1 UNION ALL SELECT x * 2 FROM n) FROM n LIMIT 63":                                                "SELECT 1 << i FROM link LIMIT 63",
		"(x) AS (SELECT 0 UNION ALL SELECT next FROM n JOIN link ON IF(i < 50, i, 50) = x) FROM n":                       "FROM range(5001)",
	} {
		sameRows(t, e, "WITH RECURSIVE n"+q, reference)
	}
	if got := Text(t, e, "WITH RECURSIVE n(x) AS (SELECT 1 UNION ALL SELECT x * 2 FROM n) SELECT COUNT(*) FROM n", false); !strings.Contains(got, "overflow") {
		t.Error(got)
	}
}

func TestAGroupedCrossJoinStillAsksForItsCondition(t *testing.T) {
	t.Parallel()
	got := Text(t, OpenEngine(t, Options{}), "SELECT COUNT(*) FROM range(200000) a, range(300000) b", false)
	if !strings.Contains(got, "60000000000") || !strings.Contains(got, "is an ON missing?") {
		t.Error(got)
	}
}
