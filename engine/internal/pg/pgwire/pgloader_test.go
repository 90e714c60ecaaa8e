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

func TestAUniqueIndexBecomesAKey(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t (a int, b int)", "INSERT INTO t VALUES (1, NULL)",
		"CREATE UNIQUE INDEX of_a ON t (a)", "CREATE UNIQUE INDEX of_b ON t (b)")
	for index, code := range map[string]string{"of_b": "23502", "of_c": "42704"} {
		_, err := c.Exec(t.Context(), "ALTER TABLE t ADD PRIMARY KEY USING INDEX "+index)
		wantCode(t, err, code)
	}
	_, err := c.Exec(t.Context(),
		"ALTER TABLE t ADD PRIMARY KEY USING INDEX of_a, ADD CONSTRAINT u UNIQUE USING INDEX of_b")
	must(t, err)
	wantRows(t, c, "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY 1",
		"[[of_a PRIMARY KEY (a)] [u UNIQUE (b)]]")
}
