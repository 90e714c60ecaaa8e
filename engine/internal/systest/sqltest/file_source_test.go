package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// visits returns a CSV of two chunks of a stream. late replaces values in a row near its end.
func visits(t *testing.T, late map[int]string) string {
	const rows = 20_000
	r := NewRand(3)
	text := []byte("id,at,day,guest,note,rare\n")
	for i := range rows {
		at := time.Unix(1_700_000_000+r.Int64N(9e6), 0).UTC()
		values := []string{fmt.Sprint(i), at.Format(time.DateTime), at.Format(time.DateOnly), fmt.Sprint(r.IntN(6000)), `"` + []string{"", "a,b", `x""y`, fmt.Sprint("n", i)}[r.IntN(4)] + `"`, ""}
		if i%11 == 5 {
			values[1], values[2] = "", "n/a"
		}
		for col, v := range late {
			if i == rows-5 {
				values[col] = v
			}
		}
		text = append(text, strings.Join(values, ",")+"\n"...)
	}
	return WriteFile(t, "visits.csv", string(text))
}

func TestStreamsAndProjectionsGiveWhatTablesGive(t *testing.T) {
	t.Parallel()
	text := "guest,town,since,unused\n"
	for i := range 5000 {
		text += fmt.Sprintf("%d,town %d,2023-12-%02d,x\n", i, i%7, 1+i%28)
	}
	guests, out := WriteFile(t, "guests.csv", text), filepath.Join(t.TempDir(), "out.csv")
	queries := []struct {
		text    string
		streams bool
	}{
		{"SELECT CAST(at AS DATE) AS d, COUNT(*), MIN(at), MAX(day) FROM $v GROUP BY d ORDER BY d", true},
		{"SELECT DATE_TRUNC('month', at) AS m, YEAR(day) AS y, COUNT(DISTINCT note) FROM $v WHERE at >= '2024-1-1' GROUP BY ALL ORDER BY ALL", true},
		{"FROM $v ORDER BY at DESC, id LIMIT 5", true},
		{"SELECT town, COUNT(*), MAX(note) FROM $g LEFT JOIN $v USING (guest) WHERE at > since GROUP BY town ORDER BY town", true},
		{"SELECT COUNT(*) FROM $v WHERE guest IN (SELECT guest FROM $g WHERE town = 'town 1') AND NOT EXISTS (FROM $g g WHERE g.guest = id)", true},
		{"SELECT COUNT(*) FROM $v a JOIN $v b ON a.id = b.guest", false},
		{"SELECT TYPEOF(id), COUNT(*) FROM $v GROUP BY 1", false},
		{"COPY $v TO '" + out + "'", true},
		{"COPY (SELECT id + 1, at FROM $v) TO '" + out + "'", true},
		{"CREATE TABLE made AS FROM $v", true},
	}
	for round, late := range []map[int]string{
		nil, {1: "2024-01-05T10:00:00.5", 2: "9999-12-31"},
		{0: "0.5", 1: "2024-01-05T10:00:00.5Z", 2: "2024-01-05 10:00", 5: "7"}, // these change types
	} {
		file, whole := visits(t, late), OpenEngine(t, Options{})
		settle(t, file)
		names := strings.NewReplacer("$v", "'"+file+"'", "$g", "'"+guests+"'")
		RowsOf(t, whole, names.Replace("SUMMARIZE $v"))
		for k, q := range queries {
			if !InShare(round+k, 10, 2) {
				continue
			}
			var outcomes [2]string
			e := OpenEngine(t, Options{Threads: 2})
			for i, e := range []*Engine{e, whole} {
				outcomes[i] = outcome(e.Query(Once(t.Context()), names.Replace(q.text)))
				if written, err := os.ReadFile(out); err == nil && os.Remove(out) == nil {
					outcomes[i] += string(written)
				} else if strings.HasPrefix(q.text, "CREATE") {
					outcomes[i] += outcome(e.Query(t.Context(), "FROM made"))
				}
			}
			if outcomes[0] != outcomes[1] {
				t.Errorf("with %v, %s returns\n%s\nwant\n%s", late, q.text, Head(outcomes[0]), Head(outcomes[1]))
			}
			if late[0] == "" && Core(e).HasCached(file) == q.streams {
				t.Errorf("with %v, %s streams: %v", late, q.text, !q.streams)
			}
		}
	}
}

func TestOperatorsCopyTheStringsThatAStreamOverwrites(t *testing.T) {
	t.Parallel()
	r, text := NewRand(5), []byte("id,k,s\n")
	for i := range testsize.Of(35_000, 50_000, 70_000) {
		text = fmt.Appendf(text, "%d,%d,%s\n", i, i/9000, []string{"", `""`, fmt.Sprintf("s%x", r.Uint32())}[min(2, r.IntN(20))])
	}
	file := "'" + WriteFile(t, "f.csv", string(text)) + "'"
	whole := OpenEngine(t, Options{})
	RowsOf(t, whole, "SUMMARIZE "+file)
	for n, q := range []string{
		"SELECT k, MIN(s), MAX(COALESCE(s, 'a')), ARG_MAX(s, id), COUNT(DISTINCT s), FIRST(s), MAX(CASE WHEN id % 2 = 0 THEN SUBSTR(s, 2) END), " +
			"STRING_AGG(s, '') FILTER (WHERE id % 999 = 0), MODE(s), MIN(TRIM(s)), ARG_MIN(id, NULLIF(s, '')) FROM $ GROUP BY k ORDER BY k",
		"SELECT COUNT(*), MAX(p), MIN(s) FROM (SELECT LEFT(s, 5) AS p, s FROM $ JOIN RANGE(8) i ON i = k GROUP BY ALL) q",
		"SELECT s, COALESCE(s, 'x'), id FROM $ ORDER BY SUBSTR(s, 3) DESC, id LIMIT 20",
		"SELECT s FROM $ ORDER BY id DESC LIMIT 3 OFFSET 30000",
		"SELECT s FROM $ WHERE id % 5000 = 0",
	} {
		if !InShare(n, 3, 1) {
			continue
		}
		q, e := strings.ReplaceAll(q, "$", file), OpenEngine(t, Options{Threads: 1})
		rows, err := e.Query(Once(t.Context()), q)
		if got, want := outcome(rows, err), outcome(whole.Query(t.Context(), q)); err != nil || got != want || Core(e).HasCached(strings.Trim(file, "'")) {
			t.Errorf("%s returns\n%s\nwant\n%s", q, Head(got), Head(want))
		}
	}
}

func TestManySmallFilesAreStreamed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for i := range 300 {
		writeFile(t, filepath.Join(dir, fmt.Sprint(i, ".csv")), "n,s\n"+strings.Repeat(fmt.Sprintf("%d,s%0600d\n", i, i), 100))
	}
	e := OpenEngine(t, Options{})
	if got := outcome(e.Query(Once(t.Context()), "SELECT SUM(n) AS n FROM '"+dir+"'")); !strings.Contains(got, `{"n":4485000}`) || Core(e).HasCached(dir) {
		t.Errorf("got %s; there is a table: %v", got, Core(e).HasCached(dir))
	}
}

func TestALimitStopsEarlyAfterAColumnGetsItsFirstValue(t *testing.T) {
	t.Parallel()
	file := WriteFile(t, "f.csv", "a,b\n"+strings.Repeat("1000000,\n", 10_000)+strings.Repeat("1000000,7\n", 50_000))
	e := OpenEngine(t, Options{})
	if got := answer(t, e, "SELECT b FROM '"+file+"' LIMIT 1 OFFSET 12000"); got != "7" || Core(e).HasCached(file) {
		t.Errorf("got %s; the whole file was read: %v", got, Core(e).HasCached(file))
	}
}

func TestAColumnThatIsEmptyInTheFirstRowsIsNoConstant(t *testing.T) {
	t.Parallel()
	file := WriteFile(t, "f.csv", "a,b,none\n"+strings.Repeat("1000000,,\n", 60_000)+"1,late,\n")
	for stmt, want := range map[string]string{
		"SELECT MAX(CASE WHEN a > 0 THEN b END) FROM ?":                      "late",
		"UPDATE t SET b = f.b FROM ? f WHERE f.a = t.a RETURNING t.b":        "late",
		"SELECT SUM(COALESCE(none, 1)) + COUNT(none + 1) FROM ? WHERE a = 1": "1",
	} {
		e := OpenEngine(t, Options{})
		QueryAll(t, e, "CREATE TABLE t AS SELECT 1 AS a, 'x' AS b")
		if _, rows := QueryAll(t, e, stmt, file); rows[0][0].String() != want {
			t.Errorf("%s: %v", stmt, rows)
		}
	}
}

func TestAStreamIsJoinedToATableOfACluster(t *testing.T) {
	t.Parallel()
	e := OpenNodes(t, 2, 1, Options{})[0]
	RowsOf(t, e, "CREATE TABLE t AS SELECT i FROM RANGE(2000) i")
	got := outcome(e.Query(Once(t.Context()), "SELECT COUNT(*) AS n FROM t JOIN '"+visits(t, nil)+"' ON i = id"))
	if !strings.Contains(got, `{"n":2000}`) {
		t.Error(got)
	}
}

// wideNotes returns a CSV of more than 16 MB, most of which is in one column.
func wideNotes(t *testing.T) string {
	var text strings.Builder
	text.WriteString("id,note\n")
	for i := range 18_000 {
		fmt.Fprintf(&text, "%d,n%01000d\n", i, i)
	}
	file := WriteFile(t, "wide.csv", text.String())
	settle(t, file)
	return file
}

func TestTheSecondQueryLoadsOnlyItsColumns(t *testing.T) {
	t.Parallel()
	file := wideNotes(t)
	for _, waits := range []bool{false, true} {
		e := OpenEngine(t, Options{})
		_, end, err := Core(e).Begin(t.Context()) // so that the engine is not idle
		if err != nil {
			t.Fatal(err)
		}
		defer end()
		var plans []string
		used := func() int64 { n, _ := e.MemoryUsed(); return n }
		RowsOf(t, e, "SELECT COUNT(*) FROM '"+file+"'")
		if got := answer(t, e, "SELECT SUM(id) FROM '"+file+"'"); got != "161991000" || !Core(e).HasCached(file) {
			t.Fatalf("the sum is %s", got)
		}
		RowsOf(t, e, "FROM '"+file+"' LIMIT 1")
		if used() > 1<<20 {
			t.Errorf("%d bytes are cached for one column and the first row", used())
		}
		if waits {
			end()
			WaitFor(t, func() bool { return used() > 16<<20 })
		}
		for _, q := range []string{"MAX(LENGTH(note)) + MAX(id)", "COUNT(DISTINCT note) + 1000"} {
			if got := answer(t, e, "SELECT "+q+" FROM '"+file+"'"); got != "19000" {
				t.Errorf("%s is %s", q, got)
			}
			plans = append(plans, Text(t, e, "EXPLAIN FROM '"+file+"'", false))
		}
		if len(slices.Compact(plans)) != 1 || strings.Contains(plans[0], "#1") {
			t.Errorf("the file was not read once for id, and once more for all columns: %q", plans)
		}
	}
}
