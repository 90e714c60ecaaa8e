package oracles

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// tupleFields has operands over spanTables, and their literals.
var tupleFields = [][2]string{
	{"x.k", "{0|1|2|1.0|1.5}"}, {"x.lo", "{#|-#|1#}"}, {"x.lo % 5 + 1", "#"}, {"x.price", "{#|#.25|1#.5}"}, {"x.b", "{true|false}"},
	{"x.s", "'a long prefix {#|1#|2#}'"}, {"x.d", "{|DATE} '2024-01-2#'"}, {"x.ts", "'2024-01-2# {00|04|12}:00:00'"}, {"x.ts::DATE", "'2024-01-2#'"},
}

func TestLongListsOfTuplesHaveTheAnswersOfTheirComparisons(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, spanTables...), NewRand(*seed)
	for range testsize.Of(15, 50, 2000) {
		var operands, literals, tuples, ands []string
		for range 2 + r.IntN(2) {
			f := tupleFields[r.IntN(len(tupleFields))]
			operands, literals = append(operands, f[0]), append(literals, f[1])
		}
		for range 15 + r.IntN(40) {
			var values, equalities []string
			for i, x := range operands {
				v := Choose(r, literals[i])
				if r.IntN(25) == 0 {
					v = "NULL"
				}
				values, equalities = append(values, v), append(equalities, x+" = "+v)
			}
			tuples, ands = append(tuples, "("+strings.Join(values, ", ")+")"), append(ands, strings.Join(equalities, " AND "))
		}
		q := Choose(r, "SELECT {id, @ c FROM many x|id FROM many x WHERE {|NOT|hi = 3 OR|hi > 3 AND NOT} @|"+
			"x.id, y.id FROM many x LEFT JOIN few y ON y.id = x.id + 1 AND {|NOT} @}")
		list := "((" + strings.Join(operands, ", ") + ") IN (" + strings.Join(tuples, ", ") + "))"
		if r.IntN(3) == 0 {
			list = "(" + strings.Join(ands, " OR ") + ")"
		}
		unindexed := "(COALESCE(" + strings.Join(ands, ", NULL) OR COALESCE(") + ", NULL))"
		g.checkInMemory(t, strings.Replace(q, "@", list, 1), strings.Replace(q, "@", unindexed, 1))
	}
}

// pairs returns the first n rows of monotonicTable as pairs of id and run.
func pairs(n int) string {
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprintf("(%d, %d)", i, i/7-20)
	}
	return "(" + strings.Join(all, ", ") + ")"
}

func TestALongListOfTuplesSkipsChunksAndStaysOneCondition(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	CreateOn(t, monotonicTable, 20, e)
	if text := Text(t, e, "EXPLAIN FROM t WHERE (id, run) IN "+pairs(20), false); !strings.Contains(text, "1 of 20") {
		t.Error(text)
	}
	if text := Text(t, e, "EXPLAIN FROM t WHERE (id, run) NOT IN "+pairs(20), false); strings.Contains(text, "<>") {
		t.Error(text)
	}
	RunAll(t, e, "DELETE FROM t WHERE (id, run) IN "+pairs(30), "UPDATE t SET mixed = -1 WHERE (id, run) NOT IN "+pairs(390))
	Expect(t, e, "SELECT COUNT(*) FROM t => 370")
	Expect(t, e, "SELECT COUNT(*) FROM t WHERE mixed = -1 => 10")
	if !testing.Short() {
		Expect(t, e, "SELECT COUNT(*) FROM t WHERE (id, run) IN "+pairs(50_000)+" => 370")
	}
}

// The window keeps the rows from being computed again. Each tuple must not ask that anew.
func TestTuplesThatCanFailArePlannedAboutAsFastAsOthers(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1, Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE a AS SELECT i AS id, i % 7 AS k, i::TEXT AS v FROM range(100) r(i)")
	leastTime := func(value string) time.Duration {
		q := "EXPLAIN SELECT a.id FROM a LEFT JOIN LATERAL (SELECT b.k, " + value + " AS v FROM a b " +
			"JOIN a c ON c.id = b.k WHERE b.k = a.k ORDER BY b.id LIMIT 1) x ON true " +
			"LEFT JOIN a d ON d.id = x.v WHERE (x.k, x.v) IN " + pairs(1000)
		least := time.Hour
		for range 3 {
			start := time.Now()
			RowsOf(t, e, q)
			least = min(least, time.Since(start))
		}
		return least
	}
	if plain, cast := leastTime("b.id"), leastTime("b.v::INTEGER"); cast > 15*plain {
		t.Errorf("planning takes %v with a cast, and %v without", cast, plain)
	}
}
