package oracles

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// A subquery for the nearest row gives the first of all pairs in its order, also with ties and
// NULLs.
func TestSubqueriesForTheNearestRowFollowTheirDefinition(t *testing.T) {
	t.Parallel()
	e := WithTies(t, 40, Options{Threads: 2})
	RunAll(t, e, `CREATE TABLE p AS SELECT id, id % 3 k, a t, b v, TIMESTAMP '2024-01-29 00:00:00' + INTERVAL (a * 5) HOUR ts,
		DATE '2024-01-20' + INTERVAL (a) DAY d, CAST(a AS TEXT) s, CAST(a / 4 AS DECIMAL(9, 2)) m FROM o ORDER BY id`,
		"CREATE TABLE few AS FROM p WHERE id % 13 = 1")
	for n, c := range []struct {
		where, order string
		isAsOf       bool
	}{
		{"y.k = x.k AND y.t <= x.t", "y.t DESC", true},
		{"y.t < x.t", "y.t DESC NULLS FIRST, y.v", true},
		{"x.t < y.t AND y.v < 30 AND x.v > 9", "y.t NULLS LAST, y.v DESC", true},
		{"y.k = x.k AND y.t >= x.t + 1", "y.k, y.t", true},
		{"y.t BETWEEN x.t - 3 AND x.t", "y.t DESC", true},
		{"y.t BETWEEN x.t - 3 AND x.t", "y.t", true},
		{"y.k <=> NULLIF(x.k, 1) AND y.ts < x.ts", "y.ts DESC", true},
		{"y.d <= x.ts", "y.d DESC", true},
		{"y.ts > x.d AND y.ts < x.d + INTERVAL 2 DAY", "y.ts", true},
		{"y.m <= x.t", "y.m DESC", true},
		{"y.t <= x.t", "y.t", false},
		{"y.t <= x.t", "y.v DESC", false},
		{"y.t <= x.t AND y.id <> x.id", "y.t DESC", false},
		{"CAST(y.s AS SIGNED) <= x.t", "y.s DESC", false},
	} {
		if !InShare(n, 4, 1) {
			continue
		}
		for _, outer := range []string{"p", "few"} {
			want := Text(t, e, fmt.Sprintf("SELECT x.id l, y.id r FROM %s x LEFT JOIN p y ON %s "+
				"QUALIFY ROW_NUMBER() OVER (PARTITION BY x.id ORDER BY %s, y.id) = 1", outer, c.where, c.order), true)
			first := fmt.Sprintf("(SELECT y.id FROM p y WHERE %s ORDER BY %s LIMIT 1)", c.where, c.order)
			withOuterValue := strings.Replace(first, "y.id", "COALESCE(y.id + x.id - x.id, -1) r", 1)
			for _, q := range []string{
				"SELECT x.id l, " + first + " r FROM " + outer + " x",
				"SELECT x.id l, n.id r FROM " + outer + " x LEFT JOIN LATERAL " + first + " n ON true",
				"SELECT x.id l, " + withOuterValue + " r FROM " + outer + " x",
				"SELECT x.id l, n.r FROM " + outer + " x LEFT JOIN LATERAL " + withOuterValue + " n ON true",
				"SELECT x.id l, n.id r FROM " + outer + " x LEFT JOIN p n ON n.id = " + first,
			} {
				if got := Text(t, e, q, true); got != want || strings.HasPrefix(got, "error") {
					t.Errorf("%s\n%s\nwant %s", q, got, want)
				}
				if plan := Text(t, e, "EXPLAIN "+q, false); strings.Contains(plan, "LAG(") != c.isAsOf {
					t.Errorf("%s should be an ASOF join: %v\n%s", q, c.isAsOf, plan)
				}
			}
		}
	}
	RunAll(t, e, "CREATE TABLE words AS SELECT i AS id, CAST(i * 7 % 90 AS TEXT) AS s FROM RANGE(120) i")
	const before = "SELECT x.id, (SELECT y.id FROM words y WHERE y.s < x.s ORDER BY y.s DESC LIMIT 1) r FROM words x"
	want := Text(t, e, "SELECT x.id, y.id r FROM words x LEFT JOIN words y ON y.s < x.s "+
		"QUALIFY ROW_NUMBER() OVER (PARTITION BY x.id ORDER BY y.s DESC, y.id) = 1", true)
	if got, plan := Text(t, e, before, true), Text(t, e, "EXPLAIN "+before, false); got != want || !strings.Contains(plan, "LAG(") {
		t.Errorf("%s\n%s\nwant %s\n%s", before, got, want, plan)
	}
	for _, extreme := range []string{
		"MAX(y.t)|y.k = x.k AND y.t < x.t", "MIN(y.ts)|y.ts > x.d", "MAX(y.d)|y.d <= x.ts", "COALESCE(MIN(y.m), x.k)|y.m > x.m",
		"ARG_MAX(y.v, y.id)|y.k = x.k AND y.id < x.id", "ARG_MIN(NULLIF(y.d, '2024-01-25'), y.ts)|y.ts >= x.ts",
	} {
		value, where, _ := strings.Cut(extreme, "|")
		q := fmt.Sprintf("SELECT x.id, (SELECT %s FROM p y WHERE %s) r FROM p x", value, where)
		want := Text(t, e, fmt.Sprintf("SELECT x.id, %s r FROM p x LEFT JOIN p y ON %s GROUP BY x.id, x.k", value, where), true)
		if got, plan := Text(t, e, q, true), Text(t, e, "EXPLAIN "+q, false); got != want || !strings.Contains(plan, "LAG(") {
			t.Errorf("%s\n%s\nwant %s\n%s", q, got, want, plan)
		}
	}
}

// An ASOF join would sort the repeats on one side, and search for those on the other.
func TestExtremesOfFewDistinctValuesAreGroupedFirst(t *testing.T) {
	t.Parallel()
	e := WithTies(t, 1, Options{Threads: 2})
	RunAll(t, e, "CREATE TABLE r AS SELECT i AS id, i % 2 AS k, i % 21 AS t FROM RANGE(2100) i")
	for q, want := range map[string]string{
		"SELECT SUM((SELECT MAX(t) FROM r WHERE t < x.t)) FROM r x":             "19000",
		"SELECT SUM((SELECT MIN(t) FROM r WHERE k = x.k AND t > x.t)) FROM r x": "21000",
	} {
		got, plan := Text(t, e, q, false), Text(t, e, "EXPLAIN "+q, false)
		if !strings.Contains(got, want) || strings.Contains(plan, "LAG(") {
			t.Errorf("%s\n%s\nwant %s\n%s", q, got, want, plan)
		}
	}
}
