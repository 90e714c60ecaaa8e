package sqltest

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// sharingCluster is three nodes with directories and a table t, beside one node with the same.
type sharingCluster struct {
	nodes []*Engine
	one   *Engine
	mesh  *cluster.Mesh
	dir   string
}

func newSharingCluster(t *testing.T, replicas int, query string, chunkRows int) *sharingCluster {
	c := &sharingCluster{one: OpenEngine(t, Options{}), mesh: cluster.NewMesh(), dir: t.TempDir()}
	for _, name := range []string{"a", "b", "c"} {
		e := OpenEngine(t, Options{Threads: 2, Dir: filepath.Join(c.dir, name)})
		JoinMesh(t, e, replicas, c.mesh.Join(name))
		c.nodes = append(c.nodes, e)
	}
	CreateOn(t, "CREATE TABLE t AS "+query, chunkRows, c.nodes[0], c.one)
	Core(c.nodes[0]).ChunkRows = chunkRows
	return c
}

// count counts the requests of a kind that the other nodes get from the first.
func (c *sharingCluster) count(kind string) *atomic.Int64 {
	n := new(atomic.Int64)
	for _, e := range c.nodes[1:] {
		f := Handlers(e)[kind]
		Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			n.Add(1)
			return f(ctx, request, out)
		})
	}
	return n
}

// packs returns the files with chunks on all nodes.
func (c *sharingCluster) packs() (paths []string) {
	_ = filepath.WalkDir(c.dir, func(path string, _ fs.DirEntry, _ error) error { // files may go meanwhile
		if strings.Contains(filepath.Base(path), ".pack") {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

func beginOn(t *testing.T, e *Engine) *Tx {
	tx, err := e.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { tx.Rollback() })
	return tx
}

const sharingRows = "SELECT i, i * 7919 % 1000 k, 'k' || k AS name FROM range(6000) r (i)"

func TestAllNodesWriteAndReadTheChangesOfATransaction(t *testing.T) {
	t.Parallel()
	c := newSharingCluster(t, 2, sharingRows, 500)
	for _, e := range []*Engine{c.nodes[0], c.one} {
		RunAll(t, e, "SET constraints = true", "CREATE TABLE keyed (i INT PRIMARY KEY, k INT, name STRING)")
	}
	parts, many, one := c.count("rows"), beginOn(t, c.nodes[0]), beginOn(t, c.one)
	for _, statement := range []string{
		"CREATE TABLE u AS FROM t",
		"INSERT INTO u VALUES (-1, 5, 'new')",
		"DELETE FROM u WHERE k = 7",
		"INSERT INTO keyed FROM u",
	} {
		parts.Store(0)
		RunAll(t, many, statement)
		RunAll(t, one, statement)
		isCopy := strings.HasSuffix(statement, "FROM t") || strings.HasSuffix(statement, "FROM u")
		if isCopy && parts.Load() != 2 {
			t.Errorf("%s: %d other nodes have written", statement, parts.Load())
		}
		const q = "SELECT name, SUM(i) FROM u GROUP BY name ORDER BY name"
		if got, want := Text(t, many, q, false), Text(t, one, q, false); got != want {
			t.Fatalf("after %s: got %s, want %s", statement, Head(got), Head(want))
		}
	}
	_, err := many.Exec(t.Context(), "INSERT INTO keyed SELECT i + 5999, k, name FROM t")
	if !errors.Is(err, cluster.ErrConstraint) || !strings.Contains(err.Error(), "(5999) twice") {
		t.Errorf("a repeated key: %v", err)
	}
	if ErrorOf(c.nodes[1].Query(t.Context(), "FROM u")) == nil {
		t.Error("another node sees the table before the commit")
	}
	if err := errors.Join(many.Commit(), one.Commit()); err != nil {
		t.Fatal(err)
	}
	c.mesh.Kill(Core(c.nodes[0]).Node.ID())
	SameAnswer(t, c.nodes[1], c.one, "FROM u")
	SameAnswer(t, c.nodes[2], c.one, "FROM keyed")
}

func TestRollbackRemovesPreparedPieces(t *testing.T) {
	t.Parallel()
	c := newSharingCluster(t, 2, sharingRows, 500)
	before, tx := c.packs(), beginOn(t, c.nodes[0])
	RunAll(t, tx, "CREATE TABLE u AS FROM t", "SELECT k, COUNT(*) FROM u GROUP BY k")
	if len(c.packs()) < len(before)+len(c.nodes) {
		t.Errorf("the packs were %v, and are %v", before, c.packs())
	}
	tx.Rollback()
	WaitFor(t, func() bool { return slices.Equal(c.packs(), before) })
}

func TestLargeAppendOfATransactionIsWrittenOnce(t *testing.T) {
	t.Parallel()
	c := newSharingCluster(t, 2, sharingRows, 5000)
	const insert = "INSERT INTO t SELECT i, i * i, 'n' || i % 9 FROM range(70000) r (i)"
	tx := beginOn(t, c.nodes[0])
	RunAll(t, tx, insert)
	RunAll(t, c.one, insert)
	written := c.packs()
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	if got := c.packs(); !slices.Equal(got, written) {
		t.Errorf("the packs were %v, and are %v", written, got)
	}
	c.mesh.Kill(Core(c.nodes[0]).Node.ID())
	SameAnswer(t, c.nodes[1], c.one, "FROM t WHERE i % 100 = 0")
}

func TestCommitNeedsAReplicaOfEachNewChunk(t *testing.T) {
	t.Parallel()
	for replicas, want := range map[int]error{1: cluster.ErrConflict, 2: nil} {
		c := newSharingCluster(t, replicas, sharingRows, 500)
		RunAll(t, c.nodes[0], "DELETE FROM t WHERE i = 0")
		tx := beginOn(t, c.nodes[0])
		RunAll(t, tx, "CREATE TABLE u AS FROM t")
		lost := Core(c.nodes[1]).Node
		if lost.LogStatus().Role == cluster.RoleLeader {
			lost = Core(c.nodes[2]).Node
		}
		c.mesh.Kill(lost.ID())
		if err := tx.Commit(); !errors.Is(err, want) {
			t.Errorf("with %d replicas: %v", replicas, err)
		} else if err == nil && Text(t, c.nodes[0], "SELECT SUM(i) s FROM u", false) != "s INT\n17997000\n" {
			t.Error("rows are missing")
		}
	}
}

func TestHoldersVacuumATable(t *testing.T) {
	t.Parallel()
	c := newSharingCluster(t, 2, `SELECT i, IF(i = 9, 'secret', 'k' || i % 50) AS name, DATE '2024-01-01' + i % 300 AS day,
		IF(i % 1000 = 0, {a: i, b: [name]}, NULL) AS nested, CAST(i % 100 AS DECIMAL(30, 2)) AS amount
		FROM range(270000) r (i)`, 45000)
	parts := c.count("rows")
	for _, e := range []*Engine{c.nodes[0], c.one} {
		RunAll(t, e, "ALTER TABLE t ADD COLUMN added STRING DEFAULT 'x'", "DELETE FROM t WHERE i % 5000 = 9", "VACUUM t")
	}
	if parts.Load() != 2 {
		t.Errorf("%d other nodes have written", parts.Load())
	}
	SameAnswer(t, c.nodes[1], c.one, "SELECT *, nested.a, TYPEOF(amount), YEAR(day) FROM t WHERE i % 1000 IN (0, 9)")
	table, err := Core(c.nodes[2]).Node.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	if d, err := table.Dict(t.Context(), 1); err != nil || d.Len() != 50 {
		t.Errorf("the dictionary has a deleted string: %v", err)
	}
}
