package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestMarketHasFortyReportsOfFourToFifteenTables(t *testing.T) {
	names := `\b(` + strings.ReplaceAll(marketTables, " ", "|") + `)\b`
	named, read := regexp.MustCompile(names), regexp.MustCompile(`(FROM|JOIN|,) `+names+` \w`)
	queries := marketQueries("0")
	if len(queries) != 40 {
		t.Errorf("%d reports", len(queries))
	}
	for _, q := range queries {
		tables := len(read.FindAllString(q.SQL, -1))
		if tables < 4 || tables > 15 {
			t.Errorf("%s reads %d tables", q.Name, tables)
		}
		if len(named.FindAllString(q.SQL, -1)) != tables {
			t.Errorf("%s has a table's name where no path can replace it", q.Name)
		}
	}
}
