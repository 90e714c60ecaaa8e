package sqltest

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// remoteParts returns the lines of the fragments and stages in the plan of a query.
func remoteParts(t *testing.T, e *Engine, q string) (parts string) {
	depth := -1
	for line := range strings.Lines(Text(t, e, "EXPLAIN "+q, false)) {
		at := len(line) - len(strings.TrimLeft(line, "' "))
		switch {
		case depth >= 0 && at > depth:
			parts += line
		case strings.HasPrefix(line[at:], "Remote"), strings.HasPrefix(line[at:], "Gather"):
			depth = at
		default:
			depth = -1
		}
	}
	return parts
}

func TestOlderNodesGetOnlyWhatTheyCanCompute(t *testing.T) {
	t.Parallel()
	nodes, mesh := OpenMesh(t, 2, 1, Options{Threads: 2})
	one, asks, version := OpenEngine(t, Options{}), OpenEngine(t, Options{Threads: 2}), new(atomic.Uint32)
	JoinMesh(t, asks, 1, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
		net, err := mesh.Join("asks")(ctx, l)
		return withProtocol{net, version}, err
	})
	CreateOn(t, "CREATE TABLE t AS SELECT i FROM range(60) r (i)", 10, nodes[0], one)
	for query, first := range map[string]uint32{
		"SELECT SUM(i) FROM t":               8,
		"SELECT `NEAR SUM`(i / 3, i) FROM t": 9,
	} {
		for _, v := range []uint32{8, 9} {
			version.Store(v)
			if parts := remoteParts(t, asks, query); strings.Contains(parts, "Scan") != (v >= first) {
				t.Errorf("with protocol %d, other nodes run of %s:\n%s", v, query, parts)
			}
			SameAnswer(t, asks, one, query)
		}
	}
}

func TestOtherNodesReadFilesWithDeclaredTypes(t *testing.T) {
	t.Parallel()
	r, asks := newRig(t, Options{Threads: 2}), OpenEngine(t, Options{Threads: 2})
	JoinMesh(t, asks, 2, r.mesh.Join("asks"))
	Core(asks).Folders, Core(asks).ChunkRows, Core(asks).RangeBytes = []string{r.dir}, 0, 1
	Core(asks).ShareFilesAlways()
	var requests atomic.Int64
	r.before = func(int, string) { requests.Add(1) }
	path := r.dir + "/t.csv"
	put(t, path, "ok,n\n"+strings.Repeat("t,5.0\n", 60_000))
	r.settle()
	for _, statement := range []string{
		"SELECT COUNT(ok), SUM(n) FROM read_csv('@', types = 'ok BOOL, n INT') => 60000 300000",
		"LOAD '@' INTO t WITH (from_all = true, types = 'ok BOOL, n INT')",
	} {
		requests.Store(0)
		Expect(t, asks, strings.ReplaceAll(statement, "@", path))
		if requests.Load() == 0 {
			t.Errorf("other nodes get no request for %s", statement)
		}
	}
	Expect(t, asks, "SELECT COUNT(ok), SUM(n) FROM t => 60000 300000")
}

func TestTheFirstUseOfAStoredFieldNeedsOnlyAMajority(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/t.csv"
	put(t, path, "a\n7\n")
	for _, first := range []string{
		"CREATE TABLE t (a INT) CLUSTER BY (a); INSERT INTO t VALUES (7)",
		"CREATE TABLE t (a INT); LOAD '" + path + "' INTO t WITH (append, once)",
		"CREATE MATERIALIZED VIEW t AS SELECT 7 AS a",
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes, mesh := OpenMesh(t, 3, 2, Options{})
			mesh.Kill(Core(nodes[2]).Node.ID())
			RunAll(t, nodes[0], strings.Split(first, "; ")...)
			Expect(t, nodes[1], "SELECT a FROM t => 7")
		})
	}
}

func TestTheMethodDropWithoutAMajority(t *testing.T) {
	t.Parallel()
	for dependent, want := range map[string]error{
		"CREATE SEQUENCE s OWNED BY t.id":      nil,
		"CREATE TABLE c (id INT REFERENCES t)": ErrNoMajority, // a provisional drop would have no effect
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes, mesh := OpenMesh(t, 3, 3, Options{Dialect: "duckdb"})
			RunAll(t, nodes[0], "CREATE TABLE t (id INT PRIMARY KEY)", dependent)
			mesh.Kill(Core(nodes[1]).Node.ID())
			mesh.Kill(Core(nodes[2]).Node.ID())
			if err := nodes[0].Drop(t.Context(), "t"); !errors.Is(err, want) {
				t.Fatalf("%s: got %v, want %v", dependent, err, want)
			}
			if want == nil {
				Expect(t, nodes[0], "FROM t => error: unknown table")
			}
		})
	}
}
