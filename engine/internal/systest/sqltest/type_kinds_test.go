package sqltest

import (
	"cmp"
	"database/sql"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// spellings has the layouts of package time for the values of a column.
var spellings = [][]string{
	{time.DateOnly}, {time.DateTime}, {"2006-01-02T15:04:05Z"}, {time.RFC3339}, {time.RFC3339Nano}, {"2006-01-02 15:04:05.999999"},
	{"2006/01/02 15:04"}, {"2006-1-2 15:4:5"}, {"02.01.2006"}, {"2 Jan 2006 3:04 PM"}, {"Jan 2 2006"}, {"02/01/2006"}, {"1/2/2006 3:04:05 PM"},
	{time.DateOnly, time.DateTime, "2006-01-02T15:04:05.000Z07:00"}, {time.DateTime, time.DateTime, time.DateTime, "2006-1-2"},
}

// spelled is a value with its place among all others, which package time has found.
type spelled struct{ text, place string }

func spelledColumn(t *testing.T, r *rand.Rand, layouts, odd []string) (values []spelled) {
	for i := range 30 {
		at := time.Date(2023, 12, 31+r.IntN(3)*min(i, 1), r.IntN(2)*r.IntN(3)*11, 0, 0, r.IntN(2)*r.IntN(2)*(500_000_000+r.IntN(2)), time.UTC)
		layout := layouts[r.IntN(len(layouts))]
		if strings.Contains(layout, "07") {
			at = at.In(time.FixedZone("", 7200*(r.IntN(3)-1)))
		}
		text := at.Format(layout)
		at, err := time.Parse(layout, text)
		if err != nil {
			t.Fatal(err)
		}
		values = append(values, spelled{text, at.UTC().Format("2006-01-02 15:04:05.000000000")})
	}
	for _, text := range odd {
		values = append(values, spelled{text, text})
	}
	return values
}

// flat returns all values of a result, apart by blanks.
func flat(t *testing.T, e Querier, query string, args ...any) string {
	t.Helper()
	var all []string
	for _, row := range RowsOf(t, e, query, args...) {
		for _, v := range row {
			all = append(all, v.String())
		}
	}
	return strings.Join(all, " ")
}

func TestTimesOfAllSpellingsCompareAsInstants(t *testing.T) {
	r := NewRand(20)
	isWord := func(place string) bool { return place[0] != '2' } // it is before and after no time
	holds := map[string][3]bool{"=": {1: true}, "<>": {true, false, true}, "<": {true}, "<=": {true, true}, ">": {2: true}, ">=": {false, true, true}}
	for round, odd := range [][]string{nil, {"n/a", "-", "n/a"}, {"2024-01", "x"}} {
		e := OpenNodes(t, 1+round%2, 1, Options{Threads: 2})[0]
		Core(e).ChunkRows = 20
		want := func(query string, values ...any) {
			t.Helper()
			if got, want := flat(t, e, query), strings.TrimSpace(fmt.Sprintln(values...)); got != want {
				t.Errorf("odd %q: %s gives\n%s, want\n%s", odd, query, got, want)
			}
		}
		var columns [][]spelled
		for i, layouts := range spellings {
			columns = append(columns, spelledColumn(t, r, layouts, odd[:len(odd)*(i%3)/2]))
			text := "id,at\n"
			for id, v := range columns[i] {
				text += fmt.Sprintf("%d,%s\n", id, v.text)
			}
			QueryAll(t, e, fmt.Sprintf("LOAD ? INTO t%d", i), WriteFile(t, "t.csv", text))
		}
		for i, a := range columns {
			var order, groups []any
			for _, v := range slices.SortedStableFunc(slices.Values(a), func(x, y spelled) int { return cmp.Compare(x.place, y.place) }) {
				order = append(order, v.text)
			}
			texts := map[string][]string{}
			for _, v := range a {
				texts[v.place] = append(texts[v.place], v.text)
			}
			places := slices.Sorted(maps.Keys(texts))
			for _, p := range places {
				groups = append(groups, slices.Min(texts[p]), len(texts[p]))
			}
			want(fmt.Sprintf("SELECT at FROM t%d ORDER BY at, id", i), order...)
			want(fmt.Sprintf("SELECT at, COUNT(*) FROM t%d GROUP BY at ORDER BY at", i), groups...)
			placed := slices.DeleteFunc(slices.Clone(places), isWord)
			present := slices.DeleteFunc(places, func(p string) bool { return p == "n/a" || p == "-" })
			want(fmt.Sprintf("SELECT MIN(at), MAX(at), COUNT(DISTINCT at) FROM t%d", i), slices.Min(texts[placed[0]]), slices.Max(texts[placed[len(placed)-1]]), len(present))
			for j, b := range columns {
				if !InShare(i+2*j+round, 47, 5) {
					continue
				}
				op := slices.Sorted(maps.Keys(holds))[(i+j+round)%6]
				pairs, equal, found, beside, both := 0, 0, 0, 0, maps.Clone(texts)
				for _, x := range a {
					before := equal
					for k, y := range b {
						both[y.place] = nil
						if x.place == y.place {
							equal++
						}
						if holds[op][1+cmp.Compare(x.place, y.place)] && (op == "=" || op == "<>" || !isWord(x.place) && !isWord(y.place)) {
							pairs++
							beside += max(0, 1-k)
						}
					}
					found += min(1, equal-before)
				}
				want(fmt.Sprintf(`SELECT (SELECT COUNT(*) FROM t%d a, t%d b WHERE a.at %s b.at), (SELECT COUNT(*) FROM t%[1]d a JOIN t%d b USING (at)),
					(SELECT COUNT(*) FROM t%[1]d WHERE at IN (SELECT at FROM t%d)), (SELECT COUNT(*) FROM t%[1]d a WHERE EXISTS (SELECT 1 FROM t%d b WHERE b.at = a.at)),
					(SELECT COUNT(*) FROM t%[1]d WHERE at %[3]s (SELECT at FROM t%[2]d WHERE id = 0))`, i, j, op), pairs, equal, found, found, beside)
				if min(i, j) != 11 || max(i, j) != 12 { // one column cannot have both orders of day and month
					want(fmt.Sprintf("SELECT COUNT(*) FROM (SELECT at FROM t%d UNION SELECT at FROM t%d)", i, j), len(both))
					want(fmt.Sprintf("SELECT COUNT(*) FROM t%d WHERE at %s '%s'", i, op, b[0].text), beside)
				}
			}
		}
	}
}

func TestTimesAtTheBoundaries(t *testing.T) {
	e := OpenEngine(t, Options{})
	file := WriteFile(t, "t.csv", "day,at,zip\n31/12/2023,2024-03-30T23:30:00.5+02:00,02134\n05/01/2024,2024-03-31T05:00:00Z,10001\n06/01/2024,n/a,NA\n")
	day, at := time.Date(2023, 12, 31, 0, 0, 0, 0, time.UTC), time.Date(2024, 3, 30, 21, 30, 0, 5e8, time.UTC)
	for name, db := range map[string]DB{"embedded": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
		query := func(text string, args ...any) *Rows {
			rows, err := db.Query(t.Context(), strings.ReplaceAll(text, "$t", name), args...)
			if err != nil {
				t.Fatal(name, err)
			}
			t.Cleanup(func() { rows.Close() })
			return rows
		}
		query("LOAD ? INTO $t", file)
		type row struct {
			Day sql.NullTime
			At  *time.Time
			Zip int
		}
		got, err := Collect[row](query("SELECT * FROM $t WHERE at::STRING = ? AND day IN ?", at, []time.Time{day}), nil)
		if err != nil || len(got) != 1 || !got[0].Day.Time.Equal(day) || !got[0].At.Equal(at) || got[0].Zip != 2134 {
			t.Errorf("%s: %v, %v", name, got, err)
		}
		rows := query("SELECT *, day || '' FROM $t LIMIT 2")
		if kinds := []Kind{rows.Kind(0), rows.Kind(1), rows.Kind(2), rows.Kind(3)}; !slices.Equal(kinds, []Kind{Date, Timestamp, Digits, NoKind}) {
			t.Errorf("%s: the kinds are %v", name, kinds)
		}
		rows.Next()
		if got, err := rows.Time(1); got != at || err != nil || rows.Value(2).Str != "02134" || rows.Value(2).Int != 2134 {
			t.Errorf("%s: %v, %v, %#v", name, got, err, rows.Value(2))
		}
		for b := range rows.Batches() {
			if b.Times(0)[0] != day.AddDate(0, 0, 5) || b.Ints(2)[0] != 10001 {
				t.Errorf("%s: a batch has %v and %v", name, b.Times(0), b.Ints(2))
			}
		}
		for _, on := range []bool{true, false} {
			query(fmt.Sprint("SET times = ", on))
			rows = query("SELECT * FROM $t")
			r, _ := rows.Arrow()
			r.Next()
			stamps, typed := r.RecordBatch().Column(1).(*array.Timestamp)
			if typed != on || !r.Schema().Equal(r.RecordBatch().Schema()) || on && (int64(stamps.Value(0)) != at.UnixMicro() || !stamps.IsNull(2) || len(rows.Warnings()) != 1) {
				t.Errorf("%s with times = %v: %v, %v", name, on, r.RecordBatch(), rows.Warnings())
			}
			r.Release()
		}
		for _, ending := range []string{"parquet", "arrow"} {
			path := filepath.Join(t.TempDir(), "t."+ending)
			if w := query("COPY $t TO '" + path + "' WITH (times = true)").Warnings(); len(w) != 1 || !strings.Contains(w[0], "'n/a'") {
				t.Errorf("%s: COPY warns of %v", name, w)
			}
			if got := flat(t, e, "SELECT day, at FROM ? WHERE day <> '2024-1-5'", path); got != "2023-12-31 2024-03-30 21:30:00.5 2024-01-06 NULL" {
				t.Errorf("%s: %s has %s", name, ending, got)
			}
		}
		dir := filepath.Join(t.TempDir(), "backup")
		query("BACKUP TO '" + dir + "'")
		for _, q := range []string{"DESCRIBE " + name, "EXPLAIN SELECT 1 FROM " + name + " ORDER BY at, day, zip"} {
			copied := OpenEngine(t, Options{Dir: dir, ReadOnly: true})
			if got, want := flat(t, copied, q), flat(t, e, q); got != want {
				t.Errorf("%s: the backup has %s, want %s", name, got, want)
			}
		}
	}
}

func TestDataFramesHeedKinds(t *testing.T) {
	e := OpenEngine(t, Options{})
	file := WriteFile(t, "t.csv", "day,zip\n1/2/24,010\n01/02/24,9\n5/1/24,10\n")
	if _, err := e.Load(t.Context(), "t", file, LoadOptions{Dates: "dmy", Kinds: map[string]Kind{"day": Timestamp}}); err != nil {
		t.Fatal(err)
	}
	w, err := e.Append(t.Context(), "t")
	if err = cmp.Or(err, w.Row("6/1/24", 7), w.Slices(Slice("day", []string{"7/1/24"}), Slice("zip", []int64{8})), w.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	d := FromTable(e, "t")
	for want, frame := range map[string]*DataFrame{
		"5/1/24 10 6/1/24 7 7/1/24 8 01/02/24 19": d.GroupBy("day").Agg(Sum(Col("zip"))).OrderBy(Asc(Col("day"))),
		"010":    d.Filter(Col("day").Gt(time.Date(2024, 1, 31, 0, 0, 0, 0, time.UTC)).And(Col("zip").In(10, 11))).Select(Col("zip")),
		"7":      d.Join(d, "day").GroupBy().Agg(Count()),
		"6/1/24": d.Filter(Col("day").In("2024-01-06")).Select(Col("day")),
		"7 8 9":  d.Select(Col("zip")).Distinct().OrderBy(Asc(Col("zip"))).Limit(3),
	} {
		if _, err := frame.Save(t.Context(), want); err != nil {
			t.Fatal(err)
		}
		if got := flat(t, e, `FROM "`+want+`"`); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// A zero in front, a long id or a word may come after the rows that first decided the type.
func TestDigitsAreFoundInLateRows(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	const long = "89445000000000000001"
	for _, c := range [][3]string{
		{"7", "007", "STRING DIGITS 007"}, {"7", `"007"`, "STRING DIGITS 007"}, {"7", "00000000000000007", "STRING DIGITS 00000000000000007"},
		{"7", long, "STRING LONG_DIGITS " + long}, {"07", long, "STRING LONG_DIGITS " + long}, {"07", "x", "STRING NULL x"}, {"07", "1.5", "STRING LONG_DIGITS 1.5"},
		{"07", "NA", "STRING DIGITS NULL"}, {"07", "true", "STRING NULL true"}, {"07", " -3", "STRING DIGITS -3"}, {"7", "0", "INT NULL 0"}, {"-7", "-07", "INT NULL -7"},
	} {
		file := WriteFile(t, "t.csv", "id,n\n"+strings.Repeat("1,"+c[0]+"\n", 3000)+"2,"+c[1]+"\n")
		if got := flat(t, e, "DESCRIBE SELECT n FROM '"+file+"'") + " " + flat(t, e, "SELECT n FROM ? WHERE id = 2", file); got != "n "+c[2] {
			t.Errorf("%s and then %s: %s, want %s", c[0], c[1], got, c[2])
		}
	}
	file := WriteFile(t, "t.jsonl", strings.Repeat(`{"n": 1}`+"\n", 3000)+`{"m": 2, "n": `+long+"}\n")
	if got := flat(t, e, "SELECT MAX(n), MIN(n) FROM ?", file); got != long+" 1" {
		t.Errorf("JSON has %s", got)
	}
}

// BenchmarkSpellings compares 2 million times in one form with the same in less regular ones.
func BenchmarkSpellings(b *testing.B) {
	for _, name := range []string{"Z", "odd", "offsets", "six", "go"} {
		e, r := OpenEngine(b, Options{}), NewRand(1)
		texts := make([]string, 2_000_000)
		for i := range texts {
			at := time.Unix(1704067200+r.Int64N(3e7), r.Int64N(1e6)*1000).UTC()
			if name == "offsets" {
				at = at.In(time.FixedZone("", 3600+3600*r.IntN(2)))
			}
			texts[i] = at.Format(cmp.Or(map[string]string{"six": "2006-01-02T15:04:05.000000Z", "go": time.RFC3339Nano}[name], time.RFC3339))
		}
		if name == "odd" {
			texts[len(texts)/2] = "n/a"
		}
		if _, err := e.FromSlices(b.Context(), "t", Slice("at", texts)); err != nil {
			b.Fatal(err)
		}
		for _, q := range [][2]string{
			{"range", "SELECT COUNT(*) FROM t WHERE at BETWEEN '2024-03-01' AND '2024-04-01'"},
			{"hours", "SELECT COUNT(*), MAX(n) FROM (SELECT DATE_TRUNC('hour', at), COUNT(*) n FROM t GROUP BY 1)"},
			{"last", "SELECT at FROM t ORDER BY at DESC LIMIT 10"},
			{"distinct", "SELECT COUNT(DISTINCT at) FROM t"},
		} {
			b.Run(q[0]+"/"+name, func(b *testing.B) {
				for b.Loop() {
					QueryAll(b, e, q[1])
				}
				b.ReportMetric(float64(TablesOf(b, e)[0].Bytes)/1e6, "MB")
			})
		}
	}
}
