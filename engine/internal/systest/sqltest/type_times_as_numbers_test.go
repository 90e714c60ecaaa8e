package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These queries make no strings of times, and answer as they do for strings.
func TestRareTimesAreComputedAsNumbers(t *testing.T) {
	const rows = 6000
	e, file := OpenEngine(t, Options{Threads: 2}), "'"+filepath.Join(t.TempDir(), "t.parquet")+"'"
	QueryAll(t, e, `CREATE TABLE made AS SELECT i, MAKE_TIMESTAMP(1700000000000000 + i * 7919250000) AS a,
		IF(i % 7 = 0, NULL, a + INTERVAL (i) MINUTE) AS b,
		CASE i WHEN 5 THEN 'infinity' WHEN 6 THEN '-infinity' ELSE b END AS until,
		['day', 'hour', 'month', NULL, 'week'][1 + i % 5] AS unit, ['Europe/Berlin', 'UTC', '-03:30'][1 + i % 3] AS zone,
		TO_MONTHS(NULLIF(i % 30, 7)) + INTERVAL (i % 9) DAY + TO_SECONDS(i) AS term, b::TIME AS clock
		FROM RANGE(`+fmt.Sprint(rows)+`) r(i)`)
	QueryAll(t, e, "COPY made TO "+file+" WITH (typed)")
	QueryAll(t, e, `CREATE VIEW texts AS SELECT i, unit, zone, (a || '')::TIMESTAMP AS a, (b || '')::TIMESTAMP AS b,
		(until || '')::TIMESTAMP AS until, (term || '')::INTERVAL AS term, (clock || '')::TIME AS clock FROM made`)
	for _, q := range []string{
		"SELECT DATE_TRUNC('day', until) AS x FROM $",
		"SELECT DATE_TRUNC('month', until + INTERVAL (NULLIF(i, 6)) DAY) AS x FROM $",
		"SELECT DATE_TRUNC(unit, a) AS x FROM $",
		"SELECT DATE_TRUNC(unit, until) AS x FROM $",
		"SELECT b AT TIME ZONE zone AS x FROM $",
		"SELECT a + term AS x FROM $",
		"SELECT a AS x FROM $ WHERE clock BETWEEN TIME '09:00' AND TIME '17:00'",
		"SELECT UNNEST([a, until]) AS x FROM $",
		"SELECT LIST_MAX(l) AS x FROM (SELECT LIST(b) AS l FROM $ GROUP BY i % 100)",
		"SELECT LIST_SORT(LIST_FILTER(LIST(b), t -> HOUR(t) > 3))[2] AS x FROM $ GROUP BY i % 100",
		"SELECT UNNEST(LIST_TRANSFORM([a, b], t -> DATE(t))) AS x FROM $",
	} {
		over := func(from string) string { return "(" + strings.ReplaceAll(q, "$", from) + ")" }
		for _, from := range []string{"made", file} {
			const values = "SELECT x::TIMESTAMP AS x, LENGTH(x) > 10 AS clock FROM "
			if got, want := Text(t, e, values+over(from), true), Text(t, e, values+over("texts"), true); got != want {
				t.Errorf("%s gives\n%.300s\nwant\n%.300s", over(from), got, want)
			}
			if n := convertedTimes(t, e, "SELECT COUNT(DISTINCT x) FROM "+over(from)); n != 0 {
				t.Errorf("%s parses or formats %d times", over(from), n)
			}
		}
		if n := convertedTimes(t, e, "SELECT COUNT(DISTINCT x) FROM "+over("texts")); n < rows {
			t.Errorf("%s counts only %d strings", over("texts"), n)
		}
	}
}

func TestTimesInStoredListsAreComputedAsNumbers(t *testing.T) {
	e, file := OpenEngine(t, Options{Threads: 2}), "'"+filepath.Join(t.TempDir(), "t.parquet")+"'"
	Core(e).ChunkRows = 0
	QueryAll(t, e, `CREATE TABLE made AS SELECT i, IF(i % 11 = 0, NULL, [a, b, a][1:(i % 4)]) AS l,
		[{'at': a, 'n': i, 'days': [DATE(b)]}, NULL, {'at': b, 'n': 0, 'days': [DATE(a)]}] AS events,
		{'at': a, 'all': [b]} AS s
		FROM (SELECT i, MAKE_TIMESTAMP(1700000000000000 + i * 7919250000) AS a,
			CASE WHEN i = 6 THEN 'infinity' WHEN i % 7 > 0 THEN a + INTERVAL (i) MINUTE END AS b FROM RANGE(2000) r(i))`)
	QueryAll(t, e, "COPY made TO "+file+" WITH (typed)")
	QueryAll(t, e, "CREATE TABLE changed AS FROM made")
	QueryAll(t, e, `INSERT INTO changed (i, l) VALUES (-1, '[ "1999-01-01 10:00:00+02:00" ]'), (-2, '[]')`)
	QueryAll(t, e, "DELETE FROM changed WHERE i % 100 = 9")
	for _, q := range []string{
		"SELECT i, UNNEST(l) AS x FROM $",
		"SELECT i, x, at FROM $ LEFT JOIN UNNEST(l) WITH ORDINALITY u(x, at) ON true WHERE i % 3 > 0",
		"SELECT UNNEST(l) AS x, UNNEST(s.all) AS y FROM $",
		"SELECT l, l[-1] AS x FROM $ WHERE l[1] > DATE '2024-01-01'",
		"SELECT LIST_MAX(l) AS x FROM $",
		"SELECT LIST_SORT(l) AS sorted, LIST_FILTER(l, t -> t > DATE '2024-01-01')[1] AS x FROM $",
		"SELECT e.n, DATE_TRUNC('month', e.at) AS x FROM $, UNNEST(events) u(e)",
		"SELECT UNNEST(e.days) AS x FROM $, UNNEST(events) u(e)",
		"SELECT LEN(LIST_FILTER(events, e -> e.at > DATE '2024-01-01')) AS x FROM $",
		"SELECT events[3].at AS x, s.at FROM RANGE(0, 3000, 2) r(k) LEFT JOIN $ ON i = k",
		"SELECT l[2] AS x, UNNEST(l) FROM (SELECT *, RANK() OVER (ORDER BY -i) AS r FROM $) WHERE r > 5",
	} {
		for _, from := range []string{"made", "changed", file} {
			numbers := strings.ReplaceAll(q, "$", from)
			texts := strings.ReplaceAll(q, "$", "(FROM "+from+" WHERE i < 5 UNION ALL FROM "+from+" WHERE i >= 5)")
			got, want := Text(t, e, numbers, true), Text(t, e, texts, true)
			if got != want || strings.HasPrefix(got, "error") {
				t.Errorf("%s gives\n%.300s\nwant\n%.300s", numbers, got, want)
			}
			if from == file && strings.Contains(q, "days") {
				continue // the dates in the lists of a file are strings
			}
			if n := convertedTimes(t, e, "SELECT COUNT(DISTINCT x) FROM ("+numbers+")"); n != 0 {
				t.Errorf("%s parses or formats %d times", numbers, n)
			}
			if convertedTimes(t, e, "SELECT COUNT(DISTINCT x) FROM ("+texts+")") == 0 {
				t.Errorf("%s has no strings to compare with", texts)
			}
		}
	}
}

// convertedTimes returns how many times a query parses or formats, by EXPLAIN ANALYZE.
func convertedTimes(t *testing.T, e *Engine, q string) (n int) {
	t.Helper()
	r, err := e.Query(t.Context(), "EXPLAIN ANALYZE "+q)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	_, count, _ := strings.Cut(r.Message(), "; ")
	_, _ = fmt.Sscan(strings.ReplaceAll(count, ",", ""), &n) // there is none for 0
	return n
}
