package sqltest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/plan"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// tablesToCopy makes tables of all kinds, and views.
func tablesToCopy(t *testing.T, e *Engine) {
	t.Helper()
	r := rand.New(rand.NewPCG(1, 11))
	LoadTable(t, e, "random", WriteSoR(t, RandomTable(r, testsize.Of(40, 200, 900))), nil)
	Grow(t, e, r, "grown", RandomTable(r, testsize.Of(30, 100, 300)), 9)
	for _, stmt := range []string{
		"CREATE TABLE empty (a BOOL, b INT, c FLOAT, d STRING)",
		"CREATE TABLE nothing AS SELECT CAST(NULL AS STRING) s, CAST(NULL AS INT) i FROM GENERATE_SERIES(1, 5)",
		"CREATE TABLE `one'\"``; -- Ünïcode 表` AS SELECT '' AS `a b`, 1 AS `select`, 2.5 AS `\"`, TRUE AS `ü``x`, '<x>' AS `c0`",
		"CREATE TABLE SAME AS SELECT 1 x",
		"CREATE TABLE same AS SELECT 2 x",
		"CREATE TABLE times AS SELECT '2024-05-01 12:30:00' + INTERVAL (i) SECOND t, '2024-05-01T12:30:00.123456Z' u, '2024-05-01' d, CONCAT('word ', i % 7) w FROM GENERATE_SERIES(1, " + fmt.Sprint(testsize.Of(100, 600, 3000)) + ") g(i)",
		"CREATE TABLE long AS SELECT REPEAT('x', i * 1000) s, -0.0 z, 1e308 f, -9223372036854775807 i FROM GENERATE_SERIES(0, 40) g(i)",
		"CREATE VIEW a_view AS SELECT w, COUNT(*) n FROM times GROUP BY w ORDER BY w",
		"CREATE VIEW a_first_view AS SELECT w FROM a_view WHERE n > 3",
		"CREATE TABLE bytes AS SELECT 'a\xff\x00b' s",
		"CREATE TABLE lost AS SELECT 1 x",
		"CREATE VIEW broken AS SELECT x FROM lost",
		"DROP TABLE lost",
	} {
		if _, err := e.Exec(t.Context(), stmt); err != nil {
			t.Fatalf("%s: %v", stmt, err)
		}
	}
}

func TestABackupHasAllTables(t *testing.T) {
	for on, e := range map[string]*Engine{"directory": OpenEngine(t, Options{Dir: t.TempDir()}), "nodes": OpenNodes(t, 3, 2, Options{})[1]} {
		t.Run(on, func(t *testing.T) {
			tablesToCopy(t, e)
			for name, q := range map[string]Querier{"engine": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
				dir := filepath.Join(t.TempDir(), "backup")
				r, err := Finish(q.Query(t.Context(), "BACKUP TO '"+dir+"'"))
				if err != nil || len(r.Warnings) > 0 || !strings.Contains(r.Message, "10 tables and 3 views with ") {
					t.Fatalf("%s: %+v, %v", name, r, err)
				}
				checkCopy(t, e, OpenEngine(t, Options{Dir: dir}))
			}
		})
	}
}

// checkCopy checks that two engines have the same tables.
func checkCopy(t *testing.T, e, backup *Engine) {
	t.Helper()
	was, is := TablesOf(t, e), TablesOf(t, backup)
	if len(was) != len(is) {
		t.Fatalf("%d tables instead of %d", len(is), len(was))
	}
	for i, a := range was {
		b := is[i]
		if a.Name != b.Name || a.Rows != b.Rows || a.View != b.View || fmt.Sprint(a.Columns) != fmt.Sprint(b.Columns) {
			t.Errorf("%+v was copied as %+v", a, b)
		}
		if a.View == "" {
			for col := range a.Columns {
				if x, y := timeForm(t, e, a.Name, col), timeForm(t, backup, a.Name, col); x != y {
					t.Errorf("%s: column %d has times of form %v, not %v", a.Name, col, y, x)
				}
			}
		}
		stmt := "SELECT * FROM `" + strings.ReplaceAll(a.Name, "`", "``") + "`"
		if x, y := Text(t, e, stmt, false), Text(t, backup, stmt, false); x != y {
			t.Errorf("%s has other rows: %.300s\nnot %.300s", a.Name, y, x)
		}
	}
}

func timeForm(t *testing.T, e *Engine, name string, col int) string {
	t.Helper()
	table, err := Core(e).Node.Table(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	return fmt.Sprint(plan.ScaleOf(table, col))
}

// A reader needs no lock, and a backup may replace an empty directory.
func TestABackupOfADirectoryInUse(t *testing.T) {
	dir, to := t.TempDir(), t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	QueryAll(t, e, "CREATE TABLE t AS SELECT 7 x")
	QueryAll(t, OpenEngine(t, Options{Dir: dir, ReadOnly: true}), "BACKUP TO '"+to+"'")
	checkCopy(t, e, OpenEngine(t, Options{Dir: to}))
}

func TestABackupReplacesNothing(t *testing.T) {
	e := Sample(t, 10, Options{})
	file := WriteFile(t, "file", "mine")
	link := filepath.Join(t.TempDir(), "link")
	Symlink(t, t.TempDir(), link)
	for _, dir := range []string{file, filepath.Dir(file), link} {
		_, err := e.Exec(t.Context(), "BACKUP TO '"+dir+"'")
		if err == nil || !strings.Contains(err.Error(), dir) {
			t.Errorf("%s: %v", dir, err)
		}
	}
	if b, err := os.ReadFile(file); err != nil || string(b) != "mine" {
		t.Errorf("the file has %q, %v", b, err)
	}
	if list, err := filepath.Glob(filepath.Dir(file) + "*"); err != nil || len(list) != 1 {
		t.Errorf("files: %v, %v", list, err)
	}
}

// The rows of a are being copied when the tables change. The backup has them all as they were.
func TestABackupIsOneSnapshot(t *testing.T) {
	rows := testsize.Of(100_000, 500_000, 1_000_000)
	want := []string{fmt.Sprint("a ", rows), fmt.Sprint("b ", rows), fmt.Sprint("c ", rows)}
	nodes := OpenNodes(t, 3, 1, Options{})
	for on, e := range map[string]*Engine{"directory": OpenEngine(t, Options{Dir: t.TempDir()}), "nodes": nodes[0]} {
		for by, q := range map[string]Querier{"engine": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
			Core(e).ChunkRows = rows / 50
			for _, name := range []string{"a", "b", "c"} {
				QueryAll(t, e, "CREATE OR REPLACE TABLE "+name+" AS SELECT i * 123456789123 i FROM GENERATE_SERIES(1, ?) g(i)", rows)
			}
			dropped := false
			drop := sync.OnceFunc(func() {
				dropped = true
				QueryAll(t, e, "DROP TABLE a")
				QueryAll(t, e, "DROP TABLE b")
				QueryAll(t, e, "INSERT INTO c VALUES (0)")
			})
			dir := filepath.Join(t.TempDir(), "backup")
			r, err := Finish(q.Query(WithProgress(t.Context(), func(Progress) { drop() }), "BACKUP TO '"+dir+"'"))
			if err != nil {
				t.Fatalf("%s, %s: %v", on, by, err)
			}
			if !dropped {
				t.Fatalf("%s, %s: the backup has ended before the changes", on, by)
			}
			var got []string
			for _, table := range TablesOf(t, OpenEngine(t, Options{Dir: dir})) {
				got = append(got, fmt.Sprint(table.Name, " ", table.Rows))
			}
			if !slices.Equal(got, want) || len(r.Warnings) > 0 {
				t.Errorf("%s, %s: %v, %q", on, by, got, r.Warnings)
			}
		}
	}
}

func TestABackupWithDamageFails(t *testing.T) {
	dir, to := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	damagedTables(t, dir)
	e := OpenEngine(t, Options{Dir: dir})
	if _, err := e.Exec(t.Context(), "BACKUP TO '"+to+"'"); err == nil || !strings.Contains(err.Error(), "table cut") {
		t.Errorf("error %v", err)
	}
	QueryAll(t, e, "DROP TABLE cut")
	QueryAll(t, e, "BACKUP TO '"+to+"'")
}

// Each INSERT is in the backup as a whole or not at all.
func TestABackupWhileTablesGrow(t *testing.T) {
	nodes := OpenNodes(t, 3, 2, Options{})
	QueryAll(t, nodes[0], "CREATE TABLE t (i INT, s STRING)")
	done, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		for i := 0; ; i++ {
			select {
			case <-done:
				ended <- nil
				return
			default:
			}
			for _, stmt := range []string{
				fmt.Sprintf("INSERT INTO t SELECT %d, CONCAT('text ', i) FROM GENERATE_SERIES(1, 10) g(i)", i),
				"CREATE OR REPLACE TABLE u AS SELECT i FROM GENERATE_SERIES(1, 10) g(i)",
			} {
				if _, err := nodes[i%3].Exec(context.Background(), stmt); err != nil {
					ended <- err
					return
				}
			}
		}
	}()
	client := ServeTo(t, nodes[1], remote.ServeOptions{})
	for range 5 {
		dir := filepath.Join(t.TempDir(), "backup")
		r, err := client.Exec(t.Context(), "BACKUP TO '"+dir+"'")
		if err != nil {
			t.Error(err)
			break
		}
		backup := OpenEngine(t, Options{Dir: dir})
		for _, table := range TablesOf(t, backup) {
			if got := RowsOf(t, backup, "SELECT i FROM "+table.Name+" GROUP BY i HAVING COUNT(*) <> 10"); table.Name == "t" && len(got) > 0 || table.Rows%10 != 0 {
				t.Errorf("%v: parts of an INSERT: %v; %v", table, got, r.Warnings)
			}
		}
	}
	close(done)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestACancelledBackupLeavesNothing(t *testing.T) {
	rows := testsize.Of(70_000, 200_000, 200_000)
	e := Large(t, rows, Options{})
	for name, q := range map[string]Querier{"engine": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
		parent := t.TempDir()
		ctx, cancel := context.WithCancel(t.Context())
		seen := 0
		_, err := q.Query(WithProgress(ctx, func(p Progress) {
			if p.Statement != "BACKUP" || p.TotalRows != int64(rows) {
				t.Errorf("progress %+v", p)
			}
			if files, err := os.ReadDir(parent); err == nil {
				seen = len(files)
			}
			cancel()
		}), "BACKUP TO '"+filepath.Join(parent, "backup")+"'")
		if !errors.Is(err, context.Canceled) || seen != 1 {
			t.Errorf("%s: %v, with %d directories meanwhile", name, err, seen)
		}
		if files, err := os.ReadDir(parent); err != nil || len(files) > 0 {
			t.Errorf("%s: files left: %v, %v", name, files, err)
		}
	}
	if _, err := e.Exec(t.Context(), "BACKUP TO '"+t.TempDir()+"/none/backup'"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a parent: %v", err)
	}
}
