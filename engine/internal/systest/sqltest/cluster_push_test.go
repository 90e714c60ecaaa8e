package sqltest

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These tests are about the messages that a query takes.

// exchangedRows has 40,000 rows, of which each node sends some tens of kilobytes to each other.
const exchangedRows = "CREATE TABLE t AS SELECT i, i * 7919 % 20011 * 1000003 k FROM range(40000) r (i)"

const exchangingQuery = "SELECT COUNT(*), SUM(m) FROM (SELECT k, MEDIAN(i) m FROM t GROUP BY k)"

func TestASmallExchangeTakesOneMessageForEachPair(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 3, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, exchangedRows, 1000, nodes[0], one)
	pulls, pushes := watch(nodes, "pull"), watch(nodes, "push")
	SameAnswer(t, nodes[0], one, exchangingQuery)
	// The coordinator's rows may travel in its requests.
	if pulled, pushed := pulls.requests.Load(), pushes.requests.Load(); pulled != 0 || pushed < 4 || pushed > 6 {
		t.Errorf("three nodes take %d pulls and %d pushes", pulled, pushed)
	}
}

func TestALostOrDamagedPushChangesNoAnswer(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 3, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, exchangedRows, 1000, nodes[0], one)
	pulls, push, idle := watch(nodes, "pull"), Handlers(nodes[1])["push"], watchIdle(nodes)
	var isLost atomic.Bool
	Core(nodes[1]).Node.Handle("push", func(ctx context.Context, request []byte, out func([]byte) error) error {
		if isLost.Load() {
			return nil
		}
		request[100]++
		return push(ctx, request, out)
	})
	for _, lost := range []bool{true, false} {
		isLost.Store(lost)
		SameAnswer(t, nodes[0], one, exchangingQuery)
		if lost && pulls.requests.Load() == 0 {
			t.Error("nobody has pulled the lost rows")
		}
		idle(t)
	}
}

func TestTheRowsOfOneChunkStayOnTheirNode(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, exchangedRows, 20_000, nodes[0], one)
	stages := watch(nodes, "stage")
	for _, q := range []string{
		"SELECT k, MEDIAN(i) m FROM t WHERE i < 19500 GROUP BY k ORDER BY m DESC, k LIMIT 3",
		"SELECT MAX(r), SUM(r * i) FROM (SELECT i, RANK() OVER (PARTITION BY k % 5000 ORDER BY i) r FROM t WHERE i > 20100)",
	} {
		SameAnswer(t, nodes[0], one, q)
		if n := stages.requests.Swap(0); n > 1 {
			t.Errorf("%s takes %d requests:\n%s", q, n, Text(t, nodes[0], "EXPLAIN "+q, false))
		}
	}
}

func TestWorkersMergeRangesOfArrays(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 4, 2, Options{Threads: 2}), OpenEngine(t, Options{})
	check := func(q, want string) {
		for force := uint64(1); force < 300; force++ {
			Core(nodes[0]).Force = force
			if !strings.Contains(Text(t, nodes[0], "EXPLAIN "+q, false), "Exchange arrays") {
				continue
			}
			SameAnswer(t, nodes[0], one, q)
			if plan := Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false); !strings.Contains(plan, want) {
				t.Errorf("%s has no %q:\n%s", q, want, plan)
			}
			return
		}
		t.Errorf("no plan for %s exchanges arrays", q)
	}
	const byString = "SELECT s, COUNT(*) n, MIN(g) FROM t GROUP BY s ORDER BY n DESC, s"
	CreateOn(t, "CREATE TABLE t AS "+denseRows(96_000), 4000, nodes[0], one)
	check("SELECT u, COUNT(*) n, SUM(v) FROM t GROUP BY u ORDER BY n DESC, u LIMIT 500", "Exchange arrays")
	check("SELECT b, g, AVG(v) FROM t GROUP BY b, g HAVING COUNT(*) > 3 ORDER BY b, g", "Exchange arrays")
	check(byString, "Exchange arrays")
	// A chunk with a long string has no codes, so its groups travel as rows, and some as arrays,
	// too.
	CreateOn(t, "INSERT INTO t SELECT i, g, u, IF(i = 0, REPEAT('long', 500), s), b, v FROM t WHERE i < 50", 4000, nodes[0], one)
	check(byString, " arrays")
}

func TestMoreGroupsThanTheCoordinatorMergesTravelAsArrays(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 4, 2, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE t AS SELECT NULLIF(i * 7919 % 200003, 5) k, i % 1009 - 500 v FROM RANGE(1600000) r(i)", 100_000, nodes[0], one)
	for _, q := range []string{
		"SELECT k, COUNT(*), SUM(v) s FROM t GROUP BY k ORDER BY s DESC, k LIMIT 10 OFFSET 3",
		"SELECT k, COUNT(*) n FROM t GROUP BY k ORDER BY n, k DESC LIMIT 100",
		"SELECT COUNT(*), SUM(k * s) FROM (SELECT k, SUM(v) s FROM t GROUP BY k)",
	} {
		SameAnswer(t, nodes[0], one, q)
		if plan := Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false); !strings.Contains(plan, "Exchange arrays") {
			t.Errorf("%s exchanges no arrays:\n%s", q, plan)
		}
	}
}
