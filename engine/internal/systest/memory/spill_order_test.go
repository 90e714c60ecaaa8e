package memory

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// orderLevels read the columns id, a, b and s of @, and return such columns. A # is a small number.
// Groups are sorted by their keys, because they have no order of their own.
var orderLevels = []string{
	"SELECT id, a, LAG(id) OVER (PARTITION BY a % # ORDER BY b % #) b, s FROM @",
	"SELECT id, ROW_NUMBER() OVER (PARTITION BY s) a, COUNT(*) OVER (PARTITION BY b) b, s FROM @",
	"SELECT id, a, SUM(b) OVER (ORDER BY a % # ROWS # PRECEDING) b, LEAD(s) OVER () s FROM @",
	"FROM @ QUALIFY ROW_NUMBER() OVER (PARTITION BY a ORDER BY b % 2) <= #",
	"FROM @ ORDER BY b % # DESC",
	"FROM @ ORDER BY s LIMIT #0 OFFSET #",
	"FROM @ LIMIT #0 OFFSET #",
	"SELECT DISTINCT ON (id % #0) * FROM @ ORDER BY id % #0, b % 2",
	"SELECT FIRST(id) id, LAST(a) a, ARG_MAX(id, b % 2) b, LEFT(STRING_AGG(s), 9) s FROM @ x GROUP BY id % #0 ORDER BY x.id % #0",
	"SELECT COUNT(DISTINCT a) id, SUM(DISTINCT b) + LAST(id) a, MODE(b) + (4 * MEDIAN(a))::INT b, LEFT(LIST(DISTINCT s), 20) s FROM @ x GROUP BY id % # ORDER BY x.id % #",
	"SELECT x.id, y.id a, x.b, y.s FROM @ x JOIN (FROM o WHERE id < #0) y ON x.a = y.b",
	"SELECT x.id, y.id a, x.b, y.s FROM @ x LEFT JOIN (FROM o WHERE id < #0) y ON x.a = y.b AND x.id <> y.id",
	"SELECT x.id, y.id a, y.b, x.s FROM @ x FULL JOIN o y ON x.id = y.id * #",
	"SELECT y.id, x.a, y.b, x.s FROM @ x RIGHT JOIN o y ON x.id = y.id + #0",
	"SELECT id, a, (SELECT MAX(y.id) FROM o y WHERE y.id = x.id * #) b, s FROM @ x",
	"FROM @ x WHERE EXISTS (FROM o y WHERE y.id = x.id * #) OR b % 2 = 0",
	"FROM @ x WHERE NOT EXISTS (FROM o y WHERE y.id = x.id * # + 7)",
	"SELECT x.id, x.a, y.id b, y.s FROM @ x ASOF LEFT JOIN o y ON x.id >= y.a",
	"WITH c AS (FROM @) (FROM c LIMIT #0) UNION ALL FROM c WHERE id % 2 = 0",
}

// checkOnDisk compares the answer of q in memory with that when all operators spill.
func checkOnDisk(t *testing.T, e *Engine, q string, trial exec.Trial) {
	t.Helper()
	Core(e).Trial = exec.Trial{}
	want := Text(t, e, q, false)
	Core(e).Trial = trial
	if got := Text(t, e, q, false); got != want || strings.Contains(want, "error") {
		t.Errorf("%+v: %s\n%.400s\nwant %.400s", trial, q, got, want)
	}
}

func TestSpillingKeepsTheOrderThatOperatorsSee(t *testing.T) {
	t.Parallel()
	e, r := WithTies(t, 150, Options{Threads: 2}), NewRand(*seed)
	for i := range orderLevels {
		if !InShare(i, 5, 1) {
			continue
		}
		q := "FROM o"
		for _, level := range []int{r.IntN(len(orderLevels)), i, r.IntN(len(orderLevels))}[r.IntN(2):] {
			q = strings.NewReplacer("@", "("+q+")", "#", fmt.Sprint(2+r.IntN(8))).Replace(orderLevels[level])
		}
		checkOnDisk(t, e, "SELECT ROW_NUMBER() OVER (), * FROM ("+q+")", exec.Trial{Spill: 1 + r.IntN(8)/7, BatchRows: []int{0, 16}[r.IntN(2)]})
		checkOnDisk(t, e, "SELECT ROW_NUMBER() OVER (), * FROM ("+q+")", exec.Trial{Gradual: 1, BatchRows: 16})
	}
	for _, q := range []string{
		"SELECT a, COUNT(*) FROM o GROUP BY a ORDER BY 2 DESC LIMIT 20",
		"SELECT a, COUNT(DISTINCT b), LARGEST(id, 2) FROM o GROUP BY a",
		"WITH c AS (FROM o ORDER BY s, b) SELECT id, RANK() OVER (PARTITION BY a ORDER BY b) FROM c LIMIT 7",
	} {
		checkOnDisk(t, e, q, exec.Trial{Spill: 1})
	}
}

// randomCall returns a call with OVER that can read its partition from disk.
func randomCall(r *rand.Rand, window string) string {
	pick := func(s string) string { all := strings.Split(s, "|"); return all[r.IntN(len(all))] }
	if r.IntN(3) == 0 {
		return pick("ROW_NUMBER()|RANK()|DENSE_RANK()|PERCENT_RANK()|CUME_DIST()|NTILE(7)|LAG(s)|LEAD(b, 3)|LAG(b, -2)|LAG(b, 0)|LEAD(b, NULL)|"+
			"LAG(s, 2) IGNORE NULLS|LEAD(b) IGNORE NULLS") + " OVER (" + window + ")"
	}
	bounds := []string{"UNBOUNDED PRECEDING", "9 PRECEDING", "1 PRECEDING", "CURRENT ROW", "2 FOLLOWING", "UNBOUNDED FOLLOWING"}
	from := r.IntN(5)
	return fmt.Sprintf("%s OVER (%s %s BETWEEN %s AND %s EXCLUDE %s)",
		pick("COUNT(*)|COUNT(s)|SUM(b)|AVG(b / 8)|MIN(s)|MAX(b)|FIRST(b)|LAST(s)|ARG_MAX(id, b % 3)|BOOL_OR(b > 40)|"+
			"FIRST_VALUE(b)|LAST_VALUE(s)|NTH_VALUE(b, 3)|FIRST_VALUE(s) IGNORE NULLS|LAST_VALUE(s) IGNORE NULLS|NTH_VALUE(s, 2) IGNORE NULLS"),
		window, pick("ROWS|RANGE|GROUPS"), bounds[from], bounds[max(1, from+r.IntN(6-from))], pick("NO OTHERS|NO OTHERS|CURRENT ROW|GROUP|TIES"))
}

func TestPartitionsOnDiskGiveTheSameResults(t *testing.T) {
	t.Parallel()
	e, r := WithTies(t, 200, Options{Threads: 2}), NewRand(*seed)
	for _, window := range []string{"ORDER BY a", "ORDER BY a DESC", "ORDER BY a / 4 NULLS LAST", "PARTITION BY id % 3 ORDER BY a DESC NULLS FIRST"} {
		calls := make([]string, testsize.Of(6, 40, 40))
		for i := range calls {
			calls[i] = randomCall(r, window)
		}
		checkOnDisk(t, e, "SELECT "+strings.Join(calls, ", ")+" FROM o", exec.Trial{Spill: 2})
	}
}

func TestGroupsOnDiskGiveTheSameResults(t *testing.T) {
	t.Parallel()
	e := WithTies(t, 100, Options{Threads: 2})
	for i, list := range []string{
		"COUNT(DISTINCT id // 2), SUM(CASE id // 2 WHEN 0 THEN 9000000000000000000 WHEN 1 THEN -9000000000000000000 END)",
		"COUNT(DISTINCT a, s), COUNT(DISTINCT b), AVG(DISTINCT b), COUNT(*), COUNT(DISTINCT 1), MIN(DISTINCT s), STRING_AGG(s ORDER BY b)",
		"COUNT(DISTINCT a) FILTER (WHERE b > 9), COUNT(DISTINCT RAND() < 2), MEDIAN(DISTINCT b), MODE(s), MODE(DISTINCT b), COUNT(s)",
		"MEDIAN(b), QUANTILE(b, 0.37), QUANTILE(a / 7, 1), QUANTILE(a, 0), MEDIAN(NULLIF(b, b)), MEDIAN((id % 2 * 2 - 1) * 1.7e308)",
	} {
		for j, rest := range []string{"", "WHERE id < 0 OR a > b + 99", "GROUP BY id // 40 ORDER BY id // 40"} {
			if !InShare(i+j, 3, 1) {
				continue
			}
			checkOnDisk(t, e, "SELECT "+list+" FROM o "+rest, exec.Trial{Spill: 2})
		}
	}
}

func TestLargeGroupsAndPartitionsFitInLittleMemory(t *testing.T) {
	t.Parallel()
	const rows = 30_000
	large, small := WithTies(t, rows, Options{Threads: 2}), WithTies(t, rows, Options{Threads: 2, Memory: 2 << 20})
	before := MemoryUsed(small)
	for n, q := range []string{
		"SELECT COUNT(DISTINCT id * 1000003), COUNT(DISTINCT id || s), LAST(id) FROM o",
		"SELECT MEDIAN(id * 7919 % 100003), MODE(id // 2 * 1000003) FROM o GROUP BY id = 0 ORDER BY 1",
		"SELECT COUNT(*), SUM(rate * id), LAST(id) FROM o ASOF JOIN (VALUES (0, 1), (15000, 2)) r(since, rate) ON id >= since",
		"SELECT COUNT(*), SUM(rate * id) FROM o ASOF FULL JOIN (VALUES (0, 1), (1, 2)) r(since, rate) ON id >= since AND id - since < 20000",
		`SELECT SUM(n * id), SUM(m), LAST(l) FROM (SELECT id, ROW_NUMBER() OVER w n, LAG(id, 9999) IGNORE NULLS OVER w l,
			SUM(b) OVER (w ROWS BETWEEN 5 PRECEDING AND 20000 FOLLOWING) m FROM o WINDOW w AS (PARTITION BY id = 0 ORDER BY a))`,
		"SELECT COUNT(*) FROM o WHERE id * 3000000 NOT IN (SELECT id * 2000000 FROM o)",
		"SELECT NULLIF(id, 1) * 3 || 'x' IN (SELECT id * 2 || 'x' FROM o), id || 'x' IN (SELECT NULLIF(id, 3) || 'x' FROM o) FROM o LIMIT 6",
		`SELECT COUNT(*) FILTER (WHERE l > id), LAST(n) FROM
			(SELECT id, COUNT(*) OVER (PARTITION BY b ORDER BY s) n, LAG(id) OVER (PARTITION BY id % 500 ORDER BY id // 15000) l FROM o)`,
	} {
		if !InShare(n, 4, 1) {
			continue
		}
		if got, want := Text(t, small, q, false), Text(t, large, q, false); got != want || strings.Contains(want, "error") {
			t.Errorf("%s\n%.400s\nwant %.400s", q, got, want)
		}
	}
	checkNothingLeft(t, small, before)
}

// This query becomes several nested operators when it spills, and each has an account for each
// worker.
func TestSmallOperatorsReserveLittleMemory(t *testing.T) {
	t.Parallel()
	e := WithTies(t, 30_000, Options{Threads: 2, Memory: 1280 << 10})
	const q = "SELECT COUNT(DISTINCT id * 1000003), COUNT(DISTINCT id || s), LAST(id) FROM o"
	if got := Text(t, e, q, false); !strings.Contains(got, "30000 | 27175 | 29999") {
		t.Errorf("got %s", got)
	}
}
