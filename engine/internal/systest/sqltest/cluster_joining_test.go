package sqltest

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// All nodes have objects with the same names, and others, with their number for #, that use these.
const sameNames = `CREATE TABLE buyers (id INT PRIMARY KEY); INSERT INTO buyers VALUES (#), (9);
	CREATE TABLE plain AS SELECT # AS n; CREATE VIEW common AS SELECT plain.n FROM plain;
	CREATE SEQUENCE ids START #00; CREATE TYPE mood AS ENUM ('m#'); CREATE MACRO plus(x) AS x + #;
	CREATE TABLE orders# (buyer INT REFERENCES buyers ON DELETE CASCADE, id INT DEFAULT nextval('ids'), m mood);
	CREATE VIEW all# AS SELECT concat_ws(' ', buyers.id, o.id, m, n, plus(10)) AS s
		FROM orders# o JOIN buyers ON buyer = buyers.id, common`

func TestReferencesFollowWhenAJoinRenamesObjects(t *testing.T) {
	// The numbers of earlier tables decide which objects are older, and which node founds the log.
	for _, earlier := range [][]int{{0, 3, 6}, {6, 3, 0}} {
		mesh := cluster.NewMesh()
		var last *engine.Engine
		run := func(script string, node int) (answer string) {
			for text := range strings.SplitSeq(strings.ReplaceAll(script, "#", fmt.Sprint(node+1)), ";") {
				answer = enginetest.ShowRows(enginetest.RowsOf(t, last, text))
			}
			return answer
		}
		for node, tables := range earlier {
			o := engine.Options{Dir: t.TempDir(), Strict: true}
			last = enginetest.OpenEngine(t, o)
			for i := range tables {
				run(fmt.Sprintf("CREATE TABLE t#_%d (a INT PRIMARY KEY)", i), node)
			}
			run(sameNames, node)
			if err := last.Close(); err != nil { // only a newly opened node may join
				t.Fatal(err)
			}
			last = enginetest.OpenEngine(t, o)
			enginetest.JoinMesh(t, last, 2, mesh.Join(fmt.Sprint("node", node)))
		}
		for node := range earlier {
			got := run("INSERT INTO orders# (buyer, m) VALUES (#, 'm#'); DELETE FROM buyers WHERE id = 9; FROM all#", node)
			if want := run("SELECT '# #00 m# # 1#'", node); got != want {
				t.Errorf("%v: got %s, want %s", earlier, got, want)
			}
		}
	}
}

// conflictingNetwork answers two requests for a write lock with a conflict, after its node has
// logged that a join renamed an object.
type conflictingNetwork struct {
	cluster.Network
	renamed  atomic.Bool
	requests atomic.Int32
}

func (n *conflictingNetwork) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "two objects had the same name") {
		n.renamed.Store(true)
	}
	return len(line), nil
}

func (n *conflictingNetwork) Fetch(ctx context.Context, node, kind string, request []byte, f func([]byte) error) error {
	locksView := kind == "write lock" && strings.Contains(string(request), "own_rows")
	if locksView && n.renamed.Load() && n.requests.Add(1) <= 2 {
		return cluster.ErrConflict
	}
	return n.Network.Fetch(ctx, node, kind, request, f)
}

func TestReferencesFollowAJoinDespiteConflicts(t *testing.T) {
	create := func(e *engine.Engine, n int) {
		enginetest.RowsOf(t, e, fmt.Sprintf("CREATE TABLE t AS SELECT %d AS n", n))
		enginetest.RowsOf(t, e, fmt.Sprintf("CREATE VIEW own_rows%d AS SELECT n FROM t", n))
	}
	nodes, mesh := enginetest.OpenMesh(t, 2, 2, engine.Options{Strict: true}) // one of them leads the log
	enginetest.RowsOf(t, nodes[0], "CREATE TABLE logged (a INT PRIMARY KEY)")
	create(nodes[0], 1)

	network := &conflictingNetwork{}
	o := engine.Options{Dir: t.TempDir(), Logger: slog.New(slog.NewTextHandler(network, nil))}
	e := enginetest.OpenEngine(t, o)
	create(e, 2)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	e = enginetest.OpenEngine(t, o)
	enginetest.JoinMesh(t, e, 2, func(ctx context.Context, self cluster.Local) (_ cluster.Network, err error) {
		network.Network, err = mesh.Join("late")(ctx, self)
		return network, err
	})
	if n := network.requests.Load(); n < 3 {
		t.Errorf("%d requests for the lock; want two conflicts and a success", n)
	}
	enginetest.Expect(t, e, "FROM own_rows1, own_rows2 => 1 2")
}
