package load_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// countParts counts the requests to write rows that nodes get from others.
func countParts(nodes []*Engine) *atomic.Int64 {
	asked := new(atomic.Int64)
	for _, e := range nodes {
		serve := Handlers(e)["rows"]
		Core(e).Node.Handle("rows", func(ctx context.Context, request []byte, out func([]byte) error) error {
			asked.Add(1)
			return serve(ctx, request, out)
		})
	}
	return asked
}

// withRandomTable gives the same table t to a new engine without a cluster, and to some nodes.
func withRandomTable(t *testing.T, nodes []*Engine, seed uint64, rows, chunkRows int) (one *Engine) {
	one = OpenEngine(t, Options{Threads: 1})
	table := RandomTable(NewRand(seed), rows)
	path := WriteSoR(t, table)
	for _, e := range append([]*Engine{one}, nodes...) {
		Core(e).ChunkRows = chunkRows
	}
	LoadTable(t, one, "t", path, table.Columns)
	LoadTable(t, nodes[0], "t", path, table.Columns)
	return one
}

// describeU returns the types, the leaves and the rows of the table u.
func describeU(t *testing.T, e *Engine) string {
	table, err := Core(e).Node.Table(t.Context(), "u")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	return fmt.Sprintln(table.Kinds(), table.Leaves(), Text(t, e, "SELECT * FROM u", false))
}

func TestNodesWriteTogetherWhatOneWritesAlone(t *testing.T) {
	const typed = "CREATE TABLE u (d DATE, m DECIMAL(9, 1), n STRUCT(a INT, s STRING), s STRING)"
	scripts := [][]string{
		{"CREATE TABLE u AS FROM t", "INSERT INTO u FROM t WHERE a > -3", "CREATE OR REPLACE TABLE u AS FROM u WHERE p"},
		{"CREATE TABLE u AS SELECT row, u, TRY_CAST(s AS INT) i, YEAR(s) y FROM t WHERE row % 5 = 0"},
		{"CREATE TABLE u AS FROM t ORDER BY s DESC, f", "INSERT INTO u FROM t ORDER BY p NULLS LAST, at"},
		{"CREATE TABLE u AS SELECT row, x FROM t ORDER BY LENGTH(u) * a, one LIMIT 290 OFFSET 3"},
		{"CREATE TABLE u AS SELECT * FROM (FROM t ORDER BY u) WHERE a <> 0"},
		{"CREATE TABLE u AS SELECT u, COUNT(*) n FROM t GROUP BY u ORDER BY n, u"},
		{"CREATE TABLE u AS SELECT l.row, r.u FROM t l JOIN t r ON l.w = r.w ORDER BY l.row DESC"},
		{"CREATE TABLE u AS SELECT row, UNNEST([a, w]) e FROM t"},
		{"CREATE TABLE u AS FROM t WHERE row + a = 1000"},
		{"CREATE TABLE u AS SELECT {a: a, s: s, l: [row]} n, x::DECIMAL(12, 2) m FROM t", "INSERT INTO u SELECT {a: f, s: u, z: p}, x FROM t",
			"SELECT n.s, LEN(n.l), COUNT(*), SUM(n.a) FROM u GROUP BY ALL ORDER BY ALL"},
		{typed, "INSERT INTO u SELECT IF(row = 77, 'soon', at), x, {s: s, a: f}, u FROM t", "INSERT INTO u (s) SELECT s FROM t",
			"SELECT n.s, MIN(d), SUM(n.a) FROM u GROUP BY ALL ORDER BY ALL"},
		{"CREATE TABLE u (d DATE)", "INSERT INTO u SELECT '02/13/2024' FROM t", "INSERT INTO u SELECT '14/02/2024' FROM t",
			"INSERT INTO u SELECT IF(row = 250, '13', '01') || '/02/2024' FROM t"},
	}
	for seed := range testsize.Of[uint64](2, 3, 3) {
		r := NewRand(seed)
		nodes := OpenNodes(t, 2+int(seed), 1+r.IntN(2), Options{Threads: 1 + r.IntN(2)})
		if seed == 1 {
			nodes, _ = directories(t, 3)
			Core(nodes[1]).Trial.Spill = 1 // its chunks wait on disk
		}
		one, asked := withRandomTable(t, nodes, seed, 300, 13+r.IntN(10)), countParts(nodes)
		for i, script := range scripts {
			e := nodes[r.IntN(len(nodes))]
			Core(e).Force = seed * uint64(i+1)
			before := asked.Load()
			for _, stmt := range script {
				if got, want := Text(t, e, stmt, false), Text(t, one, stmt, false); got != want {
					t.Fatalf("seed %d: %s gives\n%s\nwant\n%s", seed, stmt, got, want)
				}
			}
			if got, want := describeU(t, nodes[0]), describeU(t, one); got != want {
				t.Fatalf("seed %d: %s makes\n%.900s\nwant\n%.900s", seed, script, got, want)
			}
			if seed == 0 && (i < 2 || i > 8) && asked.Load() == before {
				t.Errorf("%s: no other node has written", script)
			}
			RowsOf(t, one, "DROP TABLE u")
			RowsOf(t, e, "DROP TABLE u")
		}
	}
}

func TestChunksThatNodesWriteHaveADecentSize(t *testing.T) {
	nodes := OpenNodes(t, 3, 2, Options{Threads: 1})
	withRandomTable(t, nodes, 1, 2000, 40)
	asked := countParts(nodes)
	for where, want := range map[string]struct{ chunks, parts int }{"true": {52, 2}, "row % 10 = 0": {7, 2}, "row % 100 = 0": {1, 0}, "row = 7": {1, 0}} {
		asked.Store(0)
		RowsOf(t, nodes[0], "CREATE OR REPLACE TABLE u AS FROM t WHERE "+where)
		table, err := Core(nodes[1]).Node.Table(t.Context(), "u")
		if err != nil {
			t.Fatal(err)
		}
		if table.Chunks() > want.chunks || asked.Load() != int64(want.parts) {
			t.Errorf("%s: %d chunks by %d other nodes, want %v", where, table.Chunks(), asked.Load(), want)
		}
		table.Release()
	}
	asked.Store(0)
	if _, err := FromTable(nodes[0], "t").Save(t.Context(), "saved"); err != nil || asked.Load() != 2 {
		t.Errorf("Save asks %d nodes: %v", asked.Load(), err)
	}
}

// Strings that repeat get one dictionary. Those that do not are not sent to the coordinator.
func TestDictionariesOfRowsThatNodesWrite(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{Threads: 1})
	for _, e := range nodes {
		Core(e).ChunkRows = 10_000
	}
	RowsOf(t, nodes[0], "CREATE TABLE t AS SELECT range i FROM range(160000)")
	RowsOf(t, nodes[0], "CREATE TABLE u AS SELECT 'a' || i % 700 few, 'b' || i many, i FROM t")
	table, err := Core(nodes[1]).Node.Table(t.Context(), "u")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	few, _ := table.Dict(t.Context(), 0)
	if many, _ := table.Dict(t.Context(), 1); few == nil || few.Len() != 700 || many != nil {
		t.Errorf("dictionaries %p and %p", few, many)
	}
	if got := fmt.Sprint(RowsOf(t, nodes[1], "SELECT COUNT(*) FROM u WHERE few = 'a' || i % 700 AND many = 'b' || i")); got != "[[160000]]" {
		t.Errorf("right rows: %s", got)
	}
}

func TestANewTableHasOnlyThoseStringsOfItsSourceThatItUses(t *testing.T) {
	nodes, one := OpenNodes(t, 3, 2, Options{Threads: 1}), OpenEngine(t, Options{})
	const source = "CREATE TABLE t AS SELECT i, NULLIF('a' || i * 7 % 300, 'a9') a, 'b' || i // 40 b FROM range(12000) r (i)"
	CreateOn(t, source, 500, nodes[0], one)
	asked := countParts(nodes)
	for _, rows := range []string{
		"SELECT i, a s FROM t", "SELECT i, a s FROM t WHERE i % 3 > 0", "SELECT i, b s FROM t WHERE i % 120 < 80 ORDER BY a",
		"SELECT i, UPPER(a) s FROM t", "SELECT i, IF(i < 9000, a, b) s FROM t", "FROM (SELECT i, a s FROM t UNION ALL SELECT -i - 1, b FROM t) ORDER BY i",
	} {
		CreateOn(t, "CREATE OR REPLACE TABLE u AS "+rows, 500, nodes[0], one)
		SameAnswer(t, nodes[1], one, "SELECT s, SUM(i), COUNT(*) FROM u GROUP BY s ORDER BY s")
		table, err := Core(nodes[2]).Node.Table(t.Context(), "u")
		if err != nil {
			t.Fatal(err)
		}
		d, err := table.Dict(t.Context(), 1)
		if want := RowsOf(t, one, "SELECT COUNT(DISTINCT s) FROM u")[0][0]; err != nil || fmt.Sprint(d.Len()) != fmt.Sprint(want) {
			t.Errorf("%s: %d strings, want %v: %v", rows, d.Len(), want, err)
		}
		table.Release()
	}
	if asked.Load() < 8 {
		t.Errorf("other nodes wrote only %d parts", asked.Load())
	}
}

func TestAFailureWhileNodesWriteRowsChangesNothing(t *testing.T) {
	for _, stmt := range []string{"CREATE TABLE u AS FROM t", "CREATE TABLE u AS FROM t ORDER BY u"} {
		for _, failure := range []error{cluster.ErrUnavailable, syscall.ENOSPC, cluster.ErrCorrupt} {
			for _, at := range []int{0, 1, 4} { // at once, at its note, and when its chunks are stored
				if failure != cluster.ErrUnavailable && at != 1 {
					continue
				}
				nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 1})
				one := withRandomTable(t, nodes, 1, 120, 10)
				e, serve := nodes[2], Handlers(nodes[2])["rows"]
				var failed atomic.Bool
				Core(e).Node.Handle("rows", func(ctx context.Context, request []byte, out func([]byte) error) error {
					blocks := 0
					fail := func() error {
						failed.Store(true)
						if failure == cluster.ErrUnavailable {
							mesh.Kill(Core(e).Node.ID())
						}
						return failure
					}
					if at == 0 {
						return fail()
					}
					return serve(ctx, request, func(b []byte) error {
						if blocks++; blocks == at {
							return fail()
						}
						return out(b)
					})
				})
				for seed := uint64(1); !failed.Load(); seed++ { // until a plan writes on all nodes
					Core(nodes[0]).Force = seed
					RowsOf(t, nodes[0], "DROP TABLE IF EXISTS u")
					RowsOf(t, nodes[0], stmt)
					if seed > 50 {
						t.Fatalf("%s: no node writes", stmt)
					}
				}
				RowsOf(t, one, stmt)
				if got, want := describeU(t, nodes[1]), describeU(t, one); got != want {
					t.Errorf("%s, %v at block %d:\n%.500s\nwant\n%.500s", stmt, failure, at, got, want)
				}
			}
		}
	}
}

func TestAnErrorInTheRowsThatNodesWriteLeavesNothing(t *testing.T) {
	nodes, _ := directories(t, 3)
	withRandomTable(t, nodes, 1, 200, 10)
	asked := countParts(nodes)
	got := Text(t, nodes[0], "CREATE TABLE u AS SELECT s, 9223372036854775807 + (row = 150)::INT FROM t", false)
	if !strings.Contains(got, "overflow") || asked.Load() > 2 {
		t.Errorf("after %d requests: %s", asked.Load(), got)
	}
	RowsOf(t, nodes[0], "DROP TABLE t")
	for _, e := range slices.Backward(nodes) {
		Core(e).Node.Leave() // waits for what the others still do
		if used := MemoryUsed(e); used != 0 {
			t.Errorf("%d bytes are in use", used)
		}
	}
	wantNothing(t, nodes)
}

func FuzzRequestOfRows(f *testing.F) {
	nodes := OpenNodes(f, 2, 1, Options{Threads: 1})
	serve := Handlers(nodes[1])["rows"]
	Core(nodes[1]).Node.Handle("rows", func(ctx context.Context, request []byte, out func([]byte) error) error {
		f.Add(request)
		return serve(ctx, request, out)
	})
	RowsOf(f, nodes[0], "CREATE TABLE t AS SELECT {a: range} n FROM range(20)")
	RowsOf(f, nodes[0], "INSERT INTO t FROM t")
	f.Add([]byte(`{"Names":["a"],"Types":["SU5U"]}`))
	f.Fuzz(func(t *testing.T, request []byte) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := serve(ctx, request, func([]byte) error { return nil }); err == nil || strings.Contains(err.Error(), "panic") {
			t.Error(err)
		}
	})
}
