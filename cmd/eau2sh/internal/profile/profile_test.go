package profile

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const maxBins = 40

func newEngine(t *testing.T) *engine.Engine {
	e, err := engine.Open(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { e.Close() })
	return e
}

// series returns a query for an expression of n, which goes from 1 to rows.
func series(expr string, rows int) string {
	return fmt.Sprintf("SELECT %s FROM generate_series(1, %d) AS g (n)", expr, rows)
}

func profileOf(t *testing.T, e *engine.Engine, query string) (st Statistics, d Distribution) {
	t.Helper()
	p, err := New(t.Context(), func(ctx context.Context, query string, read func(Rows)) error {
		rows, err := e.Query(ctx, query)
		if err != nil {
			return err
		}
		read(rows)
		return rows.Close()
	}, "("+query+")", 0)
	if err == nil {
		st, err = p.Statistics(t.Context())
	}
	if err == nil {
		d, err = p.Distribution(t.Context(), st, maxBins)
	}
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return st, d
}

func TestProfiles(t *testing.T) {
	e := newEngine(t)
	for _, dialect := range []string{"standard", "mysql", "postgres"} {
		if _, err := e.Exec(t.Context(), "SET dialect = "+dialect); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			expr        string
			kind        string
			first, last Bar
			statistics  string // a part of them
		}{
			{"n", "histogram", Bar{"0", "5", 4}, Bar{"100", "105", 1}, "[median 50.5] [third quartile 75.25] [maximum 100] [mean 50.5] [standard deviation 29.01149]"},
			{"CASE WHEN n = 1 THEN -9999 WHEN n = 2 THEN NULL ELSE n END", "histogram", Bar{"", "0", 1}, Bar{"100", "110", 1}, "100 1 99"},
			{"CAST(n * 0.1 AS DECIMAL(6, 2))", "histogram", Bar{"0", "0.5", 4}, Bar{"10", "10.5", 1}, "[minimum 0.10]"},
			{"CASE WHEN n < 3 THEN CAST('inf' AS FLOAT) ELSE n END", "histogram", Bar{"0", "5", 2}, Bar{"100", "105", 1}, "[not finite 2]"},
			{"n % 3 * 5", "all", Bar{"0", "", 33}, Bar{"10", "", 33}, "100 0 3"},
			{"9007199254740992 + n", "frequent", Bar{"9007199254740993", "", 1}, Bar{"9007199254741002", "", 1}, "[maximum 9007199254741092]"},
			{"n > 30", "all", Bar{"true", "", 70}, Bar{"false", "", 30}, "[minimum false]"},
			{"CASE WHEN n > 90 THEN '' ELSE CONCAT('v', n % 30) END", "frequent", Bar{"''", "", 10}, Bar{"v16", "", 3}, "[maximum v9]"},
			{"CASE WHEN n > 30 THEN 'NULL' ELSE ' a' END", "all", Bar{"'NULL'", "", 70}, Bar{"' a'", "", 30}, "[minimum ' a']"},
			{"[n % 2]", "all", Bar{"[0]", "", 50}, Bar{"[1]", "", 50}, "100 0 2"},
			{"DATE '2024-01-01' + n", "histogram", Bar{"2024-01-01", "2024-01-08", 6}, Bar{"2024-04-08", "2024-04-15", 3}, "[maximum 2024-04-10]"},
			{"DATE '2024-01-01' + n * 10", "histogram", Bar{"2024-01", "2024-02", 3}, Bar{"2026-09", "2026-10", 3}, "[minimum 2024-01-11]"},
			{"CASE WHEN n = 1 THEN DATE 'infinity' ELSE DATE '2024-01-01' + n * 10 END", "histogram", Bar{"2024-01", "2024-02", 2}, Bar{"2026-09", "2026-10", 3}, "[not finite 1]"},
			{"(n - 50) * 1e150", "histogram", Bar{"-5e+151", "-4.5e+151", 4}, Bar{"5e+151", "5.5e+151", 1}, "[median 5e+149]"},
			{"n * 5e-324", "frequent", Bar{"5e-324", "", 1}, Bar{"5e-323", "", 1}, "[minimum 5e-324]"},
			{"MAKE_TIME(n % 24, 30, 0)", "histogram", Bar{"00:00:00", "01:00:00", 4}, Bar{"23:00:00", "24:00:00", 4}, "100 0 24"},
			{"CAST(NULL AS INT)", "all", Bar{}, Bar{}, "100 100 0 []"},
		} {
			st, d := profileOf(t, e, series(c.expr, 100))
			bars := append(d.Bars, Bar{})
			if last := bars[max(0, len(bars)-2)]; d.Kind != c.kind || bars[0] != c.first || last != c.last {
				t.Errorf("%s in %s: %v", c.expr, dialect, d)
			}
			if got := fmt.Sprint(st.Rows, st.Nulls, st.Distinct, st.Values); !strings.Contains(got, c.statistics) {
				t.Errorf("%s in %s: %s", c.expr, dialect, got)
			}
		}
	}
}

func TestTheNameOfAColumnDoesNotMatter(t *testing.T) {
	e := newEngine(t)
	for _, expr := range []string{"n", "n % 3", "CONCAT('{x}', n % 20)", "DATE '2024-01-01' + n * 10"} {
		want := fmt.Sprint(profileOf(t, e, series(expr, 100)))
		for _, name := range []string{"n", "v", "m", "x", "p", "s", "c0", "bin", "{from}", "#", "%d", "a`b", "1"} {
			if got := fmt.Sprint(profileOf(t, e, series(expr+" AS "+sqltext.QuoteName(name), 100))); got != want {
				t.Errorf("%s as %s: %s", expr, name, got)
			}
		}
	}
}

func TestFrequentValuesAmongManyHaveExactCounts(t *testing.T) {
	_, d := profileOf(t, newEngine(t), series("CASE WHEN n % 100 = 0 THEN 'often' ELSE CONCAT('v', n) END", 600_000))
	if d.Kind != "sampled" || len(d.Bars) != topValues || d.Bars[0] != (Bar{From: "often", Count: 6000}) {
		t.Errorf("got %v", d)
	}
}

func TestAHistogramOfManyDistinctValues(t *testing.T) {
	if _, d := profileOf(t, newEngine(t), series("n - 1", 2*fewValues)); len(d.Bars) != 20 || d.Bars[19] != (Bar{"95000", "100000", 5000}) {
		t.Errorf("got %v", d)
	}
}

// TestEachBinCountsWhatItsEdgesSay compares histograms of random numbers with a count of their own.
func TestEachBinCountsWhatItsEdgesSay(t *testing.T) {
	e := newEngine(t)
	r := rand.New(rand.NewPCG(36, 1))
	for range testsize.Of(6, 30, 60) {
		exponent, centre := r.IntN(40)-20, r.IntN(2000)-1000
		var values []float64
		var rows []string
		for range 50 + r.IntN(100) {
			n := centre + int(r.NormFloat64()*50) // few digits, so that many are on an edge
			if r.IntN(30) == 0 {
				n *= 1000
			}
			text := fmt.Sprintf("%de%d", n, exponent)
			v, _ := strconv.ParseFloat(text, 64)
			values, rows = append(values, v), append(rows, "(CAST('"+text+"' AS DOUBLE))")
		}
		_, d := profileOf(t, e, "VALUES "+strings.Join(rows, ", "))
		if d.Kind != "histogram" || len(d.Bars) > maxBins+4 {
			t.Fatalf("%v: %v", values, d)
		}
		edge := func(text string, open int) float64 {
			if x, err := strconv.ParseFloat(text, 64); err == nil {
				return x
			}
			return math.Inf(open)
		}
		total := 0
		for _, b := range d.Bars {
			n := len(slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return v < edge(b.From, -1) || v >= edge(b.To, 1) }))
			total += n
			if int64(n) != b.Count {
				t.Fatalf("%v has %d of %v", b, n, values)
			}
		}
		if total != len(values) {
			t.Fatalf("the bins have %d of %d values", total, len(values))
		}
	}
}

func TestTimesOfAnySpanAreAllCounted(t *testing.T) {
	e := newEngine(t)
	for step := 0.02; step < 2e9; step *= testsize.Of(17, 1.7, 1.7) {
		_, d := profileOf(t, e, series(fmt.Sprintf("TO_TIMESTAMP(-1e9 + n * %v)", step), 100))
		total := int64(0)
		for _, b := range d.Bars {
			total += b.Count
		}
		if d.Kind != "histogram" || total != 100 || len(d.Bars) > maxBins+4 {
			t.Errorf("steps of %v s: %v", step, d)
		}
	}
}
