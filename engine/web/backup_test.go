package web_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestBackupsInABucket(t *testing.T) {
	s := serveBucket(t, "/s3", map[string]string{})
	e := OpenEngine(t, engine.Options{Dir: t.TempDir()})
	damaged := checkBackupsInBucket(t, e, testsize.Of(2000, 10_000, 10_000_000))
	s.mu.Lock()
	delete(s.files, backupPrefix+damaged)
	s.mu.Unlock()
	ask := asker(t, e, "s3://data/"+backupPrefix)
	ask("VERIFY BACKUP '@'", damaged+" is missing")
	ask("DROP TABLE again", "dropped")
	ask("BACKUP INTO '@'", "written")
	ask("VERIFY BACKUP '@'", "5 backups are intact")
	ask("CREATE OR REPLACE TABLE big AS SELECT 1 AS n", "1 row")
	ask("BACKUP INTO '@'", "written")
	ask("PRUNE BACKUPS IN '@' KEEP 1", "5 backups and")
	ask("VERIFY BACKUP '@'", "the backup is intact")
	s.mu.Lock()
	if len(s.files) != 3 {
		t.Errorf("%d files are left", len(s.files))
	}
	s.mu.Unlock()
	ask("BACKUP INTO '"+listen(t, http.NotFound)+"/b'", "a place is the name of a directory, or s3://")
	if got := Text(t, e, "BACKUP INTO 's3://key:hush@data/b'", false); strings.Contains(got, "hush") {
		t.Error(got)
	}
}

func TestBackupsKeepManyRequestsInFlight(t *testing.T) {
	s := serveBucket(t, "/s3", map[string]string{})
	requests := watch(t, s, s.serve)
	e := OpenEngine(t, engine.Options{Threads: 1})
	ask := asker(t, e, "s3://data/b")
	for i := range 40 { // so requests must overlap between tables
		ask(fmt.Sprintf("CREATE TABLE t%d AS SELECT %[1]d AS a, 'x%[1]d' AS b", i), "1 row")
	}
	requests.expectTogether(map[string]int{`HEAD b/columns/`: 64})
	requests.expectTogether(map[string]int{`PUT b/columns/`: 64})
	ask("BACKUP INTO '@'", "written")
	client := asker(t, ServeTo(t, OpenEngine(t, engine.Options{}), remote.ServeOptions{}), "s3://data/b")
	for i, read := range []func(){
		func() { ask("VERIFY BACKUP '@'", "intact") },
		func() { ask("RESTORE ALL FROM '@' REPLACE", "40 tables") },
		func() { client("RESTORE ALL FROM '@'", "40 tables") },
	} {
		requests.expectTogether(map[string]int{`GET b/columns/`: 64})
		read()
		requests.expectCounts(map[string]int{`GET b/columns/`: 80 * (i + 1)})
	}
	ask("FROM t39", "\n39 | 'x39'\n")
}

func TestABackupWithARefusedFileIsNotCommitted(t *testing.T) {
	s := serveBucket(t, "/s3", map[string]string{})
	requests := watch(t, s, func(w http.ResponseWriter, r *http.Request, key string) {
		if r.Method == http.MethodPut && strings.HasPrefix(key, "b/columns/") {
			w.WriteHeader(http.StatusForbidden)
		} else {
			s.serve(w, r, key)
		}
	})
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data/b")
	for _, rows := range []int{1, 3_000_000} { // the error comes after the last table, or within one
		ask(fmt.Sprintf("CREATE OR REPLACE TABLE t AS SELECT i, -i, 2 * i, 3 * i FROM RANGE(%d) r(i)", rows), "row")
		ask("BACKUP INTO '@'", "AWS_PROFILE")
	}
	requests.expectCounts(map[string]int{`PUT b/(index|copies)`: 0, `DELETE b/running`: 2})
}

func testS3Backups(t *testing.T, e *engine.Engine) { checkBackupsInBucket(t, e, 300_000) }

// backupPrefix would be a pattern in a query.
const backupPrefix = "backups/é [1]*/"

// checkBackupsInBucket returns the file that it has damaged at its end.
func checkBackupsInBucket(t *testing.T, e *engine.Engine, rows int) (damaged string) {
	const place = "s3://data/" + backupPrefix
	client := ServeTo(t, e, remote.ServeOptions{}) // the node may read no bucket
	ask := asker(t, client, place)
	ask("RESTORE ALL FROM '@'", "it has no backups")
	CheckIncrementalBackups(t, client, place, rows, func() map[string]int64 {
		objects, err := objstore.Stores["s3"].List(t.Context(), objstore.Parse("s3://data/backups/**"), false)
		if err != nil {
			t.Fatal(err)
		}
		sizes := map[string]int64{}
		for _, o := range objects {
			sizes[o.Address] = o.Size
		}
		damaged = strings.TrimPrefix(objects[0].Address, place)
		return sizes
	})
	putObjects(t, map[string]string{backupPrefix + damaged: "other bytes"})
	ask("VERIFY BACKUP '@'", damaged+" is corrupt")
	ask("RESTORE ALL FROM '@' REPLACE", damaged+" is corrupt")
	return damaged
}
