package sqltest

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// eachOf returns a list with a pattern for each of n columns, whose number replaces the #.
func eachOf(n int, pattern string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(pattern, "#", fmt.Sprint(i))
	}
	return strings.Join(items, ", ")
}

func TestWorkGrowsWithTheColumnsAndNotWithTheirSquare(t *testing.T) {
	allocated := func(n int) (statements []string, bytes []uint64) {
		e := enginetest.OpenEngine(t, engine.Options{})
		statements = []string{
			"CREATE TABLE w (" + eachOf(n, "c# INT DEFAULT 1") + ")",
			"INSERT INTO w (" + eachOf(n, "c#") + ") VALUES (" + eachOf(n, "#") + ")",
			"UPDATE w SET c0 = 1 RETURNING *",
			"SELECT DISTINCT * FROM w",
			"SELECT COUNT(*) FROM w a NATURAL JOIN w b",
			"SELECT COUNT(*) FROM w GROUP BY " + eachOf(n, "c#"),
			"SUMMARIZE w",
			"ALTER TABLE w " + eachOf(n, "ADD d# INT"),
			"ALTER TABLE w " + eachOf(n, "DROP d#"),
		}
		for _, statement := range statements {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			enginetest.RowsOf(t, e, statement)
			runtime.ReadMemStats(&after)
			bytes = append(bytes, after.TotalAlloc-before.TotalAlloc)
		}
		return statements, bytes
	}
	statements, few := allocated(200)
	_, many := allocated(800)
	for i, statement := range statements {
		if many[i] > 8*few[i] {
			t.Errorf("%.40s takes %d bytes, and %d for four times the columns", statement, few[i], many[i])
		}
	}
}

// From some width on, names and expressions are found by an index.
func TestNamesMeanTheSameInAWideTable(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.RowsOf(t, e, "CREATE TABLE w AS SELECT "+eachOf(100, "# AS c#")+`, -1 AS "Ab", -2 AS "aB", -3 AS "É"`)
	all := "SELECT " + eachOf(100, "C#")
	for query, want := range map[string]string{
		all + `, "aB", é, W.c7 FROM w`: "99 | -2 | -3 | 7\n",
		all + ", ab FROM w":            "column ab is ambiguous",
		all + ", v.c7 FROM w":          "unknown table v",
		all + `, b.c7 FROM w a JOIN w b USING (` + eachOf(100, "c#") + ")":     "99 | 7\n",
		"SELECT " + eachOf(100, "a.c#") + ", c7 FROM w a, w b":                 "column c7 is ambiguous",
		"SELECT c98 + 1, MAX(c1) FROM w GROUP BY " + eachOf(100, "c# + 1"):     "99 | 1\n",
		"SELECT c98 + 2 FROM w GROUP BY " + eachOf(100, "c# + 1"):              "column c98 is neither in GROUP BY",
		"SELECT " + eachOf(100, "MAX(c#)") + ", MIN(c7 + 1), MAX(c7) FROM w":   "99 | 8 | 7\n",
		all + " FROM w UNION ALL BY NAME SELECT 5 AS c99, 6 AS z ORDER BY c99": "NULL | 5 | 6\n",
	} {
		if got := enginetest.Text(t, e, query, false); !strings.Contains(got, want) {
			t.Errorf("… %s: got … %s, want %s", query[len(query)-40:], got[max(0, len(got)-200):], want)
		}
	}
}

func TestTheTypeOfAColumnChangesInATableWiderThanASelectList(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.RowsOf(t, e, "CREATE TABLE w ("+eachOf(4200, "c# INT")+")")
	enginetest.RowsOf(t, e, "INSERT INTO w (c7) VALUES (7)")
	enginetest.RowsOf(t, e, "ALTER TABLE w ALTER c7 TYPE FLOAT")
	if got := enginetest.Text(t, e, "SELECT c7 FROM w", false); got != "c7 FLOAT\n7.0\n" {
		t.Errorf("got %s", got)
	}
}
