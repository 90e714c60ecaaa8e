package sqltest

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// zerosThen is a file whose first 600 rows are 0 and 1.
func zerosThen(rows ...string) string {
	return strings.Repeat("<0>\n<1>\n", 300) + strings.Join(rows, "\n") + "\n"
}

// A column is as wide as all of its values need, and not only those of the first rows.
func TestALoadLosesNoValueThatIsWiderThanTheFirstRows(t *testing.T) {
	for _, c := range []struct{ rows, query, want string }{
		{"<5>\n<7>", "SELECT SUM(c0) FROM t", "[[312]]"},
		{"<2.5>", "SELECT SUM(c0) FROM t", "[[302.5]]"},
		{"<2.50>\n<word>", "SELECT c0, COUNT(*) FROM t GROUP BY c0 ORDER BY c0", "[[0 300] [1 300] [2.50 1] [word 1]]"},
		{"<1><x>", "SELECT c1, COUNT(*) FROM t GROUP BY c1 ORDER BY c1", "[[NULL 600] [x 1]]"},
	} {
		e := OpenEngine(t, Options{})
		path := WriteFile(t, "t.sor", zerosThen(c.rows))
		rows, err := e.Query(t.Context(), "LOAD '"+path+"' INTO t")
		if err != nil {
			t.Fatal(err)
		}
		if w := rows.Warnings(); len(w) > 0 {
			t.Errorf("%s: warnings are %q", c.rows, w)
		}
		if got := fmt.Sprint(RowsOf(t, e, c.query)); got != c.want {
			t.Errorf("%s: %s gives %s, want %s", c.rows, c.query, got, c.want)
		}
	}
}

// A sample of N rows is the rule of the format, and what is lost by it is said.
func TestASampleDecidesOnTypes(t *testing.T) {
	e := OpenEngine(t, Options{})
	path := WriteFile(t, "t.sor", zerosThen("<5>", "<7>"))
	for stmt, want := range map[string]string{
		"LOAD '" + path + "' INTO a WITH (sample=500)":       "LOAD … WITH (sample=all) keeps them",
		"LOAD '" + path + "' INTO b (x BOOL)":                "x BIGINT in the list of columns keeps them",
		"LOAD '" + path + "' INTO c WITH (sample=601)":       "",
		"LOAD '" + path + "' INTO d (x) WITH (sample = all)": "",
	} {
		rows, err := e.Query(t.Context(), stmt)
		if err != nil {
			t.Fatal(err)
		}
		w := rows.Warnings()
		if want == "" && len(w) > 0 || want != "" && (len(w) != 3 || !strings.HasSuffix(w[2], "not BOOL became NULL in 2 rows; "+want)) {
			t.Errorf("%s: warnings are %q", stmt, w)
		}
	}
}

// changingSoR is text whose columns and their types change at any place, mostly after the first
// rows.
func changingSoR(r *rand.Rand) string {
	rows := 400 + r.IntN(1200)
	kinds := make([]int, 1+r.IntN(4))
	for i := range kinds {
		kinds[i] = r.IntN(4)
	}
	changes := map[int]bool{}
	for range r.IntN(4) {
		changes[r.IntN(rows)] = true
	}
	var b strings.Builder
	for i := range rows {
		now := kinds
		if changes[i] {
			now = append(slices.Clone(kinds), r.IntN(4))[r.IntN(2):]
		}
		if r.IntN(300) == 0 {
			b.WriteString([]string{"<1", "", "<a b>", "<1e999>"}[r.IntN(4)] + "\n")
		}
		for _, kind := range now {
			switch kind {
			case 0:
				fmt.Fprintf(&b, "<%d>", r.IntN(2))
			case 1:
				b.WriteString([]string{"<-0>", "<9007199254740993>", "<007>", "<+5>", "<>"}[r.IntN(5)])
			case 2:
				b.WriteString([]string{"<1.50>", "<-1e3>", "<99999999999999999999>", "<.5>"}[r.IntN(4)])
			case 3:
				b.WriteString([]string{"<word>", "<\"a b\">", "<\"1\">", "<\"\">", "<1e999>"}[r.IntN(5)])
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// firstDifference returns the first line in which strings differ.
func firstDifference(a, b string) (string, string) {
	x, y := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] {
			return fmt.Sprintf("line %d: %q", i, x[i]), fmt.Sprintf("%q", y[i])
		}
	}
	return fmt.Sprint(len(x), " lines"), fmt.Sprint(len(y))
}

// Whichever way a file comes in, its table is the one of sample=all.
func TestEveryLoadIsOfAllRows(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Of[uint64](3, 10, 40) {
		r := rand.New(rand.NewPCG(seed, 8))
		text := changingSoR(r)
		path := WriteFile(t, "t.sor", text)
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		if _, err := z.Write([]byte(text)); err != nil || z.Close() != nil {
			t.Fatal(err)
		}
		gz := WriteFile(t, "t.sor.gz", packed.String())
		one := OpenEngine(t, Options{Threads: 2, Dir: []string{"", t.TempDir()}[r.IntN(2)]})
		Core(one).ChunkRows = 1 + r.IntN(300)
		nodes := OpenNodes(t, 1+r.IntN(4), 1, Options{Threads: 1 + r.IntN(2)})
		for _, e := range nodes {
			Core(e).RangeBytes, Core(e).ChunkRows = 1, 1+r.IntN(300)
		}
		client := ServeTo(t, one, ServeOptions{Files: []string{filepath.Dir(path)}})

		var with []string
		columns := ""
		if r.IntN(3) == 0 {
			columns = []string{" (a)", " (a, b STRING, c)", " (a INT, b)", " (a INT)"}[r.IntN(4)]
		}
		if r.IntN(4) == 0 {
			with = append(with, fmt.Sprintf("from=%d, len=%d", r.IntN(len(text)), 1+r.IntN(len(text))))
		}
		if r.IntN(3) == 0 {
			with = append(with, []string{"on_mismatch=skip", "on_mismatch=fail", "on_error=fail"}[r.IntN(3)])
		}
		load := func(q Querier, path string, with ...string) string {
			stmt := "LOAD '" + path + "' INTO t" + columns
			if len(with) > 0 {
				stmt += " WITH (" + strings.Join(with, ", ") + ")"
			}
			rows, err := q.Query(t.Context(), stmt)
			if err != nil {
				_, reason, _ := strings.Cut(err.Error(), "read "+path)
				return reason
			}
			said := strings.ReplaceAll(strings.Join(rows.Warnings(), "\n"), path, "t")
			rows.Close()
			got := Text(t, q, "SELECT * FROM t", false) + said
			Text(t, q, "DROP TABLE t", false)
			return got
		}
		want := load(one, path, append(with, "sample=all")...)
		for _, c := range []struct {
			name string
			got  string
		}{
			{"a file", load(one, path, with...)},
			{"a compressed file", load(one, gz, with...)},
			{"a client's file", load(client, path, with...)},
			{"a file of several nodes", load(nodes[0], path, append(with, "from_all=true")...)},
		} {
			if c.got != want {
				got, want := firstDifference(c.got, want)
				t.Fatalf("seed %d, columns%s, %v: %s gives %s, want %s", seed, columns, with, c.name, got, want)
			}
		}
		if columns == "" && len(with) == 0 {
			if got := Text(t, one, "SELECT * FROM '"+path+"'", false); !strings.HasPrefix(want, got) && !strings.Contains(got, "warning") {
				t.Errorf("seed %d: FROM gives\n%.600s\nwant\n%.600s", seed, got, want)
			}
		}
	}
}
