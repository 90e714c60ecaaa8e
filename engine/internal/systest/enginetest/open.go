package enginetest

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"google.golang.org/grpc/test/bufconn"

	"github.com/eau2db/eau2/cluster"
	_ "github.com/eau2db/eau2/cluster/replicate" // the nodes of a mesh need the commit log
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// Layers has the fields and methods of all layers of an engine, so that a test need not know which
// of them has a switch.
type Layers struct {
	*statement.Core
	*load.Loader
	*distribute.Runner

	// Several layers have these.
	Node   *cluster.Node
	Memory *exec.Memory
	Begin  func(context.Context) (_ context.Context, end func(), err error)
}

// The small tables of tests store children, as large ones do. Only a few short values stay text.
func init() { shapes.MinStoredBytes = 64 }

// Core returns the inside of an engine, for tests that need what users cannot see.
func Core(e *engine.Engine) Layers {
	c := statement.Inside.Core(e)
	return Layers{Core: c, Loader: c.LoaderForTests(), Runner: c.Runner, Node: c.Node, Memory: c.Memory, Begin: c.Begin}
}

// OpenEngine opens an engine that is closed at the end of the test.
func OpenEngine(t testing.TB, o engine.Options) *engine.Engine {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.TempDir() // so the test's files are removed after the engine, which may read them, is closed
	}
	if o.Memory > 0 && o.Dir == "" {
		o.Dir = t.TempDir() // tables on disk leave the whole budget to statements
	}
	e, err := engine.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	})
	return e
}

// OpenNodes opens the engines of n nodes of a cluster in this process. The cluster stores each
// chunk replicas times, and its tables have chunks of two rows.
func OpenNodes(t testing.TB, n, replicas int, o engine.Options) []*engine.Engine {
	nodes, _ := OpenMesh(t, n, replicas, o)
	return nodes
}

// OpenMesh does what OpenNodes does, and also returns the network of the nodes.
func OpenMesh(t testing.TB, n, replicas int, o engine.Options) ([]*engine.Engine, *cluster.Mesh) {
	mesh := cluster.NewMesh()
	var nodes []*engine.Engine
	for i := range n {
		e := OpenEngine(t, o)
		JoinMesh(t, e, replicas, mesh.Join(fmt.Sprint("node", i)))
		Core(e).ChunkRows = 2
		Core(e).Folders = AllFiles() // tests may write files anywhere
		nodes = append(nodes, e)
	}
	return nodes, mesh
}

// JoinMesh connects an engine to a mesh, as one of its nodes.
func JoinMesh(t testing.TB, e *engine.Engine, replicas int, join func(context.Context, cluster.Local) (cluster.Network, error)) {
	t.Helper()
	Core(e).Node.SetReplicas(replicas)
	if err := Core(e).Join(t.Context(), join); err != nil {
		t.Fatal(err)
	}
}

// AllFiles returns the root of the disk that has the files of tests.
func AllFiles() input.Folders {
	return input.Folders{filepath.VolumeName(os.TempDir()) + string(filepath.Separator)}
}

// WriteFile writes a file for the test and returns its path.
func WriteFile(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// WaitFor waits until ok returns true. The test fails after ten seconds.
func WaitFor(t testing.TB, ok func() bool) {
	t.Helper()
	for tick, end := time.NewTicker(time.Millisecond), time.After(10*time.Second); !ok(); {
		select {
		case <-tick.C:
		case <-end:
			t.Fatal("waited too long")
		}
	}
}

// ReadAll returns the columns and all rows of a result.
func ReadAll(t testing.TB, rows *engine.Rows, err error) ([]engine.Column, [][]engine.Value) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	var all [][]engine.Value
	for row := range rows.All() {
		all = append(all, row)
	}
	if rows.Err() != nil {
		t.Fatal(rows.Err())
	}
	return rows.Columns(), all
}

// QueryAll runs a query and returns its columns and all rows.
func QueryAll(t testing.TB, e *engine.Engine, stmt string, args ...any) ([]engine.Column, [][]engine.Value) {
	t.Helper()
	rows, err := e.Query(t.Context(), stmt, args...)
	return ReadAll(t, rows, err)
}

// OneRow runs a query and returns its result at the first row.
func OneRow(t testing.TB, e *engine.Engine, stmt string, args ...any) *engine.Rows {
	t.Helper()
	rows, err := e.Query(t.Context(), stmt, args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { rows.Close() })
	if !rows.Next() {
		t.Fatalf("%s: no row: %v", stmt, rows.Err())
	}
	return rows
}

// ServeTo serves e over a connection in memory and returns a client of it.
func ServeTo(t testing.TB, e *engine.Engine, o remote.ServeOptions) *remote.Client {
	t.Helper()
	l := bufconn.Listen(1 << 16)
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- remote.Serve(ctx, e, l, o) }()
	c, err := remote.Connect(t.Context(), "node:1",
		remote.ConnectOptions{Token: o.Token, Dial: func(ctx context.Context, _ string) (net.Conn, error) { return l.DialContext(ctx) }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Close()
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	return c
}

// RowsOf returns all rows of a statement.
func RowsOf(t testing.TB, q engine.Querier, text string, args ...any) [][]engine.Value {
	t.Helper()
	rows, err := q.Query(t.Context(), text, args...)
	_, all := ReadAll(t, rows, err)
	return all
}

// Handlers returns the functions that answer requests of other nodes, by kind. Tests wrap them and
// call Handle again.
func Handlers(e *engine.Engine) map[string]distribute.Handler { return Core(e).Node.Handlers() }

// TablesOf returns the tables of an engine.
func TablesOf(t testing.TB, e *engine.Engine) []engine.TableInfo {
	t.Helper()
	tables, err := e.Tables(context.Background())
	if err != nil {
		t.Error(err)
	}
	return tables
}

// Uncache makes an engine forget the values that it can read again.
func Uncache(e *engine.Engine) {
	for Core(e).Node.Evict() {
	}
}

// MemoryUsed returns the bytes that an engine has taken and cannot do without.
func MemoryUsed(e *engine.Engine) int64 {
	Uncache(e)
	return Core(e).Memory.Used()
}

// RunAll runs statements that must succeed.
func RunAll(t testing.TB, q engine.Querier, statements ...string) {
	t.Helper()
	for _, stmt := range statements {
		RowsOf(t, q, stmt)
	}
}

// ErrorOf returns what a statement fails with, at once or while its rows are read.
func ErrorOf(rows *engine.Rows, err error) error {
	if err != nil {
		return err
	}
	for range rows.All() {
	}
	return rows.Close()
}
