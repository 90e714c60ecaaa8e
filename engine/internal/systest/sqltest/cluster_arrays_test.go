package sqltest

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These tests are about the dense state of aggregates, which travels as arrays.

// denseRows returns a query for random rows with 9,000 values of g and s, and 20,000 of u.
func denseRows(rows int) string {
	return fmt.Sprintf(`SELECT i, NULLIF(h %% 9000, 17) - 4000 g, NULLIF(h // 7 %% 20000, 5) u,
		's' || NULLIF(h // 11 %% 9000, 3) s, NULLIF(h // 13 %% 3, 0) = 1 b, NULLIF(h // 17 %% 100, 1) v
		FROM (SELECT i, (i + %d) * (i + 77) %% 1000003 * 7919 %% 1000003 h FROM range(%d) r (i))`, *seed%1000, rows)
}

func sendsArrays(t *testing.T, e *Engine, q string) bool {
	return strings.Contains(Text(t, e, "EXPLAIN "+q, false), "Gather arrays")
}

func TestDenseStateTravelsInOneStageWithoutKeys(t *testing.T) {
	t.Parallel()
	nodes, mesh := OpenMesh(t, 2, 2, Options{Threads: 2})
	one, asks := OpenEngine(t, Options{}), OpenEngine(t, Options{Threads: 2})
	JoinMesh(t, asks, 2, mesh.Join("asks"))
	CreateOn(t, "CREATE TABLE t AS "+denseRows(72_000), 6000, asks, one)
	stages, pulls := watch(nodes, "stage"), watch(nodes, "pull")
	for q, bits := range map[string]int64{
		"SELECT COUNT(DISTINCT u) FROM t":                                     20_000,
		"SELECT COUNT(DISTINCT s), SUM(v) FROM t":                             9000,
		"SELECT b, COUNT(DISTINCT g) FROM t GROUP BY b ORDER BY b":            3 * 9000,
		"SELECT s, COUNT(*) n FROM t GROUP BY s ORDER BY n DESC, s LIMIT 9":   6 * 9000,
		"SELECT g, SUM(v) sum FROM t GROUP BY g ORDER BY sum DESC, g LIMIT 9": 16 * 9000,
	} {
		SameAnswer(t, asks, one, q)
		const framing = 2500
		requests, bytes := stages.requests.Swap(0)+pulls.requests.Swap(0), stages.bytes.Swap(0)
		if requests != 2 || bytes > 2*(bits/8+framing) {
			t.Errorf("%s: two nodes answer %d requests with %d bytes", q, requests, bytes)
		}
	}
}

func TestArraysOfAChangedTableGiveTheAnswerOfOneNode(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 2, Options{Threads: 2}), OpenEngine(t, Options{})
	r := NewRand(*seed)
	for _, change := range []string{
		"CREATE TABLE t AS " + denseRows(48_000),
		"INSERT INTO t SELECT i, g + 500, u - 500, s || LEFT('x', i % 2), b, v FROM t WHERE i < 900",
		"INSERT INTO t SELECT i, g, u, IF(i = 0, REPEAT('long', 500), s), b, v FROM t WHERE i < 50",
		"UPDATE t SET s = 'new' || v, g = -g WHERE i BETWEEN 4000 AND 9000",
		"DELETE FROM t WHERE g % 10 = 3",
	} {
		CreateOn(t, change, 4000, nodes[0], one)
		for _, q := range []string{
			"SELECT g, {COUNT(*)|SUM(v - #0)|AVG(v)}, {MIN(u)|MAX(v / 4)|COUNT(s)} FROM t GROUP BY g ORDER BY 2",
			"SELECT s, {COUNT(*)|SUM(v / 4)|MAX(g)} FROM t {|WHERE v > #} GROUP BY s ORDER BY 2 DESC LIMIT #00",
			"SELECT COUNT(DISTINCT s), {COUNT|SUM}(DISTINCT {u|g}), {COUNT(*)|MAX(s)} FROM t",
			"SELECT b, COUNT(DISTINCT {s|g}) FROM t GROUP BY b ORDER BY b",
		} {
			q, e := Choose(r, q), nodes[r.IntN(len(nodes))]
			SameAnswer(t, e, one, q)
			if !sendsArrays(t, e, q) {
				t.Errorf("after %.20s, %s sends no arrays", change, q)
			}
		}
	}
	const overflows = "SELECT g, SUM(i + 1000000000000000000) FROM t GROUP BY g ORDER BY 2 DESC LIMIT 3"
	if got, want := Text(t, nodes[0], overflows, false), Text(t, one, overflows, false); got != want {
		t.Errorf("sums beyond 64 bits give\n%s, want\n%s", got, want)
	}
	var refused atomic.Bool
	stage := Handlers(nodes[1])["stage"]
	Core(nodes[1]).Node.Handle("stage", func(ctx context.Context, request []byte, out func([]byte) error) error {
		if !refused.Swap(true) {
			return &exec.ErrMemory{What: "a test"}
		}
		return stage(ctx, request, out)
	})
	SameAnswer(t, nodes[0], one, "SELECT COUNT(DISTINCT u) FROM t")
}
