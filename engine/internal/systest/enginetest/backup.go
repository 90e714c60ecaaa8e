package enginetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// CheckIncrementalBackups backs up a new table with a number of rows three times, and restores it.
// files returns the size of each file of the place.
func CheckIncrementalBackups(t *testing.T, q engine.Querier, place string, rows int, files func() map[string]int64) {
	t.Helper()
	run := func(script string) { Expect(t, q, strings.ReplaceAll(script, "@", "'"+place+"'")) }
	some := func(from, to int) string { // later rows bring new words, which come first in a dictionary
		return fmt.Sprintf("SELECT i, i * i %% 99991 / 100.0 AS price, CONCAT('word ', i * i %% 89 - %d) AS word, "+
			"CONCAT('note ', i * i) AS note, TIMESTAMP '2024-01-01' + INTERVAL (i) SECOND AS ts "+
			"FROM GENERATE_SERIES(%[1]d, %d) g(i)", from, to)
	}
	var before map[string]int64
	backUp := func() (added int, bytes int64) {
		run("BACKUP INTO @")
		now := files()
		for name, size := range now {
			if before[name] != size {
				added, bytes = added+1, bytes+size
			}
		}
		before = now
		return added, bytes
	}
	run("CREATE TABLE big AS " + some(1, rows))
	_, full := backUp()
	if added, _ := backUp(); added != 2 { // the index and its copy
		t.Errorf("an unchanged backup has written %d files", added)
	}
	run("INSERT INTO big " + some(rows+1, rows+rows/100))
	_, bytes := backUp()
	t.Logf("%d bytes for %d rows, and %d for 1%% more", full, rows, bytes)
	const unpacked = 5 * 4 << 10 // a column of few rows is not compressed
	if bytes > max(full*3/100, unpacked) {
		t.Error("that is more than 3%")
	}
	run("VERIFY BACKUP @\nRESTORE TABLE big AS again FROM @")
	const sums = "SELECT COUNT(*), SUM(CRC32(CONCAT(i, price, word, note, ts))) FROM "
	if err := SameRows(RowsOf(t, q, sums+"again"), RowsOf(t, q, sums+"big")); err != nil {
		t.Error(err)
	}
	if added, _ := backUp(); added != 2 || len(RowsOf(t, q, "SHOW BACKUPS IN ?", place)) != 4 {
		t.Errorf("the backup of a restored table has written %d files", added)
	}
}
