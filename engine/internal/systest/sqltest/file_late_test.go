package sqltest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// lateRows are several chunks of a stream, so that the last ones have late columns.
const lateRows = 60_000

// purchases returns a file with the columns c0 to c6. Column c5 has dates only in its first and
// last rows. odd replaces a value of the row before the last.
func purchases(t *testing.T, format string, odd map[int]string) string {
	pattern := map[string]string{
		"sor": "<%v><%v><%v><%v><%v><%v><%v>\n", "csv": "%v,%v,%v,%v,%v,%v,%v\n",
		"jsonl": `{"c0":%v,"c1":%v,"c2":%v,"c3":%v,"c4":%v,"c5":%v,"c6":%v}` + "\n",
	}[format]
	none := map[string]string{"jsonl": "null"}[format]
	r, text := NewRand(11), []byte(map[string]string{"csv": "c0,c1,c2,c3,c4,c5,c6\n"}[format])
	for i := range lateRows {
		day := time.Unix(1_600_000_000+r.Int64N(1e8), 0).UTC().Format(`"2006-01-02"`)
		values := []any{i + 2, float64(r.IntN(1e6)) / 100, day, fmt.Sprintf(`"k%d"`, r.IntN(40)), fmt.Sprintf(`"note, %x"`, r.Uint32()), none, r.IntN(2)}
		if i < 600 || i > lateRows-100 {
			values[5] = day
		}
		if i%17 == 9 {
			values[1+r.IntN(4)] = none
		}
		for col, v := range odd {
			if i == lateRows-2 {
				values[col] = v
			}
		}
		text = fmt.Appendf(text, pattern, values...)
	}
	return WriteFile(t, "purchases."+format, string(text))
}

func TestFiltersAndLimitsOfAStreamGiveWhatATableGives(t *testing.T) {
	t.Parallel()
	// Which values a top-k compares, and so warns of, depends on the chunks and the threads.
	compared := regexp.MustCompile(`at least \d+ values, such as '.*?'`)
	queries := []string{
		"FROM $ WHERE c0 % 9001 = 5",
		"FROM $ WHERE c0 > 59990 OR c1 IS NULL AND c0 % 100 = 1",
		"FROM $ WHERE c2 = '2022-02-22'",
		"SELECT c4, c2 FROM $ WHERE c3 = 'k7' AND c1 < 900",
		"SELECT c3, COUNT(c4), MAX(c4) FROM $ WHERE c1 < 100 GROUP BY c3 ORDER BY c3",
		"SELECT MIN(c4), COUNT(c3) FROM $ WHERE c0 // 300 % 2 = 0",
		"FROM $ WHERE 1 // (c0 - 59000) > 0",
		"FROM $ WHERE TRY_CAST(c3 AS INT) = 7 OR c0 = 59999",
		"FROM $ ORDER BY c1 DESC, c4 LIMIT 5",
		"FROM $ ORDER BY c1 NULLS FIRST, c4 DESC, c0 LIMIT 5 OFFSET 20",
		"SELECT UPPER(c4), c0 + 1 FROM $ WHERE c6 = 1 ORDER BY c2, c3, c0 LIMIT 30",
		"SELECT c4, c3 FROM $ ORDER BY c0 DESC LIMIT 3",
		"FROM $ ORDER BY c6, c4 LIMIT 3",
		// The filter copies the first rows that pass, and the reader all once many do.
		"FROM $ WHERE c0 % 100 = 1 OR c0 BETWEEN 20000 AND 21000 ORDER BY c1, c0",
		"SELECT c2, c4, SUM(c0) OVER (PARTITION BY c3 ORDER BY c0) FROM $ WHERE c0 % 50 = 1 ORDER BY c0",
		"SELECT c1, c2, c3, c4 FROM RANGE(1000000) r(i) JOIN $ ON i = c0 WHERE c1 < 50 ORDER BY i",
	}
	for i, format := range []string{"sor", "csv", "jsonl"} {
		for j, odd := range []map[int]string{nil, {0: "0.5", 2: `"2024-01-05 10:00"`}, {1: "1e999", 4: `"x`}} {
			if !InShare(i+j, 3, 1) {
				continue
			}
			file, whole := purchases(t, format, odd), OpenEngine(t, Options{})
			settle(t, file)
			RowsOf(t, whole, "SUMMARIZE '"+file+"'")
			for k, q := range queries {
				if !InShare(i+k, 3, 1) {
					continue
				}
				q, e := strings.ReplaceAll(q, "$", "'"+file+"'"), OpenEngine(t, Options{Threads: 1 + k%2})
				got, want := outcome(e.Query(Once(t.Context()), q)), outcome(whole.Query(t.Context(), q))
				if compared.ReplaceAllString(got, "") != compared.ReplaceAllString(want, "") {
					t.Errorf("with %v, %s returns\n%s\nwant\n%s", odd, q, got, want)
				}
			}
		}
	}
}

// The first thousand values of a column decide whether it has times, wherever they are.
func TestAColumnIsNotLateBeforeItsTypeIsKnown(t *testing.T) {
	t.Parallel()
	for first, noValue := range map[string]string{"one": "", "0000-00-00": "0000-00-00"} {
		text := "id,s\n1," + first + "\n" + strings.Repeat("2,"+noValue+"\n", lateRows) + strings.Repeat("3,2024-01-05\n", 2000)
		file := WriteFile(t, "f.csv", text)
		e, q := OpenEngine(t, Options{Threads: 1}), "FROM '"+file+"' WHERE id = 1"
		got := outcome(e.Query(Once(t.Context()), q))
		RowsOf(t, e, "SUMMARIZE '"+file+"'")
		if want := outcome(e.Query(t.Context(), q)); got != want || !strings.Contains(got, "DATE") {
			t.Errorf("after %q: got %s, want %s", noValue, got, want)
		}
	}
}

func TestALimitFarFromTheStartOfALargeFileLoadsIt(t *testing.T) {
	t.Parallel()
	file, e := wideNotes(t), OpenEngine(t, Options{Threads: 1})
	if got := answer(t, e, "SELECT id FROM '"+file+"' WHERE id = 12000 LIMIT 1"); got != "12000" || !Core(e).HasCached(file) {
		t.Errorf("got %s; there is a table: %v", got, Core(e).HasCached(file))
	}
}

func TestTheFirstQueryStreamsALargeFileAndAnIdleEngineLoadsIt(t *testing.T) {
	t.Parallel()
	file := wideNotes(t)
	e := OpenEngine(t, Options{})
	_, end, err := Core(e).Begin(t.Context()) // so that the engine is not idle
	if err != nil {
		t.Fatal(err)
	}
	defer end()
	for i, sum := range []string{"161991000", "161991005"} {
		if i > 0 { // not after the last query, since the cache forgets a file that has changed
			text, _ := os.ReadFile(file)
			writeFile(t, file, string(text)+"5,a change makes the next query a first one\n")
			settle(t, file)
		}
		if got := answer(t, e, "SELECT SUM(id) FROM '"+file+"'"); got != sum || Core(e).HasCached(file) {
			t.Fatalf("the sum is %s; there is a table: %v", got, Core(e).HasCached(file))
		}
	}
	end()
	WaitFor(t, func() bool { return Core(e).HasCached(file) })
	if got := answer(t, e, "SELECT SUM(id) FROM '"+file+"'"); got != "161991005" {
		t.Errorf("the sum of the table is %s", got)
	}
}
