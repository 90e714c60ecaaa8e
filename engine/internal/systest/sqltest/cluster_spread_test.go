package sqltest

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These tests are about work that must not pile up on the coordinator, or on any other node.

func spreadTables(t *testing.T, rows, replicas int) (nodes []*Engine, one *Engine) {
	nodes, one = OpenNodes(t, 4, replicas, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, fmt.Sprintf(`CREATE TABLE t AS SELECT i, i * 7919 %% %[1]d k, IF(i %% 2 = 0, 7, k) hot, IF(i %% 2 = 0, NULL, k) sparse,
		'k' || hot AS name FROM range(%[1]d) r (i)`, rows), rows/16, nodes[0], one)
	return nodes, one
}

func TestSharedRowsAndLargeListsAreThoseOfOneNode(t *testing.T) {
	t.Parallel()
	nodes, one := spreadTables(t, 400, 1)
	const groups = "WITH g AS (SELECT k // 3 a, COUNT(*) n, MIN(name) s FROM t GROUP BY a) "
	for n, q := range []string{
		groups + "SELECT x.a, y.s FROM g x JOIN g y ON x.a = y.a + 1 WHERE y.n > 2 ORDER BY x.n LIMIT 20",
		groups + "SELECT COUNT(*), MAX(a) FROM g UNION ALL SELECT COUNT(*), 0 FROM g WHERE s > 'k3'",
		groups + "SELECT a FROM g WHERE a > (SELECT AVG(a) FROM g) ORDER BY a",
		groups + ", h AS (SELECT n, SUM(a) a FROM g GROUP BY n) SELECT * FROM h JOIN h i USING (n) JOIN g USING (n) ORDER BY ALL",
		"WITH f AS (SELECT i, k FROM t LIMIT 300) SELECT * FROM f WHERE k < 50 UNION ALL SELECT * FROM f WHERE k > 350",
		`WITH RECURSIVE g AS (SELECT k, MIN(i) i FROM t GROUP BY k), r (k, n) AS (SELECT k, 0 FROM g WHERE k = 3 UNION ALL
			SELECT g.i, n + 1 FROM r JOIN g USING (k) WHERE n < 3) SELECT * FROM r ORDER BY n`,
		"SELECT sparse % 5 a, k % 7 b, COUNT(*) FROM t GROUP BY ROLLUP (a, b) ORDER BY a, b LIMIT 30",
		`SELECT * FROM (SELECT hot % 3 a, k, ROW_NUMBER() OVER (PARTITION BY a ORDER BY COUNT(*) DESC) r FROM t GROUP BY ROLLUP (a, k))
			WHERE r < 4 ORDER BY a, r`,
		"SELECT i FROM t WHERE k IN (SELECT hot FROM t WHERE i > 300)",
		"SELECT COUNT(*) FROM t WHERE name IN (SELECT name FROM t WHERE i > 300)",
		"SELECT COUNT(*) FROM t WHERE sparse NOT IN (SELECT k FROM t WHERE i > 300)",
		"SELECT COUNT(*) FROM t WHERE k NOT IN (SELECT sparse FROM t WHERE i > 300)",
		"SELECT COUNT(*) FROM t WHERE sparse NOT IN (SELECT k FROM t WHERE k * 2 = 1)",
		"SELECT sparse IN (SELECT sparse FROM t WHERE i > 300) x, sparse IN (SELECT k FROM t WHERE i < 9) y, COUNT(*) FROM t GROUP BY ALL ORDER BY ALL",
	} {
		for force := range uint64(4) {
			if !InShare(n+int(force), 4, 1) {
				continue
			}
			Core(nodes[1]).Force = force
			SameAnswer(t, nodes[1], one, q)
		}
	}
}

func TestSharedRowsAreComputedAgainForAllReaders(t *testing.T) {
	t.Parallel()
	const q = "WITH s AS (SELECT i, RAND() r FROM t) SELECT COUNT(*) FROM s a JOIN s b USING (i, r)"
	nodes, one := spreadTables(t, 20_000, 2)
	if plan := Text(t, nodes[0], "EXPLAIN "+q, false); strings.Count(plan, "Shared") != 2 || strings.Count(plan, "Scan t") != 1 {
		t.Errorf("the plan is\n%s", plan)
	}
	var left atomic.Int64 // the requests that the last node answers before it fails
	for _, kind := range []string{"stage", "pull"} {
		f := Handlers(nodes[3])[kind]
		Core(nodes[3]).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			if left.Add(-1) < 0 {
				return ErrClosed
			}
			return f(ctx, request, out)
		})
	}
	for answers := int64(0); left.Load() <= 0; answers++ {
		left.Store(answers)
		SameAnswer(t, nodes[0], one, q)
	}
}

var busiest = regexp.MustCompile(`(?m)^' *(?:Exchange by|Skewed: ).*; stage \d+: ([\d,]+) rows(?:, ([\d,]+) for one node)?`)

func TestSkewedRowsAreSpread(t *testing.T) {
	t.Parallel()
	nodes, one := spreadTables(t, 100_000, 1)
	for n, q := range []string{
		"SELECT COUNT(*), SUM(a.i - b.i), MAX(b.name) FROM t a LEFT JOIN t b ON a.hot = b.k",
		"SELECT COUNT(*), SUM(a.i - b.i), MAX(b.name) FROM t a LEFT JOIN t b ON a.name = 'k' || b.k",
		"SELECT COUNT(*), SUM(a.i - b.i), MAX(b.name) FROM t a FULL JOIN t b ON a.sparse = b.k",
		"SELECT COUNT(*), SUM(a.i - b.i), MAX(b.name) FROM t a LEFT JOIN t b ON a.sparse = b.sparse",
		"SELECT MAX(n), SUM(s) FROM (SELECT COUNT(*) n, MAX(i) s FROM t GROUP BY hot, name)",
		"SELECT SUM(m) FROM (SELECT MEDIAN(i) m FROM t WHERE k >= 75000 GROUP BY k)",
	} {
		if !InShare(n, 4, 1) {
			continue
		}
		SameAnswer(t, nodes[0], one, q)
		plan := Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false)
		if !strings.Contains(plan, "Skewed") {
			t.Errorf("%s has the plan\n%s", q, plan)
		}
		for _, m := range busiest.FindAllStringSubmatch(plan, -1) {
			all, _ := strconv.Atoi(strings.ReplaceAll(m[1], ",", ""))
			most, _ := strconv.Atoi(strings.ReplaceAll(m[2], ",", ""))
			if most > all*2/5 && !strings.Contains(m[0], "Skewed") {
				t.Errorf("%s has the plan\n%s", q, plan)
			}
		}
	}
}
