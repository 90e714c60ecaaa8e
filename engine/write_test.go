package engine_test

import (
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// written returns what Write gives of some rows.
func written(t *testing.T, r *Rows, o WriteOptions) string {
	t.Helper()
	var b strings.Builder
	if _, err := r.Write(&b, o); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestWriteTakesTurnsWithNext(t *testing.T) {
	rows := must(OpenEngine(t, Options{}).Query(t.Context(), "SELECT 1 AS n, 'a' AS s UNION ALL SELECT 2, NULL UNION ALL SELECT 3, '' UNION ALL SELECT 4, 'd'"))
	defer rows.Close()
	if !rows.More() || !rows.Next() || rows.Value(0).Int != 1 {
		t.Fatal("no first row")
	}
	if got := written(t, rows, WriteOptions{MaxRows: 2}); got != "n,s\n2,\n3,\"\"\n" {
		t.Errorf("two rows: %q", got)
	}
	if !rows.More() {
		t.Error("there is no fourth row")
	}
	if got := written(t, rows, WriteOptions{Format: "tsv", NoHeader: true}); got != "4\td\n" {
		t.Errorf("the rest: %q", got)
	}
	if got := written(t, rows, WriteOptions{Format: "json"}); got != "[]\n" || rows.More() {
		t.Errorf("behind the end: %q", got)
	}
	if _, err := rows.Write(nil, WriteOptions{Format: "xls"}); err == nil {
		t.Error("there is a format xls")
	}
}

func TestWriteOfAFailedStatementWritesNothing(t *testing.T) {
	e := Sample(t, 10, Options{})
	rows := must(e.Query(t.Context(), "SELECT row + 9223372036854775807 FROM t WHERE row > 1"))
	defer rows.Close()
	var b strings.Builder
	if n, err := rows.Write(&b, WriteOptions{}); err == nil || rows.Err() == nil || n > 0 || b.Len() > 0 {
		t.Errorf("%d rows, %q, error %v", n, b.String(), err)
	}
}

func TestNewRows(t *testing.T) {
	columns := []Column{{Name: "n", Type: Int}, {Name: "s", Type: String}}
	number, text := Value{Type: Int, Valid: true, Int: 7}, Value{Type: String, Valid: true, Str: "a"}
	rows := NewRows(columns, []Value{number, text}, []Value{{}, {}})
	defer rows.Close()
	if got := written(t, rows, WriteOptions{}); got != "n,s\n7,a\n,\n" {
		t.Errorf("got %q", got)
	}
	for _, wrong := range [][]Value{{number}, {text, text}, {number, text, text}} {
		if rows := NewRows(columns, wrong); rows.Next() || rows.Close() == nil {
			t.Errorf("%v is a row", wrong)
		}
	}
}

func TestWrittenJSONReadsBack(t *testing.T) {
	e := Sample(t, 2000, Options{})
	const columns = "row, a, w, f, x, s, u, p, one, CONCAT(s, '\"\\\\{}[],:', CHAR(10), CHAR(9), CHAR(1), 'é😀') odd"
	dir := t.TempDir()
	QueryAll(t, e, "CREATE TABLE all_kinds AS SELECT "+columns+" FROM t")
	want := Text(t, e, "SELECT * FROM all_kinds", false)
	for _, file := range []string{"t.json", "t.jsonl", "t.ndjson"} {
		path := filepath.Join(dir, file)
		QueryAll(t, e, "COPY all_kinds TO '"+path+"'")
		if got := Text(t, e, "SELECT * FROM '"+path+"'", false); got != want {
			t.Errorf("%s: got\n%.500s\nwant\n%.500s", file, got, want)
		}
	}
}
