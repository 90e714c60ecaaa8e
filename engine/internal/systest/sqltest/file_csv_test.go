package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// TestQueriesOfCSV runs queries of small files. $ is the file.
func TestQueriesOfCSV(t *testing.T) {
	for _, c := range []struct{ name, text, query, want string }{
		{"only names", "id,v\n", "SELECT SUM(v), COUNT(*) FROM $", "[[NULL 0]]"},
		{"only names, joined", "id,v\n", "SELECT a.x, b.v FROM (SELECT 1 AS x) a LEFT JOIN $ b ON a.x = b.id", "[[1 NULL]]"},
		{"only names, as text", "id,v\n", "SELECT COUNT(*), MAX(UPPER(COALESCE(id, v))) FROM $", "[[0 NULL]]"},
		{"NaN among numbers", "id,v\n1,9\n2,10\n3,NaN\n", "SELECT id, v FROM $ ORDER BY v", "[[3 NULL] [1 9] [2 10]]"},
		{"NULL as a word", "id\tbounty\na\t1.5\nb\tNULL\n", "SELECT SUM(bounty) FROM $", "[[1.5]]"},
		{"options", "x\na;b;c\n1;'p; q';1,5\n", "SELECT * FROM read_csv($, skip = 1, quote = '''', decimal = ',', types = 'a STRING')", "[[1 p; q 1.5]]"},
		{"the same file in two ways", "a,b\n1,2\n", "SELECT * FROM $ x, read_csv($, header = false) y", "[[1 2 a b] [1 2 1 2]]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := OpenEngine(t, Options{})
			file := "'" + WriteFile(t, "f.csv", c.text) + "'"
			if got := fmt.Sprint(RowsOf(t, e, strings.ReplaceAll(c.query, "$", file))); got != c.want {
				t.Errorf("got %s, not %s", got, c.want)
			}
		})
	}
}

// A table from a file that has only names can be queried as the file, and takes values of any type.
func TestTableWithoutValues(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "LOAD '"+WriteFile(t, "f.csv", "id,v\n")+"' INTO t")
	if got := fmt.Sprint(RowsOf(t, e, "SELECT SUM(v), COUNT(*), MAX(v + 1) FROM t")); got != "[[NULL 0 NULL]]" {
		t.Error(got)
	}
	RowsOf(t, e, "CREATE VIEW w AS SELECT SUM(v) AS s FROM t")
	if got := fmt.Sprint(RowsOf(t, e, "SELECT s FROM w")); got != "[[NULL]]" {
		t.Error(got)
	}
	RowsOf(t, e, "INSERT INTO t VALUES ('a', 'b')")
	if got := fmt.Sprint(RowsOf(t, e, "SELECT id, v FROM t")); got != "[[a b]]" {
		t.Error(got)
	}
}

// Options of Go are those of LOAD, also over a connection.
func TestLoadOptionsForCSV(t *testing.T) {
	file := WriteFile(t, "f.csv", "x\nzip;v;w\n02134;'a\\'b';1,5\n% 1;2;3\n10001;none;2,5\n")
	o := LoadOptions{
		CSV:   CSVOptions{Quote: "'", Escape: `\`, Comment: "%", Null: "none", Decimal: ",", Encoding: "utf-8", Skip: 1},
		Types: []LoadColumn{{Name: "zip", Type: String}},
	}
	e := OpenEngine(t, Options{})
	for name, db := range map[string]DB{"engine": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
		if _, err := db.Load(t.Context(), name, file, o); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := fmt.Sprint(RowsOf(t, db, "SELECT * FROM "+name)); got != "[[02134 a'b 1.5] [10001 NULL 2.5]]" {
			t.Errorf("%s: got %s", name, got)
		}
	}
}
