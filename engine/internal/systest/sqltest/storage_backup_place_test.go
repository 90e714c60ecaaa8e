package sqltest

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// backupPlace is a directory for backups.
type backupPlace struct {
	t   *testing.T
	dir string
}

func newBackupPlace(t *testing.T) backupPlace {
	return backupPlace{t, filepath.Join(t.TempDir(), "place")}
}

// expect is Expect for a script in which @ is the place.
func (p backupPlace) expect(q Querier, script string) {
	p.t.Helper()
	Expect(p.t, q, strings.ReplaceAll(script, "@", "'"+p.dir+"'"))
}

func (p backupPlace) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// sizes returns those of the files, by their paths.
func (p backupPlace) sizes() map[string]int64 {
	paths, err := filepath.Glob(filepath.Join(p.dir, "*", "*"))
	p.check(err)
	sizes := map[string]int64{}
	for _, path := range paths {
		info, err := os.Stat(path)
		p.check(err)
		sizes[path] = info.Size()
	}
	return sizes
}

func TestBackupsAreIncremental(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{Dir: t.TempDir()})
	CheckIncrementalBackups(t, e, p.dir, testsize.Of(2000, 20_000, 10_000_000), p.sizes)
	before := len(p.sizes())
	p.expect(ServeTo(t, e, remote.ServeOptions{}), "DROP TABLE again\nBACKUP INTO @")
	if added := len(p.sizes()) - before; added != 2 { // the index and its copy
		t.Errorf("a client has written %d files", added)
	}
}

func TestVerifyNamesEachDamagedFile(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, `
		CREATE TABLE t AS SELECT 1 AS n, 'a' AS s
		BACKUP INTO @
		UPDATE t SET n = 2
		BACKUP INTO @`)
	for path := range p.sizes() {
		whole, err := os.ReadFile(path)
		p.check(err)
		name, flipped := filepath.Base(path), slices.Clone(whole)
		flipped[len(whole)/2] ^= 1
		for _, content := range [][]byte{flipped, whole[:len(whole)-1], append(whole, 0), nil} {
			p.check(os.WriteFile(path, content, 0o600))
			p.expect(e, "VERIFY BACKUP @ => error: "+name+" is corrupt")
		}
		switch filepath.Base(filepath.Dir(path)) {
		case "index":
			p.expect(e, "SHOW BACKUPS IN @ => warning: "+name+"\nVERIFY BACKUP @ => error: the latest intact backup")
		case "columns":
			p.check(os.Remove(path))
			p.expect(e, "VERIFY BACKUP @ => error: "+name+" is missing")
		}
		p.check(os.WriteFile(path, whole, 0o600))
	}
	p.expect(e, "VERIFY BACKUP @")
}

func TestTheNextBackupWritesLostFilesAgain(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, "CREATE TABLE t AS SELECT 1 AS a, 2 AS b, 3 AS c\nBACKUP INTO @")
	files, _ := filepath.Glob(filepath.Join(p.dir, "columns", "*"))
	outside := filepath.Join(t.TempDir(), "outside")
	p.check(os.Rename(files[0], outside))
	Symlink(t, outside, files[0])
	p.expect(e, "RESTORE TABLE t AS u FROM @ => error: is missing")
	p.check(errors.Join(os.Remove(files[1]), os.WriteFile(files[2], make([]byte, p.sizes()[files[2]]), 0o600)))
	p.expect(e, "BACKUP INTO @\nVERIFY BACKUP @")
}

func TestAPlaceHasNoDeletedValues(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, `
		CREATE TABLE t (s STRING, l STRING[], d DATE)
		INSERT INTO t VALUES ('kept', ['kept'], '2024-01-01'), ('hush', ['hush'], 'hush')
		ALTER TABLE t ADD f STRING DEFAULT 'hush'
		ALTER TABLE t ALTER f DROP DEFAULT
		DELETE FROM t WHERE s = 'hush'
		INSERT INTO t (s) VALUES ('later')
		ALTER TABLE t DROP f
		BACKUP INTO @`)
	var all []byte
	for path := range p.sizes() {
		content, err := os.ReadFile(path)
		p.check(err)
		all = append(all, content...)
	}
	if bytes.Contains(all, []byte("hush")) || !bytes.Contains(all, []byte("kept")) {
		t.Errorf("the files have %q", all)
	}
}

func TestAtChoosesABackup(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, "CREATE TABLE t AS SELECT 1 AS n\nBACKUP INTO @\nINSERT INTO t VALUES (2)\nBACKUP INTO @")
	first := RowsOf(t, e, "SHOW BACKUPS IN ?", p.dir)[0]
	utc, err := time.Parse(time.DateTime+"-07", first[1].Str)
	p.check(err)
	inTokyo := utc.Add(9 * time.Hour).Format(time.DateTime + ".000000")
	for _, q := range []Querier{ServeTo(t, e, remote.ServeOptions{}), e} {
		p.expect(q, "SET dialect = postgres\nSET TimeZone = 'Asia/Tokyo'")
		for _, c := range [][3]string{
			{"VERSION", first[0].Str, "1"}, {"TIMESTAMP", "2999-01-01", "1; 2"},
			{"TIMESTAMP", first[1].Str, "1"}, {"TIMESTAMP", inTokyo, "1"},
		} {
			RowsOf(t, q, "VERIFY BACKUP $1 AT ("+c[0]+" => $2)", p.dir, c[1])
			RowsOf(t, q, "RESTORE TABLE t FROM $1 AT ("+c[0]+" => $2) REPLACE", p.dir, c[1])
			p.expect(q, "FROM t => "+c[2])
		}
		p.expect(q, `
			RESTORE ALL FROM @ AT (TIMESTAMP=>'2001-01-01') => error: its first backup is later
			RESTORE ALL FROM @ AT (VERSION=>'../x') => error: it has no backup ../x
			RESTORE ALL FROM @ AT (VERSION=>1) => error: its name in quotes
			RESTORE ALL FROM @ AT (TIMESTAMP=>NOW()) => error: a literal
			RESTORE ALL FROM @ AT () => error: AT needs
			BACKUP INTO '' => error: a place is`)
	}
}

func TestBackupsAtOnceAndCancelledOnes(t *testing.T) {
	p, e := newBackupPlace(t), Sample(t, 20, Options{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := e.Exec(WithProgress(ctx, func(Progress) { cancel() }), "BACKUP INTO ?", p.dir)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled backup: %v", err)
	}
	p.expect(e, "VERIFY BACKUP @ => error: it has no backups")
	var all sync.WaitGroup
	for range 3 {
		all.Go(func() { p.expect(e, "BACKUP INTO @") })
	}
	all.Wait()
	if got := Text(t, e, "VERIFY BACKUP ?", false, p.dir); !strings.Contains(got, "3 backups are intact") {
		t.Error(got)
	}
}

func TestUntrustedStatementsUseNoPlace(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, "BACKUP INTO @")
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		for _, text := range []string{
			"BACKUP INTO ?", "SHOW BACKUPS IN ?", "VERIFY BACKUP ?", "RESTORE ALL FROM ?",
			"SHOW BACKUP ?", "PRUNE BACKUPS IN ? KEEP 1",
		} {
			_, err := Finish(q.Query(ReadOnly(t.Context()), text, p.dir))
			if err == nil || !strings.Contains(err.Error(), "not allowed") {
				t.Errorf("%s: %v", text, err)
			}
		}
	}
}
