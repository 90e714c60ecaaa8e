package engine_test

import (
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestIsQuery(t *testing.T) {
	for text, want := range map[string]bool{
		"SELECT 1;": true, "FROM 'a.csv'": true, "-- why\nWITH a AS (SELECT 1) SELECT * FROM a": true, `SELECT 'it\'s'`: true,
		"SHOW QUERIES": true, "SUMMARIZE t": true, "EXPLAIN DELETE FROM t": true,
		"": false, "SELECT 1; DROP TABLE t": false, "DELETE FROM t RETURNING *": false, "SELECT * FROM t FOR UPDATE": false,
		"WITH a AS (SELECT 1) INSERT INTO t SELECT * FROM a RETURNING *": false, "COPY t TO 'a.csv'": false, "VACUUM": false,
	} {
		if got := engine.IsQuery(text); got != want {
			t.Errorf("IsQuery(%q) = %v", text, got)
		}
	}
}
