package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func nestedCalls(name string, depth int, x string) string {
	return strings.Repeat(name+"(", depth) + x + strings.Repeat(")", depth)
}

// TestNestedMacrosAndAliasesEqualDerivedTables nests bodies so deeply that copies of the arguments
// would be too large.
func TestNestedMacrosAndAliasesEqualDerivedTables(t *testing.T) {
	const depth = 18
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "SET dialect = 'duckdb'")
	QueryAll(t, e, "CREATE TABLE t AS SELECT i, NULLIF(i, 3) AS n FROM RANGE(6) r(i)")
	for _, c := range []struct{ name, first, body string }{
		{"complex", "{re: n / 9, im: 0.5e0}", "{re: x.re * x.re - x.im * x.im + 0.1, im: 2 * x.re * x.im}"},
		{"inner structs", "{p: {a: n}, s: 'a'}", "{p: {a: x.p.a + LEN(x.s)}, s: x.s || x.p.a % 2}"},
		{"null structs", "{a: n}", "CASE WHEN x.a < 20 THEN {a: x.a + 1} END"},
		{"collatz", "n + 25", "CASE WHEN x % 2 = 0 THEN x // 2 ELSE 3 * x + 1 END"},
		{"guarded", "n - 2e0", "CASE WHEN x < 0 THEN x + 0.25 ELSE SQRT(x) + SQRT(x) END"},
		{"later condition", "LN(i)", "CASE WHEN i = 0 THEN 0 WHEN x > 1 THEN x - 1 ELSE x + x END"},
		{"all branches", "n", "IF(i > 2, x + 1, x * 2)"},
		{"decimals", "n * 1234567890123456.78", "(x + x + 0.01)::DECIMAL(38, 2)"},
		{"huge", "n::HUGEINT", "x * 20 + x"},
		{"dates", "DATE '2024-01-01' + n::INT", "x + DAY(x)::INT"},
		{"strings", "'abc' || n", "RIGHT(x, 1) || LEFT(x, 3)"},
		{"lists", "[n, 1]", "[x[2], x[1] + x[2]]"},
		{"lambdas", "[n, 1]", "[v + x[1] FOR v IN x]"},
		{"subqueries", "(SELECT MAX(n) FROM t u WHERE u.i <= t.i)", "x * x % 101"},
		{"windows", "MAX(n) OVER (ORDER BY i)", "x * x % 101"},
		{"constants", "3", "x * x % 101"},
	} {
		t.Run(c.name, func(t *testing.T) {
			QueryAll(t, e, "CREATE OR REPLACE MACRO m(x, i) AS "+c.body)
			calls := "m(" + c.first + ", i)"
			tables, aliases := "SELECT i, "+calls+" AS x FROM t", calls+" AS x0"
			for k := range depth {
				calls = "m(" + calls + ", i)"
				tables = "SELECT i, m(x, i) AS x FROM (" + tables + ")"
				aliases += fmt.Sprintf(", m(x%d, i) AS x%d", k, k+1)
			}
			want := flat(t, e, "SELECT x FROM ("+tables+") ORDER BY i")
			for _, query := range []string{
				"SELECT " + calls + " FROM t ORDER BY i",
				fmt.Sprintf("SELECT x%d FROM (SELECT i, %s FROM t) ORDER BY i", depth, aliases),
			} {
				if got := flat(t, e, query); got != want {
					t.Errorf("%s\ngives %s, want %s", query, got, want)
				}
			}
		})
	}
}

func TestNestedMacrosWithGroupsAndRandomValues(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE MACRO same(x) AS x + x - x")
	deep := func(x string) string { return nestedCalls("same", 20, x) }
	aliases := "i AS a0, 1 AS b0"
	for k := range 30 {
		aliases += fmt.Sprintf(", a%d + b%[1]d AS a%d, a%[1]d - b%[1]d AS b%[2]d", k, k+1)
	}
	const from = " FROM RANGE(4) r(i)"
	for query, want := range map[string]string{
		"SELECT " + deep("i % 2 + SUM(i)") + from + " GROUP BY i % 2 ORDER BY 1":              "2 5",
		"SELECT " + deep(deep("i % 2")) + from + " GROUP BY " + deep("i % 2") + " ORDER BY 1": "0 1",
		"SELECT b30 FROM (SELECT " + aliases + from + " WHERE a30 = 32768)":                   "32768",
		// One value for all uses would stay below 1.
		"SELECT MAX(" + nestedCalls("same", 6, "RANDOM()") + ") > 1 FROM RANGE(100)": "true",
	} {
		if got := flat(t, e, query); got != want {
			t.Errorf("%s\ngives %s, want %s", query, got, want)
		}
	}
}

func TestEachCTEOfALongChainReadsTheOneBeforeTwice(t *testing.T) {
	query := "WITH c0 AS (SELECT i, 1 AS v FROM RANGE(3) r(i))"
	for k := range 20 {
		query += fmt.Sprintf(", c%d AS (SELECT i, a.v + b.v AS v FROM c%d a JOIN c%[2]d b USING (i))", k+1, k)
	}
	if got := flat(t, OpenEngine(t, Options{}), query+" SELECT SUM(v) FROM c20"); got != fmt.Sprint(3<<20) {
		t.Errorf("got %s", got)
	}
}
