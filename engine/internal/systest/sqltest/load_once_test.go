package sqltest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// inbox is a folder in which files arrive.
type inbox struct {
	t   *testing.T
	dir string
}

func newInbox(t *testing.T) inbox { return inbox{t, t.TempDir()} }

func (in inbox) put(name, text string) {
	path := filepath.Join(in.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		in.t.Error(err)
	}
}

// load returns the statement that loads the new SoR files into t.
func (in inbox) load() string {
	return "LOAD '" + in.dir + "/*.sor' INTO t WITH (append, once, by_name)"
}

// expect is Expect for a script in which @ is the folder, and LOAD NEW the statement of load.
func (in inbox) expect(q Querier, script string) {
	in.t.Helper()
	Expect(in.t, q, strings.NewReplacer("LOAD NEW", in.load(), "@", in.dir).Replace(script))
}

// whileReading returns a context whose LOAD calls f at its nth report of progress.
func whileReading(ctx context.Context, n int64, f func()) context.Context {
	var reports atomic.Int64
	return exec.WithProgress(ctx, 0, func(exec.Progress) {
		if reports.Add(1) == n {
			f()
		}
	})
}

func withInboxes(t *testing.T, test func(Querier, inbox)) {
	t.Run("directory", func(t *testing.T) { test(OpenEngine(t, Options{Dir: t.TempDir()}), newInbox(t)) })
	t.Run("3 nodes", func(t *testing.T) { test(OpenNodes(t, 3, 2, Options{})[1], newInbox(t)) })
	t.Run("client", func(t *testing.T) { test(ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{}), newInbox(t)) })
}

func TestLoadOnceReportsBadAndChangedFiles(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		in.expect(q, `LOAD NEW => error: unknown table t
			CREATE TABLE t (n INT)
			LOAD NEW
			LOAD '@/none.sor' INTO t WITH (append, once) => error: no such file
			LOAD '-' INTO t WITH (append, once) => error: plain files
			LOAD '@/*.sor' INTO t WITH (once) => error: need the option append
			FROM loaded_files('u') => error: unknown table u`)
		in.put("a.sor", "<1>\n")
		in.put("b.sor", "<2\n")
		in.put("c.sor", "<4>\n")
		in.put("d.sor", "")
		in.expect(q, `LOAD NEW => error: 2 rows loaded from 2 files, and 1 file failed
			LOAD '@/*.sor' INTO t WITH (append, once) => error: b.sor
			SELECT SUM(n) FROM t => 5`)
		in.put("a.sor", "<1>\n<100>\n")
		in.put("b.sor", "<2>\n")
		in.put("d.sor", "<8>\n")
		in.expect(q, `LOAD NEW => warning: a.sor has changed
			SELECT SUM(n) FROM t => 15
			SELECT COUNT(modified), SUM(size), SUM(f.rows), COUNT(loaded_at) FROM loaded_files('t') f => 4 16 4 4
			ALTER TABLE t FORGET FILES LIKE '%a.sor'
			LOAD NEW
			SELECT SUM(n) FROM t => 116`)
	})
}

func TestLoadOnceKeepsItsRecordWithTheTable(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		in.put("a.sor", "<1>\n<2>\n")
		in.expect(q, `CREATE TABLE old (n INT)
			COPY old FROM '@/a.sor' (once)
			ALTER TABLE old RENAME TO t
			DELETE FROM t WHERE n = 1
			VACUUM t
			ALTER TABLE t ALTER n TYPE TEXT
			LOAD NEW
			FROM t => 2
			SHOW CREATE ALL OBJECTS => warning: lacks the record
			BACKUP TO '@/full'
			BACKUP INTO '@/incremental'`)
		in.put("b.sor", "<3>\n")
		for _, place := range []string{"full", "incremental"} {
			in.expect(q, `DROP TABLE t
				RESTORE TABLE t FROM '@/`+place+`'
				LOAD NEW
				FROM t ORDER BY n => 2; 3`)
		}
		in.expect(q, `TRUNCATE t
			LOAD NEW
			SELECT COUNT(*) FROM t => 0
			CREATE OR REPLACE TABLE t (n INT) WITH (history = '1 day') => warning: loses its record
			COPY t FROM '@/a.sor' (once)
			LOAD NEW
			RESTORE TABLE t AT (VERSION=>2)
			DROP TABLE t
			UNDROP TABLE t
			SELECT COUNT(*) FROM loaded_files('t') => 1
			LOAD NEW
			FROM t ORDER BY n => 1; 2; 3`)
	})
}

func TestLoadByName(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		in.put("1.csv", "S,n\na,1\n")
		in.put("2.csv", "n\n2\n")
		in.put("3.json", `{"N": 3, "s": "c"}`)
		in.put("s=e/5.csv", "n\n5\n")
		in.put("other/6.sor", "<f><6>\n")
		in.put("other/7.csv", "n\n7\n")
		in.put("other/8.csv", "n,extra\n8,1\n")
		in.expect(q, `CREATE TABLE t (n INT, s TEXT DEFAULT 'b')
			COPY (SELECT 'd' AS s, 4 AS n) TO '@/4.parquet'
			LOAD '@' INTO t WITH (append, by_name)
			LOAD '@/other/6.sor' INTO t (s, n) WITH (append, by_name)
			LOAD '@/other/*.csv' INTO t WITH (append, by_name) => error: 8.csv: t has no column extra
			FROM t ORDER BY n => 1 a; 2 b; 3 c; 4 d; 5 e; 6 f
			SELECT COUNT(*) FROM loaded_files('t') => 0`)
	})
}

func TestLoadOnceKnowsAFileByAnyPath(t *testing.T) {
	in, e := newInbox(t), OpenEngine(t, Options{})
	in.put("a.sor", "<1>\n")
	Symlink(t, "a.sor", filepath.Join(in.dir, "link.sor"))
	in.expect(ServeTo(t, e, remote.ServeOptions{Files: []string{in.dir}}), `CREATE TABLE t (n INT)
		LOAD '*.csv' INTO t WITH (append, once, from_node)
		LOAD '*.sor' INTO t WITH (append, once, from_node)
		FROM t => 1
		LOAD NEW`)
	t.Chdir(in.dir)
	in.expect(e, `LOAD './a.sor' INTO t WITH (append, once)
		FROM t => 1`)
}

func TestLoadOnceLetsOthersWriteWhileItReads(t *testing.T) {
	in, nodes := newInbox(t), OpenNodes(t, 3, 2, Options{})
	in.put("a.sor", "<1>\n")
	in.put("b.sor", "<2>\n")
	RunAll(t, nodes[0], "CREATE TABLE t (n INT)")
	ctx := whileReading(t.Context(), 1, func() {
		in.expect(nodes[0], "INSERT INTO t VALUES (4)")
		in.expect(nodes[1], "COPY t FROM '@/a.sor' (once)")
		in.put("b.sor", "<2>\n<8>\n")
	})
	if err := ErrorOf(nodes[0].Query(ctx, in.load())); !strings.Contains(fmt.Sprint(err), "b.sor: the file has changed") {
		t.Errorf("got %v", err)
	}
	in.expect(nodes[0], `FROM t ORDER BY n => 1; 4
		LOAD NEW
		FROM t ORDER BY n => 1; 2; 4; 8`)
}

func TestLoadOnceCommitsInBatchesUpToItsLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("it fills a record")
	}
	in, e := newInbox(t), OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t (n INT) WITH (history = '1 day')")
	const files = 1500
	tx := Core(e).Node.Begin()
	err := tx.ChangeLoadedFiles(t.Context(), "t", func(record *loaded.Files) error {
		for i := range loaded.MaxFiles - files {
			record.Set(fmt.Sprint("/old/", i), loaded.File{})
		}
		return nil
	})
	if err = errors.Join(err, tx.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	for i := range files + 1 {
		in.put(fmt.Sprint(i, ".sor"), "<1>\n")
	}
	in.expect(e, `LOAD NEW => error: FORGET FILES
		SELECT COUNT(*) FROM (SHOW HISTORY t) => 4
		ALTER TABLE t FORGET FILES LIKE '/old/1_'
		LOAD NEW
		SELECT SUM(n) FROM t => 1501`)
}

func TestLoadOnceOfAHundredFilesThroughKillsAndRaces(t *testing.T) {
	nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 2})
	in, r := newInbox(t), NewRand(5)
	RunAll(t, nodes[0], "CREATE TABLE t (n INT)")
	for round := range 10 {
		for i := 10 * round; i < 10*round+10; i++ {
			in.put(fmt.Sprint(i, ".sor"), fmt.Sprintf("<%d>\n<%d>\n", 2*i, 2*i+1))
		}
		losesNode := round == 6
		for i, e := range nodes { // the first node is lost; only a long run waits for an election
			if losesNode && (Core(e).Node.LogStatus().Role == cluster.RoleLeader) != testing.Short() {
				nodes[0], nodes[i] = e, nodes[0]
				break
			}
		}
		loseNode := sync.OnceFunc(func() { mesh.Kill(Core(nodes[0]).Node.ID()) })
		var loaders sync.WaitGroup
		for i := range 2 * len(nodes) {
			ctx, kill := context.WithCancel(t.Context())
			switch {
			case losesNode:
				ctx = whileReading(ctx, 5, loseNode)
				time.AfterFunc(100*time.Millisecond, kill) // the lost node finds no majority
			case round == 0 || r.IntN(3) == 0: // the loader survives
			default: // the delay lets some kills hit the commit
				delay := time.Duration(r.IntN(3000)) * time.Microsecond
				ctx = whileReading(ctx, 1+r.Int64N(20), func() { time.AfterFunc(delay, kill) })
			}
			loaders.Go(func() {
				defer kill()
				if err := ErrorOf(nodes[i/2].Query(ctx, in.load())); err != nil && round == 0 {
					t.Error(err)
				}
			})
		}
		loaders.Wait()
		if losesNode {
			loseNode()
			nodes = nodes[1:]
		}
		Expect(t, nodes[0], `SELECT COUNT(*) - COUNT(DISTINCT n) FROM t => 0
			SELECT (SELECT COUNT(*) FROM t) - 2 * (SELECT COUNT(*) FROM loaded_files('t')) => 0`)
	}
	for _, e := range nodes {
		WaitFor(t, func() bool { return ErrorOf(e.Query(t.Context(), in.load())) == nil })
		Expect(t, e, `SELECT COUNT(*), COUNT(DISTINCT n) FROM t => 200 200
			SELECT COUNT(*) FROM loaded_files('t') => 100`)
	}
}

func TestLoadedFilesNeedPrivileges(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `CREATE TABLE t (n INT)
		CREATE TABLE shown (n INT)
		CREATE ROLE ann
		GRANT SELECT, INSERT ON shown TO ann
		SET ROLE ann
		FROM loaded_files('t') => error: permission denied
		SELECT COUNT(*) FROM loaded_files('shown') => 0
		ALTER TABLE shown FORGET FILES => error: must be owner`)
}

func TestLoadByNameGivesSoRTheTypesAndDefaultsOfTheTable(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		in.put("a.sor", "<1><0><007>\n")
		in.put("b.sor", "<2><2.5><x>\n")
		in.put("c.sor", "<3>\n")
		in.put("d.sor", strings.Repeat("<0>\n", 1000)+"<4><1><1.50>\n")
		in.expect(q, `CREATE TABLE t (n INT, x DECIMAL(5, 2), s VARCHAR(5) DEFAULT 'none')
			LOAD NEW
			SELECT n, s FROM t WHERE n > 0 ORDER BY n => 1 007; 2 x; 3 none; 4 1.50
			SELECT n FROM t WHERE x = 2.5 => 2`)
	})
}

func TestLoadByNameStoresTheNamesOfFiles(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		in.put("1.sor", "<1>\n")
		in.put("2.csv", "N\n2\n")
		in.expect(q, `CREATE TABLE t (filename TEXT NOT NULL, n INT, m INT)
			COPY (SELECT 3 AS n) TO '@/3.parquet'
			LOAD '@' INTO t WITH (append, by_name, filename = 'm') => error: must be TEXT
			LOAD '@' INTO t WITH (append, by_name, filename = 'other') => error: no column other
			LOAD '@' INTO t WITH (append, once, by_name, filename)
			SELECT n, filename FROM t ORDER BY n => 1 @/1.sor; 2 @/2.csv; 3 @/3.parquet`)
	})
}

func TestLoadOnceKnowsTheFilesOfAMovedFolder(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		put := func(name, text string) {
			in.put(name, text)
			if err := os.Chtimes(filepath.Join(in.dir, name), time.Time{}, time.Unix(1e9, 0)); err != nil {
				in.t.Fatal(err)
			}
		}
		put("old/a.sor", "<1>\n")
		in.expect(q, `CREATE TABLE t (n INT)
			LOAD '@/old' INTO t WITH (append, once)`)
		if err := os.Rename(filepath.Join(in.dir, "old"), filepath.Join(in.dir, "new")); err != nil {
			in.t.Fatal(err)
		}
		put("other/a.sor", "<2>\n")
		put("other/b.sor", "<1>\n")
		put("k=1/a.sor", "<1>\n")
		in.expect(q, `LOAD '@/new' INTO t WITH (append, once) => warning: new/a.sor was loaded as
			SELECT COUNT(*), SUM(f.rows) FROM loaded_files('t') f => 2 1
			LOAD '@/other' INTO t WITH (append, once)
			LOAD '@/k=1/a.sor' INTO t WITH (append, once)`)
		put("other2/a.sor", "<2>\n")
		in.expect(q, `LOAD '@/*/a.sor' INTO t WITH (append, once)
			FROM t ORDER BY n => 1; 1; 1; 2; 2`)
	})
}

func TestLoadOnceOfAHalfWrittenFile(t *testing.T) {
	withInboxes(t, func(q Querier, in inbox) {
		const load = "LOAD '@' INTO t WITH (append, once, by_name, filename, on_error = fail)"
		in.put("a.sor", "<1>\n<2")
		in.expect(q, "CREATE TABLE t (n INT, filename TEXT)\n"+load+" => error: a.sor")
		in.put("a.sor", "<1>\n<2>\n") // nothing shows that more is to come
		in.expect(q, load)
		in.put("a.sor", "<1>\n<2>\n<3>\n")
		in.expect(q, load+` => warning: a.sor has changed
			DELETE FROM t WHERE filename LIKE '%a.sor'
			ALTER TABLE t FORGET FILES LIKE '%a.sor'`)
		in.expect(q, load+"\nSELECT n FROM t ORDER BY n => 1; 2; 3")
	})
}

func TestLoadOnceKeepsItsRecordThroughCompaction(t *testing.T) {
	const history, files = "WITH (history = '1 day')", 40
	for _, options := range []string{history, "CLUSTER BY (n)", "CLUSTER BY (n) " + history} {
		in, e := newInbox(t), OpenEngine(t, Options{})
		RunAll(t, e, "CREATE TABLE t (n INT) "+options)
		for i := range files {
			in.put(fmt.Sprint(i, ".sor"), fmt.Sprintf("<%d>\n", files-i))
			RunAll(t, e, in.load())
		}
		WaitFor(t, func() bool {
			table, err := Core(e).Node.Table(t.Context(), "t")
			if err != nil {
				t.Fatal(err)
			}
			defer table.Release()
			return table.Chunks() < files
		})
		if strings.Contains(options, history) {
			in.expect(e, `RESTORE TABLE t AT (VERSION=>6)
				SELECT COUNT(*) FROM t => 5
				SELECT COUNT(*) FROM loaded_files('t') => 5`)
		}
		in.expect(e, `VACUUM t
			LOAD NEW
			SELECT COUNT(*), COUNT(DISTINCT n) FROM t => 40 40`)
	}
}

func TestLoadOnceKeepsItsRecordUnderAnOpenInsert(t *testing.T) {
	for _, options := range []string{"", "WITH (history = '1 day')"} {
		in, e := newInbox(t), OpenEngine(t, Options{})
		c := NewConn(e)
		in.put("a.sor", "<1>\n")
		RunAll(t, c, "CREATE TABLE t (n INT) "+options, "BEGIN", "INSERT INTO t VALUES (4)", "SAVEPOINT s")
		RunAll(t, e, in.load())
		in.put("b.sor", "<2>\n")
		RunAll(t, c, "COPY t FROM '"+in.dir+"/b.sor' (once)", "ROLLBACK TO s", "COMMIT")
		in.expect(e, `SELECT COUNT(*) FROM loaded_files('t') => 1
			LOAD NEW
			FROM t ORDER BY n => 1; 2; 4`)
	}
}

// BenchmarkLoadOfSmallFiles loads a thousand files of ten rows into a directory.
func BenchmarkLoadOfSmallFiles(b *testing.B) {
	dir := b.TempDir()
	for i := range 1000 {
		var text strings.Builder
		for row := range 10 {
			fmt.Fprintf(&text, "<%d><\"2024-01-05 10:00:%02d\"><tenant_%d><%d.5>\n", 10*i+row, row, i%7, row)
		}
		if err := os.WriteFile(fmt.Sprintf("%s/%04d.sor", dir, i), []byte(text.String()), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	for name, statement := range map[string]string{"once": "LOAD @ INTO t WITH (append, once)", "copy": "COPY t FROM @"} {
		b.Run(name, func(b *testing.B) {
			e := OpenEngine(b, Options{Dir: b.TempDir()})
			b.ReportAllocs()
			for b.Loop() {
				RunAll(b, e, "CREATE OR REPLACE TABLE t (id BIGINT, ts TIMESTAMP, tenant TEXT, amount DOUBLE)",
					strings.Replace(statement, "@", "'"+dir+"/*.sor'", 1))
			}
		})
	}
}
