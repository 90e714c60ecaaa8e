package sqltest

import "testing"

func TestCountOfATableLeavesOutUnmatchedRows(t *testing.T) {
	expectEverywhere(t, "postgres", `
		CREATE TABLE a AS SELECT * FROM (VALUES (1), (2), (3)) v(k)
		CREATE TABLE b AS SELECT * FROM (VALUES (1), (NULL)) v(k)
		SELECT count(*), count(a.*), count(b.*), count(b), count(DISTINCT b) FROM a LEFT JOIN b USING (k) => 3 3 1 1 1
		SELECT count(*), count(a.*), count(b.*), count(b.*) FILTER (WHERE k IS NULL) FROM a NATURAL FULL JOIN b => 4 3 2 1
		SELECT count(b.*), count(c.*) FROM b LEFT JOIN a c ON false RIGHT JOIN a ON a.k = b.k => 1 0
		SELECT *, b.*, count(b.*) OVER () FROM a LEFT JOIN b ON a.k = b.k ORDER BY 1 LIMIT 1 => 1 1 1 1
		SELECT a.k FROM a LEFT JOIN b ON a.k = b.k GROUP BY 1 ORDER BY count(b.*), 1 => 2; 3; 1
		SELECT count(c.*) FROM a LEFT JOIN LATERAL (SELECT * FROM b WHERE b.k = a.k) c ON true => 1
		SELECT count(c) FROM a LEFT JOIN LATERAL generate_series(2, k) c ON true => 3
		SELECT count(c.*) FROM a LEFT JOIN LATERAL unnest(CASE WHEN k = 1 THEN ARRAY[k, 2] END) c ON true => 2`)
}
