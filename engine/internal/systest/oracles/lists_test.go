package oracles

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/sql"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// The functions of lists agree with the operators on the rows from which the lists were made. Some
// lists are longer than a vector, and than a group of elements.
func TestListFunctionsAgreeWithRows(t *testing.T) {
	r := NewRand(7)
	var csv strings.Builder
	csv.WriteString("g,at,n,s\n")
	for g := range 300 {
		size := 1 + r.IntN(6)
		if g%100 == 50 {
			size = []int{2048, 2049, 9000}[g/100]
		}
		for at := range size {
			n := fmt.Sprint(r.IntN(40) - 20)
			if r.IntN(6) == 0 {
				n = ""
			}
			fmt.Fprintf(&csv, "%d,%d,%s,%s\n", g, at+1, n, []string{"", `""`, "a", `"a,b"`, `"é"""`, "aaa"}[r.IntN(6)])
		}
	}
	e := OpenEngine(t, Options{Threads: 2})
	RowsOf(t, e, "CREATE TABLE r AS FROM '"+WriteFile(t, "r.csv", csv.String())+"'")
	RowsOf(t, e, "CREATE TABLE l AS SELECT g, LIST(n ORDER BY at) AS ns, LIST(s ORDER BY at) AS ss FROM r GROUP BY g")
	for ofList, ofRows := range map[string]string{
		"LIST_TRANSFORM(ns, (x, i) -> x * g + i)":                                    "LIST(n * g + at ORDER BY at)",
		"LIST_TRANSFORM(ss, x -> x || g)":                                            "LIST(s || g ORDER BY at)",
		"LIST_FILTER(ss, (x, i) -> x > 'a' OR i = 1)":                                "LIST(s ORDER BY at) FILTER (WHERE s > 'a' OR at = 1)",
		"LIST_REDUCE(ns, (a, x, i) -> a + IFNULL(x, i), g)":                          "g + SUM(IFNULL(n, at))",
		"LIST_TRANSFORM(ns, (x, i) -> ns[-i])":                                       "LIST(n ORDER BY at DESC)",
		"LIST_SUM(LIST_TRANSFORM(ns, x -> x / 10))":                                  "SUM(n) / 10",
		"ROUND(LIST_STDDEV_SAMP(LIST_FILTER(ns, x -> x IS NOT NULL)), 9)":            "ROUND(STDDEV_SAMP(n), 9)",
		"ROUND(LIST_AGGREGATE(LIST_TRANSFORM(ns, (x, i) -> 1e9 + i), 'var_pop'), 4)": "ROUND(VAR_POP(at), 4)",
		"LIST_PRODUCT(LIST_TRANSFORM(ns, (x, i) -> IF(i < 9, i, 1)))":                "PRODUCT(IF(at < 9, at, 1))",
		"LIST_MEDIAN(LIST_FILTER(ns, x -> x IS NOT NULL))":                           "MEDIAN(n)",
		"LIST_AVG(LIST_FILTER(ns, x -> x IS NOT NULL))":                              "AVG(n)",
		"LIST_CONTAINS(ns, g % 7)":                                                   "COUNT(*) FILTER (WHERE n = g % 7) > 0",
		"FLATTEN(LIST_TRANSFORM(ns, x -> [x]))":                                      "LIST(n ORDER BY at)",
		"LIST_SORT(ss)":                                                              "LIST(s ORDER BY s NULLS LAST)",
		"LIST_REVERSE_SORT(ns)":                                                      "LIST(n ORDER BY n DESC NULLS LAST)",
		"[LIST_UNIQUE(ss), LIST_SUM(ns)]":                                            "[COUNT(DISTINCT s), SUM(n)]",
		"LIST_POSITION(ns, g % 7)":                                                   "MIN(at) FILTER (WHERE n = g % 7)",
		"g % 20 < ANY (ns)":                                                          "IF(BOOL_OR(g % 20 < n), true, IF(COUNT(n) < COUNT(*), NULL, false))",
		"LIST_HAS_ALL([1, 2, 3], ns)":                                                "COUNT(*) FILTER (WHERE n NOT IN (1, 2, 3)) = 0",
		"ARRAY_TO_STRING(ss, '|')":                                                   "STRING_AGG(s, '|' ORDER BY at)",
		"LIST_REVERSE_SORT(LIST_FILTER(ns, x -> x IS NOT NULL))[1:3]":                "COALESCE(MAX(n, 3), [])",
	} {
		got := Text(t, e, "SELECT g, "+ofList+" AS x FROM l ORDER BY g", false)
		want := Text(t, e, "SELECT g, "+ofRows+" AS x FROM r GROUP BY g ORDER BY g", false)
		if got, want = strings.ReplaceAll(got, ", ", ","), strings.ReplaceAll(want, ", ", ","); got != want || strings.Count(got, "\n") != 301 {
			t.Errorf("%s differs from %s:\n%.300s\n%.300s", ofList, ofRows, got, want)
		}
	}
	for _, separator := range []string{"", "a", "aa", ","} {
		for _, at := range []int{-3, -1, 1, 2, 4} {
			split := fmt.Sprintf("STRING_SPLIT(s, '%s')", separator)
			query := fmt.Sprintf("SELECT s FROM r WHERE g < 50 AND %s[%d] IS DISTINCT FROM LIST_REVERSE(%[1]s)[%[3]d]", split, at, -at)
			if rows := RowsOf(t, e, query); len(rows) > 0 {
				t.Errorf("%s gives %v", query, rows[0])
			}
		}
	}
}

func TestRecursionsCarryListsAndStructs(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	const query = `WITH RECURSIVE n(first, k, path, last) AS (
		SELECT i, 1, IF(i % 5 = 0, NULL, [i]), {'k': 1, 's': 's' || i} FROM range(3000) r(i)
		UNION ALL SELECT first, k + 1, LIST_APPEND(path, first + k), {'k': k + 1, 's': last.s} FROM n WHERE k < first % 9)
		SELECT COUNT(*) FILTER (WHERE last.k = k AND last.s = 's' || first
			AND IFNULL(path, []) = RANGE(first + (first % 5 = 0)::INT, first + k)) = COUNT(*), COUNT(*) FROM n`
	if got := fmt.Sprint(RowsOf(t, e, query)); !strings.Contains(got, "true") || !strings.Contains(got, "12325") {
		t.Errorf("got %s", got)
	}
}

func TestLambdasTakeParameters(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t AS SELECT [1, 2, 3] AS l")
	for _, n := range []int{1, 2, 3, 0} { // later ones may come from the plan cache
		rows := RowsOf(t, e, "SELECT l FROM t WHERE LEN(LIST_FILTER(l, x -> x > ?)) = ?", n, 3-n)
		if len(rows) != 1 {
			t.Errorf("%d: %v", n, rows)
		}
	}
}

func TestListsThatGrowTooLargeAreRefused(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t (l STRING)")
	for _, stmt := range []string{
		"SELECT LIST_TRANSFORM(RANGE(100000), x -> REPEAT('a', 1000000 + x))",
		"INSERT INTO t VALUES (LIST_TRANSFORM(RANGE(100000), x -> REPEAT('a', 1000000 + x)))",
		"SELECT ARRAY_TO_STRING(RANGE(100000), REPEAT('a', 1000000))",
	} {
		if got := Text(t, e, stmt, false); !strings.Contains(got, "MiB") && !strings.Contains(got, "too much text") {
			t.Errorf("%s: %.200s", stmt, got)
		}
	}
}

func TestListFunctionsWithinEachOtherStaySmall(t *testing.T) {
	x := "x"
	for range 20 {
		x = "LIST_SUM(LIST_TRANSFORM([n], lambda x: " + x + " + x))"
	}
	if plan := Text(t, OpenEngine(t, Options{}), "EXPLAIN SELECT "+x+" AS x FROM RANGE(2) t(n)", false); len(plan) > 10_000 {
		t.Errorf("the plan has %d bytes", len(plan))
	}
}

var _ = RegisterFunc("ARRAY_APPLY", func(x int64) (int64, error) { return -x, nil })

func TestProgramsKeepFunctionsWithTheNamesOfListFunctions(t *testing.T) {
	for _, name := range []string{"map", "range", "filter", "split", "list_sum", "quantile_disc", "json_group_object"} {
		if err := sql.FreeName(name); err != nil {
			t.Error(err)
		}
	}
	got := Text(t, OpenEngine(t, Options{}), "SELECT LIST_TRANSFORM([n, 2], x -> ARRAY_APPLY(x)) AS l FROM RANGE(1, 2) t(n)", false)
	if !strings.Contains(got, "[-1,-2]") {
		t.Error(got)
	}
}
