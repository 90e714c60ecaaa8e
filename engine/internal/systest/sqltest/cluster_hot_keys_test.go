package sqltest

import (
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestHotKeysOfWindowsAndQuantilesAreSpread(t *testing.T) {
	t.Parallel()
	const rows = 400_000
	nodes, one := OpenNodes(t, 4, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE t AS SELECT i, i * 7919 % 400000 x, IF(i % 8 > 0, 7, x) hot FROM range(400000) r (i)", rows/16, nodes[0], one)
	for n, q := range []string{
		"SELECT SUM(m), MAX(n) FROM (SELECT MEDIAN(x) m, COUNT(*) n FROM t GROUP BY hot)",
		"SELECT MEDIAN(x), QUANTILE(x, 0.99), QUANTILE(hot, 0.3) FROM t",
		"SELECT SUM(r * (i % 9)) FROM (SELECT i, RANK() OVER (PARTITION BY hot ORDER BY x // 3) r FROM t)",
		"SELECT SUM(r * (i % 9)) FROM (SELECT i, LAG(i) OVER (PARTITION BY hot = 7 ORDER BY x // 3) r FROM t)",
	} {
		if !InShare(n, 4, 1) {
			continue
		}
		SameAnswer(t, nodes[0], one, q)
		plan := Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false)
		if !strings.Contains(plan, "Slices") && (!strings.Contains(plan, "Partial Aggregate COUNT(*)") || strings.Contains(plan, "Window")) {
			t.Errorf("%s has the plan\n%s", q, plan)
		}
		for _, m := range busiest.FindAllStringSubmatch(plan, -1) {
			if most, _ := strconv.Atoi(m[2]); most > rows*2/5 && !strings.Contains(m[0], "Skewed") {
				t.Errorf("%s has the plan\n%s", q, plan)
			}
		}
	}
}

func TestSlicedWindowsAndSelectedQuantilesAreThoseOfOneNode(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	nodes, one := OpenNodes(t, 4, 1, Options{Threads: 2}), OpenEngine(t, Options{Threads: 1})
	createStageTables(t, 200, nodes[0], one)
	const (
		call = "{ROW_NUMBER()|RANK()|DENSE_RANK()|PERCENT_RANK()|CUME_DIST()|LAG(s)|LEAD(id, #)|LAG(id, #00, -1)|SUM(b)|SUM(f)|AVG(f)|AVG(b)|" +
			"COUNT(*)|COUNT(s)|MIN(s)|MAX(a)|MAX(b = 1)|SUM(id) FILTER (WHERE id = #)|FIRST_VALUE(id)} OVER w"
		from   = " FROM {sorted|mixed|small}"
		window = "SELECT id, " + call + ", " + call + from + " WINDOW w AS (PARTITION BY {b|b = 7|NULLIF(b, 7)|b, LEFT(s, 1)|id < 0} " +
			"{|ORDER BY f|ORDER BY s DESC|ORDER BY a NULLS LAST, f|ORDER BY id % #} {|||ROWS UNBOUNDED PRECEDING|ROWS #0 PRECEDING|" +
			"ROWS BETWEEN 1 FOLLOWING AND #0 FOLLOWING|ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING})"
		quantiles = "SELECT MEDIAN({f|b|a}), QUANTILE({f|id|NULLIF(b, 7)}, {0|0.#|0.#7|1}), MIN(id)" + from + " {|GROUP BY b|GROUP BY NULLIF(b, 7)|GROUP BY b = 7, s > ''}"
	)
	sliced := false
	for n := 0; n < testsize.Of(6, 60, 1000) || !sliced && n < 100; n++ {
		q := Choose(r, []string{window, window, quantiles}[n%3])
		Core(nodes[0]).Force = r.Uint64()
		if d := difference(Text(t, nodes[0], q, true), Text(t, one, q, true)); d != "" {
			t.Fatalf("%s\nForce %d: %s\n%s", q, Core(nodes[0]).Force, d, Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false))
		}
		sliced = sliced || strings.Contains(Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false), "Slices")
	}
	if !sliced {
		t.Error("no window was sliced")
	}
}
