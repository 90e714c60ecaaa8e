package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestATitleAboveRowsIsNoRowOfTheTable(t *testing.T) {
	const rows, plain = "Eva,1,2\nIda,3,4\n", "who TEXT, m INT, n INT"
	for _, c := range []struct{ name, columns, first, count, warning string }{
		{"common word", plain, "Sales report,,\n", "2", "header=false"},
		{"year", plain, "Umsatz 2024,,\n", "2", "header=false"},
		{"comment", plain, "# made today,,\n", "2", "header=false"},
		{"empty line below", plain, "Umsatz,,\n\n", "2", "header=false"},
		{"NOT NULL", "who TEXT, m INT NOT NULL, n INT", "Umsatz,,\n", "2", "header=false"},
		{"NOT NULL in a longer one", "who TEXT, m TEXT, n INT NOT NULL", "Umsatz,Mai,\n", "2", "header=false"},
		{"length", "who VARCHAR(4), m INT, n INT", "Umsatz,,\n", "2", "header=false"},
		{"CHECK", plain + ", CHECK (length(who) = 3)", "Umsatz im Mai,,\n", "2", "header=false"},
		{"in doubt", plain, "Umsatz im Mai,,\n", "3", "header=true"},
		{"one word", plain + ", PRIMARY KEY (who)", "Ute,,\n", "3", "header=true"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := amongFiles(t, map[string]string{"f.csv": c.first + rows})
			for _, load := range []string{"COPY t FROM 'f.csv'", "INSERT INTO t FROM 'f.csv'"} {
				RunAll(t, e, "CREATE OR REPLACE TABLE t ("+c.columns+")")
				expectWarning(t, e, load, c.warning)
				Expect(t, e, "SELECT count(*) FROM t /* "+load+" */ => "+c.count)
			}
		})
	}
}

func TestLinesThatAreTooLongForTheirOnlyColumnAreSplit(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{"f.csv": "Lund, Eva\nBerg, Ida\n"}), `
		CREATE TABLE t (who VARCHAR(5))
		COPY t FROM 'f.csv' (header false) => warning: more fields than columns
		FROM t => Lund; Berg`)
}

func TestTheOptionHeaderRefusesNoFileOfSoR(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"bad.sor": "<a b\n<x><y>\n", "1.sor": "<a><b>\n<x><y>\n", "2.sor": "<c><d>\n",
	}), `
		FROM read_sor('bad.sor', header = true) => x y
		FROM read_sor('bad.sor', header = true) => warning: bad.sor:1: field 1 not closed
		FROM read_sor('?.sor', header = true) => x y; c d
		FROM read_sor('?.sor', header = true) => warning: 2.sor: read its first line as a row`)
}
