package sqltest

import (
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// uuidRows are enough for a chunk to store the bytes of u.
const uuidRows = "(SELECT id, IF(id % 9 = 5, NULL, MD5(id::TEXT)::UUID) AS u FROM RANGE(17000) r(id))"

// otherTexts have strings that look like the bytes of the UUID $first, and like its text.
const otherTexts = `SELECT UNNEST([$first, UPPER($first), UNHEX(MD5('1'))::TEXT, '', '16 bytes of text', 'a']) AS u`

var uuidQueries = []string{
	"SELECT * FROM $t WHERE u = $first",
	"SELECT * FROM $t WHERE id % 1000 = 5 OR u IN ($second, $first, $zero)",
	"SELECT SUM(id) FROM $t WHERE u NOT IN ($first, $second, $zero)",
	"SELECT SUM(id) FROM $t WHERE id % 3 = 1 AND u <> $first",
	"SELECT SUM(id) FROM $t WHERE u > $first AND NOT u > $second",
	"SELECT SUM(id) FROM $t WHERE u < $first OR u >= $second",
	"SELECT SUM(id) FROM $t WHERE u IS NULL OR u::TEXT LIKE 'ab%'",
	"SELECT * FROM $t ORDER BY u NULLS LAST LIMIT 3",
	"SELECT * FROM $t WHERE id % 2 = 0 ORDER BY u DESC NULLS LAST LIMIT 3",
	"SELECT * FROM $t ORDER BY id DESC LIMIT 9 OFFSET 9000",
	"SELECT MIN(u), MAX(u), COUNT(u), COUNT(DISTINCT u), ARG_MAX(u, id) FROM $t GROUP BY id % 2",
	"SELECT MAX(b.u), SUM(b.id) FROM $t a JOIN $t b USING (u) JOIN texts c ON c.u = a.u::TEXT AND c.id = b.id",
	"SELECT u, [u], {'f': u} FROM RANGE(20) r(i) LEFT JOIN $t ON id = 1000 * i",
	"SELECT id, u, LAG(u) OVER (ORDER BY id) FROM $t QUALIFY RANK() OVER (ORDER BY u) % 4000 = 7",
	"SELECT MIN(u), MAX(u), COUNT(DISTINCT u), APPROX_COUNT_DISTINCT(u), MAX(u, 2) FROM $t WHERE id % 7 > 0",
	"SELECT u, COUNT(*) FROM (SELECT u::TEXT AS u FROM $t UNION ALL " + otherTexts + ") GROUP BY u",
	"SELECT u, COUNT(*) FROM (" + otherTexts + " UNION ALL SELECT u::TEXT FROM $t) GROUP BY u",
	"SELECT a.* FROM $t a JOIN (" + otherTexts + ") o ON a.u::TEXT = o.u",
	"SELECT a.u, b.u FROM texts a FULL JOIN (FROM $t WHERE id % 50 < 2) b ON a.u = b.u::TEXT",
	"SELECT SUM(a.id) FROM $t a JOIN $t b ON a.id = b.id - b.id % 3 WHERE a.u < b.u OR a.id < 99 AND NOT a.u <> b.u",
	"SELECT SUM(a.id) FROM $t a JOIN $t b USING (u) WHERE b.id % 40 = 5",
	"SELECT u, SUM(id) FROM $t GROUP BY u ORDER BY u NULLS FIRST LIMIT 5",
	"SELECT u, n, t.id FROM (SELECT u, COUNT(DISTINCT id % 3) AS n FROM $t GROUP BY u) FULL JOIN $t t USING (u)",
	`WITH RECURSIVE r AS (SELECT * FROM $t WHERE id < 6 UNION ALL SELECT id + 9, u FROM r WHERE id < 9) FROM r`,
}

func withUUIDs(query, table string) string {
	return strings.NewReplacer("$t", table, "$zero", "'00000000-0000-0000-0000-000000000000'",
		"$first", "'c4ca4238-a0b9-2382-0dcc-509a6f75849b'", "$second", "'c81e728d-9d4c-2f63-6f06-7f89cc14862c'",
	).Replace(query)
}

func sameAsTexts(t *testing.T, e *Engine, table string, share int) {
	t.Helper()
	for i, query := range uuidQueries {
		if !InShare(i+share, 8, 3) {
			continue
		}
		got, want := Text(t, e, withUUIDs(query, table), true), Text(t, e, withUUIDs(query, "texts"), true)
		if got != want || strings.HasPrefix(want, "error") {
			t.Errorf("%s:\n%s\nwant\n%s", withUUIDs(query, table), Head(got), Head(want))
		}
	}
}

func TestUUIDsAsBytesAnswerAsTheirTexts(t *testing.T) {
	nodes := OpenNodes(t, 3, 2, Options{Threads: 2})
	for _, e := range nodes {
		Core(e).ChunkRows = 0
	}
	for i, e := range []*Engine{OpenEngine(t, Options{}), OpenEngine(t, Options{Dir: t.TempDir()}), nodes[0]} {
		file := "'" + filepath.Join(t.TempDir(), "t.parquet") + "'"
		QueryAll(t, e, "CREATE TABLE texts AS SELECT id, u || '' AS u FROM "+uuidRows)
		QueryAll(t, e, "CREATE TABLE made AS FROM "+uuidRows)
		QueryAll(t, e, "COPY made TO "+file+" WITH (typed)")
		QueryAll(t, e, "LOAD "+file+" INTO loaded")
		QueryAll(t, e, "CREATE TABLE ids AS FROM loaded")
		for _, table := range TablesOf(t, e) {
			if i == 0 && (table.Bytes < 20*table.Rows) == (table.Name == "texts") {
				t.Errorf("%s has %d bytes", table.Name, table.Bytes)
			}
		}
		sameAsTexts(t, e, file, i)
		sameAsTexts(t, e, "ids", i+1)
		for _, change := range []string{
			"DELETE FROM $t WHERE u < '20000000-0000-0000-0000-000000000000'",
			"UPDATE $t SET id = -id WHERE u = $second",
			"INSERT INTO $t VALUES (-5, $zero), (-6, NULL)",
		} {
			QueryAll(t, e, withUUIDs(change, "ids"))
			QueryAll(t, e, withUUIDs(change, "texts"))
		}
		sameAsTexts(t, e, "ids", i+2)
	}
}

func TestAJoinNarrowsAScanToItsUUIDs(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE TABLE ids AS FROM "+uuidRows)
	const query = "SELECT COUNT(*) FROM ids a JOIN ids b USING (u) WHERE b.id < 900"
	if plan := Text(t, e, "EXPLAIN ANALYZE "+query, false); !strings.Contains(plan, "narrowed by u to 800 values") {
		t.Error(plan)
	}
	Expect(t, e, query+" => 800")
}

// The groups of UUIDs go to disk. Other strings fill the memory, so that their rows are diverted.
func TestGroupsOfUUIDsAndOtherStringsSpill(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: 12 << 20})
	spills := CountSpills(t, e)
	QueryAll(t, e, "CREATE TABLE ids AS SELECT id, MD5(id::TEXT)::UUID AS u FROM RANGE(200000) r(id)")
	const rows = "SELECT u::TEXT AS u FROM ids UNION ALL SELECT IF(id % 2 = 0, u::TEXT, u || '!') FROM ids"
	Expect(t, e, "SELECT COUNT(*), SUM(n * n), SUM(LENGTH(u)) FROM (SELECT u, COUNT(*) AS n FROM ("+rows+") GROUP BY u)"+
		" => 300000 600000 10900000")
	if spills.Load() == 0 {
		t.Error("nothing was spilled")
	}
}
