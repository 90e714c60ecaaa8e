package web_test

import (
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
