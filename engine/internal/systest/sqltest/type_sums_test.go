package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// sumQueries add $v, whose sums lie on both sides of the ends of 64 bits.
var sumQueries = []string{
	"SELECT g, SUM($v) FROM t GROUP BY g",
	"SELECT g FROM t GROUP BY g ORDER BY SUM($v) DESC NULLS FIRST LIMIT 2",
	"SELECT g FROM t GROUP BY g ORDER BY SUM($v) LIMIT 1",
	"SELECT g FROM t GROUP BY g HAVING SUM($v) > 9223372036854775807 OR SUM($v) <= SUM(g)",
	"SELECT g, SUM($v) / 2, SUM($v) * 3 - SUM(g), -SUM($v), COALESCE(SUM($v), 7), SUM($v) + 0.5 FROM t GROUP BY g",
	"SELECT g % 2, SUM(s), MIN(s), MAX(s), COUNT(s), AVG(s) FROM (SELECT g, SUM($v) s FROM t GROUP BY g) GROUP BY 1",
	"SELECT i, s, s IS NULL FROM RANGE(8) r(i) LEFT JOIN (SELECT g, SUM($v) s FROM t GROUP BY g) ON g = i",
	"SELECT g, SUM($v) FILTER (WHERE v > 0) FROM t GROUP BY ROLLUP (g)",
	"SELECT g, SUM($v) OVER (PARTITION BY g), SUM($v) OVER (ORDER BY g, v ROWS 1 PRECEDING) FROM t",
	"SELECT SUM($v) OVER (ROWS UNBOUNDED PRECEDING) FROM t WHERE g = 3",
}

func oneAndThreeNodes(t *testing.T) []*Engine {
	o := Options{Dialect: "duckdb", Threads: 2}
	nodes := OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	return []*Engine{OpenEngine(t, o), nodes[0]}
}

func TestSumsOfIntsAnswerAsThoseOfDigits(t *testing.T) {
	rows := strings.ReplaceAll("(0, NULL), (1, M), (2, M), (2, 1), (3, M), (3, M), (3, M), (4, -M), (4, -1), "+
		"(5, -M), (5, -2), (6, M), (6, -M), (6, NULL)", "M", "9223372036854775807")
	for _, e := range oneAndThreeNodes(t) {
		QueryAll(t, e, "CREATE TABLE t (g BIGINT, v BIGINT)")
		QueryAll(t, e, "INSERT INTO t VALUES "+rows)
		for _, query := range sumQueries {
			_, got, _ := strings.Cut(Text(t, e, strings.ReplaceAll(query, "$v", "v"), true), "\n")
			_, want, _ := strings.Cut(Text(t, e, strings.ReplaceAll(query, "$v", "v::TEXT::HUGEINT"), true), "\n")
			if got != want || want == "" {
				t.Errorf("%s:\n%s\nwant\n%s", query, got, want)
			}
		}
	}
}

func TestSumOfBillionsOfRowsPasses64Bits(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	QueryAll(t, e, "CREATE TABLE t AS SELECT i % 2 AS k, 1000000000 AS v FROM RANGE(300000) r(i)")
	got := Text(t, e, "SELECT SUM(a.v)::TEXT AS s FROM t a JOIN t b USING (k)", false)
	if got != "s STRING\n'45000000000000000000'\n" {
		t.Error(got)
	}
}

func TestTableOfSumsHasDigitsIfOneNeedsThem(t *testing.T) {
	const sums = " AS SELECT i % 2, SUM(i * 1000000000000) AS s FROM RANGE(10000) r(i) GROUP BY 1"
	for _, e := range oneAndThreeNodes(t) {
		for _, create := range []string{"CREATE TABLE t", "CREATE OR REPLACE TABLE t"} {
			QueryAll(t, e, create+sums)
			if got := Text(t, e, "SELECT MAX(s)::TEXT AS s FROM t", false); got != "s STRING\n'25000000000000000000'\n" {
				t.Errorf("%s: %s", create, got)
			}
		}
	}
}
