package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestMarketHasFortyReportsOfFourToFifteenTables(t *testing.T) {
	checkReports(t, "market", 40, 15)
}

func TestMarketHasTwelveSelectiveReportsOfFourToSeventeenTables(t *testing.T) {
	checkReports(t, "market_short", 12, 17)
}

func checkReports(t *testing.T, script string, reports, mostTables int) {
	t.Helper()
	names := `\b(` + strings.ReplaceAll(marketTables, " ", "|") + `)\b`
	named, read := regexp.MustCompile(names), regexp.MustCompile(`(FROM|JOIN|,)\s+`+names+` \w`)
	queries := marketQueries(script, "0")
	if len(queries) != reports {
		t.Errorf("%d reports", len(queries))
	}
	for _, q := range queries {
		tables := len(read.FindAllString(q.SQL, -1))
		if tables < 4 || tables > mostTables {
			t.Errorf("%s reads %d tables", q.Name, tables)
		}
		if len(named.FindAllString(q.SQL, -1)) != tables {
			t.Errorf("%s has a table's name where no path can replace it", q.Name)
		}
	}
}
