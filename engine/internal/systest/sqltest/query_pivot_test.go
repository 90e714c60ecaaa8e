package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestPivotOfManyValuesEqualsFilters has values that no row has, rows with no listed value, a
// repeated value and NULL.
func TestPivotOfManyValuesEqualsFilters(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, `CREATE TABLE t AS
		SELECT i % 3 AS g, NULLIF(i * i % 83, 1) AS k, NULLIF(i, 9) AS v FROM RANGE(200) r(i)`)
	for _, c := range []struct{ key, using string }{ // # is the place of the filter
		{"%s", "SUM(v)#"},
		{"%s", "COUNT(*)# + COUNT(DISTINCT v % 2)#"},
		{"%s", "LIST(v ORDER BY v)#"},
		{"%s", "FIRST(v ORDER BY v DESC)#"},
		{"%s", "MAX(DATE '2024-01-01' + v)#"},
		{"%s", "SUM(v::DECIMAL(38, 2) * 12345678901234567)#"},
		{"%s::HUGEINT + 100000000000000000000", "SUM(v)#"},
		{"'k' || %s", "COALESCE(AVG(v)#, 0)"},
		{"DATE '2024-01-01' + %s", "MEDIAN(v)#"},
		{"%s::DECIMAL(38, 2) + 12345678901234567890", "STRING_AGG(v, '-' ORDER BY v)#"},
	} {
		key := fmt.Sprintf(c.key, "k")
		var values, filters []string
		for i := range 70 {
			value := fmt.Sprintf(c.key, fmt.Sprintf("NULLIF(%d, 5)", i%69))
			values = append(values, fmt.Sprintf("%s AS c%d", value, i))
			filters = append(filters, strings.ReplaceAll(c.using, "#", " FILTER (WHERE "+key+" <=> "+value+")"))
		}
		got := flat(t, e, fmt.Sprintf("PIVOT t ON (%s) IN (%s) USING %s GROUP BY g ORDER BY g",
			key, strings.Join(values, ", "), strings.ReplaceAll(c.using, "#", "")))
		if want := flat(t, e, "SELECT g, "+strings.Join(filters, ", ")+" FROM t GROUP BY g ORDER BY g"); got != want {
			t.Errorf("%s by %s:\n got %s\nwant %s", c.using, key, got, want)
		}
	}
}

func TestPivotOfManyValuesKeepsTheOrderOfItsInput(t *testing.T) {
	const query = `SELECT "7" FROM
		(PIVOT (SELECT i % 30 AS k, i FROM RANGE(90) r(i) ORDER BY i DESC) ON k USING LIST(i))`
	if got := flat(t, OpenEngine(t, Options{}), query); got != "[67, 37, 7]" {
		t.Errorf("got %s", got)
	}
}

func TestPivotOfManyValuesTellsHugeIntegersApart(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "SET dialect = 'duckdb'")
	const query = `SELECT "100000000000000000007" FROM
		(PIVOT (SELECT i + 100000000000000000000 AS k, i FROM RANGE(30) r(i)) ON k USING MAX(i))`
	if got := flat(t, e, query); got != "7" {
		t.Errorf("got %s", got)
	}
}

func TestPivotTakesYearsOfDays(t *testing.T) {
	const query = `SELECT "2020-01-02", "2022-09-26" FROM
		(PIVOT (SELECT DATE '2020-01-01' + i % 1000 AS day, i FROM RANGE(2000) r(i)) ON day USING SUM(i))`
	if got := flat(t, OpenEngine(t, Options{}), query); got != "1002 2998" {
		t.Errorf("got %s", got)
	}
}
