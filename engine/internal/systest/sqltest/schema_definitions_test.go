package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// Tables that are replaced by empty ones or dropped together follow their transaction, and stay so
// after a restart.
func TestReplaceAndDropInTransactions(t *testing.T) {
	dir := t.TempDir()
	const columns = "SELECT STRING_AGG(table_name || '.' || column_name, ' ' ORDER BY table_name) FROM information_schema.columns"
	changes := []string{"BEGIN", "DROP TABLE a, b", "CREATE OR REPLACE TABLE c (y INT)", "CREATE VIEW v (z) AS FROM c"}
	for _, step := range []struct {
		name       string
		statements []string
		want       string
	}{
		{"create", []string{"CREATE TABLE a (x INT)", "CREATE TABLE b AS SELECT 1 AS x", "CREATE TABLE c AS FROM b"}, "a.x b.x c.x"},
		{"roll back", append(changes, "ROLLBACK"), "a.x b.x c.x"},
		{"commit", append(changes, "COMMIT"), "c.y v.z"},
		{"with a key", []string{"CREATE OR REPLACE TABLE c (k SERIAL PRIMARY KEY)", "INSERT INTO c DEFAULT VALUES"}, "c.k v.z"},
		{"with retention", []string{"CREATE OR REPLACE TABLE c (d DATE) WITH (retain = '1 day', retain_by = d)"}, "c.d v.z"},
		{"drop", []string{"CREATE TABLE d (x INT)", "CREATE TABLE e (x INT)", "DROP VIEW v", "DROP TABLE d, c"}, "e.x"},
	} {
		for _, statements := range [][]string{step.statements, nil} {
			t.Run(step.name, func(t *testing.T) {
				c := NewConn(OpenEngine(t, Options{Dir: dir}))
				defer c.Close()
				RunAll(t, c, statements...)
				if got := RowsOf(t, c, columns)[0][0].Str; got != step.want {
					t.Errorf("the columns are %s, want %s", got, step.want)
				}
			})
		}
	}
}

func TestWithoutAMajorityATransactionDropsNoneOfSeveralTables(t *testing.T) {
	nodes, mesh := OpenMesh(t, 2, 2, Options{})
	c := NewConn(nodes[0])
	defer c.Close()
	RunAll(t, c, "CREATE TABLE a (x INT)", "CREATE TABLE b (x INT)", "BEGIN", "DROP TABLE a, b", "ROLLBACK", "BEGIN")
	mesh.Kill(Core(nodes[1]).Node.ID())
	if got := Text(t, c, "DROP TABLE a, b", false); !strings.Contains(got, "no majority") {
		t.Errorf("DROP TABLE of two tables: %s", got)
	}
	RunAll(t, c, "COMMIT", "FROM a, b", "DROP TABLE a, b")
}

func TestColumnsOfAParameterFollowItsValue(t *testing.T) {
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t AS SELECT 1 AS a, 2 AS b")
	for range 3 { // the plan may be cached
		for name, want := range map[string]int64{"a": 1, "b": 2} {
			if got := RowsOf(t, e, "SELECT COLUMNS([?]) FROM t", name)[0][0].Int; got != want {
				t.Errorf("column %s is %d", name, got)
			}
		}
	}
}

func TestTooLongADefinitionNamesItsObject(t *testing.T) {
	labels := make([]string, 3000)
	for i := range labels {
		labels[i] = fmt.Sprintf("'%050d'", i)
	}
	Expect(t, OpenEngine(t, Options{}), "CREATE TYPE e AS ENUM ("+strings.Join(labels, ", ")+")"+
		" => error: create type e: its definition is longer than 131072 bytes")
}
