package memory

import (
	"fmt"
	"runtime"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// packedRows has a column of each packed form, and one that is used in place, for a range of ids.
const packedRows = `SELECT i AS id, i // 5 AS run, NULLIF(h %% 10, 3) AS digit, h * 4099 AS wide,
	CASE h %% 200 WHEN 0 THEN 1 / 3 WHEN 1 THEN NULL ELSE h %% 9000 / 100 END AS price, SQRT(h) AS noise,
	NULLIF('kind ' || (h + %[1]d) %% 7 * (1 + SIGN(%[1]d)), 'kind 4') AS kind, IF(h %% 31 > 0, 'the text of row ' || i, NULL) AS text,
	'2024-03-1' || h %% 9 || IF(h %% 2 = 0, 'T', ' ') || '10:00:00' AS time
	FROM (SELECT i, i * i %% 1000003 * 48271 %% 2147483647 AS h FROM RANGE(%[1]d, %[2]d) r(i))`

const packedCondition = `{TRUE|digit = #|digit <> #|digit IS NULL|price < #|price > 1#|run BETWEEN #00 AND 1#000|id % 1# = 0|` +
	`kind = 'kind #'|kind <> 'kind #'|text LIKE '%#1'|text IN ('the text of row 1#12#', 'the text of row #1#')|` +
	`time > '2024-03-15'|noise < 1#00|id > run * digit}`

var packedQueries = []string{
	"SELECT kind, COUNT(*), SUM(id), SUM(price), MAX(text), MIN(wide), MAX(time), COUNT(digit) FROM t WHERE %s GROUP BY 1 ORDER BY 1",
	"SELECT * FROM t WHERE %s AND wide %% 50 = 0 ORDER BY id",
	"SELECT * FROM t WHERE %s ORDER BY price DESC, id LIMIT 1#",
	"SELECT b.kind, COUNT(*), SUM(a.wide - b.wide), SUM(b.price), MAX(b.text), MIN(b.time) FROM t a JOIN (FROM t WHERE %s) b ON a.run = b.id GROUP BY 1 ORDER BY 1",
}

func TestPackedScansGiveWhatATableInMemoryGives(t *testing.T) {
	r, rows := NewRand(1), testsize.Of(30_000, 60_000, 300_000)
	memory := OpenEngine(t, Options{Threads: 1})
	dirs := []*Engine{OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2}), OpenEngine(t, Options{Dir: t.TempDir(), Threads: 3, Memory: 48 << 20})}
	for _, change := range []string{
		"CREATE TABLE t AS " + fmt.Sprintf(packedRows, 0, rows),
		"INSERT INTO t " + fmt.Sprintf(packedRows, rows, rows*3/2),
		"ALTER TABLE t ADD COLUMN added TEXT DEFAULT 'new'",
		"UPDATE t SET kind = 'kind 5' WHERE digit < 6 AND id < 25000",
		"DELETE FROM t WHERE price < 1 AND id > 20000",
	} {
		CreateOn(t, change, rows/3+100, append(dirs, memory)...)
		for i := range testsize.Of(4, 16, 60) {
			query := Choose(r, fmt.Sprintf(packedQueries[i%len(packedQueries)], packedCondition+" AND "+packedCondition+" AND "+packedCondition))
			want := RowsOf(t, memory, query)
			for _, e := range dirs {
				if r.IntN(2) == 0 { // else some columns are cached
					Uncache(e)
				}
				if err := SameRows(RowsOf(t, e, query), want); err != nil {
					t.Fatalf("after %.20s, %s: %v", change, query, err)
				}
			}
		}
	}
}

func TestAFirstScanAllocatesNoMemoryForItsRows(t *testing.T) {
	if testsize.Of(true, false, false) {
		t.Skip("the race detector drops pooled buffers")
	}
	const chunk = 1 << 17
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 1})
	allocated := func(chunks int) int64 {
		RowsOf(t, e, fmt.Sprintf("CREATE OR REPLACE TABLE t AS SELECT i, i * 7 %% 1000 / 10 AS x, i %% 10 AS k FROM RANGE(%d) r(i)", chunks*chunk))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		RowsOf(t, e, "SELECT k, SUM(i), SUM(x) FROM t WHERE x > 3 GROUP BY k")
		runtime.ReadMemStats(&after)
		return int64(after.TotalAlloc - before.TotalAlloc)
	}
	if few, many := allocated(4), allocated(20); many-few > 16*chunk/4 {
		t.Errorf("%d bytes for 4 chunks, and %d for 20", few, many)
	}
}

func TestASelectiveScanAllocatesOnlyForItsMatches(t *testing.T) {
	if testsize.Of(true, false, false) {
		t.Skip("the race detector drops pooled buffers")
	}
	const chunk = 1 << 17
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 1})
	RowsOf(t, e, fmt.Sprintf("CREATE TABLE t AS SELECT i * 7 %% 100 AS k FROM RANGE(%d) r(i)", 4*chunk))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	RowsOf(t, e, "SELECT COUNT(*) FROM t WHERE k = 3")
	runtime.ReadMemStats(&after)
	if bytes := after.TotalAlloc - before.TotalAlloc; bytes > 4*chunk {
		t.Errorf("%d bytes, more than a list of all rows of a chunk", bytes)
	}
}
