package pgwire_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
)

// postgres_fdw reads the addresses of all rows, and then changes one row at a time.
func TestRowsKeepTheirAddressesInATransaction(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t AS SELECT g AS id, 0 AS n, 1.50::numeric(20, 2) AS x FROM generate_series(1, 30) g",
		"DELETE FROM t WHERE id = 2", "INSERT INTO t VALUES (2, 0, 1.5)", "BEGIN")
	for id := 31; id <= 60; id++ { // pending pieces, which the updates would merge
		wantTexts(t, c, fmt.Sprintf("INSERT INTO t VALUES (%d, 0, 1.5)", id), "")
	}
	rows, _ := c.Query(t.Context(), "SELECT ctid FROM t ORDER BY id FOR UPDATE")
	addresses, err := pgx.CollectRows(rows, pgx.RowTo[string])
	must(t, err)
	for i, address := range addresses {
		tag, err := c.Exec(t.Context(), "UPDATE t SET n = $2 WHERE ctid = $1", address, i+1)
		if err != nil || tag.RowsAffected() != 1 {
			t.Fatalf("row %d at %s: %v, %v", i+1, address, tag, err)
		}
	}
	wantTexts(t, c, "COMMIT; SELECT count(*), sum(x) FROM t WHERE n = id", "60|90.00")
	for _, address := range addresses { // a former address must not find another row
		wantTexts(t, c, "DELETE FROM t WHERE ctid = '"+address+"' RETURNING id", "")
	}
}

func TestAddressesTellEqualRowsApart(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t (a int)", "CREATE TABLE own AS SELECT 5 AS ctid")
	wantTexts(t, c, "SELECT ctid FROM t", "")
	for _, dedup := range []string{
		"DELETE FROM t WHERE ctid NOT IN (SELECT min(ctid) FROM t GROUP BY a)",
		"DELETE FROM t USING t u WHERE t.a = u.a AND t.ctid > u.ctid",
	} {
		wantTexts(t, c, "INSERT INTO t VALUES (1), (2), (1), (1); "+dedup+"; SELECT *, t.* FROM t WHERE ctid IS NOT NULL ORDER BY 1", "1|1 2|2")
	}
	wantTexts(t, c, "SELECT * FROM t NATURAL JOIN (SELECT 2 AS a) u WHERE t.ctid IS NOT NULL", "2")
	wantTexts(t, c, "SELECT ctid FROM own", "5")
}
