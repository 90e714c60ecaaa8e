//go:build unix

package cuts

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var seed = flag.Uint64("seed", 1, "seed of the places of odd rows, and of the ways to read them")

func TestMain(m *testing.M) { nodetest.VerifyTestMain(m) }

// randomPlace returns the first odd row: near the start, the end of a sample, the edge of a part
// or the end, or anywhere.
func randomPlace(r *rand.Rand, rows, run int) int {
	edge := rows * (1 + r.IntN(6)) / 7
	at := oneOf(r, 2, 100, 500, 1000, 2500, rows/2, edge, edge, rows, r.IntN(rows), r.IntN(rows))
	return min(max(at+r.IntN(5)-2-oneOf(r, 0, run/2), 1), rows-max(run, 1))
}

// queries returns those that show what the odd rows mean. Each can stream its file, and one needs
// only a column that has no odd value.
func queries(at, run int) []string {
	around := fmt.Sprintf("id %% 499 = 0 OR abs(id - %d) < 3 OR abs(id - %d) < 3", at, at+run)
	return []string{
		"SELECT * FROM FILE AS f(id, v, w) WHERE " + around + " ORDER BY id",
		"SELECT id, v, w FROM FILE AS f(id, v, w) WHERE " + around + " ORDER BY v, id",
		"SELECT count(*), max(w), count(DISTINCT w) FROM FILE AS f(id, v, w)",
	}
}

func TestAFileMeansTheSameHoweverItIsCut(t *testing.T) {
	files, ways := testsize.Of(1, 1, 3), testsize.Of(1, 1, 6)
	for i, o := range oddities {
		formats := strings.Fields(o.formats)
		for n := range files {
			r := rand.New(rand.NewPCG(*seed, uint64(i*files+n)))
			rows := testsize.Of(6000, 7000, oneOf(r, 9000, 9000, 20_000, 60_000))
			format, at := formats[(i+n)%len(formats)], randomPlace(r, rows, o.run)
			t.Run(fmt.Sprintf("%s at row %d of %d in %s", o.name, at, rows, format), func(t *testing.T) {
				name, text := "f."+strings.Replace(format, "ssv", "csv", 1), o.text(format, rows, at)
				query, columns := oneOf(r, queries(at, o.run)...), oneOf(r, "", o.columns)
				read := func(w way) (found outcome) {
					t.Run(fmt.Sprint(w), func(t *testing.T) { found = w.read(t, name, text, columns, query) })
					return found
				}
				want := read(plainWay)
				for range ways {
					w := randomWay(r)
					isQueried := w.use != "load" && columns == ""
					if d := difference(read(w), want, isQueried, query); d != "" {
						t.Errorf("%+v, columns (%s), %s: %s", w, columns, query, d)
					}
				}
			})
		}
	}
}

// difference describes how an outcome differs from that of a load, or returns "".
func difference(got, want outcome, isQueried bool, query string) string {
	if got.types != want.types {
		return fmt.Sprintf("the types are\n%swant\n%s%q", got.types, want.types, got.warnings)
	}
	gotRows, wantRows := strings.Split(got.rows, "\n"), strings.Split(want.rows, "\n")
	for i := range min(len(gotRows), len(wantRows)) {
		if gotRows[i] != wantRows[i] {
			return fmt.Sprintf("row %d is %.200s, want %.200s", i, gotRows[i], wantRows[i])
		}
	}
	if isQueried && strings.HasPrefix(query, "SELECT count") { // it is silent on the columns that it does not read
		return ""
	}
	if !slices.Equal(got.warnings, want.warnings) {
		return fmt.Sprintf("the warnings are\n%q, want\n%q", got.warnings, want.warnings)
	}
	return ""
}

// lateRow returns a CSV whose last rows but one follow many ordinary ones.
func lateRow(last string) string {
	return "id,v,n\n" + strings.Repeat("1,\"part, steel\",1\n", 5000) + last + "\n3,\"tap\",8\n"
}

func TestALateBackslashEscapesAQuote(t *testing.T) {
	const pipe, want = `2,"a 5\" pipe",7`, "['a 5\" pipe']\n"
	for _, c := range []struct{ name, text, options string }{
		{"without options", lateRow(pipe), ""},
		{"with strict_mode", lateRow(pipe), ", strict_mode = true"},
		{"with a sample", lateRow(pipe), ", sample = 100"},
		{"with all rows as the sample", lateRow(pipe), ", sample = 'all'"},
		{"with a rewritten text", lateRow(pipe), ", force_not_null = ['v'], strict_mode = true"},
		{"with carriage returns", strings.ReplaceAll(lateRow(pipe), "\n", "\r"), ""},
		{"with a later type", lateRow("1.5,x,1\n" + pipe), ""},
	} {
		for _, arrival := range []string{"plain", "gzip", "pipe"} {
			t.Run(c.name+", "+arrival, func(t *testing.T) {
				w := way{threads: 2, nodes: 1, arrival: arrival, use: "stream"}
				got := w.read(t, "f.csv", []byte(c.text), "", "SELECT v FROM read_csv(FILE"+c.options+") WHERE id = 2")
				if got.rows != want || got.warnings != nil {
					t.Errorf("got %+v", got)
				}
			})
		}
	}
}

func TestALateBackslashInOneOfSeveralFiles(t *testing.T) {
	dir := filepath.Dir(WriteFile(t, "a.csv", lateRow("4,x,1")))
	if err := os.WriteFile(filepath.Join(dir, "b.csv"), []byte(lateRow(`2,"a 5\" pipe",7`)), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, options := range []string{"", ", union_by_name = true"} {
		var got outcome
		got.run(t.Context(), plainWay.open(t), "SELECT v, right(filename, 5) FROM read_csv('"+dir+
			"/*.csv', filename = true"+options+") WHERE id = 2")
		if got.rows != "['a 5\" pipe' 'b.csv']\n" || got.warnings != nil {
			t.Errorf("%s: got %+v", options, got)
		}
	}
}

func TestALateOffsetMakesInstants(t *testing.T) {
	for _, o := range oddities[:3] {
		w := way{threads: 2, chunkRows: 1000, nodes: 1, arrival: "plain", use: "load"}
		got := w.read(t, "f.csv", o.text("csv", 4000, 3500), "", "SELECT v FROM FILE LIMIT 1")
		if got.types != "TIMESTAMPTZ\n" {
			t.Errorf("%s: got %+v", o.name, got)
		}
	}
}
