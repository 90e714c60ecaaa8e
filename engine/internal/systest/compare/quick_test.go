package compare

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestGeneratedQueriesAreValid(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Threads: 1})
	makeTables(t, e, 1000)
	for number := range testsize.Of(30, 200, 2000) {
		q := generate(1, number)
		err := prepare(t.Context(), e, q)
		if err == nil {
			_, err = fetch(t.Context(), e, "DESCRIBE "+q.sql)
		}
		if err != nil {
			t.Errorf("%s\n%v", q, err)
		}
	}
}

func TestASeedRepeatsItsQueries(t *testing.T) {
	first := generate(7, 3).String()
	if again := generate(7, 3).String(); again != first {
		t.Errorf("got\n%s\nand then\n%s", first, again)
	}
	if first == generate(8, 3).String() || first == generate(7, 4).String() {
		t.Errorf("another seed or number also gives\n%s", first)
	}
}

func TestQueriesHaveAllShapes(t *testing.T) {
	var all strings.Builder
	for number := range 500 {
		fmt.Fprintln(&all, generate(1, number))
	}
	for _, shape := range []string{
		`'standard'`, `'duckdb'`, `CREATE OR REPLACE VIEW`, `WITH w`, `FROM \w+ t\d+, `, `LEFT JOIN .* LIKE `, `RIGHT JOIN`, `FULL JOIN`,
		`SEMI JOIN`, `ANTI JOIN`, `ASOF JOIN`, `LATERAL`, `ON .*::INTEGER`, `ON .* OR `, `ON .*\(SELECT`, `NOT EXISTS .* LIKE `,
		`NOT IN \(SELECT`, `\) IN \(\(`, `DESC LIMIT 1\)`, `arg_max`, `EXCEPT ALL`, `OFFSET`,
	} {
		if !regexp.MustCompile(shape).MatchString(all.String()) {
			t.Errorf("no query has %s", shape)
		}
	}
}

func rowsOf(numbers ...int) (rows [][]engine.Value) {
	for _, n := range numbers {
		rows = append(rows, []engine.Value{enginetest.ValueOf(n)})
	}
	return rows
}

// answers is a program that takes each of some times in turn, and then stays at the last.
func answers(answer int, milliseconds ...time.Duration) trial {
	return func(limit time.Duration) outcome {
		cpu := milliseconds[0] * time.Millisecond
		if len(milliseconds) > 1 {
			milliseconds = milliseconds[1:]
		}
		if cpu > limit {
			return outcome{cpu: limit, isStopped: true}
		}
		return outcome{cpu: cpu, rows: rowsOf(answer)}
	}
}

func fails(time.Duration) outcome { return outcome{err: errors.New("it fails")} }

func TestVerdicts(t *testing.T) {
	const forEver = 1e6
	for name, c := range map[string]struct {
		tested, latest, earlier trial
		want                    verdict
	}{
		"just in time":                 {answers(1, 50), answers(1, 10), answers(1, 10), same},
		"just too slow":                {answers(1, 51), answers(1, 10), answers(1, 10), slower},
		"as slow as the last release":  {answers(1, 150), answers(1, 150), answers(1, 10), slower},
		"stopped":                      {answers(1, forEver), answers(1, 10), answers(1, forEver), slower},
		"slow by noise":                {answers(1, forEver, 90, 12), answers(1, 10), answers(1, 10), same},
		"another answer":               {answers(2, 10), answers(1, 10), answers(1, 10), changedAnswer},
		"a third answer":               {answers(3, 10), answers(1, 10), answers(2, 10), changedAnswer},
		"a corrected answer":           {answers(1, 10), answers(1, 10), answers(2, 10), releasesDiffer},
		"like a slow and right one":    {answers(2, 300), answers(1, 1), answers(2, 300), releasesDiffer},
		"an error":                     {fails, answers(1, 10), answers(1, 10), newError},
		"an error of the last release": {fails, fails, answers(1, 10), newError},
		"an old error":                 {fails, fails, fails, allFail},
		"a mended error":               {answers(1, 10), fails, fails, releasesFail},
		"nothing to compare with":      {answers(1, 10), answers(1, forEver), fails, releasesAreSlow},
	} {
		if got, details := judge(c.tested, []trial{c.latest, c.earlier}); got != c.want {
			t.Errorf("%s: got %q, want %q\n%s", name, got, c.want, details)
		}
	}
}

func TestPagesMustHaveEachRowOnce(t *testing.T) {
	for _, rest := range [][]int{{3, 1}, {2, 3}, {3}} {
		pages := map[string][]int{"q": {1, 2, 3}, "q LIMIT 1": {2}, "q OFFSET 1": rest}
		got, _ := judgePages(query{sql: "q", page: 1}, func(q query) outcome { return outcome{rows: rowsOf(pages[q.sql]...)} })
		if isRight := slices.Equal(rest, []int{3, 1}); got.isFinding() == isRight {
			t.Errorf("with the second page %v: %s", rest, got)
		}
	}
}
