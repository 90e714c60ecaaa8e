package sqltest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// Differences and times of day of stored timestamps are numbers inside. A table of them has texts.
func TestLengthsAsNumbersAndAsTexts(t *testing.T) {
	r := rand.New(rand.NewPCG(4, 2))
	rows := []string{"id,a,b"}
	for i := range 333 {
		a := time.Unix(r.Int64N(200)*900-90_000, 0).UTC()
		b := a.Add(time.Duration(r.Int64N(21)-5) * []time.Duration{250 * time.Millisecond, 15 * time.Minute, 12 * time.Hour}[r.IntN(3)])
		text := b.Format("2006-01-02T15:04:05.000Z")
		if r.IntN(10) == 0 {
			text = []string{"", "", "soon"}[i%3]
		}
		rows = append(rows, fmt.Sprintf("%d,%s,%s", i, a.Format(time.DateTime), text))
	}
	e := OpenEngine(t, Options{Threads: 2})
	Core(e).ChunkRows = 70
	QueryAll(t, e, "LOAD '"+WriteFile(t, "t.csv", strings.Join(rows, "\n"))+"' INTO t")
	QueryAll(t, e, "CREATE VIEW numbers AS SELECT id, a, b - a AS d, b::TIME AS c FROM t")
	QueryAll(t, e, "CREATE TABLE texts AS FROM numbers")
	if plan := Text(t, e, "EXPLAIN SELECT AVG(d), MAX(EPOCH(d)) FROM numbers WHERE d > INTERVAL 1 HOUR AND c > '9:00'", false); strings.Contains(plan, " AS INTERVAL >") || strings.Contains(plan, "AS TIME") || strings.Contains(plan, "DATEDIFF") {
		t.Errorf("the plan has texts:\n%s", plan)
	}
	queries := []string{
		"SELECT d, c, -d, ABS(d), EPOCH(d), DAY(d), HOUR(d), MILLISECOND(d), d * 24, d + d, a - d, c + d, c - TIME '12:00', d::STRING > '1' FROM $",
		"SELECT SUM(d), AVG(d), MEDIAN(d), MIN(d), MAX(d), COUNT(DISTINCT d), MIN(c), MAX(c), AVG(c), ARG_MAX(id, d) FROM $ GROUP BY id % 7",
		"SELECT d, COUNT(*) FROM $ GROUP BY d",
		"SELECT c, COUNT(*) FROM $ GROUP BY c",
		"SELECT id, RANK() OVER (ORDER BY d), LAG(d) OVER (ORDER BY c, id), MAX(d) OVER (PARTITION BY c), CASE WHEN id % 2 = 0 THEN d END FROM $",
		"SELECT id, d FROM $ ORDER BY d DESC, id LIMIT 9",
		"SELECT COUNT(*), COUNT_IF(x.d < y.d), COUNT_IF(x.d > y.c) FROM $ x JOIN $ y ON x.c = y.c",
		"SELECT d FROM $ WHERE d IN ('12 hours', '-00:15', '1 s') UNION SELECT -d FROM $ WHERE c IN ('0:00', '11:00 PM')",
	}
	for _, op := range []string{"=", "<>", "<", "<=", ">", ">="} {
		queries = append(queries, strings.ReplaceAll("SELECT id, d ? '24 hours', d ? '-0.25 s', d ? '1 month -29 days', d ? '99999 years', c ? '9:15', c ? '24:00', c ? '09' FROM $", "?", op))
	}
	answer := func(q, from string) string {
		rows, _, _ := strings.Cut(Text(t, e, strings.ReplaceAll(q, "$", from), true), "warning: b:")
		return rows
	}
	for _, q := range queries {
		if got, want := answer(q, "numbers"), answer(q, "texts"); got != want {
			t.Errorf("%s gives\n%s\nwant\n%s", q, got, want)
		}
	}
}
