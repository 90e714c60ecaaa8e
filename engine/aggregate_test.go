package engine_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// extent is what testSpread knows of a group.
type extent struct{ Least, Most float64 }

var (
	testSpread = RegisterAggregate("TEST_SPREAD", Aggregate[float64, extent, float64]{
		Start:  func() extent { return extent{math.Inf(1), math.Inf(-1)} },
		Add:    func(e extent, x float64) extent { return extent{min(e.Least, x), max(e.Most, x)} },
		Merge:  func(a, b extent) extent { return extent{min(a.Least, b.Least), max(a.Most, b.Most)} },
		Result: func(e extent) float64 { return e.Most - e.Least },
	})
	testWordCount = RegisterAggregate("TEST_WORDS", Aggregate[string, map[string]int, int64]{
		Start: func() map[string]int { return map[string]int{} },
		Add:   func(m map[string]int, s string) map[string]int { m[s]++; return m },
		Merge: func(a, b map[string]int) map[string]int {
			for s, n := range b {
				a[s] += n
			}
			return a
		},
		Result: func(m map[string]int) int64 { return int64(len(m)) },
	})
	testBadAggregate = RegisterAggregate("TEST_BAD_AGGREGATE", Aggregate[int64, int, float64]{
		Start: func() int { return 0 },
		Add: func(n int, x int64) int {
			if x == 3 {
				panic("three")
			}
			return n
		},
		Merge:  func(a, b int) int { return a },
		Result: func(int) float64 { return math.NaN() },
	})
)

func TestAggregatesOfTheProgram(t *testing.T) {
	count := testsize.Of(300, 3000, 3000)
	alone := Sample(t, count, Options{Threads: 2})
	for _, e := range append(randomNodes(t, 5, count), alone) {
		for own, builtIn := range map[string]string{
			"SELECT TEST_SPREAD(f), TEST_WORDS(u) FROM t":                                  "SELECT MAX(f) - MIN(f), COUNT(DISTINCT u) FROM t",
			"SELECT a, TEST_SPREAD(w), test_words(s) FROM t GROUP BY a ORDER BY a":         "SELECT a, CAST(MAX(w) - MIN(w) AS FLOAT), COUNT(DISTINCT s) FROM t GROUP BY a ORDER BY a",
			"SELECT u, TEST_SPREAD(row) x FROM t GROUP BY u ORDER BY x DESC, u":            "SELECT u, CAST(MAX(row) - MIN(row) AS FLOAT) x FROM t GROUP BY u ORDER BY x DESC, u",
			"SELECT TEST_SPREAD(none), TEST_WORDS(CAST(none AS STRING)) FROM t":            "SELECT CAST(NULL AS FLOAT), CAST(NULL AS INT)",
			"SELECT p, TEST_SPREAD(DISTINCT f) FROM t WHERE row < 9 GROUP BY p ORDER BY p": "SELECT p, MAX(f) - MIN(f) FROM t WHERE row < 9 GROUP BY p ORDER BY p",
		} {
			if got, want := RowsOf(t, e, own), RowsOf(t, alone, builtIn); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("%s gives %.300v, want %.300v", own, got, want)
			}
		}
		rows, err := e.Table("t").GroupBy("p").Agg(testSpread(Col("f")).As("x"), testWordCount(Col("s"))).OrderBy(Asc(Col("p"))).Collect(t.Context())
		_, got := ReadAll(t, rows, err)
		if want := RowsOf(t, alone, "SELECT p, MAX(f) - MIN(f), COUNT(DISTINCT s) FROM t GROUP BY p ORDER BY p"); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("a DataFrame gives %v, want %v", got, want)
		}
		for text, want := range map[string]string{
			"SELECT TEST_BAD_AGGREGATE(row) FROM t":               "panic in aggregate TEST_BAD_AGGREGATE: three",
			"SELECT TEST_BAD_AGGREGATE(row) FROM t WHERE row = 1": "aggregate TEST_BAD_AGGREGATE returned a wrong value: NaN",
			"SELECT TEST_SPREAD(s) FROM t":                        "STRING",
		} {
			if _, err := e.Exec(t.Context(), text); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %s", text, err, want)
			}
		}
	}
	_ = testBadAggregate
	for name, register := range map[string]func(){
		"SUM":         func() { RegisterAggregate("SUM", Aggregate[int64, int, int64]{}) },
		"TEST_SPREAD": func() { RegisterAggregate("test_spread", Aggregate[int64, int, int64]{}) },
		"channel":     func() { RegisterAggregate("CHANNEL", Aggregate[int64, chan int, int64]{}) },
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s can be registered", name)
				}
			}()
			register()
		}()
	}
}
