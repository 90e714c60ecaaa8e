package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestExplainPlacesFragmentsThatWaitForAStep(t *testing.T) {
	t.Parallel()
	nodes := OpenNodes(t, 2, 1, Options{Threads: 1})
	ForcePlans(nodes)
	QueryAll(t, nodes[0], "CREATE TABLE t AS SELECT i, i % 3 AS k FROM RANGE(30) i")
	for _, q := range []string{
		"SELECT i FROM t WHERE i > (SELECT AVG(i) FROM t)",
		"SELECT k, MEDIAN(i) FROM t WHERE i IN (SELECT k FROM t) GROUP BY k",
		"SELECT COUNT(*) FROM t a JOIN t b ON a.i = b.k + (SELECT MIN(i) FROM t) WHERE EXISTS (FROM t)",
		"WITH g AS (SELECT k, COUNT(*) n FROM t GROUP BY k) SELECT SUM(i) FROM t JOIN g USING (k) WHERE i < (SELECT MAX(n) FROM g)",
	} {
		got := Text(t, nodes[0], "EXPLAIN "+q, false)
		if strings.Contains(got, "error") || !strings.Contains(got, "First, as step 1") || !strings.Contains(got, " chunks") {
			t.Errorf("%s:\n%s", q, got)
		}
	}
}
