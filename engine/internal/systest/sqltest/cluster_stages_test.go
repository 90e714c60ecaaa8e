package sqltest

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// These tests compare the answers of a cluster, by any valid plan, with those of one node.

var rounds = flag.Int("rounds", 1, "how many clusters the tests of stages try, each with its own seed")

// stageTables have the columns id, a, b, s and f. Table sorted is in the order of id and nearly in
// that of a, whose runs cross the ends of chunks. In mixed, a is sparse. Half of the rows have the
// same b. Most strings are numbers.
var stageTables = []string{
	`CREATE TABLE sorted AS SELECT i id, CASE WHEN i % 97 = 5 THEN NULL WHEN i % 401 = 400 THEN i % 50 ELSE i // 3 END a,
		CASE WHEN i % 11 = 0 THEN NULL WHEN i % 2 = 0 THEN 7 ELSE i * i % 60 END b,
		CASE WHEN i % 13 = 0 THEN NULL WHEN i % 17 = 0 THEN '' WHEN i % 19 = 0 THEN 'x' || i % 5 ELSE '' || i * 7 % 900 END s,
		NULLIF(i * 31 % 801 - 400, 3) / 4 f FROM range(2400) r (i)`,
	`CREATE TABLE mixed AS SELECT i * 1237 % 1801 id, IF(i % 7 = 0, NULL, IF(i % 3 = 0, i * 5, i * 1000000007)) a, IF(i % 2 = 0, 7, NULLIF(i % 23, 1)) b,
		IF(i % 9 = 0, NULL, IF(i % 4 = 0, '' || i, 'a string that is longer than a word, ' || i % 700)) s, (i % 500 - 250) / 2 f FROM range(1801) r (i)`,
	"CREATE TABLE small AS SELECT id, a, b, s, f FROM sorted WHERE id % 60 = 1",
	"CREATE VIEW wide AS SELECT id, a, b, s || ' takes more room than a reply has, in row ' || id s, f FROM mixed",
	"CREATE TABLE nothing AS FROM sorted LIMIT 0",
}

// rowOrder is what is promised about the order of some rows.
type rowOrder int

const (
	exactOrder  rowOrder = iota
	hiddenOrder          // the client may get any, but sorts, windows and FIRST see that of one node
	noOrder              // only ties in an ORDER BY are broken as on one node
)

// level is a query that reads the relations @ and &, and has their columns. Each # is a small
// number, and a list in braces is one of its parts.
type level struct {
	sql          string
	needs, gives rowOrder // the weakest order that it accepts of its inputs, and the best that it has
	sorts        bool     // the result has the order gives, whatever that of the inputs
}

const joinKeys = "{x.id = y.id|x.a = y.id|x.id = y.a|x.a = y.a AND x.b = y.b|x.a <=> y.a AND x.id % 9 = y.id % 9|x.s = y.s AND x.id < y.id|" +
	"x.f = -y.f AND x.b <=> y.b|x.id = y.f|x.id + # = y.id|x.b = y.id|x.id = y.b|x.id = y.id AND x.f < y.f + #|x.id < y.id AND y.id < #}"

var levels = []level{
	{"FROM @ WHERE {id % # > 0|b = 7|a IS NULL OR a > #00|s LIKE '%1%'|id < #0|id BETWEEN #00 AND 1500|id % 2 = 5|f * 2 > #}", noOrder, exactOrder, false},
	{"SELECT {id|id|id + #}::INT id, {a|id|b|a // #} a, {b|a % #} b, {s|s || 'x'|LEFT(s, 1)} s, {f|-f} f FROM @", noOrder, exactOrder, false},
	{"SELECT id, {a|e} a, {b|e} b, s, f FROM @, UNNEST([b, id % #]) l (e)", noOrder, exactOrder, false},
	{"FROM @ UNION ALL FROM &", noOrder, exactOrder, false},
	{"FROM @ {UNION|EXCEPT|INTERSECT|EXCEPT ALL|INTERSECT ALL} FROM &", noOrder, noOrder, false},
	{"FROM @ LIMIT {#|#00} OFFSET {0|#0}", exactOrder, exactOrder, false},
	{"FROM @ ORDER BY {b|b % # DESC|s|a // 100 DESC NULLS FIRST, b|f|id % #} {|LIMIT #0|LIMIT #00 OFFSET #0}", noOrder, exactOrder, true},
	{"WITH c AS (FROM @) {FROM c WHERE id % 2 = 0 UNION ALL FROM c WHERE b = 7|SELECT x.* FROM c x JOIN c y ON x.id = y.a}", noOrder, hiddenOrder, false},

	{"SELECT {x.id, x.a, y.b, y.s, x.f|y.id, y.a, x.b, x.s, y.f|x.id, y.id a, y.b, x.s, y.f} FROM @ x {|||LEFT|LEFT|RIGHT|FULL} JOIN & y ON " + joinKeys, noOrder, hiddenOrder, false},
	{"SELECT {x.id, x.a, y.b, y.s, x.f|x.id, y.id a, x.b, x.s, y.f} FROM @ x {|LEFT} JOIN & y ON " + joinKeys, noOrder, hiddenOrder, false},
	{"FROM @ x WHERE {|NOT|b = 7 OR|b = 3 OR NOT} EXISTS (FROM & y WHERE " + joinKeys + ")", noOrder, hiddenOrder, false},
	{"FROM @ x WHERE {a|id|f} {|NOT} IN (SELECT {id|a} FROM & y {|WHERE a > 5|WHERE y.b = x.b|WHERE y.s = x.s})", noOrder, hiddenOrder, false},
	{"SELECT id, a, (SELECT {COUNT(*)|MAX(y.b)|COUNT(DISTINCT y.s)} FROM & y WHERE {y.a = x.a|y.s = x.s|y.b = x.b AND y.id < #0 - x.b|y.id > 5}) b, s, f FROM @ x", noOrder, hiddenOrder, false},
	{"SELECT x.id, x.a, y.id b, y.s, x.f FROM @ x ASOF {|LEFT} JOIN & y ON {|x.b = y.b AND} x.id >= y.a", hiddenOrder, hiddenOrder, false},

	{"SELECT MIN(id) id, a, {COUNT(*)|SUM(b)|COUNT(DISTINCT b)} b, MAX(s) s, {SUM(f)|MEDIAN(f)|SUM(DISTINCT f)} f FROM @ GROUP BY a{|, s|, id % 2}", noOrder, noOrder, false},
	{"SELECT MAX(id) id, {COUNT(DISTINCT a)|MIN(a)} a, {COUNT(*)|COUNT(DISTINCT a)} b, MIN(s) s, MAX(f) f FROM @ x {GROUP BY x.s|GROUP BY x.f|GROUP BY x.b|GROUP BY x.id|GROUP BY ROLLUP (x.b, x.s)|}", noOrder, noOrder, false},
	{"SELECT COUNT(DISTINCT id) id, {COUNT(DISTINCT id)|SUM(DISTINCT b)} a, 1 b, 'n' s, 0.5 f FROM @ x {|GROUP BY x.b % 2}", noOrder, noOrder, false},
	{"SELECT DISTINCT {id|id // #} id, a // # a, b, LEFT(s, 1) s, 1.5 f FROM @", noOrder, noOrder, false},
	{"SELECT MIN(id) id, LARGEST(a, 2) a, COUNT(*) b, MIN(s) s, MIN(f) f FROM @ x GROUP BY x.id % #00", noOrder, noOrder, false},
	{"SELECT FIRST(id) id, LAST(a) a, ARG_MAX(id, b) b, RIGHT(STRING_AGG({|DISTINCT} s), 30) s, ANY_VALUE(f) f FROM @ x {GROUP BY x.id|GROUP BY x.a|GROUP BY x.b|GROUP BY x.s|}", hiddenOrder, noOrder, false},
	{"SELECT MIN(id) id, MIN(a) a, COUNT(*) b, RIGHT(STRING_AGG(id, ',' ORDER BY b), 30) s, MIN(f) f FROM @ x GROUP BY {x.a // 9|x.s}", noOrder, noOrder, false},

	{"SELECT id, a, {ROW_NUMBER()|RANK()|LAG(id)|SUM(b)} OVER ({|PARTITION BY id|PARTITION BY a|PARTITION BY b|PARTITION BY s|PARTITION BY id % #, f} ORDER BY {b|f DESC|id % #}) b, s, f FROM @", noOrder, hiddenOrder, false},
	{"SELECT id, LEAD(id) OVER (PARTITION BY {a|s} ORDER BY b) a, COUNT(*) OVER (PARTITION BY {b|a}) b, s, f FROM @", noOrder, hiddenOrder, false},
	{"SELECT id, a, {ROW_NUMBER()|LAG(id)} OVER ({|PARTITION BY id|PARTITION BY a|PARTITION BY s}) b, s, f FROM @", hiddenOrder, hiddenOrder, false},
	{"FROM @ QUALIFY ROW_NUMBER() OVER (PARTITION BY {a|b|s} ORDER BY {b|id % 2}) <= {1|#}", noOrder, hiddenOrder, false},
}

// randomRelation returns a random table or subquery, which has not too many rows on one.
func randomRelation(t *testing.T, r *rand.Rand, one *Engine, depth int) (string, rowOrder) {
	for depth > 0 {
		l := levels[r.IntN(len(levels))]
		sql, order := Choose(r, l.sql), exactOrder
		for i, name := range []string{"@", "&"} {
			if strings.Contains(sql, name) {
				in, has := randomRelation(t, r, one, depth-1-i*r.IntN(depth))
				sql, order = strings.Replace(sql, name, in, 1), max(order, has)
			}
		}
		if order > l.needs {
			continue
		}
		order = max(order, l.gives)
		if l.sorts {
			order = l.gives
		}
		if n := RowsOf(t, one, "SELECT COUNT(*) FROM ("+sql+")")[0][0].Int; n < 10000 && (n > 0 || r.IntN(4) == 0) {
			return "(" + sql + ")", order
		}
	}
	return Choose(r, "{sorted|sorted|sorted|sorted|mixed|mixed|wide|wide|small|small|nothing}"), exactOrder
}

// randomQuery returns a random query, and whether the order of its rows is promised.
func randomQuery(t *testing.T, r *rand.Rand, one *Engine) (q string, ordered bool) {
	from, order := randomRelation(t, r, one, 1+r.IntN(3))
	switch r.IntN(6) {
	case 0, 1:
		return Choose(r, "FROM "+from+" ORDER BY {b % 3|s IS NULL|b DESC} {|LIMIT #0}"), true
	case 2: // with a warning
		return Choose(r, "SELECT COUNT(*), SUM(id), SUM(b), MIN(s), MAX(s::INT) FROM "+from+" {|GROUP BY b}"), false
	case 3:
		if order < noOrder {
			return "SELECT STRING_AGG(id), STRING_AGG(b) FROM " + from, true
		}
	}
	return "FROM " + from, order == exactOrder
}

// createStageTables creates the tables on some engines, with the same chunks on each.
func createStageTables(t *testing.T, chunkRows int, engines ...*Engine) {
	for _, stmt := range stageTables {
		CreateOn(t, stmt, chunkRows, engines...)
	}
}

// difference describes the first line in which two answers differ. It is empty if there is none. A
// warning may say "at least" in only one of them.
func difference(got, want string) string {
	lines := func(s string) []string { return strings.Split(strings.ReplaceAll(s, "at least ", ""), "\n") }
	g, w := lines(got), lines(want)
	for i := range min(len(g), len(w)) {
		if g[i] != w[i] || strings.HasPrefix(g[i], "error") {
			return fmt.Sprintf("line %d of %d is\n%.300s\nwant of %d\n%.300s", i, len(g), g[i], len(w), w[i])
		}
	}
	return ""
}

func TestEveryDistributedPlanGivesTheAnswerOfOneNode(t *testing.T) {
	t.Parallel()
	for round := range uint64(*rounds) {
		t.Run(fmt.Sprint("seed ", *seed+round), func(t *testing.T) {
			r := NewRand(*seed + round)
			nodes, one := OpenNodes(t, 3+r.IntN(3), 1+r.IntN(2), Options{Threads: 1 + r.IntN(3)}), OpenEngine(t, Options{Threads: 1})
			createStageTables(t, 100+r.IntN(200), nodes[0], one)
			var full atomic.Bool // the next stage runs out of memory
			for _, e := range nodes {
				stage := Handlers(e)["stage"]
				Core(e).Node.Handle("stage", func(ctx context.Context, request []byte, out func([]byte) error) error {
					if full.Swap(false) {
						return &exec.ErrMemory{What: "a test"}
					}
					return stage(ctx, request, out)
				})
			}
			idle := watchIdle(nodes)
			for range testsize.Of(4, 15, 30) {
				q, ordered := randomQuery(t, r, one)
				want := Text(t, one, q, !ordered)
				for try := range 4 {
					asks, trial := nodes[r.IntN(len(nodes))], exec.Trial{BatchRows: []int{0, 0, 64}[r.IntN(3)], Spill: try / 3 * r.IntN(5) / 4}
					full.Store(try == 2 && r.IntN(2) == 0)
					trial.NoStages = try == 1 && r.IntN(8) == 0
					for _, e := range nodes {
						Core(e).Trial = trial
					}
					Core(asks).Force = uint64(min(try, 1)) * r.Uint64()
					if d := difference(Text(t, asks, q, !ordered), want); d != "" {
						t.Errorf("%s\ntry %d, %+v, Force %d: %s\n%s", q, try, trial, Core(asks).Force, d, Text(t, asks, "EXPLAIN ANALYZE "+q, false))
						break
					}
					idle(t)
				}
			}
		})
	}
}

func TestASubqueryStartsAgainIfAStageRunsOutOfMemory(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 2, 1, Options{}), OpenEngine(t, Options{})
	createStageTables(t, 200, nodes[0], one)
	var refused atomic.Bool
	stage := Handlers(nodes[1])["stage"]
	Core(nodes[1]).Node.Handle("stage", func(ctx context.Context, request []byte, out func([]byte) error) error {
		if !refused.Swap(true) {
			return &exec.ErrMemory{What: "a test"}
		}
		return stage(ctx, request, out)
	})
	SameAnswer(t, nodes[0], one, "SELECT COUNT(*) FROM sorted WHERE a NOT IN (SELECT MIN(id) FROM mixed GROUP BY f)")
	if !refused.Load() {
		t.Error("no stage has run")
	}
}

// Only few plans of these queries could lose the order, so they try more.
func TestOrderSurvivesExchanges(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{Threads: 1})
	createStageTables(t, 200, nodes[0], one)
	for _, q := range []string{
		// Each node gets other build rows, and so skips other chunks.
		"SELECT STRING_AGG(x.s) FROM sorted x JOIN (FROM sorted WHERE b = 7) y ON x.id = y.a",
		"SELECT y.id, z.id FROM (SELECT a, COUNT(*) n FROM sorted GROUP BY a) g JOIN small y ON g.n = y.id % 2 + 2 AND g.a % 9 = y.id % 9 " +
			"JOIN small z ON y.b = z.b AND z.id < 200 ORDER BY n",
		"SELECT e, LAG(e) OVER (PARTITION BY e % 5 ORDER BY a) FROM (SELECT a FROM sorted GROUP BY a), UNNEST([a + 10, a, a + 5]) l (e) ORDER BY a",
		"SELECT id, LAG(id) OVER (PARTITION BY s), ROW_NUMBER() OVER (PARTITION BY a) n FROM sorted ORDER BY n DESC LIMIT 99",
		"SELECT id, e, ROW_NUMBER() OVER (PARTITION BY id) n FROM sorted, UNNEST([b, a]) l (e) ORDER BY n",
		"WITH c AS (SELECT x.id, y.b FROM sorted x JOIN mixed y ON x.a = y.id) SELECT STRING_AGG(id) FROM (FROM c WHERE b = 7 UNION ALL FROM c)",
	} {
		want := Text(t, one, q, false)
		for force := range testsize.Of[uint64](2, 10, 16) {
			Core(nodes[0]).Force = *seed + force
			if d := difference(Text(t, nodes[0], q, false), want); d != "" {
				t.Errorf("%s\nForce %d: %s", q, *seed+force, d)
				break
			}
		}
	}
}

func TestAWarningCountsTheMatchedAndUnmatchedRowsOfAnOuterJoin(t *testing.T) {
	got := Text(t, OpenEngine(t, Options{}), `SELECT COUNT(CAST('x' || COALESCE(i, j) AS INT))
		FROM range(3) a (i) FULL JOIN range(2, 7) b (j) ON i = j`, false)
	if !strings.Contains(got, "gave NULL for 7 values") {
		t.Errorf("got %s, want a warning about 7 values", got)
	}
}
