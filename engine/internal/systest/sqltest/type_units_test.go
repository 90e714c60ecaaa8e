package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// unitsColumns have values at the ends of their types, and around the multiples of 2^63 units.
var unitsColumns = []struct{ typ, values string }{
	{"DECIMAL(18, 4)", "12345678901234.5678 12345678901234.5679 99999999999999.9999 0.0001 1.5"},
	{"DECIMAL(38, 18)", "9.223372036854775807 9.223372036854775808 18.446744073709551616 27.670116110564327424 " +
		"1.5 9999999999999999999.999999999999999999"},
	{"DECIMAL(30, 2)", "12345678901234567.89 92233720368547758.07 1.5"},
	{"DECIMAL(38, 0)", "9223372036854775808 9223372036854775807 18446744073709551617 2"},
}

// unitsQueries compare x with its first value, $v, and with $w, which has further digits.
var unitsQueries = []string{
	"SELECT id FROM $t WHERE x > $v",
	"SELECT id FROM $t WHERE x <= -$v OR $v = x",
	"SELECT id, x < $v, x >= $v, x <> $v, -$v < x, x IS NOT DISTINCT FROM $v FROM $t",
	"SELECT id, x < $w, x <= $w, x > -$w, x >= -$w, x = $w, x <> $w, x < 2, x > 1e30 FROM $t",
	"SELECT id FROM $t WHERE NOT x BETWEEN -2 AND 99999999999999999999999 OR x IS NULL",
	"SELECT id FROM $t ORDER BY x DESC NULLS FIRST, id LIMIT 4",
	"SELECT id FROM $t ORDER BY x NULLS LAST, id LIMIT 3 OFFSET 1",
	"SELECT id % 3, SUM(x), AVG(x), COUNT(x), SUM(DISTINCT x), SUM(x) FILTER (WHERE id > 2) FROM $t GROUP BY 1",
	"SELECT SUM(x), MIN(x) + 0, MAX(x) + 0, COUNT(DISTINCT x) FROM $t WHERE id > 1",
	"SELECT id, x + x, x * 3, ROUND(x, 1), COALESCE(x, 7) + 0, SUM(x) OVER (ORDER BY x) FROM $t",
	"SELECT id, x - 1.5, 0.00001 + x, 0 - x, x * id, x + id > x, x + x = x * 2, x - $v < 0 FROM $t",
	"SELECT id % 4, MAX(x + 0) - MIN(x + 0), MIN(id - x), SUM(x + x) FROM $t GROUP BY 1",
	"SELECT MIN(x + 0), MAX(x + 0) FROM $t WHERE id < 1",
	"SELECT id, LAG(x, 1, 0.123456) OVER (ORDER BY id) + 0 > 0.1234 FROM $t",
	"SELECT id, x - LAG(x) OVER w, LEAD(x, 2) OVER w + 0, FIRST_VALUE(x) OVER w + 0 FROM $t WINDOW w AS (ORDER BY id)",
	"SELECT id, SUM(x) OVER (ORDER BY id ROWS 2 PRECEDING), SUM(x) OVER (PARTITION BY id % 2) FROM $t",
	"SELECT id, CASE id % 4 WHEN 0 THEN x + 0 WHEN 1 THEN 0 - x WHEN 2 THEN 1.25 END + 1 FROM $t",
	"SELECT id, y + 1 FROM (SELECT id, x + 0 AS y FROM $t UNION ALL SELECT id, x + 0.5 FROM $t) WHERE y > -$v",
	"SELECT id, x + 0 FROM (FROM $t ORDER BY x DESC LIMIT 3)",
	"SELECT i, SUM(x), COUNT_IF(x > $v) FROM RANGE(20) r(i) LEFT JOIN $t ON id = i GROUP BY i",
	"SELECT a.id, SUM(b.x) FROM $t a JOIN $t b ON a.x >= b.x GROUP BY a.id",
	"WITH c AS (FROM $t ORDER BY x, id LIMIT 6) SELECT id FROM c WHERE x < (SELECT MAX(x) FROM c)",
}

// sameWithoutLeaves compares the answers of a table with those of its digits in a plain column.
func sameWithoutLeaves(t *testing.T, e *Engine, table, typ, value string) {
	t.Helper()
	longer := value + "1"
	if !strings.Contains(value, ".") {
		longer = value + ".1"
	}
	for _, query := range unitsQueries {
		query = strings.NewReplacer("$v", value, "$w", longer).Replace(query)
		got := Text(t, e, strings.ReplaceAll(query, "$t", table), true)
		want := Text(t, e, strings.ReplaceAll(query, "$t", "(SELECT id, x::"+typ+" AS x FROM texts)"), true)
		if got != want || strings.HasPrefix(want, "error") {
			t.Errorf("%s, on %s:\n%s\nwant\n%s", query, table, got, want)
		}
	}
}

func readsUnits(t *testing.T, e *Engine, table, value string) bool {
	t.Helper()
	p := Text(t, e, "EXPLAIN SELECT id FROM "+table+" WHERE id % 2 = 0 OR x >= "+value, false)
	return strings.Contains(p, "units of x") || strings.Contains(p, "low of x")
}

func TestUnitsAnswerAsTheirDigits(t *testing.T) {
	engines := []*Engine{
		OpenEngine(t, Options{}),
		OpenEngine(t, Options{Dialect: "duckdb", Dir: t.TempDir()}),
		OpenNodes(t, 3, 2, Options{Dialect: "postgres", Threads: 2})[0],
	}
	for _, e := range engines {
		for _, c := range unitsColumns {
			values, rows := strings.Fields(c.values), "(0, NULL), (1, '0')"
			for i, v := range values {
				rows += fmt.Sprintf(", (%d, '%s'), (%d, '-%[2]s')", 2*i+2, v, 2*i+3)
			}
			QueryAll(t, e, "CREATE OR REPLACE TABLE texts (id BIGINT, x TEXT)")
			QueryAll(t, e, "CREATE OR REPLACE TABLE numbers (id BIGINT, x "+c.typ+")")
			for _, change := range []string{"INSERT INTO %s VALUES " + rows, "INSERT INTO %s VALUES (19, '2')"} {
				QueryAll(t, e, fmt.Sprintf(change, "texts"))
				QueryAll(t, e, fmt.Sprintf(change, "numbers"))
			}
			stem := "'" + filepath.Join(t.TempDir(), "t")
			for i, table := range []string{"numbers", stem + ".parquet'", stem + ".arrow'"} {
				if i > 0 {
					QueryAll(t, e, "COPY numbers TO "+table+" WITH (typed)")
				}
				if !readsUnits(t, e, table, values[0]) {
					t.Errorf("a filter on %s in %s reads no units", c.typ, table)
				}
				sameWithoutLeaves(t, e, table, c.typ, values[0])
			}
		}
	}
}

func TestLongNumberAmongManyShortOnes(t *testing.T) {
	const long = "12345678901234.5678"
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE TABLE t (id BIGINT, x DECIMAL(18, 4))")
	QueryAll(t, e, "INSERT INTO t SELECT i, i FROM RANGE(5000) r(i)")
	for _, step := range []struct {
		change, sum string
		hasUnits    bool
	}{
		{"UPDATE t SET x = " + long + " WHERE id = 0", "12345691398734.5678", false},
		{"VACUUM t", "12345691398734.5678", true},
		{"INSERT INTO t SELECT i, 1 FROM RANGE(5000) r(i)", "12345691403734.5678", true},
		{"DELETE FROM t WHERE x < 1.00001", "12345691398733.5678", true},
		{"INSERT INTO t VALUES (0, 1000000000000000)", "1012345691398733.5678", false}, // beyond 64 bits
	} {
		QueryAll(t, e, step.change)
		got, hasUnits := Text(t, e, "SELECT SUM(x) AS s FROM t", false), readsUnits(t, e, "t", long)
		if got != "s FLOAT\n"+step.sum+"\n" || hasUnits != step.hasUnits {
			t.Errorf("after %s: %s(units: %t), want %s", step.change, got, hasUnits, step.sum)
		}
	}
}

func TestAddedColumnKeepsItsDigits(t *testing.T) {
	for _, c := range unitsColumns {
		e, long := OpenEngine(t, Options{Dialect: "duckdb"}), strings.Fields(c.values)[0]
		for _, fill := range []string{"NULL", "'-" + long + "'"} {
			for table, typ := range map[string]string{"texts": "TEXT", "numbers": c.typ} {
				QueryAll(t, e, "CREATE OR REPLACE TABLE "+table+" AS FROM RANGE(3) r(id)")
				QueryAll(t, e, "ALTER TABLE "+table+" ADD x "+typ+" DEFAULT "+fill)
				QueryAll(t, e, "INSERT INTO "+table+" VALUES (3, '-20'), (4, NULL), (5, '123456789')")
				QueryAll(t, e, "UPDATE "+table+" SET x = '"+long+"' WHERE id = 1")
			}
			sameWithoutLeaves(t, e, "numbers", c.typ, long)
		}
	}
}

func TestListsKeepTheirDigitsWhateverTheirMagnitude(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	for _, c := range []struct{ typ, value, twice string }{
		{"DECIMAL(18, 2)", "1.25", "2.50"},
		{"DECIMAL(18, 2)", "9999999999999.99", "19999999999999.98"},
		{"DECIMAL(18, 2)", "900719925474099.31", "1801439850948198.62"},
		{"DECIMAL(38, 18)", "1.000000000000000001", "2.000000000000000002"},
		{"BIGINT", "9223372036854775807", "18446744073709551614"},
	} {
		for _, rows := range []int{2, 9000} { // texts, and children
			file := "'" + filepath.Join(t.TempDir(), "t.parquet") + "'"
			QueryAll(t, e, "CREATE OR REPLACE TABLE t (l "+c.typ+"[])")
			list := fmt.Sprintf("IF(i = 1, '[%s, %[1]s]', '[0]')::%s[]", c.value, c.typ)
			QueryAll(t, e, fmt.Sprintf("INSERT INTO t SELECT %s FROM RANGE(%d) r(i)", list, rows))
			QueryAll(t, e, "COPY t TO "+file+" WITH (typed)")
			for _, table := range []string{"t", file} {
				got := Text(t, e, "SELECT SUM(l[2])::TEXT, MAX(LIST_SUM(l))::TEXT, "+
					"(SELECT SUM(x)::TEXT FROM "+table+", UNNEST(l) u(x)) FROM "+table, false)
				if !strings.HasSuffix(got, fmt.Sprintf("\n'%s' | '%s' | '%[2]s'\n", c.value, c.twice)) {
					t.Errorf("%s among %d rows of %s: %s", c.value, rows, table, got)
				}
			}
		}
	}
}
