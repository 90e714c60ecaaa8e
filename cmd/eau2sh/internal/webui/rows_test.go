package webui

import (
	"fmt"
	"testing"
)

func TestBlobsAreShownAndFilteredInHex(t *testing.T) {
	for _, dialect := range []string{"standard", "duckdb", "postgres", "mysql"} {
		p := newPage(t, nil)
		p.run("CREATE TABLE b (x BLOB); INSERT INTO b VALUES (UNHEX('00ff')), ('A'), (NULL)")
		p.run("SET dialect = '" + dialect + "'")
		const query = "SELECT x FROM b"
		a := p.run(query)
		name := "BLOB"
		if dialect == "postgres" {
			name = "BYTEA"
		}
		if got := fmt.Sprint(a.Columns, a.Rows); got != `[{x `+name+` text}] [[\x00ff] [\x41] [<nil>]]` {
			t.Errorf("%s: got %s", dialect, got)
		}
		for _, f := range []filter{{anyColumn, "contains", `\x00F`}, {0, "=", `\x00ff`}, {0, "<>", "A"}} {
			a := p.stream("arrange", arrangeRequest{SQL: query, Filter: &f})
			if got := fmt.Sprint(a.Rows); got != `[[\x00ff]]` {
				t.Errorf("%s: %v gives %s, %v", dialect, f, got, a.Error)
			}
		}
		a = p.stream("profile", profileRequest{Table: "b"})
		got := fmt.Sprint(a.Statistics.Values, a.Distribution.Bars)
		if got != `[[minimum \x00ff] [maximum \x41]] [{\x00ff  1} {\x41  1}]` {
			t.Errorf("%s: the profile is %s", dialect, got)
		}
	}
}

func TestDescriptionsHaveDeclaredTypes(t *testing.T) {
	p := newPage(t, nil)
	const query = " SELECT DATE '2024-01-05' AS d, 1234567890.126e0 AS x"
	if got := fmt.Sprint(p.run("DESCRIBE" + query).Rows); got != "[[d DATE] [x FLOAT]]" {
		t.Errorf("DESCRIBE gives %s", got)
	}
	const typeColumn, avgColumn = 1, 5
	if rows := p.run("SUMMARIZE" + query).Rows; rows[0][typeColumn] != "DATE" || rows[1][avgColumn] != "1234567890.13" {
		t.Errorf("SUMMARIZE gives %v", rows)
	}
	p.run("SET dialect = duckdb")
	if got := fmt.Sprint(p.run("DESCRIBE" + query).Rows); got != "[[d DATE] [x DOUBLE]]" {
		t.Errorf("in duckdb, DESCRIBE gives %s", got)
	}
}
