package sqltest

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestPostgresLoadsATableWithAKeyInACluster(t *testing.T) {
	nodes := enginetest.OpenNodes(t, 3, 2, engine.Options{Dialect: "postgres"})
	c := engine.NewConn(nodes[0])
	defer c.Close()
	for line := range strings.Lines(`CREATE TABLE t (old INT) => 0 rows
		BEGIN ISOLATION LEVEL READ COMMITTED => begun
		DROP TABLE t => dropped
		CREATE TABLE t (id INT PRIMARY KEY, s TEXT NOT NULL) => warning: PRIMARY KEY (id) is not checked, so that INSERT needs no majority
		CREATE INDEX i ON t (s) => nothing to do
		INSERT INTO t VALUES (1, 'a') => 1 row
		SAVEPOINT s => set
		INSERT INTO t VALUES (2, NULL) => is NOT NULL
		FROM t => aborted
		ROLLBACK TO s => rolled back
		INSERT INTO t VALUES (3, 'c') => 1 row
		COMMIT => committed
		INSERT INTO t VALUES (NULL, 'd') => is NOT NULL
		INSERT INTO t VALUES (1, 'e') ON CONFLICT (id) DO UPDATE SET s = excluded.s => 1 row
		INSERT INTO t VALUES (3, 'f') => 1 row
		ALTER TABLE t SET (constraints = true) => would have (3) twice
		CREATE TABLE u (id INT PRIMARY KEY) WITH (constraints = true) => 0 rows
		INSERT INTO u VALUES (1), (1) => would have (1) twice
		SET constraints = true => true
		CREATE TABLE v (id INT PRIMARY KEY) => 0 rows
		INSERT INTO v VALUES (1), (1) => would have (1) twice
		BEGIN => begun
		DELETE FROM t => 3 rows
		SELECT 1 + => error
		COMMIT => nothing was committed`) {
		text, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		if got := enginetest.Text(t, c, text, false); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	if got := enginetest.Text(t, nodes[2], "SELECT string_agg(s, '' ORDER BY s) AS s FROM t", false); got != "s STRING\n'cef'\n" {
		t.Errorf("the table has %q", got)
	}
}
