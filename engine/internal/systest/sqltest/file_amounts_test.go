package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// columnFile returns a file in quotes with a column x, whose values are apart by bars.
func columnFile(t *testing.T, values string) string {
	return "'" + WriteFile(t, "t.csv", "x,n\n\""+strings.ReplaceAll(values, "|", "\",1\n\"")+"\",1\n") + "'"
}

func TestColumnsOfCodesAndAmounts(t *testing.T) {
	e := OpenEngine(t, Options{})
	for values, want := range map[string]string{ // the kind, and the sum
		"$9.50|$1,250.00|-$5|n/a||-": "AMOUNT 1254.5", "1.250,00 €|9,5 €|1.000 €": "AMOUNT 2259.5", "950|1 250": "AMOUNT 2200", "100|(20)": "AMOUNT 80",
		"1,250|0,5": "AMOUNT 1.75", "1,250|0.5": "AMOUNT 1250.5", "1.250|1.250.000": "AMOUNT 1251250", "9.5%|12%": "AMOUNT 21.5",
		"008.5|1": "LONG_DIGITS 9.5", "0510|1.5": "LONG_DIGITS 511.5", "9535e1|1": "LONG_DIGITS 95351.0", "9007199254740993|0.5": "LONG_DIGITS", "+49301|7": "DIGITS 49308",
		"1e6|2.5e3": "FLOAT", "+12500|-3": "INT", "100000000000000000000|0.5": "FLOAT", "1.250|950": "FLOAT",
		"1,2|1,2,3": "STRING", "1.2.3|1.10.100": "STRING", "192.168.100.200": "STRING", "555 123 456": "STRING", "(1999)|(2004)": "STRING", "1.5|1,5": "STRING",
		"EUR001|EUR002": "STRING", "$5|free": "STRING", "0510|1,5": "STRING",
	} {
		file := columnFile(t, values)
		described := RowsOf(t, e, "DESCRIBE SELECT x FROM "+file)[0]
		got := described[1].Str
		if described[2].Valid {
			got = described[2].Str
		}
		if strings.Contains(want, " ") {
			got += " " + flat(t, e, "SELECT SUM(x) FROM "+file)
		}
		if got != want {
			t.Errorf("%s: %s, want %s", values, got, want)
		}
	}
}

func TestQueriesOfCodesAndAmounts(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "LOAD "+columnFile(t, "510|0510|99|0620")+" INTO c")
	RowsOf(t, e, "LOAD "+columnFile(t, "$9.50|$1,250.00|$9.5|€9.50|($20.25)")+" INTO a")
	RowsOf(t, e, "LOAD "+columnFile(t, "9,50|1.250")+" INTO d")
	for query, want := range map[string]string{
		"SELECT x FROM c GROUP BY x ORDER BY x":                                               "99 0510 510 0620",
		"SELECT COUNT(DISTINCT x), MIN(x), MAX(x) FROM c":                                     "4 99 0620",
		"SELECT MAX(k) FROM (SELECT COUNT(*) OVER (PARTITION BY x) k FROM c)":                 "1",
		"SELECT x FROM c WHERE x = '510' OR x IN ('620', '099')":                              "510",
		"SELECT COUNT(*) FROM c WHERE x = 510":                                                "2",
		"SELECT COUNT(*) FROM c JOIN c o USING (x)":                                           "4",
		"SELECT x FROM c EXCEPT SELECT '510' ORDER BY 1":                                      "99 0510 0620",
		"SELECT COUNT(*) FROM c WHERE x IN (SELECT '0510')":                                   "1",
		"SELECT COUNT(*) FROM c WHERE x::LONG_DIGITS IN (510, 99999999999999999999999)":       "2",
		"SELECT x, COUNT(*) FROM a GROUP BY x ORDER BY x":                                     "($20.25) 1 $9.5 2 €9.50 1 $1,250.00 1",
		"SELECT MIN(x), MAX(x), MAX(x * 2), MAX(x::INT), MAX(LENGTH(x)) FROM a":               "($20.25) $1,250.00 2500.0 1250 9",
		"SELECT COUNT_IF(x = '$9.50'), COUNT_IF(x = '9.50'), COUNT_IF(x = 9.5) FROM a":        "2 3 3",
		"SELECT COUNT_IF(x > 10), COUNT_IF(x < '$0'), COUNT_IF(x LIKE '$%') FROM a":           "1 1 3",
		"SELECT REPLACE(x, ',', ''), PARSE_NUMBER(x, '.'), CONCAT(x) FROM a WHERE x = 1250":   "$1250.00 1250.0 $1,250.00",
		"SELECT a.x, d.x FROM a JOIN d ON a.x = d.x WHERE d.x > 10":                           "$1,250.00 1.250",
		"SELECT '9,50'::FLOAT, '$1,250'::INT, '(2.3450)'::DECIMAL(5, 2), '1 250'::AMOUNT + 1": "9.5 1250 -2.35 1251.0",
		"SELECT TO_JSON(x), x::DIGITS + 1, x::AMOUNT + 1 FROM d WHERE x > 10":                 `"1.250" 1251 1251.0`,
		"SELECT TRY_CAST('1,250' AS FLOAT), TRY_CAST('(1999)' AS INT)":                        "NULL NULL",
	} {
		if got := flat(t, e, query); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
	var number float64
	var text string
	if err := OneRow(t, e, "SELECT x, x FROM d WHERE x > 10").Scan(&number, &text); err != nil || number != 1250 || text != "1.250" {
		t.Errorf("Scan gives %v and %s: %v", number, text, err)
	}
}

func TestSeparatorsAndWarningsOfAmounts(t *testing.T) {
	e := OpenEngine(t, Options{})
	file := func(text string) string { return "'" + WriteFile(t, "t.csv", text) + "'" }
	unclear, mixed := columnFile(t, "1,250|950"), columnFile(t, "$1|€2|$4")
	for query, want := range map[string][2]string{ // the answer, and a part of the warning
		"SUM(x) FROM " + file("x;y\n950;3,5\n69.748;1\n"):                              {"70698"},
		"SUM(x) FROM " + file("x;y\n950;3.5\n69.748;1\n"):                              {"1019.748"},
		"SUM(x) FROM " + file("x;y\n950;3\n69.748;1\n"):                                {"1019.748", "decimal = ','"},
		"SUM(x) FROM " + file("x,y\n950,3.5\n\"1,250\",1\n"):                           {"2200"},
		"SUM(x) FROM " + unclear:                                                       {"2200", "decimal = ','"},
		"MAX(x) FROM " + unclear:                                                       {"1,250", "decimal = ','"},
		"SUM(x) FROM read_csv(" + unclear + ", decimal = '.')":                         {"2200"},
		"SUM(x) FROM read_csv(" + unclear + ", thousands = '.')":                       {"951.25"},
		"SUM(x) FROM read_csv(" + unclear + ", thousands = ',', types = 'x INT')":      {"2200"},
		"SUM(x) FROM read_csv(" + columnFile(t, "$5|free") + ", types = 'x AMOUNT')":   {"5.0", "NULLIF(x, 'free')"},
		"SUM(x::FLOAT) FROM (VALUES ('9,50'), ('1.250')) v(x)":                         {"10.75", "PARSE_NUMBER(x, ',')"},
		"SUM(x) FROM " + mixed:                                                         {"7.0", "different currencies"},
		"SUM(x::DECIMAL(5, 2)) FROM " + mixed + " GROUP BY ROLLUP (x) ORDER BY 1 DESC": {"7.0", "different currencies"},
		"1.125::AMOUNT + 1":                                                            {"2.125"},
		"SUM(x) FILTER (WHERE x LIKE '$%') FROM " + mixed:                              {"5.0"},
		"SUM(x) FROM " + mixed + " GROUP BY REGEXP_REPLACE(x, '[0-9]', '') ORDER BY 1": {"2.0"},
	} {
		rows, err := e.Query(t.Context(), "SELECT "+query)
		_, all := ReadAll(t, rows, err)
		if warned := strings.Join(rows.Warnings(), "\n"); all[0][0].String() != want[0] || !strings.Contains(warned, want[1]) || want[1] == "" && warned != "" {
			t.Errorf("%s: %s with %q, want %q", query, all[0][0], warned, want)
		}
	}
}

func TestAmountsOnEveryWayIn(t *testing.T) {
	file := "'" + WriteFile(t, "t.csv", "x;y\n"+strings.Repeat("1.000;"+strings.Repeat("a", 300)+"\n", 4000)+"0,5;b\n") + "'"
	nodes := OpenNodes(t, 2, 1, Options{})
	for _, n := range nodes {
		Core(n).RangeBytes = 1
	}
	e := nodes[0]
	if got := outcome(e.Query(Once(t.Context()), "SELECT SUM(x) AS s FROM "+file)); !strings.Contains(got, `{"s":4000000.5}`) {
		t.Errorf("streamed: %s", got)
	}
	RowsOf(t, e, "LOAD "+file+" INTO t WITH (from_all = true)")
	more := "LOAD '" + WriteFile(t, "more.csv", "x;y\n2.000;c\n") + "' INTO t WITH (append = true"
	RowsOf(t, e, more+")")
	RowsOf(t, e, "INSERT INTO t VALUES (1.125, 'd'), (3, 'e'), ('4,25', 'f')")
	if got := flat(t, nodes[1], "SELECT SUM(x), MAX(x), COUNT(DISTINCT x) FROM t"); got != "4002008.875 2.000 6" {
		t.Errorf("the table has %s", got)
	}
	if err := ErrorOf(e.Query(t.Context(), more+", decimal = '.')")); err == nil || !strings.Contains(err.Error(), "have decimal = ','") {
		t.Errorf("an append with another separator gives %v", err)
	}
}
