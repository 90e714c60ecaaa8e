package sqltest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// queriesOverNodes use each way in which a plan is cut.
var queriesOverNodes = []string{
	"SELECT * FROM t",
	"SELECT row, u FROM t WHERE w > 0",
	"SELECT row, w * 2 FROM t WHERE s LIKE '%a%' LIMIT 50 OFFSET 7",
	"SELECT COUNT(*), SUM(w), AVG(f), MIN(u), MAX(x), STDDEV(f), COUNT(DISTINCT s) FROM t",
	"SELECT a, COUNT(*), SUM(w), MEDIAN(f), COUNT(DISTINCT u), GROUP_CONCAT(row), LARGEST(w, 2) FROM t GROUP BY a ORDER BY 1, 7",
	"SELECT u, COUNT(*) FROM t GROUP BY u ORDER BY u",
	"SELECT DISTINCT s, p FROM t ORDER BY s, p",
	"SELECT row FROM t ORDER BY f, s LIMIT 30",
	"SELECT row FROM t ORDER BY f DESC, a",
	"SELECT s, p, COUNT(*) n, SUM(w) sw, MEDIAN(f), COUNT(DISTINCT u) FROM t WHERE w > 0 GROUP BY s, p HAVING n > 1 ORDER BY sw DESC, s, p LIMIT 20",
	"SELECT row % 100 k, MIN(s), MAX(f) FROM t GROUP BY k ORDER BY k",
	"SELECT row, SUM(w) FROM t GROUP BY row ORDER BY row LIMIT 500",
	"SELECT a FROM t WHERE row IN (SELECT row FROM t WHERE p ORDER BY w LIMIT 100)",
	"SELECT a, COUNT(*) FROM t WHERE row NOT IN (SELECT row FROM t WHERE p) OR w IN (SELECT w FROM t) GROUP BY a ORDER BY a", // long lists
	"SELECT row FROM t WHERE w < 0 UNION ALL SELECT COUNT(*) FROM t",
	"SELECT x.row, y.u FROM t x JOIN t y ON x.row = y.row WHERE y.a = 3 ORDER BY x.row",
	"SELECT y.s, COUNT(*), SUM(x.w), COUNT(DISTINCT x.s) FROM t x JOIN t y ON x.u = y.u WHERE y.p GROUP BY y.s ORDER BY y.s",
	"SELECT x.row, y.row r, z.s FROM t x LEFT JOIN t y ON x.row = y.row + 1 AND y.p JOIN t z ON x.u = z.u WHERE z.a = 1 ORDER BY x.row, r, z.s, z.row LIMIT 99",
	"SELECT row FROM t x WHERE EXISTS (SELECT 1 FROM t y WHERE y.u = x.u AND y.row < x.row AND y.p) ORDER BY row",
	"SELECT a, COUNT(*) FROM t x WHERE NOT EXISTS (SELECT 1 FROM t y WHERE y.u = x.u AND y.row <> x.row AND y.a = 2) GROUP BY a ORDER BY a",
	"SELECT row FROM t x WHERE w > (SELECT AVG(w) FROM t y WHERE y.s = x.s) ORDER BY row",
	"SELECT COUNT(*), SUM(x.w), MIN(y.s), MAX(y.f), COUNT(y.p) FROM t x LEFT JOIN t y ON x.a = y.w % 7 AND x.f < y.x AND y.row < 99",
	"SELECT COUNT(*), SUM(x.w), COUNT(y.p), MIN(y.s) FROM t x FULL JOIN t y ON x.u = y.u AND x.row < y.row AND y.a > 0",
	"SELECT y.s, COUNT(*), SUM(x.w), COUNT(DISTINCT x.a) FROM t x RIGHT JOIN t y ON x.s = y.u AND x.a = y.a GROUP BY y.s ORDER BY y.s",
	"SELECT x.row, y.row r FROM t x FULL JOIN t y ON x.u = y.s AND x.p ORDER BY x.f DESC, x.row, r LIMIT 20",
	"SELECT COUNT(*), SUM(x.w) FROM t x, t y WHERE y.row < 3",
	"SELECT COUNT(*), SUM(x.w) FROM t x JOIN t y ON x.row = y.row WHERE y.u = 'nowhere'",
	"SELECT a, COUNT(*) FROM t x WHERE p OR a IN (SELECT y.a + 1 FROM t y WHERE y.s = x.s) GROUP BY a ORDER BY a",
	"SELECT SUM((SELECT MAX(y.w) FROM t y WHERE y.u = x.u)) FROM t x",
	"SELECT x.row, y.s, z.u FROM t x JOIN t y ON x.row = y.row JOIN t z ON y.u = z.u WHERE z.p ORDER BY x.w DESC, z.row LIMIT 40",
}

func answers(t *testing.T, e *Engine) []string {
	t.Helper()
	var all []string
	for _, q := range queriesOverNodes {
		all = append(all, Text(t, e, q, false))
	}
	return all
}

func TestEveryNodeGivesTheAnswersOfOne(t *testing.T) {
	t.Parallel()
	for _, rows := range []int{0, 1, 2, testsize.Of(300, 1000, 3000)} {
		want := answers(t, Sample(t, rows, Options{Threads: 2}))
		for n, replicas := range map[int]int{2: 1, 5: 2, 3: 2} {
			if !InShare(rows+n, 3, 1) {
				continue
			}
			nodes := OpenNodes(t, n, replicas, Options{Threads: 2})
			if n != 2 {
				ForcePlans(nodes)
			}
			table := RandomTable(NewRand(3), rows)
			Core(nodes[n-1]).ChunkRows = 100
			LoadTable(t, nodes[n-1], "t", WriteSoR(t, table), table.Columns)
			for i, e := range nodes[:2] { // one that holds little of it, and another
				for k, got := range answers(t, e) {
					if got != want[k] {
						t.Errorf("%d rows on %d nodes: node %d gives for %s\n%s, want\n%s", rows, n, i, queriesOverNodes[k], Head(got), Head(want[k]))
					}
				}
			}
		}
	}
}

// A node that is lost before, or in the middle of, a query changes nothing where there are
// replicas.
func TestQueriesOutliveANode(t *testing.T) {
	t.Parallel()
	const rows = 800
	want := answers(t, Sample(t, rows, Options{Threads: 2}))
	for k, q := range queriesOverNodes {
		for i, when := range []string{"", "fragment", "stage", "pull"} {
			if !InShare(k+i, 15, 3) {
				continue
			}
			nodes, mesh := OpenMesh(t, 4, 2, Options{Threads: 2})
			table := RandomTable(NewRand(3), rows)
			Core(nodes[0]).ChunkRows = 25
			LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
			if when != "fragment" {
				ForcePlans(nodes)
			}
			for _, e := range nodes[1:] {
				id := Core(e).Node.ID()
				for kind, f := range Handlers(e) {
					Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
						if when == "" { // as the first request comes
							mesh.Kill(Core(nodes[2]).Node.ID())
						}
						return f(ctx, request, func(b []byte) error {
							if when == strings.TrimPrefix(kind, "marked ") {
								mesh.Kill(Core(nodes[2]).Node.ID())
							}
							if id == Core(nodes[2]).Node.ID() && ctx.Err() != nil {
								return ctx.Err()
							}
							return out(b)
						})
					})
				}
			}
			if got := Text(t, nodes[0], q, false); got != want[k] {
				t.Errorf("%s with a node killed at the first %q gives\n%s, want\n%s", q, when, Head(got), Head(want[k]))
			}
		}
	}
}

func TestChunksThatAreLostAreNamed(t *testing.T) {
	nodes, mesh := OpenMesh(t, 3, 1, Options{Threads: 2})
	table := RandomTable(NewRand(3), 1000)
	Core(nodes[0]).ChunkRows = 50
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	mesh.Kill(Core(nodes[1]).Node.ID())
	for k, q := range append(queriesOverNodes, queriesOverNodes...) {
		Core(nodes[0]).Force = uint64(k / len(queriesOverNodes) * k)
		got := Text(t, nodes[0], q, false)
		if !strings.HasPrefix(got, "error: ") || !strings.Contains(got, "table t") || !strings.Contains(got, "chunk ") {
			t.Errorf("%s gives\n%s", q, Head(got))
		}
	}
	if rows, err := nodes[0].Query(t.Context(), "SELECT COUNT(*) FROM t"); err != nil { // the manifest tells
		t.Error(err)
	} else {
		rows.Close()
	}
}

func TestAnotherNodeReadsAgainWhatOneAnswersBadly(t *testing.T) {
	t.Parallel()
	rows := testsize.Of(100, 300, 800)
	want := answers(t, Sample(t, rows, Options{Threads: 2}))
	for name, bad := range map[string]func(out func([]byte) error) error{
		"garbage":    func(out func([]byte) error) error { return out([]byte("garbage")) },
		"nothing":    func(out func([]byte) error) error { return out(nil) },
		"corruption": func(out func([]byte) error) error { return fmt.Errorf("read: %w", cluster.ErrCorrupt) },
		"a leave":    func(out func([]byte) error) error { return ErrClosed },
		"a move":     func(out func([]byte) error) error { return cluster.ErrMoved },
	} {
		nodes := OpenNodes(t, 3, 2, Options{Threads: 2})
		table := RandomTable(NewRand(3), rows)
		Core(nodes[0]).ChunkRows = 25
		LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
		for kind := range Handlers(nodes[1]) {
			Core(nodes[1]).Node.Handle(kind, func(_ context.Context, _ []byte, out func([]byte) error) error { return bad(out) })
		}
		for force := range uint64(2) {
			Core(nodes[2]).Force = force
			for k, got := range answers(t, nodes[2]) {
				if got != want[k] {
					t.Errorf("%s: %s gives\n%s, want\n%s", name, queriesOverNodes[k], Head(got), Head(want[k]))
				}
			}
		}
	}
}

// A node that was cut off has not heard of the last rows yet, and is the only one that has some of
// the others.
func TestANodeThatIsBehindIsAskedAgain(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{Threads: 2})
	table := RandomTable(NewRand(3), 400)
	Core(nodes[0]).ChunkRows = 25
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	known := time.Now().Add(time.Second)
	for kind, f := range Handlers(nodes[1]) {
		Core(nodes[1]).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			if time.Now().Before(known) {
				return cluster.ErrNoTable
			}
			return f(ctx, request, out)
		})
	}
	if n := RowsOf(t, nodes[0], "SELECT COUNT(*), COUNT(DISTINCT row) FROM t")[0]; n[1].Int != 400 {
		t.Error("the answer is", n)
	}
}

// A node that was cut off asks for a version of a table that the others have replaced since.
func TestOnlyADroppedTableIsReportedAsMissing(t *testing.T) {
	t.Parallel()
	const join = "SELECT COUNT(DISTINCT t.a) FROM t JOIN t u USING (row)"
	for _, c := range []struct {
		query string
		rows  int
	}{
		{"FROM t WHERE w > 0", 400},
		{join, 400},
		{join, 25 * summary.GroupChunks}, // a chunk gets about 20 rows, so the assignment is cached
	} {
		for _, isDropped := range []bool{false, true} {
			t.Run(fmt.Sprint(c, " ", isDropped), func(t *testing.T) {
				t.Parallel()
				nodes, table := OpenNodes(t, 3, 2, Options{Threads: 2}), RandomTable(NewRand(3), c.rows)
				Core(nodes[0]).ChunkRows = 10
				LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
				drop := sync.OnceValue(func() error { return nodes[0].Drop(t.Context(), "t") })
				for _, e := range nodes[1:] {
					for kind := range Handlers(e) {
						Core(e).Node.Handle(kind, func(context.Context, []byte, func([]byte) error) error {
							if isDropped && drop() != nil {
								t.Error(drop())
							}
							return cluster.ErrNoTable
						})
					}
				}
				err := ErrorOf(nodes[0].Query(t.Context(), c.query))
				if errors.Is(err, ErrNoTable) != isDropped || !isDropped && !errors.Is(err, cluster.ErrUnavailable) {
					t.Errorf("the error is %v", err)
				}
			})
		}
	}
}

func TestNodesTellOfReplicas(t *testing.T) {
	nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 2})
	table := RandomTable(NewRand(3), 1000)
	Core(nodes[0]).ChunkRows = 50
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	if got := Text(t, nodes[1], "SHOW REPLICAS", false); !strings.Contains(got, "'t' | # | 2 | 0 | 0 | 0") {
		t.Errorf("SHOW REPLICAS gives\n%s", got)
	}
	got := Text(t, nodes[1], "SHOW NODES", false)
	if !strings.Contains(got, "chunks") || strings.Count(got, "| 0 | 'idle' | 'up'") != 3 {
		t.Errorf("SHOW NODES gives\n%s", got)
	}
	mesh.Kill(Core(nodes[2]).Node.ID())
	if got := Text(t, nodes[1], "SHOW NODES", false); strings.Count(got, "waits until no node has joined or left for a while") != 2 {
		t.Errorf("after a loss SHOW NODES gives\n%s", got)
	} else if !strings.Contains(got, "| NULL | 'dead since 20") || !strings.Contains(got, "| 'dead' | ") {
		t.Errorf("SHOW NODES does not list the node that was lost:\n%s", got)
	}
}

func TestErrorsOfAStatementAreNotTriedElsewhere(t *testing.T) {
	nodes := OpenNodes(t, 3, 3, Options{Threads: 2})
	table := RandomTable(NewRand(3), 1000)
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	_, err := nodes[0].Query(t.Context(), "SELECT SUM(w * 9000000000000000000) FROM t")
	if err == nil {
		rows, _ := nodes[0].Query(t.Context(), "SELECT SUM(w * 9000000000000000000) FROM t")
		rows.Next()
		err = rows.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "overflow") || errors.Is(err, cluster.ErrUnavailable) {
		t.Errorf("error is %v", err)
	}
}

func TestExplainTellsWhereFragmentsRun(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{Threads: 2})
	table := RandomTable(NewRand(3), 1000)
	Core(nodes[0]).ChunkRows = 50
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	got := Text(t, nodes[0], "EXPLAIN SELECT a, COUNT(*) FROM t WHERE w > 0 GROUP BY a ORDER BY a", false)
	want := regexp.MustCompile(`(?s)Merge .*Gather; stage 1; node0: \d+ chunks; node1: \d+ chunks.*Partial .*Scan t`)
	if !want.MatchString(got) {
		t.Errorf("EXPLAIN gives\n%s", got)
	}
	got = Text(t, nodes[0], "EXPLAIN SELECT t.a FROM t JOIN t u ON t.row = u.row AND u.w > 0", false)
	want = regexp.MustCompile(`(?s)Gather; stage 1; node0: \d+ chunks; node1: \d+ chunks.*Join on .*Scan t.*Scan t`)
	if !want.MatchString(got) {
		t.Errorf("EXPLAIN gives\n%s", got)
	}
	fragment := Handlers(nodes[1])["marked fragment"]
	Core(nodes[1]).Node.Handle("marked fragment", func(context.Context, []byte, func([]byte) error) error { return ErrClosed })
	got = Text(t, nodes[0], "EXPLAIN ANALYZE SELECT row FROM t WHERE w > 0", false)
	if !strings.Contains(got, "no live node has chunk") {
		t.Errorf("EXPLAIN ANALYZE gives\n%s", got)
	}
	Core(nodes[1]).Node.Handle("marked fragment", fragment)
	got = Text(t, nodes[0], "EXPLAIN ANALYZE SELECT row FROM t WHERE w > 0", false)
	want = regexp.MustCompile(`Remote; node0: \d+ chunks, \d+ rows, 0 bytes sent; node1: \d+ chunks, \d+ rows, \d+ bytes sent`)
	if !want.MatchString(got) {
		t.Errorf("EXPLAIN ANALYZE gives\n%s", got)
	}
}

// A join drops rows where they are, and reads no chunks without matches.
func TestJoinsNarrowTheScansOfOtherNodes(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 2})
	table := RandomTable(NewRand(3), 1000)
	Core(nodes[0]).ChunkRows = 50
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	got := Text(t, nodes[0], "EXPLAIN ANALYZE SELECT x.w, y.w FROM t x JOIN t y ON x.row = y.row WHERE y.u = (SELECT u FROM t WHERE row = 500)", false)
	if want := regexp.MustCompile(`Remote; node\d: 1 chunk, 1 row, `); !want.MatchString(got) {
		t.Errorf("EXPLAIN ANALYZE gives\n%s", got)
	}
}

func TestNoOperatorTakesNegativeTime(t *testing.T) {
	e := Large(t, 100, Options{Threads: 2})
	for range testsize.Of(30, 300, 300) { // the time that the last rows take depends on which worker passes them on
		_, rows := QueryAll(t, e, "EXPLAIN ANALYZE SELECT COUNT(*) c FROM t HAVING c > 1 UNION ALL SELECT row % 2 FROM t GROUP BY 1")
		for _, r := range rows {
			if r[2].Float < 0 {
				t.Fatalf("%v takes %v ms", r[0], r[2])
			}
		}
	}
}

func TestTablesWithFewCopiesAreWarnedOf(t *testing.T) {
	nodes := OpenNodes(t, 2, 3, Options{})
	for e, want := range map[*Engine]string{
		nodes[0]:                         "warning: t has copies on 2 nodes instead of 3",
		OpenNodes(t, 1, 2, Options{})[0]: "",
		OpenEngine(t, Options{}):         "",
	} {
		got := Text(t, e, "CREATE TABLE t AS SELECT 1 a", false)
		if !strings.Contains(got, want) || want == "" && strings.Contains(got, "warning") {
			t.Errorf("CREATE TABLE gives %s", got)
		}
	}
}

// A node that is lost while tables change is no reason to fail: there are others.
func TestChangesOutliveANode(t *testing.T) {
	table := RandomTable(NewRand(3), 800)
	file := WriteSoR(t, table)
	for _, stmt := range []string{
		"LOAD '" + file + "' INTO u (row, a, w, f, x, s, u, p, one, none, at)", "CREATE TABLE u AS SELECT * FROM t", "CREATE OR REPLACE TABLE u AS SELECT * FROM t", "INSERT INTO empty SELECT * FROM t",
	} {
		nodes, mesh := OpenMesh(t, 4, 2, Options{Threads: 2})
		Core(nodes[0]).ChunkRows = 25
		LoadTable(t, nodes[0], "t", file, table.Columns)
		if _, err := nodes[0].Query(t.Context(), "CREATE TABLE empty AS SELECT * FROM t LIMIT 0"); err != nil {
			t.Fatal(err)
		}
		var killed atomic.Bool
		kill := func() {
			if !killed.Swap(true) {
				mesh.Kill(Core(nodes[2]).Node.ID())
			}
		}
		ctx := exec.WithProgress(t.Context(), 0, func(exec.Progress) { kill() })
		for _, e := range nodes[1:] {
			rows := Handlers(e)["rows"]
			Core(e).Node.Handle("rows", func(ctx context.Context, request []byte, out func([]byte) error) error {
				kill()
				return rows(ctx, request, out)
			})
		}
		if _, err := nodes[0].Query(ctx, stmt); err != nil {
			t.Errorf("%s: %v", stmt, err)
			continue
		}
		name := "u"
		if strings.HasPrefix(stmt, "INSERT") {
			name = "empty"
		}
		if got := Text(t, nodes[1], "SELECT COUNT(*), COUNT(DISTINCT row) FROM "+name, false); !strings.Contains(got, "800 | 800") || !killed.Load() {
			t.Errorf("%s gives, killed %v:\n%s", stmt, killed.Load(), got)
		}
	}
}
