package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// The strings of a result stay when the files of the table are gone.
func TestSummaryOutlivesItsTable(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir()})
	if _, err := e.Load(t.Context(), "t", WriteFile(t, "t.csv", "name\na first and long name\na second and long name\n"), LoadOptions{}); err != nil {
		t.Fatal(err)
	}
	rows, err := e.Query(t.Context(), "SUMMARIZE t")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	if _, err := e.Exec(t.Context(), "DROP TABLE t"); err != nil {
		t.Fatal(err)
	}
	if !rows.Next() || rows.Value(2).String() != "a first and long name" {
		t.Errorf("the least name is %v, %v", rows.Value(2), rows.Err())
	}
}
