package sor

import (
	"strings"
	"testing"
)

func TestMetadataBelowATable(t *testing.T) {
	const wide, narrow = "town,n,m / Ulm,1,2 / Hof,3,5 / ", "town,n / Ulm,1 / Hof,3 / "
	const dropped = "is a note below the table, and was left out"
	for _, c := range []layoutCase{
		{wide + " / About / Stand,1.5.2024 / Turnus,monthly", "town, n, m", 2, dropped + " with 2 lines"},
		{wide + ",, / Owner,Ann, / Issue,3,", "town, n, m", 2, dropped},
		{wide + " / Version,3 / Rows,2", "town, n, m", 2, dropped},
		{wide + " / Owner,Ann /  / All are rounded.", "town, n, m", 2, dropped},
		{wide + strings.Repeat(" / Contact,Ann", 12), "town, n, m", 2, dropped},
		{wide + " / Aue,7,8 /  / Owner,Ann", "town, n, m", 3, dropped},
		{narrow + " / Owner,Ann / Turnus,monthly", "town, n", 2, dropped},
		{narrow + " / Exported,2024-05-01 / Version,3", "town, n", 2, dropped},
		{narrow + strings.Repeat("Aue,7 / ", 200) + " / Owner:,Ann", "town, n", 202, dropped},
		{"a,b / 1,2 / 3,4 / 5,6 /  / Exported by x / Date:,2026", "a, b", 3, dropped},

		{"town,code / Ulm,3-7 /  / Aue,ab / Zell,cd", "town, code", 3, ""},
		{narrow + " / Aue,pending", "town, n", 3, ""},
		{narrow + " / South: / Aue,pending / Zell,4", "town, n", 5, shortRow},
		{wide + " / Aue,7 / Zell,8", "town, n, m", 4, shortRow},
		{wide + " / Aue,7,pending / Zell,8,pending", "town, n, m", 4, ""},
	} {
		c.check(t, Options{})
	}
	layoutCase{wide + " / Owner,Ann", "town, n, m", 3, shortRow}.
		check(t, Options{CSV: CSVOptions{Totals: "keep"}})
}
