package driver_test

import (
	"database/sql"
	"fmt"
	"strings"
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

func TestNamedArgumentsMakeDollarNamesParameters(t *testing.T) {
	addr, _ := serve(t, remote.ServeOptions{})
	a := func(n int) []any { return []any{sql.Named("a", n)} }
	const from = ` FROM (SELECT 7 AS "$a") t`
	for _, source := range []string{"", "dialect=postgres", "eau2://" + addr + "?dialect=duckdb"} {
		db := open(t, source)
		for _, c := range []struct {
			text string
			args []any
			want string
		}{
			// The plan cache must keep the readings apart, whichever comes first.
			{"SELECT $a" + from, nil, "7"},
			{"SELECT $a" + from, a(1), "1"},
			{"SELECT $a + t.$a" + from, a(1), "8"},
			{"SELECT $a + t.$a" + from, a(2), "9"},
			{"SELECT $a + t.$a" + from, nil, "14"},

			{"SELECT $a + :a" + from, a(1), "8"},
			{"SELECT '$a' LIMIT $a", a(1), "$a"},
			{"SELECT 2 IN $ids", []any{sql.Named("ids", []int{1, 2})}, "true"},
		} {
			s, err := db.Prepare(c.text)
			if err != nil {
				t.Fatalf("%q: %s: %v", source, c.text, err)
			}
			var got string
			if err := s.QueryRow(c.args...).Scan(&got); err != nil || got != c.want {
				t.Errorf("%q: %s with %v gives %s, %v", source, c.text, c.args, got, err)
			}
			s.Close()
		}
		if _, err := db.Exec("SELECT $a, $b", a(1)...); !strings.Contains(fmt.Sprint(err), "given for $b") {
			t.Errorf("%q: a missing value: %v", source, err)
		}
	}
}

func TestPrepareFollowsTheDialectOfTheSession(t *testing.T) {
	const text = "SELECT n: 1"
	db := open(t, "")
	if _, err := db.Prepare(text); err == nil {
		t.Error("the standard dialect takes a prefix alias")
	}
	if _, err := db.Exec("SET dialect = duckdb"); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Prepare(text); err != nil {
		t.Error(err)
	}
}
