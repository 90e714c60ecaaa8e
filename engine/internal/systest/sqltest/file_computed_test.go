package sqltest

import (
	"fmt"
	"os"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestReadersTakeComputedFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"a1.csv": "n\n1\n", "a[1].csv": "n\n20\n", "b.csv": "m,n\n5,300\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	e := OpenEngine(t, Options{})
	client := ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{})
	for _, db := range []DB{e, client} {
		Expect(t, db, `
			SELECT SUM(n) FROM read_csv('a1' || '.csv') => 1
			SELECT SUM(n), SUM(m) FROM read_csv(['a1.csv', LOWER('B.csv')], header = true) => 301 5
			SET VARIABLE f = ['a[1].csv', 'b.csv']
			SELECT SUM(n) FROM read_csv(getvariable('f')) => 320
			SELECT SUM(n) FROM read_csv(getvariable('f')) => 320
			SET VARIABLE f = ['a*.csv']
			SELECT SUM(n) FROM read_csv(getvariable('f')) => 21
			SELECT COUNT(*) FROM read_text(getvariable('f')) => 2
			FROM read_csv(getvariable('unset')) => error: no file to read
			FROM read_csv([]::TEXT[]) => error: no file to read
			SELECT COUNT(*) FROM read_csv(getvariable('unset'), allow_empty = true) => 0
			FROM read_csv(['a1.csv', NULL]) => error: without NULLs
			FROM read_csv([1]) => error: takes the name of a file`)
		for want, arg := range map[string]any{"[[1]]": "a1.csv", "[[301]]": []string{"a1.csv", "b.csv"}} {
			if got := fmt.Sprint(RowsOf(t, db, "SELECT SUM(n) FROM read_csv(?)", arg)); got != want {
				t.Errorf("%v: got %s, want %s", arg, got, want)
			}
		}
	}
	Expect(t, e, `
		CREATE TABLE done AS SELECT 'a1.csv' AS file
		CREATE VIEW fresh AS SELECT n FROM read_csv((SELECT LIST(file) FROM glob('*.csv') WHERE file NOT IN (FROM done)))
		SELECT SUM(n) FROM fresh => 320
		INSERT INTO done VALUES ('b.csv')
		SELECT SUM(n) FROM fresh => 20
		SELECT COUNT(*) FROM read_text((SELECT LIST(file) FROM done)) => 2
		FROM read_csv((SELECT LIST('none.csv') FROM range(5000))) => error: too large with a list
		FROM read_csv((FROM done)) => error: more than one row
		CREATE MACRO rows_of(f) AS TABLE FROM read_csv((SELECT f))
		SELECT a.n, b.n FROM rows_of('a1.csv') a, rows_of('b.csv') b => 1 300`)
	Expect(t, client, `
		FROM read_csv((SELECT 'a1.csv' FROM range(1))) => error: the client has not sent
		SET VARIABLE f = (SELECT 'a1.csv' FROM range(1))
		FROM read_csv(getvariable('f')) => error: the client has not sent`)
	if ErrorOf(e.Query(ReadOnly(t.Context()), "FROM read_csv((SELECT LIST(file) FROM done))")) == nil {
		t.Error("a read-only statement has read files")
	}
}
