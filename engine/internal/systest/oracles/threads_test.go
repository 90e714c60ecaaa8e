package oracles

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// Small tables before a nested loop, and few groups with long lists, are cut into small morsels.
func TestSmallMorselsKeepRowsAndTheirOrder(t *testing.T) {
	queries := []string{
		"SELECT a.i, b.i FROM t a, t b WHERE a.i < 3000 AND b.i < 40 AND (a.i * b.i) % 97 = 5",
		"SELECT i, UNNEST([g, i]) FROM t WHERE i % 50 = 0",
		"SELECT g, MD5(STRING_AGG(i::VARCHAR, ',')), LIST_SUM(LIST(n)), LIST(n)[7] FROM t GROUP BY g ORDER BY g",
		"SELECT g * 1000000007 AS k, MD5(LIST(n)::VARCHAR), MEDIAN(i), COUNT(DISTINCT n) FROM t GROUP BY k ORDER BY k",
	}
	var answers [2][]string
	for k, threads := range []int{1, 4} {
		e := enginetest.OpenEngine(t, engine.Options{Threads: threads})
		enginetest.RowsOf(t, e, "CREATE TABLE t AS SELECT i, i % 37 AS g, NULLIF(i % 11, 3) AS n FROM range(90000) r(i)")
		for _, q := range queries {
			answers[k] = append(answers[k], enginetest.Text(t, e, q, false))
		}
	}
	for i, q := range queries {
		if one, four := answers[0][i], answers[1][i]; one != four || strings.Count(one, "\n") < 37 {
			t.Errorf("%s gives on one thread\n%.300s\nand on four\n%.300s", q, one, four)
		}
	}
}
