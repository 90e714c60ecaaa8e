package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// shop returns an engine with orders, their items, and the parts of these.
func shop(t *testing.T) *Engine {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE parts AS SELECT i AS p, 'part ' || i AS name FROM RANGE(2000) i")
	RowsOf(t, e, "CREATE TABLE orders AS SELECT 7 * i AS o, i % 1000 AS client FROM RANGE(15000) i")
	RowsOf(t, e, "CREATE TABLE items AS SELECT NULLIF(i % 14000 * 7, 7000) AS io, i * 13 % 1999 AS ip FROM RANGE(40000) i")
	return e
}

func TestJoinsOfFilesArePlannedAsThoseOfTables(t *testing.T) {
	t.Parallel()
	e := shop(t)
	const query = "SELECT SUM(client) FROM orders, items, parts WHERE o = io AND ip = p AND name NOT LIKE '%t%1%' AND name LIKE '%77'"
	order := func(query string) (steps []string) {
		for _, row := range RowsOf(t, e, "EXPLAIN "+query) {
			line := Cell(row[0])
			if _, columns, ok := strings.Cut(line, " ("); ok && strings.Contains(line, "Scan") {
				steps = append(steps, columns[:2])
			} else if strings.Contains(line, "left side") {
				steps = append(steps, "left")
			}
		}
		return steps
	}
	for format := range 2 {
		overFiles := query
		for _, table := range []string{"orders", "items", "parts"} {
			overFiles = strings.Replace(overFiles, " "+table, " '"+columnFiles(t, e, "SELECT * FROM "+table)[format]+"' "+table, 1)
		}
		if got, want := strings.Join(order(overFiles), " "), strings.Join(order(query), " "); got != want {
			t.Errorf("%s scans %s, not %s", overFiles, got, want)
		}
		if got, want := answer(t, e, overFiles), answer(t, e, query); got != want {
			t.Errorf("%s gives %s, not %s", overFiles, got, want)
		}
	}
}

// The bitmap of these keys exceeds the processor's cache, and they are too many for a hash set.
func TestSparseKeysNarrowALargeSortedColumn(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE big AS SELECT i * 3 AS k FROM range(3000000) r(i)",
		"CREATE TABLE few AS SELECT i * 1500 AS k FROM range(6000) r(i)")
	const query = "SELECT COUNT(*) FROM big JOIN few USING (k)"
	if plan := Text(t, e, "EXPLAIN ANALYZE "+query, false); !strings.Contains(plan, "narrowed by k to 6,000 values") {
		t.Error(plan)
	}
	Expect(t, e, query+" => 6000")
}

func TestFewRowsNarrowTheSubqueryOfAnIn(t *testing.T) {
	t.Parallel()
	e := shop(t)
	for _, subquery := range []string{
		"SELECT a.io FROM items a, items b WHERE a.io = b.io AND a.ip > b.ip + 1000",
		"SELECT io FROM items GROUP BY io HAVING COUNT(*) > 2",
	} {
		for cond, joins := range map[string]bool{"client = 0": true, "client > 0": false} {
			query := "SELECT COUNT(*), SUM(o) FROM orders WHERE " + cond + " AND o IN (" + subquery + ")"
			plan := Text(t, e, "EXPLAIN ANALYZE "+query, false)
			if joins != strings.Contains(plan, "Semi join") || joins && strings.Count(plan, "narrowed by io") < strings.Count(subquery, "items") {
				t.Errorf("%s:\n%s", query, plan)
			}
			if got, want := Text(t, e, query, false), Text(t, e, strings.Replace(query, "AND o IN", "AND o + 0 IN", 1), false); got != want {
				t.Errorf("%s gives %s, not %s", query, got, want)
			}
		}
	}
}
