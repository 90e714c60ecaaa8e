package oracles

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAsOfJoinsFollowTheirDefinition(t *testing.T) {
	t.Parallel()
	e := WithTies(t, 40, Options{Threads: 2})
	QueryAll(t, e, `CREATE TABLE p AS SELECT id, id % 3 k, a t, b v, TIMESTAMP '2024-01-29 00:00:00' + INTERVAL (a * 5) HOUR ts,
		DATE '2024-01-20' + INTERVAL (a) DAY d FROM o`)
	for n, c := range []struct {
		near, more string
		allPairs   bool
	}{
		{"x.t >= y.t", "x.k = y.k", false},
		{"x.t < y.t", "x.v > 9 AND y.v < 30", false},
		{"x.t > y.t", "x.k = y.k AND x.t - y.t <= 3", false},
		{"x.t <= y.t", "x.t + x.k + 0.5 > y.t AND ABS(x.t - y.t) < 2", false},
		{"x.ts > y.ts", "x.ts <= y.ts + INTERVAL 10 HOUR AND EPOCH(x.ts) - EPOCH(y.ts) < 99999", false},
		{"x.ts < y.ts", "DATE_DIFF('hour', x.ts, y.ts) < 11 AND TIMESTAMPDIFF(HOUR, y.ts, x.ts) > -30", false},
		{"x.d > y.d", "x.d - y.d < 3 AND y.d + INTERVAL 1 MONTH > x.d", false},
		{"x.t >= y.t", "x.t - y.t >= 3", true},
		{"x.t >= y.t", "x.k = y.k AND x.id <> y.id", true},
		{"x.t < y.t", "(x.v > y.v OR y.v IS NULL) AND x.v < y.v + 9", true},
		{"x.ts > y.ts", "x.ts + INTERVAL 27 DAY < y.ts + INTERVAL 1 MONTH", true},
	} {
		if !InShare(n, 4, 1) {
			continue
		}
		on, order := c.near+" AND "+c.more, map[bool]string{true: "DESC"}[strings.Contains(c.near, ">")]
		best := fmt.Sprintf("SELECT x.id l, y.id r FROM p x JOIN p y ON %s QUALIFY ROW_NUMBER() OVER (PARTITION BY x.id ORDER BY y.t %s, y.id DESC) = 1", on, order)
		left, right := " UNION ALL SELECT id, NULL FROM p WHERE id NOT IN (SELECT l FROM m)", " UNION ALL SELECT NULL, id FROM p WHERE id NOT IN (SELECT r FROM m)"
		for kind, unmatched := range map[string]string{"": "", "LEFT": left, "RIGHT": right, "FULL OUTER": left + right} {
			q := "SELECT x.id l, y.id r FROM p x ASOF " + kind + " JOIN p y ON " + on
			if got, want := Text(t, e, q, true), Text(t, e, "WITH m AS ("+best+") FROM m"+unmatched, true); got != want || strings.Count(got, "\n") < 9 {
				t.Errorf("%s\n%s\nwant %s", q, got, want)
			}
			if plan := Text(t, e, "EXPLAIN "+q, false); strings.Contains(plan, "MAX(") != c.allPairs {
				t.Errorf("%s should look at all pairs: %v\n%s", q, c.allPairs, plan)
			}
		}
	}
	for q, want := range map[string]string{
		"FROM (VALUES (5), (0)) a(t) ASOF FULL JOIN (VALUES (1, 'x'), (4, 'y')) b(t, s) USING (t)":      "0 | NULL\n1 | 'x'\n5 | 'y'\n",
		"FROM (VALUES (5)) a(t) ASOF JOIN (VALUES (1), (4)) b(t) ON a.t - 9 <= b.t AND a.t >= b.t":      "5 | 4\n",
		"FROM (VALUES (5)) a(t) ASOF JOIN (VALUES (1, 9), (2, 9), (4, 4)) b(f, u) ON t BETWEEN f AND u": "5 | 2 | 9\n",
		"FROM (VALUES (5)) a(t) ASOF JOIN (VALUES (1)) b(t) ON a.t - b.t <= 9":                          "needs one of <",
	} {
		if got := Text(t, e, q, true); !strings.Contains(got, want) {
			t.Errorf("%s\n%s\nwant %s", q, got, want)
		}
	}
}
