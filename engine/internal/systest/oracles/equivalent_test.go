package oracles

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// agree checks that two queries, which take different paths, have the same rows.
func agree(t *testing.T, e *Engine, query, reference string) {
	t.Helper()
	got, want := RowsOf(t, e, query), RowsOf(t, e, reference)
	if len(got) != len(want) {
		t.Fatalf("%s: %d rows, want %d", query, len(got), len(want))
	}
	for i := range got {
		if !slices.EqualFunc(got[i], want[i], nearly) {
			t.Fatalf("%s: row %d is %v, want %v", query, i, got[i], want[i])
		}
	}
}

// windowEngines returns one node and a cluster, each with table w in small chunks.
func windowEngines(t *testing.T, rows int) [][]*Engine {
	all := [][]*Engine{{OpenEngine(t, Options{Threads: 3})}, OpenNodes(t, 2, 1, Options{Threads: 2})}
	for _, nodes := range all {
		ForcePlans(nodes)
		Core(nodes[0]).ChunkRows = rows / 7
		MakeWindowTable(t, nodes[0], rows)
	}
	return all
}

func TestPipelinedWindowsEqualSortedOnes(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	for _, nodes := range windowEngines(t, 200) {
		for _, from := range []string{"w", "w WHERE i = 2", "w WHERE i * i = 7", "w LIMIT 9 OFFSET 40", "(FROM w LIMIT 70)",
			"(FROM w WHERE id < 50 UNION ALL FROM w WHERE id > 90)", "(FROM w QUALIFY LEAD(i) OVER v > 0 WINDOW v AS ())"} {
			vary(nodes, r)
			calls := fmt.Sprintf("ROW_NUMBER()@, FIRST_VALUE(s)@, LAG(s)@, LEAD(s || id, %d, 'none')@, LAG(f, %d)@, LEAD(big, %d)@, LAG(i > 0, 0)@",
				r.IntN(4), r.IntN(80)-10, r.IntN(80))
			query := "SELECT id, " + calls + " FROM " + from
			agree(t, nodes[0], strings.ReplaceAll(query, "@", " OVER ()"), strings.ReplaceAll(query, "@", " OVER (ORDER BY id)"))
		}
	}
}

func TestPipelinedTotalsEqualSortedOnes(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	const frame = "ROWS UNBOUNDED PRECEDING)"
	for _, nodes := range windowEngines(t, 200) {
		for _, from := range []string{"w", "w WHERE i = 2", "w WHERE i IS NULL", "w LIMIT 9 OFFSET 40"} {
			vary(nodes, r)
			query := "SELECT id, COUNT(*)@, COUNT(s)@, SUM(i)@, AVG(i)@, SUM(f)@, AVG(f)@, AVG(big)@, SUM(2)@, " +
				"SUM(f) FILTER (WHERE i > 1)@, LEAD(i)@ FROM " + from
			agree(t, nodes[0], strings.ReplaceAll(query, "@", " OVER ("+frame), strings.ReplaceAll(query, "@", " OVER (ORDER BY id "+frame))
		}
	}
	e := OpenEngine(t, Options{Threads: 3, Memory: 16 << 20})
	agree(t, e, "SELECT SUM(j) OVER ("+frame+" FROM RANGE(100000) i, RANGE(1, 100000) j LIMIT 1", "SELECT 1")
	got := Text(t, e, "SELECT SUM(i + 4611686018427387904) OVER ("+frame+" FROM RANGE(3) i", false)
	if !strings.Contains(got, "out of the range of INT") {
		t.Errorf("an overflow gives %s", got)
	}
}

func TestPipelinedWindowsEndWithTheirLimit(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 3, Memory: 16 << 20})
	agree(t, e, "SELECT ROW_NUMBER() OVER (), LEAD(i * 0) OVER () FROM RANGE(100000) i, RANGE(100000) j LIMIT 1 OFFSET 99999", "SELECT 100000, 0")
}

func TestSectionsOfPartitionsEqualWholeOnes(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 3})
	MakeWindowTable(t, e, 18_000)
	query := `SELECT ROW_NUMBER() OVER v, LAG(s, 9) OVER v, SUM(i) OVER v, MODE(s) OVER v, MEDIAN(f) OVER v, GROUP_CONCAT(s) OVER v, %s
		FROM w WINDOW v AS (PARTITION BY id > 99 ORDER BY %s ROWS BETWEEN 3 PRECEDING AND 11 FOLLOWING)`
	// RANK needs whole partitions.
	agree(t, e, fmt.Sprintf(query, "TRUE", "'key ' || (k * 100000000 + id % 17500 + 100000000) DESC"), fmt.Sprintf(query, "RANK() OVER v > 0", "k DESC, k * 0 + id % 17500 DESC"))
	agree(t, e, "SELECT ROW_NUMBER() OVER (PARTITION BY 'key ' || id % 17000) FROM w", "SELECT 1 + id // 17000 FROM w")
}

func TestMovingAggregatesEqualThoseOfGroups(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 3})
	MakeWindowTable(t, e, 150)
	calls := `MODE(s || i)@, MODE(big)@, QUANTILE_DISC(s, 0.3)@, QUANTILE_DISC(f, 1)@, AVG(DISTINCT i)@, SUM(DISTINCT f)@, VAR_POP(DISTINCT i)@, BOOL_AND(i > -3)@,
		BOOL_OR(i > 4)@, ARG_MAX(id, s)@, ARG_MIN(s, i > 0)@, LAST(f)@, STRING_AGG(s, '--')@, LIST(id ORDER BY s DESC, big)@, COVAR_POP(i, f)@, PRODUCT(f)@,
		HISTOGRAM(i)@, MAX(s, 3)@, ARG_MIN(s, f, 2)@, ARG_MAX(f, s, 12)@`
	for _, before := range []int{1, 30, 150} {
		over := fmt.Sprintf(" OVER (ORDER BY id ROWS %d PRECEDING)", before)
		frames := fmt.Sprintf("(FROM RANGE(150) n JOIN w ON n - id BETWEEN 0 AND %d ORDER BY id)", before)
		agree(t, e, "SELECT "+strings.ReplaceAll(calls, "@", over)+" FROM w", "SELECT "+strings.ReplaceAll(calls, "@", "")+" FROM "+frames+" GROUP BY n ORDER BY n")
	}
	query := "SELECT MEDIAN(f) OVER v, MIN(s) OVER v FROM w WINDOW v AS (PARTITION BY k ORDER BY i ROWS BETWEEN @ PRECEDING AND @ FOLLOWING)"
	agree(t, e, strings.ReplaceAll(query, "@", "UNBOUNDED"), strings.ReplaceAll(query, "@", "150"))
}

func TestOrderedAggregatesFollowASort(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	keys := []string{"k", "i > 0", "f", "s", "big", "'a common prefix' || s", "day"}
	for _, nodes := range windowEngines(t, 200) {
		RowsOf(t, nodes[0], "CREATE TABLE d AS SELECT *, DATE '2024-02-28' + i AS day FROM w")
		for range 12 {
			vary(nodes, r)
			order := " ORDER BY "
			for _, k := range r.Perm(len(keys))[:1+r.IntN(3)] {
				order += keys[k] + []string{", ", " DESC, ", " NULLS LAST, "}[r.IntN(3)]
			}
			order += "id"
			calls, groups := "SELECT FIRST(f@), LAST(s || id@), STRING_AGG(s, '-'@), LIST(s@), LIST(big@)", " GROUP BY id % 3 ORDER BY id % 3"
			agree(t, nodes[0], strings.ReplaceAll(calls, "@", order)+" FROM d"+groups, strings.ReplaceAll(calls, "@", "")+" FROM (FROM d"+order+")"+groups)
		}
	}
}

func TestLocalAggregatesEqualMergedOnes(t *testing.T) {
	t.Parallel()
	engines := windowEngines(t, 300)
	for _, key := range []string{"k", "id // 2", "s, big", "i, k"} {
		query := `SELECT MODE(s), MODE(f), HISTOGRAM(s), MAX(f, 3), ARG_MIN(id, s, 4), PRODUCT(f), MIN(big), MAX(big), MAX(f), MIN(i), SUM(k + 1), SUM(k), AVG(i),
			QUANTILE_DISC(i, 0.4), QUANTILE_DISC(big, 0.9), QUANTILE_DISC(f, 0)
			FROM w GROUP BY ` + key + " ORDER BY " + key
		if got, want := Text(t, engines[0][0], query, false), Text(t, engines[1][0], query, false); got != want || strings.Contains(got, "error") {
			t.Errorf("by %s:\n%s\nwant\n%s", key, got, want)
		}
	}
}
