package pgwire_test

import "testing"

func TestALoopSetsSequencesAsPgloaderDoes(t *testing.T) {
	loop := func(query string) string {
		return `DO $$ DECLARE n integer := 0; r record; BEGIN FOR r in ` + query + ` LOOP n := n + 1; EXECUTE r.sql;
			END LOOP; PERFORM pg_notify('seqs', n::text); END; $$`
	}
	c := strictNode(t).connect(t, "", "CREATE SEQUENCE q", "CREATE TABLE t AS SELECT 7 AS id", "LISTEN seqs",
		loop("SELECT 'SELECT setval(''q'', (SELECT max(id) FROM ' || tablename || '))' AS sql FROM pg_tables"),
		"UNLISTEN seqs")
	wantRows(t, c, "SELECT nextval('q')", "[[8]]")
	_, err := c.Exec(t.Context(), loop("SELECT 'DROP TABLE t' AS sql"))
	wantCode(t, err, "0A000")
}
