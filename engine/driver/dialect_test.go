package driver_test

import (
	"testing"
	"time"

	"github.com/eau2db/eau2/engine/remote"
)

// Released programs scan dates and lists into strings, so the dialect does not imply typed=true.
func TestTheDialectDuckDBIsStrictButKeepsGoTypes(t *testing.T) {
	addr, _ := serve(t, remote.ServeOptions{})
	for _, source := range []string{"dialect=duckdb", "eau2://" + addr + "?dialect=duckdb"} {
		db := open(t, source)
		if _, err := db.Exec("CREATE TABLE k (id TINYINT PRIMARY KEY CHECK (id > 0))"); err != nil {
			t.Fatal(err)
		}
		for _, values := range []string{"(1), (1)", "(NULL)", "(0)", "(300)"} {
			if _, err := db.Exec("INSERT INTO k VALUES " + values); err == nil {
				t.Errorf("%s: the table takes %s", source, values)
			}
		}
		var day, list string
		err := db.QueryRow("SELECT DATE '2024-01-05', [1]").Scan(&day, &list)
		if err != nil || day != "2024-01-05" || list != "[1]" {
			t.Errorf("%s: %q, %q, %v", source, day, list, err)
		}
		if err := open(t, source+"&typed=true").QueryRow("SELECT now()").Scan(new(time.Time)); err != nil {
			t.Errorf("%s: %v", source, err)
		}
	}
}
