package sqltest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// typedColumn has different values of a type, in ascending order. They are the lines of a CSV if
// the type is to be inferred, and else expressions.
type typedColumn struct {
	name, typ string
	csv       bool
	values    []string
}

var typedColumns = []typedColumn{
	{"ints", "INT", false, []string{"-7", "10", "9007199254740992", "9007199254740993"}},
	{"small", "INT", false, []string{"9", "10"}},
	{"floats", "FLOAT", false, []string{"-0.125", "1.005", "9.5", "10.25"}},
	{"cents", "DECIMAL(10, 2)", false, []string{"-0.01", "9.5", "10.25"}},
	{"mills", "DECIMAL(12, 3)", false, []string{"0.334", "0.335", "10.25"}},
	{"codes", "DIGITS", true, []string{"0099", "0510", "510"}},
	{"wide", "LONG_DIGITS", true, []string{"99", "18446744073709551614", "18446744073709551615"}},
	{"dollars", "AMOUNT", true, []string{"($20.25)", "$9.50", "$1,250.00"}},
	{"euros", "AMOUNT", true, []string{"9,50 €", "1.250 €", "1.250,25 €"}},
	{"iso", "DATE", true, []string{"2023-12-31", "2024-02-01"}},
	{"us", "DATE", true, []string{"12/31/2023", "01/02/2024", "02/01/2024"}},
	{"uk", "DATE", true, []string{"31/12/2023", "02/01/2024", "01/02/2024"}},
	{"short", "DATE", true, []string{"12/31/23", "1/2/24"}},
	{"stamps", "TIMESTAMP", true, []string{"2024-01-05T23:30:00+02:00", "2024-01-05 22:00:00.5", "2024-01-06 00:00:00"}},
	{"ukstamps", "TIMESTAMP", true, []string{"31/12/2023 10:00", "01/02/2024 9:00"}},
	{"clock", "TIME", false, []string{"'9:00'", "'11:00:00.5'"}},
	{"spans", "INTERVAL", false, []string{"'9 hours'", "'2 days'", "'10 days'", "'1 month'"}},
	{"lists", "INT[]", false, []string{"[]", "[9]", "[10]", "[10, NULL]"}},
	{"prices", "DECIMAL(10, 1)[]", false, []string{"[9.5]", "[10.5, 1]"}},
	{"days", "DATE[]", false, []string{"['2023-12-31']", "['2024-02-01']"}},
	{"points", "STRUCT(x INT, y STRING)", false, []string{"{x: 9, y: 'b'}", "{x: 10, y: NULL}"}},
	{"turned", "STRUCT(y STRING, x FLOAT)", false, []string{"{y: 'a', x: 9.5}", "{y: 'a', x: 10}"}},
	{"counts", "MAP(STRING, INT)", false, []string{"MAP {'a': 9}", "MAP {'a': 10}"}},
}

// create makes the table with the name of c. Its column v has the values and a NULL, and i their
// numbers.
func (c typedColumn) create(t *testing.T, e *Engine) {
	lines, rows := "i,v\n0,\n", "(0, NULL)"
	for i, v := range c.values {
		lines, rows = lines+fmt.Sprintf("%d,\"%s\"\n", i+1, v), rows+fmt.Sprintf(", (%d, CAST(%s AS %s))", i+1, v, c.typ)
	}
	if c.csv {
		QueryAll(t, e, "CREATE TABLE "+c.name+" AS FROM ?", WriteFile(t, c.name+".csv", lines))
	} else {
		QueryAll(t, e, "CREATE TABLE "+c.name+" AS FROM (VALUES "+rows+") t(i, v)")
	}
}

// check fails unless column v of a table, view or file has the type and the order of c.
func (c typedColumn) check(t *testing.T, e *Engine, from string) {
	t.Helper()
	rows, err := e.Query(t.Context(), "SELECT v, MIN(i) FROM "+from+" GROUP BY v ORDER BY v")
	if err != nil {
		t.Errorf("%s: %v", from, err)
		return
	}
	defer rows.Close()
	var got []int64
	for row := range rows.All() {
		got = append(got, row[1].Int)
	}
	if len(got) != len(c.values)+1 || !slices.IsSorted(got) || rows.LogicalType(0) != c.typ {
		t.Errorf("%s from %s: the type is %s, and the order %v, error %v", c.name, from, rows.LogicalType(0), got, rows.Err())
	}
}

func TestTypesSurviveEveryWay(t *testing.T) {
	dir, files := t.TempDir(), t.TempDir()
	e, err := Open(t.Context(), Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	nodes := OpenNodes(t, 3, 1, Options{})
	var columns []typedColumn
	for n, c := range typedColumns {
		if !InShare(n, 6, 1) {
			continue
		}
		columns = append(columns, c)
		c.create(t, e)
		QueryAll(t, e, fmt.Sprintf("CREATE VIEW %s_view AS WITH w AS (FROM %[1]s) SELECT i, MAX(v) AS v FROM w GROUP BY i", c.name))
		QueryAll(t, e, fmt.Sprintf("CREATE TABLE %s_twice AS FROM %[1]s UNION ALL FROM %[1]s_view", c.name))
		QueryAll(t, e, fmt.Sprintf("INSERT INTO %s_twice FROM %[1]s", c.name))
		c.check(t, e, fmt.Sprintf("(SELECT a.i, CASE WHEN a.i %% 2 = 0 THEN a.v ELSE COALESCE(b.v, a.v) END AS v FROM %s a LEFT JOIN %[1]s b USING (v))", c.name))
		c.check(t, e, fmt.Sprintf("(SELECT i, FIRST_VALUE(v) OVER (PARTITION BY i) AS v FROM %s)", c.name))
		c.check(t, e, fmt.Sprintf("(SELECT i, (SELECT v FROM %s WHERE i = o.i) AS v FROM %[1]s o)", c.name))
		c.check(t, e, fmt.Sprintf("(SELECT i, [v, NULL][1] AS v FROM %s)", c.name))
		c.check(t, e, fmt.Sprintf("(SELECT s.i, s.v FROM (SELECT UNNEST(LIST({i: i, v: v})) AS s FROM %s))", c.name))
		for i, way := range []string{".parquet'", ".parquet' (typed)", ".arrow'", ".arrow' (typed)"} {
			file := fmt.Sprint("'", filepath.Join(files, c.name), i, way)
			QueryAll(t, e, "COPY "+c.name+" TO "+file)
			file = strings.TrimSuffix(file, " (typed)")
			QueryAll(t, e, fmt.Sprint("LOAD ", file, " INTO ", c.name, i))
			c.check(t, e, file)
			c.check(t, e, fmt.Sprint(c.name, i))
		}
		c.create(t, nodes[0])
		c.check(t, nodes[1], c.name)
	}
	backup := filepath.Join(files, "backup")
	QueryAll(t, e, "BACKUP TO ?", backup)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{dir, backup} {
		e := OpenEngine(t, Options{Dir: dir})
		for _, c := range columns {
			for _, table := range []string{"", "_view", "_twice"} {
				c.check(t, e, c.name+table)
			}
		}
	}
}

// family returns a name that the types share whose values must convert to each other.
func (c typedColumn) family() string {
	switch {
	case c.typ == "DATE" || c.typ == "TIMESTAMP":
		return "time"
	case strings.HasPrefix(c.typ, "DECIMAL") && !strings.HasSuffix(c.typ, "]") || c.name == "floats":
		return "fraction"
	case strings.HasPrefix(c.typ, "STRUCT"):
		return "struct"
	}
	return c.typ
}

// meaning returns an expression for x as a value of the type of c, converted by hand.
func (c typedColumn) meaning(x string) string {
	if c.typ == "AMOUNT" {
		return "CAST(" + x + " AS FLOAT)"
	}
	return "CAST(" + x + " AS " + c.typ + ")"
}

func TestValuesTakeTheMeaningOfTheirColumn(t *testing.T) {
	e, files := OpenEngine(t, Options{}), t.TempDir()
	// run returns the first value, and the error or the warnings.
	run := func(text string, args ...any) (first Value, message string) {
		rows, err := e.Query(t.Context(), text, args...)
		if err != nil {
			return first, err.Error()
		}
		if rows.Next() {
			first = rows.Value(0)
		}
		if err := rows.Close(); err != nil {
			return first, err.Error()
		}
		return first, strings.Join(rows.Warnings(), "; ")
	}
	for _, c := range typedColumns {
		c.create(t, e)
		QueryAll(t, e, fmt.Sprintf("COPY (SELECT i + 100 AS i, v FROM %s) TO ?", c.name), filepath.Join(files, c.name+".parquet"))
	}
	for i, to := range typedColumns {
		for j, from := range typedColumns {
			if !InShare(i+2*j, 17, 1) || from.family() != to.family() && !InShare(i+j, 1, 2) {
				continue
			}
			rows := "SELECT i + 100 AS i, v FROM " + from.name
			for k, way := range []string{
				"INSERT INTO t " + rows,
				"COPY t FROM '" + filepath.Join(files, from.name+".parquet") + "'",
				"CREATE OR REPLACE TABLE t AS FROM " + to.name + " UNION ALL " + rows,
				fmt.Sprintf("CREATE OR REPLACE TABLE t AS SELECT b.i + 100 AS i, CASE WHEN b.i < 0 THEN a.v ELSE b.v END AS v FROM %s a, %s b WHERE a.i = 1", to.name, from.name),
				fmt.Sprintf("CREATE OR REPLACE TABLE t AS WITH RECURSIVE r(i, v) AS (FROM %s WHERE i = 1 UNION ALL SELECT b.i + 100, b.v FROM r, %s b WHERE r.i = 1) FROM r", to.name, from.name),
			} {
				if from.family() != to.family() && !InShare(i+j+k, 5, 5) { // one way for each pair
					continue
				}
				if !strings.HasPrefix(way, "CREATE") {
					QueryAll(t, e, "CREATE OR REPLACE TABLE t AS FROM "+to.name)
				}
				_, message := run(way)
				n, _ := run("SELECT COUNT(*) FROM t WHERE i >= 100")
				if strings.HasPrefix(way, "CREATE") && strings.HasPrefix(message, "line") || n.Int == 0 {
					if message == "" || to.family() == from.family() {
						t.Errorf("%s into %s: %s: no rows: %s", from.name, to.name, way, message)
					}
					continue
				}
				// A value that is kept as it was has lost nothing either.
				same := "SELECT COUNT(*) FROM t JOIN " + from.name + " s ON t.i = s.i + 100 WHERE t.v IS NOT DISTINCT FROM "
				converted, _ := run(same + to.meaning("s.v"))
				kept, _ := run(same + "s.v")
				if max(converted.Int, kept.Int) != n.Int && (message == "" || to.family() == from.family()) {
					t.Errorf("%s into %s: %s: %s%s", from.name, to.name, way, Text(t, e, "FROM t", false), message)
				}
				if different, _ := run("SELECT GREATEST(COUNT(DISTINCT v), COUNT(DISTINCT v::STRING)) FROM t WHERE i >= 100"); int(different.Int) != len(from.values) && message == "" {
					t.Errorf("%s into %s: %s merges values without a word: %s", from.name, to.name, way, Text(t, e, "FROM t", false))
				}
			}
		}
	}
}

func TestAppendedAmountsShowTheirOwnSeparator(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "LOAD ? INTO t", WriteFile(t, "us.csv", "id,p\n1,\"$1,250.00\"\n2,$3.50\n"))
	QueryAll(t, e, "COPY t FROM ?", WriteFile(t, "de.csv", "id,p\n3,\"1.250,50\"\n4,1.250\n"))
	if got := RowsOf(t, e, "SELECT SUM(p + 0) FROM t")[0][0]; got.Float != 3754 {
		t.Errorf("the sum is %v, want 3754", got)
	}
}
