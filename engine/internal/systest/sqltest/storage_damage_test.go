package sqltest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// damagedTables makes a directory with the tables whole, cut and unnamed: of cut the pack has lost
// its end, of unnamed the entry in the catalogue is damaged. It returns the id of unnamed.
func damagedTables(t *testing.T, dir string) (id string) {
	t.Helper()
	e := OpenEngine(t, Options{Dir: dir})
	files := map[string]string{}
	for _, name := range []string{"whole", "cut", "unnamed"} {
		RowsOf(t, e, "CREATE TABLE "+name+" AS SELECT 7 AS a, '"+name+"' AS b")
		table, err := Core(e).Node.Table(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = filepath.Join(dir, table.ID())
		table.Release()
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{files["cut"] + "-0.pack", files["unnamed"] + ".table"} {
		if err := os.Truncate(file, 50); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Base(files["unnamed"])
}

func TestDamagedTablesAreListed(t *testing.T) {
	dir := t.TempDir()
	id := damagedTables(t, dir)
	e := OpenEngine(t, Options{Dir: dir})
	rows, err := e.Query(t.Context(), "SHOW TABLES")
	if err != nil {
		t.Fatal(err)
	}
	warnings := strings.Join(rows.Warnings(), "\n")
	_, got := ReadAll(t, rows, err)
	seen := map[string]string{}
	for _, r := range got {
		seen[r[0].String()] = r[1].String()
	}
	if len(seen) != 3 || seen["whole"] != "1" || seen["cut"] != "NULL" || seen[id] != "1" {
		t.Errorf("the tables are %v", seen)
	}
	for _, want := range []string{"table cut", "-0.pack", "DROP TABLE", id + ".table", "loaded as unnamed"} {
		if !strings.Contains(warnings, want) {
			t.Errorf("the warnings lack %q: %s", want, warnings)
		}
	}
	for _, statement := range []string{"SELECT * FROM cut", "SELECT * FROM unnamed"} {
		if _, err := e.Query(t.Context(), statement); !errors.Is(err, cluster.ErrCorrupt) {
			t.Errorf("%s: error is %v", statement, err)
		}
	}
	RowsOf(t, e, "DROP TABLE cut")
	RowsOf(t, e, "ALTER TABLE `"+id+"` RENAME TO unnamed")
	if got := RowsOf(t, e, "SELECT b FROM unnamed"); len(got) != 1 || got[0][0].Str != "unnamed" {
		t.Errorf("unnamed has %v", got)
	}
	rows, err = e.Query(t.Context(), "SHOW TABLES")
	if err != nil || len(rows.Warnings()) > 0 {
		t.Errorf("%v, %v", rows.Warnings(), err)
	}
	if _, got := ReadAll(t, rows, err); len(got) != 2 {
		t.Errorf("the tables are %v", got)
	}
}

func TestDamagedTablesLeaveTheHealthOfOthers(t *testing.T) {
	dir := t.TempDir()
	damagedTables(t, dir)
	e := OpenEngine(t, Options{Dir: dir})
	if got := RowsOf(t, e, "SHOW REPLICAS"); len(got) != 3 {
		t.Errorf("the replicas are %v", got)
	}
	if got := RowsOf(t, e, "SHOW NODES"); len(got) != 1 {
		t.Errorf("the nodes are %v", got)
	}
}
