package sqltest

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// sampledTables makes tables in which only a sample tells how many rows a LIKE leaves. Those of b
// are all in its first chunks.
func sampledTables(t *testing.T, e *Engine) {
	Core(e).ChunkRows = 100
	Text(t, e, "CREATE TABLE a AS SELECT range AS k, 'x' || range AS s FROM range(90)", false)
	Text(t, e, "CREATE TABLE b AS SELECT range % 90 AS k, CASE WHEN range < 300 THEN 'xy' ELSE 'xz' END || range AS s FROM range(1200)", false)
	Text(t, e, "CREATE TABLE c AS SELECT range % 90 AS k, NULLIF('x' || range % 7, 'x3') AS s FROM range(350)", false)
}

func TestJoinOrderDoesNotDependOnTheCoordinator(t *testing.T) {
	one, nodes := OpenEngine(t, Options{}), OpenNodes(t, 4, 1, Options{})
	sampledTables(t, one)
	sampledTables(t, nodes[0])
	r, patterns, orders := NewRand(1), []string{"%x%", "%y%", "%z%", "%1%", "%77%", "%none%"}, map[string]bool{}
	for range 20 {
		query := fmt.Sprintf("EXPLAIN SELECT a.s, b.s, c.s FROM a, b, c WHERE a.k = b.k AND b.k = c.k AND a.s LIKE '%s' AND b.s LIKE '%s' AND c.s LIKE '%s'",
			patterns[r.IntN(6)], patterns[r.IntN(6)], patterns[r.IntN(6)])
		order := func(e *Engine) []string {
			return regexp.MustCompile(`Scan \w`).FindAllString(Text(t, e, query, false), -1)
		}
		want := order(one)
		orders[fmt.Sprint(want)] = true
		for i, e := range nodes {
			if got := order(e); !slices.Equal(got, want) {
				t.Errorf("%s: node %d has %v, a single one %v", query, i, got, want)
			}
		}
	}
	if len(orders) < 3 {
		t.Errorf("the samples hardly matter: %v", orders)
	}
}

func TestSamplesOfOtherNodesAreCachedForJoins(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{})
	sampledTables(t, nodes[0])
	var requests atomic.Int64
	var broken atomic.Bool
	sample := Handlers(nodes[1])["sample"]
	Core(nodes[1]).Node.Handle("sample", func(ctx context.Context, request []byte, out func([]byte) error) error {
		requests.Add(1)
		if broken.Load() {
			return cluster.ErrGarbled
		}
		return sample(ctx, request, out)
	})
	const join = "SELECT COUNT(*) FROM a JOIN b USING (k) WHERE b.s LIKE '%y%'"
	for _, step := range []struct {
		statement    string
		asks, broken bool
	}{
		{"SELECT k, COUNT(*) FROM b WHERE s LIKE '%y%' GROUP BY k ORDER BY 2 LIMIT 3", false, false},
		{join, true, true},
		{join + " -- the failure was not cached", true, false},
		{join + " -- not from the plan cache", false, false},
		{"INSERT INTO b VALUES (100, 'y')", false, false},
		{join, true, false},
	} {
		broken.Store(step.broken)
		got := Text(t, nodes[0], step.statement, false)
		if asked := requests.Swap(0) > 0; asked != step.asks {
			t.Errorf("%s: asks for a sample: %v", step.statement, asked)
		}
		if step.asks && !strings.Contains(got, "300") {
			t.Errorf("%s gives %s", step.statement, got)
		}
	}
}
