package sqltest

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestRetentionDeletesOldRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, copied := t.TempDir(), filepath.Join(t.TempDir(), "copy")
		e := OpenEngine(t, Options{Dir: dir})
		after := func(d time.Duration, want string) {
			t.Helper()
			time.Sleep(d) // of the bubble's clock
			synctest.Wait()
			if got := RowsOf(t, e, "SELECT STRING_AGG(n, '' ORDER BY n) FROM t")[0][0].Str; got != want {
				t.Fatalf("the rows are %s, not %s", got, want)
			}
		}
		reopen := func(o Options) {
			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
			e = OpenEngine(t, o)
		}
		const old = "INSERT INTO t VALUES ('0', '1999-01-01')"
		RunAll(t, e, "CREATE TABLE t (n TEXT, at TIMESTAMP) WITH (retain = '1 hour', retain_by = at)", old,
			"INSERT INTO t VALUES ('1', NOW() - INTERVAL 59 MINUTE), ('2', NOW()), ('3', NULL), ('4', '0 is no time')")
		after(0, "01234")
		after(30*time.Second, "1234")
		RunAll(t, e, "ALTER TABLE t RENAME at TO ts")
		after(time.Minute, "234")

		RunAll(t, e, old, "VACUUM", "BACKUP TO '"+copied+"'")
		reopen(Options{Dir: dir, ReadOnly: true})
		after(2*time.Minute, "0234")
		reopen(Options{Dir: copied})
		after(30*time.Second, "234")
		reopen(Options{Dir: dir})
		after(30*time.Second, "234")

		RunAll(t, e, old, "ALTER TABLE t RESET (retain)")
		after(2*time.Minute, "0234")
		RunAll(t, e, "ALTER TABLE t SET (retain_by = ts, retain = '1 day')")
		last, err := e.Query(Once(t.Context()), "SELECT * FROM generate_series(1, 1000000000)")
		if err != nil {
			t.Fatal(err)
		}
		after(2*time.Minute, "0234") // the last statement of a program is not disturbed
		last.Close()
		after(time.Minute, "234")
	})
}

func TestRetentionGoesOnUnderAnotherLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, mesh := OpenMesh(t, 3, 2, Options{})
		leader := slices.IndexFunc(nodes, func(e *Engine) bool { return Core(e).Node.LogStatus().Role == cluster.RoleLeader })
		e := nodes[(leader+1)%3]
		RunAll(t, e, "CREATE TABLE t (ts TIMESTAMP)", "ALTER TABLE t SET (retain = '1 day', retain_by = ts)")
		for want := int64(1); want <= 2; want++ {
			RunAll(t, e, "INSERT INTO t VALUES ('1999-01-01'), (NOW())")
			time.Sleep(time.Minute)
			if got := RowsOf(t, e, "SELECT COUNT(*) FROM t")[0][0].Int; got != want {
				t.Errorf("%d rows, want %d", got, want)
			}
			mesh.Kill(Core(nodes[leader]).Node.ID())
		}
	})
}

// slowPeers is the network of a node whose clock is 40 days ahead of those of the others.
type slowPeers struct{ cluster.Network }

func (slowPeers) RequireProtocol(byte) {}

func (n slowPeers) Fetch(ctx context.Context, node, kind string, request []byte, f func([]byte) error) error {
	if kind == "clock" {
		return f(cluster.Encode(time.Now().AddDate(0, 0, -40).UnixMicro()))
	}
	return n.Network.Fetch(ctx, node, kind, request, f)
}

func TestNothingExpiresByOneClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := cluster.NewMesh()
		var e *Engine
		for _, name := range []string{"a", "b", "c"} {
			e = OpenEngine(t, Options{})
			JoinMesh(t, e, 2, func(ctx context.Context, local cluster.Local) (cluster.Network, error) {
				net, err := mesh.Join(name)(ctx, local)
				return slowPeers{net}, err
			})
		}
		time.Sleep(time.Minute) // all become voters
		Expect(t, e, `
			CREATE TABLE t (n INT, ts TIMESTAMP) WITH (retain = '30 days', retain_by = ts, history = '7 days')
			INSERT INTO t VALUES (1, NOW() - INTERVAL 40 DAY), (2, NOW() - INTERVAL 80 DAY)
			CREATE TABLE gone (n INT) WITH (history = '7 days')
			DROP TABLE gone`)
		time.Sleep(2 * time.Minute)
		Expect(t, e, `
			VACUUM
			SELECT n FROM t => 1
			SELECT COUNT(*) FROM t AT (VERSION=>2) => 2
			UNDROP TABLE gone`)
	})
}

// secrets are strings that no encoding hides, each as the least or greatest of its column.
var secrets = []string{"~deleted#7Qz", "!overwritten%3Xw", "dropped&9Vk"}

// withSecrets makes a table t from which the secrets are gone.
func withSecrets(t *testing.T, e *Engine) {
	RunAll(t, e, "CREATE TABLE t (id SERIAL PRIMARY KEY, a TEXT NOT NULL DEFAULT 'x', b TEXT)",
		"INSERT INTO t (a) SELECT 'v' || i % 5 FROM generate_series(1, 100) g(i)",
		"INSERT INTO t (a, b) VALUES ('"+secrets[1]+"', NULL), ('v1', '"+secrets[2]+"'), ('v2', NULL), ('v3', NULL), ('v3', NULL), ('v3', NULL), ('v3', NULL), ('v3', NULL), ('v3', NULL), ('"+secrets[0]+"', NULL)",
		"DELETE FROM t WHERE id = 110", "UPDATE t SET a = 'v0' WHERE id = 101", "ALTER TABLE t DROP b")
}

// secretsIn returns the secrets that the files of a directory have.
func secretsIn(t *testing.T, dir string) (found []string) {
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	var all []byte
	for _, f := range files {
		if strings.HasPrefix(filepath.Base(f), ".eau2-removed-") {
			continue // Windows keeps a name for a removed file that is still mapped
		}
		b, err := os.ReadFile(f)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			t.Fatal(err)
		}
		all = append(all, b...)
	}
	for _, s := range secrets {
		if bytes.Contains(all, []byte(s)) {
			found = append(found, s)
		}
	}
	return found
}

func TestVacuumRemovesDeletedValuesFromTheDisk(t *testing.T) {
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	withSecrets(t, e)
	if found := secretsIn(t, dir); len(found) != len(secrets) {
		t.Fatalf("before VACUUM, the files have only %q", found)
	}
	if got := Cells(RowsOf(t, e, "DESCRIBE t")[1]); got[3] != Cell(ValueOf("v0")) || got[4] != Cell(ValueOf("v4")) {
		t.Errorf("DESCRIBE has %q", got)
	}
	reader := OpenEngine(t, Options{Dir: dir, ReadOnly: true})
	_, byReader := reader.Query(t.Context(), "VACUUM")
	_, untrusted := e.Query(ReadOnly(t.Context()), "VACUUM t")
	if byReader == nil || untrusted == nil {
		t.Errorf("without the right to write: %v, %v", byReader, untrusted)
	}
	before := createText(t, e, "t")
	RunAll(t, e, "VACUUM FULL T")
	if found := secretsIn(t, dir); found != nil || createText(t, e, "t") != before {
		t.Errorf("the files have %q, and the table is %s", found, createText(t, e, "t"))
	}
	RunAll(t, reader, "VACUUM")
	if _, err := e.Query(ReadOnly(t.Context()), "VACUUM (ANALYZE) t"); err != nil {
		t.Errorf("with nothing to do: %v", err)
	}
}

func TestVacuumRemovesDeletedValuesFromAllNodes(t *testing.T) {
	mesh, dirs := cluster.NewMesh(), []string{t.TempDir(), t.TempDir(), t.TempDir()}
	var e *Engine
	for _, dir := range dirs {
		e = OpenEngine(t, Options{Dir: dir})
		JoinMesh(t, e, 2, mesh.Join(filepath.Base(dir)))
	}
	withSecrets(t, e)
	for _, want := range []int{len(secrets), 0} {
		for _, dir := range dirs {
			if found := secretsIn(t, dir); len(found) != want {
				t.Errorf("%s has %q, want %d of them", dir, found, want)
			}
		}
		RunAll(t, e, "VACUUM")
	}
	if _, err := e.Query(ReadOnly(t.Context()), "VACUUM t"); err != nil {
		t.Errorf("with nothing to do: %v", err)
	}
}

func TestBackupHasTheSchemaAndNoDeletedValues(t *testing.T) {
	e := OpenEngine(t, Options{})
	withSecrets(t, e)
	RunAll(t, e, "ALTER TABLE t ADD d DATE DEFAULT '2024-01-02', ADD l INT[] DEFAULT [1]")
	const query = "SELECT *, YEAR(d), l[1] FROM t"
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		dir := filepath.Join(t.TempDir(), "copy")
		RunAll(t, q, "BACKUP TO '"+dir+"'")
		copied := OpenEngine(t, Options{Dir: dir})
		if found := secretsIn(t, dir); found != nil || createText(t, copied, "t") != createText(t, e, "t") || Text(t, copied, query, true) != Text(t, e, query, true) {
			t.Errorf("the copy has %q, and is %s", found, createText(t, copied, "t"))
		}
		if id := RowsOf(t, copied, "INSERT INTO t DEFAULT VALUES RETURNING id")[0][0].Int; id != 111 {
			t.Errorf("the next id is %d", id)
		}
	}
}
