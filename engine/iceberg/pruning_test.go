package iceberg_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPrunedFilesAndManifestsAreNotOpened(test *testing.T) {
	t := newTable(test, "id long", "p long")
	t.Partition = 2
	f := in(1, t.data("a", "i id FROM RANGE(10) r(i)"))
	f.Bounds = []int{-5, 50}
	t.commit(f, file{Name: "missing", Partition: 1, Bounds: []int{100, 200}}, in(2, file{Name: "absent"}))
	t.commit(in(3, file{Name: "unlisted"}))
	t.check(os.Remove(t.Dir + "/metadata/manifest2.avro"))
	t.has("EXPLAIN FROM '@' WHERE p = 1 AND id = 7", "1 of 4 files")
	t.is("SELECT MIN(id), MAX(id) FROM '@' WHERE p = 1 AND id < 100", "0 | 9")
	t.is("SELECT COUNT(*) FROM '@' WHERE p IS NULL OR p > 3", "0")
	t.is("SELECT id, filename FROM iceberg_scan('@', filename = true) LIMIT 1", "0 | @/data/a")
	t.is("WITH w AS (FROM '@' WHERE p = 1) SELECT (SELECT id FROM w WHERE id IN (3, 99))", "3")
	t.has("FROM '@' WHERE p = 1", "missing: there is no such file")
	t.has("FROM '@' WHERE p > 2", "manifest2.avro")
}

func TestTransformsKeepTheRowsAndPruneTheOtherFiles(test *testing.T) {
	for _, name := range []string{"ranges", "buckets"} {
		t := ofPyIceberg(test, name)
		t.has("LOAD '@' INTO loaded", "4 rows")
		for column := range strings.FieldsSeq("n s price d ts born seen tag") {
			t.same("SELECT n FROM # WHERE "+column+" IS NULL", "loaded")
			for _, v := range strings.Split(t.ask("SELECT "+column+", 0 FROM loaded WHERE n IS NOT NULL"), "; ")[1:] {
				v = strings.TrimSuffix(v, " | 0")
				if column != "n" && column != "price" {
					v = "'" + v + "'"
				}
				for _, op := range []string{"=", "<=", ">=", "<>"} {
					t.same("SELECT n FROM # WHERE "+column+op+" "+v, "loaded")
				}
			}
		}
		needed := strings.Split(t.ask("SELECT filename FROM iceberg_scan('@', filename = true) WHERE n = 19"), "@")[1]
		t.check(filepath.Walk(t.Dir+"/data", func(path string, info os.FileInfo, err error) error {
			if err == nil && !info.IsDir() && filepath.ToSlash(path) != t.Dir+needed {
				err = os.Remove(path)
			}
			return err
		}))
		const at = "'2023-12-31 23:59:59.999999'"
		filters := []string{"n = 19", "19 = n", "n IN (19, 500)", "s = 'ice' OR s = 'z'", "price = 10.99", "d = '2023-12-31'", "born = DATE '2023-12-31'", "ts = " + at, "seen = " + at, "tag = 'x'"}
		if name == "ranges" {
			filters = append(filters, "n BETWEEN 0 AND 19", "n = 19 OR seen > NOW() + INTERVAL 100 YEAR", "s LIKE 'ic%'", "YEAR(d) = 2023", "ts::DATE = '2023-12-31'", "seen >= DATE '2023-01-01' AND seen < DATE '2023-01-01' + INTERVAL 1 YEAR")
		}
		for _, filter := range filters {
			t.is("SELECT n FROM '@' WHERE "+filter, "19")
		}
	}
}

func TestEachUseOfATableGetsItsFiles(test *testing.T) {
	t := ofPyIceberg(test, "ranges")
	t.has("LOAD '@' INTO loaded", "4 rows")
	for _, q := range []string{
		"SELECT n FROM # WHERE n = 19 UNION ALL SELECT n FROM # WHERE n = 20 ORDER BY 1",
		"SELECT n, (SELECT COUNT(*) FROM #) c FROM # WHERE n = 19",
		"SELECT (SELECT MAX(n) FROM #) c FROM # LIMIT 1",
		"SELECT n FROM # a WHERE n = 19 AND EXISTS (FROM # b WHERE b.d > a.d AND b.n > 0)",
		"SELECT n FROM # WHERE n = (SELECT MAX(n) FROM #)",
		"SELECT a.n, b.n FROM # a LEFT JOIN # b ON b.n = a.n + 1 WHERE a.n = 19",
		"WITH w AS MATERIALIZED (FROM #) SELECT a.n, b.n FROM w a, w b WHERE a.n = 19 AND b.n = 20",
		"WITH w AS (SELECT n, COUNT(*) OVER () c FROM #) SELECT a.c, b.n FROM w a, w b WHERE a.n = 19 AND b.n < 0",
		"WITH RECURSIVE r(i) AS (SELECT 18 UNION ALL SELECT n FROM r, # WHERE n = i + 1) FROM r",
		"SELECT m FROM (VALUES (19)) v(i), LATERAL (SELECT MIN(n) m FROM # WHERE n > i) l",
		"SELECT n FROM (FROM # LIMIT 2) WHERE n > 0",
		"SELECT tag, SUM(n) FROM # WHERE n > 0 GROUP BY ROLLUP (tag) ORDER BY 1",
		"PIVOT (SELECT tag, n FROM # WHERE n > 0) ON tag USING SUM(n)",
		"SELECT i FROM RANGE((SELECT COUNT(*) FROM #)) r(i)",
		"VALUES ((SELECT COUNT(*) FROM #))",
		"SUMMARIZE SELECT n FROM #",
	} {
		t.same(q, "loaded")
	}
	t.has("UPDATE loaded SET n = (SELECT MAX(n) FROM '@') WHERE n IN (SELECT n FROM '@' WHERE n < 0)", "1 row")
	t.has("MERGE INTO loaded l USING (FROM '@' WHERE n = 19) s ON l.n = s.n WHEN MATCHED THEN UPDATE SET n = (SELECT MIN(n) FROM '@')", "1 row")
	t.is("SELECT n FROM loaded WHERE tag < 'y' ORDER BY tag", "20; -1")
	t.has("INSERT INTO loaded FROM '@' WHERE n = 19 RETURNING (SELECT COUNT(*) FROM '@') AS c", "c INT; 4")
}

func TestNowIsTheSameForPruningAndForTheRows(test *testing.T) {
	t := ofPyIceberg(test, "ranges")
	t.has("SET strict = on", "strict") // so that NOW() has microseconds
	for range 20 {
		t.is("SELECT COUNT(*) FROM '@' WHERE n = 19 + EPOCH_US(NOW()) % 2", "1")
	}
}
