package sqltest

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestOnlyInsertsWorkWithoutAMajority(t *testing.T) {
	mesh := cluster.NewMesh()
	a, b := enginetest.OpenEngine(t, engine.Options{}), enginetest.OpenEngine(t, engine.Options{Dir: t.TempDir()})
	enginetest.JoinMesh(t, a, 2, mesh.Join("a"))
	enginetest.JoinMesh(t, b, 2, mesh.Join("b"))
	enginetest.RowsOf(t, b, "SET constraints = true")
	enginetest.RowsOf(t, b, "CREATE TABLE t (x INT NOT NULL, y INT DEFAULT 7)")
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	enginetest.RowsOf(t, a, "INSERT INTO t (x) VALUES (1)")
	tx, err := a.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	for statement, want := range map[string]string{
		"INSERT INTO t (x) VALUES (2)": "",
		"INSERT INTO t (y) VALUES (3)": "NOT NULL",
		"DELETE FROM t WHERE x = 1":    "no majority: changes need 2 of the 2 voters, and there is no answer from b",
	} {
		if _, err := tx.Exec(t.Context(), statement); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", statement, err)
		}
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	if got := enginetest.Text(t, a, "SELECT SUM(x * y) s FROM t", false); got != "s INT\n21\n" {
		t.Errorf("got %s", got)
	}
}
