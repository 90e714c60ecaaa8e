package oracles

import (
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestFunctionsBelowJoinsGiveTheSameRows(t *testing.T) {
	t.Parallel()
	g, r, moved := newRig(t, 70, spanTables...), NewRand(*seed), 0
	const (
		number = "{LENGTH(CONCAT(MD5({x|y}.s), y.id))|ROUND(COS(y.f) * 9)|LENGTH(COALESCE(UPPER({x|y}.s), 'none'))|" +
			"STRING_SPLIT(y.s, ' ')[4]::INT|LEN(STRING_SPLIT(y.s, ' ')[x.k + 1])|[y.lo, y.hi][x.k]|" +
			"IF(y.big BETWEEN 0 AND x.id, LENGTH(y.s) * y.big, 0)|ROUND(EXP(y.f))}"
		on = "{x.k = y.k|x.lo < y.lo|x.far = y.far AND " + number + " + " + number + " > x.k}"
	)
	queries := testsize.Of(8, 24, 200)
	for range queries {
		from := strings.ReplaceAll("{many x @ few y|few x @ many y}", "@", Choose(r, "{|LEFT|RIGHT|FULL} JOIN")) + " ON " + on +
			" {|||JOIN few z ON z.k = y.k AND z.id < 40|, UNNEST([1, 2, x.k]) u(e)} {|WHERE " + number + " <> x.lo}"
		q := "SELECT {|LOWER(y.s) g,} COUNT(*), SUM(" + number + " * x.id) a, MAX(" + number + ") b FROM " +
			from + " GROUP BY ALL"
		switch r.IntN(4) {
		case 0:
			q = "SELECT x.id, STRING_SPLIT(y.s, 'g') l FROM many x LEFT JOIN few y ON " + on +
				" ORDER BY " + number + " DESC, x.id, y.id LIMIT 30"
		case 1:
			q = "SELECT id FROM many x {SEMI|ANTI} JOIN few y ON x.k = y.k AND " + number + " - x.lo = " + number
		}
		q = Choose(r, q)
		g.check(t, q, q)
		if strings.Contains(g.explain(t, q), "IN ADVANCE") {
			moved++
		}
	}
	if moved < queries/4 {
		t.Errorf("only %d of %d plans compute a function below a join", moved, queries)
	}
}

func TestFunctionsBelowJoinsReportOnlyTheRowsOfTheResult(t *testing.T) {
	t.Parallel()
	g := newRig(t, 70, "CREATE TABLE facts AS SELECT i, i % 10 k FROM range(300) r(i)",
		"CREATE TABLE codes AS SELECT i k, IF(i = 7, 'x', i::TEXT) code, IF(i = 7, 1 << 62, 1) big FROM range(10) r(i)")
	outcome := func(e *engine.Engine, q string) []string {
		rows, err := e.Query(t.Context(), q)
		if err != nil {
			return []string{err.Error()}
		}
		for rows.Next() {
		}
		if err := rows.Close(); err != nil {
			return []string{err.Error()}
		}
		var warnings []string
		for _, w := range rows.Warnings() {
			warnings = append(warnings, strings.ReplaceAll(w, "codes.", "")) // projections drop the table
		}
		return warnings
	}
	for _, value := range []string{"code::INT", "(LENGTH(code) + 3) * big"} {
		for cond, reports := range map[string]int{"i % 10 <> 7": 0, "i > 5": 1} {
			q := "SELECT SUM(" + value + " + i) FROM facts JOIN codes USING (k) WHERE " + cond
			if got, want := outcome(g.one, q), outcome(g.plain, q); len(got) != reports || !slices.Equal(got, want) {
				t.Errorf("%s reports %q, want %q", q, got, want)
			}
			if text := g.explain(t, q); !strings.Contains(text, "IN ADVANCE") {
				t.Error(text)
			}
		}
	}
}
