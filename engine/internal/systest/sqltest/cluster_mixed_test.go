package sqltest

import (
	"context"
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
