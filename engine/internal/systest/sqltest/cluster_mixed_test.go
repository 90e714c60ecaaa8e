package sqltest

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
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

func TestOlderNodesReadNoFilesWithDeclaredTypes(t *testing.T) {
	t.Parallel()
	r, version := newRig(t, Options{Threads: 2}), new(atomic.Uint32)
	asks := OpenEngine(t, Options{Threads: 2})
	JoinMesh(t, asks, 2, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
		net, err := r.mesh.Join("asks")(ctx, l)
		return withProtocol{net, version}, err
	})
	Core(asks).Folders, Core(asks).ChunkRows, Core(asks).RangeBytes = []string{r.dir}, 0, 1
	Core(asks).ShareFilesAlways()
	var requests atomic.Int64
	r.before = func(int, string) { requests.Add(1) }
	for _, v := range []uint32{8, 9} {
		version.Store(v)
		path := fmt.Sprintf("%s/%d.csv", r.dir, v)
		put(t, path, "ok,n\n"+strings.Repeat("t,5.0\n", 60_000))
		r.settle()
		for _, statement := range []string{
			"SELECT COUNT(ok), SUM(n) FROM read_csv('@', types = 'ok BOOL, n INT') => 60000 300000",
			fmt.Sprintf("LOAD '@' INTO t%d WITH (from_all = true, types = 'ok BOOL, n INT')", v),
		} {
			requests.Store(0)
			Expect(t, asks, strings.ReplaceAll(statement, "@", path))
			if n := requests.Load(); (n > 0) != (v == 9) {
				t.Errorf("with protocol %d, other nodes get %d requests for %s", v, n, statement)
			}
		}
		Expect(t, asks, fmt.Sprintf("SELECT COUNT(ok), SUM(n) FROM t%d => 60000 300000", v))
	}
}
