package oracles

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/statement"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// hasNumbers reports whether the result of a query has a column as the numbers of times.
func hasNumbers(t *testing.T, e *Engine, query string, col int) bool {
	t.Helper()
	rows := start(t, e, query)
	defer rows.Close()
	return statement.Inside.Result(rows).Next().Native(col).Times != nil
}

func start(t *testing.T, e *Engine, query string) *Rows {
	t.Helper()
	rows, err := e.Query(t.Context(), query)
	if err != nil {
		t.Fatal(query, err)
	}
	return rows
}

// randomTimes returns a CSV with a column of timestamps and one of dates. Each has some of the
// forms and the other strings that a scale can have.
func randomTimes(r *rand.Rand, rows int) string {
	some := func(all ...string) []string {
		r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		return all[:1+r.IntN(3)]
	}
	layouts := [][]string{
		some(time.DateTime, time.RFC3339, time.RFC3339Nano, "2006-01-02 15:04:05.999999", "2006-01-02T15:04:05.000Z", "2006/01/02 15:04", time.DateOnly),
		some(time.DateOnly, time.DateOnly, "2006/01/02"),
	}
	others := [][]string{some("", "", "n/a", "infinity", "-infinity", `"x,y"`, "5 Jan 1950 10:00"), some("", "", "n/a", "infinity", "-infinity")}
	zones := []*time.Location{time.UTC, time.FixedZone("", 7200)}
	lines := []string{"id,at,day"}
	for id := range rows {
		line := fmt.Sprint(id)
		for col := range layouts {
			layout := layouts[col][r.IntN(len(layouts[col]))]
			text := time.UnixMicro(r.Int64N(4e15) - 2e15).In(zones[r.IntN(2)]).Format(layout)
			if r.IntN(9) == 0 {
				text = others[col][r.IntN(len(others[col]))]
			}
			line += "," + text
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// A reader returns all that some consumer gets of a result, with the warnings.
type reader func(t *testing.T, e *Engine, query string) string

func written(o WriteOptions) reader {
	return func(t *testing.T, e *Engine, query string) string {
		rows := start(t, e, query)
		defer rows.Close()
		rows.Next() // so that the first batch has a selection
		var b bytes.Buffer
		if _, err := rows.Write(&b, o); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintln(rows.Warnings(), b.String())
	}
}

func sentToPostgres(binary bool) reader {
	return func(t *testing.T, e *Engine, query string) string {
		r := statement.Inside.Result(start(t, e, query))
		defer r.Close()
		encoder := pgtype.NewEncoder(r.Schema, []bool{binary})
		var sent []byte
		for b := r.Next(); b != nil; b = r.Next() {
			for row := range b.Len() {
				sent = encoder.AppendTuple(sent, b, row)
			}
		}
		return fmt.Sprintf("%v %v %q", r.Err(), encoder.Warnings(), sent)
	}
}

// stored returns the rows of the table out after some statements, and the notes of its chunks.
func stored(statements ...string) reader {
	return func(t *testing.T, e *Engine, query string) (all string) {
		for _, s := range statements {
			rows := start(t, e, strings.Replace(s, "QUERY", query, 1))
			_, returned := ReadAll(t, rows, nil)
			all += fmt.Sprintln(rows.Warnings(), returned)
		}
		table, err := Core(e).Node.Table(t.Context(), "out")
		if err != nil {
			t.Fatal(err)
		}
		defer table.Release()
		return all + formsOf(table) + Text(t, e, "FROM out", false)
	}
}

func formsOf(t *cluster.Table) (all string) {
	for chunk := range t.Chunks() {
		for col := range t.Fields() {
			all += fmt.Sprintf("%+v\n", t.ChunkStats(chunk, col).Times)
		}
	}
	return all
}

var readers = map[string]reader{
	"csv":           written(WriteOptions{}),
	"csv with :":    written(WriteOptions{Delimiter: ':', EscapeFormulas: true}),
	"csv with .":    written(WriteOptions{Delimiter: '.'}),
	"jsonl":         written(WriteOptions{Format: "jsonl"}),
	"parquet":       written(WriteOptions{Format: "parquet"}),
	"typed parquet": written(WriteOptions{Format: "parquet", Typed: true}),
	"typed arrow":   written(WriteOptions{Format: "arrow", Typed: true}),
	"postgres":      sentToPostgres(false),
	"binary":        sentToPostgres(true),
	"new table":     stored("CREATE OR REPLACE TABLE out AS QUERY", "UPDATE out SET id = -id WHERE id % 3 = 0"),
	"insert":        stored("CREATE OR REPLACE TABLE out (id INT, at DATE, day TIMESTAMP)", "INSERT INTO out QUERY", "INSERT INTO out QUERY RETURNING *"),
	"values":        func(t *testing.T, e *Engine, query string) string { return Text(t, e, query, false) },
	"records": func(t *testing.T, e *Engine, query string) (all string) {
		rows := start(t, e, query)
		records, err := rows.Arrow()
		if err != nil {
			t.Fatal(err)
		}
		defer records.Release()
		for records.Next() {
			all += fmt.Sprintln(records.RecordBatch())
		}
		return fmt.Sprintln(all, rows.Warnings(), records.Err())
	},
	"time.Time": func(t *testing.T, e *Engine, query string) string {
		rows := start(t, e, query)
		defer rows.Close()
		var all []byte
		for rows.Next() {
			var at time.Time
			var day *time.Time
			scanned := rows.Scan(new(int), &at, &day)
			instant, err := rows.Time(1)
			all = fmt.Appendln(all, at, day, scanned, instant, err)
		}
		return string(all)
	},
}

func TestWritersMakeTheSameOfNumbersAsOfStrings(t *testing.T) {
	r := NewRand(*seed)
	numbers, texts := OpenEngine(t, Options{Typed: true}), OpenEngine(t, Options{Typed: true})
	Core(texts).Optimize = func(n plan.Node) plan.Node { // only a projection at the root hands on numbers
		return &plan.Limit{Input: optimize.Optimize(n), Limit: -1}
	}
	for range testsize.Of(4, 15, 100) {
		file := WriteFile(t, "t.csv", randomTimes(r, 200))
		for _, e := range []*Engine{numbers, texts} {
			RowsOf(t, e, "CREATE OR REPLACE TABLE t AS FROM '"+file+"'")
		}
		if !hasNumbers(t, numbers, "FROM t", 2) || hasNumbers(t, texts, "FROM t", 2) {
			t.Fatal("the engines do not differ as they should")
		}
		for _, query := range []string{"FROM t", "SELECT id, at::TIMESTAMP AS at, at::DATE AS day FROM t WHERE id % 7 > 0 ORDER BY -id"} {
			for name, read := range readers {
				if got, want := read(t, numbers, query), read(t, texts, query); got != want {
					t.Fatalf("%s, %s:\n got %s\nwant %s", name, query, fromDifference(got, want), fromDifference(want, got))
				}
			}
		}
	}
}

// fromDifference returns a part of a from a little before its first difference from b.
func fromDifference(a, b string) string {
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	return Head(a[max(0, at-100):])
}

func TestTypedFilesKeepNanoseconds(t *testing.T) {
	e := OpenEngine(t, Options{Typed: true})
	values := []string{"1969-12-31 23:59:59.123456789", "2024-03-01 10:30:00.000000001", "infinity", "2024-03-02 00:00:00"}
	RowsOf(t, e, "CREATE TABLE t AS SELECT 1 AS k, at FROM '"+WriteFile(t, "t.csv", "at\n"+strings.Join(values, "\n"))+"'")
	want := Text(t, e, "SELECT at FROM t", false)
	for name, options := range map[string]string{"a.parquet": "typed", "a.arrow": "times", "parts": "typed, FORMAT parquet, PARTITION_BY (k)"} {
		path := filepath.Join(t.TempDir(), name)
		rows := start(t, e, fmt.Sprintf("COPY t TO '%s' WITH (%s)", path, options))
		if err := rows.Close(); err != nil || rows.Warnings() != nil {
			t.Errorf("%s: %v %q", name, err, rows.Warnings())
		}
		if info, _ := os.Stat(path); info.IsDir() {
			path += "/*/*.parquet"
		}
		if got := Text(t, e, "SELECT at FROM '"+path+"'", false); got != want {
			t.Errorf("%s has %s, want %s", name, got, want)
		}
	}
	records, err := start(t, e, "SELECT at FROM t").Arrow()
	if err != nil || !records.Next() {
		t.Fatal(err)
	}
	defer records.Release()
	if got := records.RecordBatch().Column(0).(*array.Timestamp).TimestampValues(); !slices.Contains(got, -876543211) {
		t.Errorf("the record has %v", got)
	}
}

func TestWorkersFormatTimesOnceTheReaderWantsStrings(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	const rows = 200_000 // more than wait for the reader
	Core(e).ChunkRows = 1000
	RowsOf(t, e, fmt.Sprintf("CREATE TABLE t AS SELECT DATE '2000-01-01' + (i %% 9) AS day FROM range(%d) t(i)", rows))
	for _, asks := range []bool{false, true} {
		r := statement.Inside.Result(start(t, e, "FROM t"))
		last := r.Next()
		if asks && last.Col(0).Text(1) != "2000-01-02" {
			t.Errorf("the second row is %s", last.Col(0).Text(1))
		}
		for b := r.Next(); b != nil; b = r.Next() {
			last = b
		}
		if formatted := last.Native(0).Times == nil; formatted != asks || r.Close() != nil {
			t.Errorf("asked: %v, formatted: %v, %v", asks, formatted, r.Err())
		}
	}
}

// Workers begin with numbers, and format the times once the reader has asked for strings.
func TestLossesAreCountedWhenWorkersBeginToFormatTimes(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 2})
	const rows = 400_000
	rest, err := e.Query(t.Context(), "SELECT MAKE_DATE(2024, 1 + n % 2, 31) FROM RANGE(?) AS n", rows)
	ReadAll(t, rest, err)
	if want := fmt.Sprintf("gave NULL for %d values", rows/2); !strings.Contains(strings.Join(rest.Warnings(), ""), want) {
		t.Errorf("the warnings are %q, want one that %s", rest.Warnings(), want)
	}
}
