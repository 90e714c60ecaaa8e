package webui

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// profileOf returns the profile of an expression of n, which goes from 1 to rows.
func (p *page) profileOf(expr string, rows int) *answer {
	p.t.Helper()
	a := p.stream("profile", profileRequest{SQL: fmt.Sprintf("SELECT 0 AS x, %s AS x FROM generate_series(1, %d) AS g (n) -- end", expr, rows), Column: 1})
	if a.Error != nil {
		p.t.Fatalf("%s: %+v", expr, a.Error)
	}
	return a
}

func TestProfiles(t *testing.T) {
	p := newPage(t, nil)
	for _, dialect := range []string{"standard", "mysql", "postgres"} {
		p.run("SET dialect = " + dialect)
		for _, c := range []struct {
			expr        string
			kind        string
			first, last bar
			statistics  string // a part of them
		}{
			{"n", "histogram", bar{"0", "5", 4}, bar{"100", "105", 1}, "[median 50.5] [third quartile 75.25] [maximum 100] [mean 50.5] [standard deviation 29.01149]"},
			{"CASE WHEN n = 1 THEN -9999 WHEN n = 2 THEN NULL ELSE n END", "histogram", bar{"", "0", 1}, bar{"100", "110", 1}, "100 1 99"},
			{"CAST(n * 0.1 AS DECIMAL(6, 2))", "histogram", bar{"0", "0.5", 4}, bar{"10", "10.5", 1}, "[minimum 0.10]"},
			{"CASE WHEN n < 3 THEN CAST('inf' AS FLOAT) ELSE n END", "histogram", bar{"0", "5", 2}, bar{"100", "105", 1}, "[not a finite number 2]"},
			{"n % 3 * 5", "all", bar{"0", "", 33}, bar{"10", "", 33}, "100 0 3"},
			{"9007199254740992 + n", "frequent", bar{"9007199254740993", "", 1}, bar{"9007199254741002", "", 1}, "[maximum 9007199254741092]"},
			{"n > 30", "all", bar{"true", "", 70}, bar{"false", "", 30}, "[minimum false]"},
			{"CASE WHEN n > 90 THEN '' ELSE CONCAT('v', n % 30) END", "frequent", bar{"", "", 10}, bar{"v16", "", 3}, "[maximum v9]"},
			{"[n % 2]", "all", bar{"[0]", "", 50}, bar{"[1]", "", 50}, "100 0 2"},
			{"DATE '2024-01-01' + n", "histogram", bar{"2024-01-01", "2024-01-08", 6}, bar{"2024-04-08", "2024-04-15", 3}, "[maximum 2024-04-10]"},
			{"DATE '2024-01-01' + n * 10", "histogram", bar{"2024-01", "2024-02", 3}, bar{"2026-09", "2026-10", 3}, "[minimum 2024-01-11]"},
			{"MAKE_TIME(n % 24, 30, 0)", "histogram", bar{"00:00:00", "01:00:00", 4}, bar{"23:00:00", "00:00:00", 4}, "100 0 24"},
			{"CAST(NULL AS INT)", "all", bar{}, bar{}, "{100 100 0 []}"},
		} {
			a := p.profileOf(c.expr, 100)
			bars := append(a.Distribution.Bars, bar{})
			if last := bars[max(0, len(bars)-2)]; a.Distribution.Kind != c.kind || bars[0] != c.first || last != c.last {
				t.Errorf("%s in %s: %v", c.expr, dialect, a.Distribution)
			}
			if got := fmt.Sprint(a.Statistics); !strings.Contains(got, c.statistics) {
				t.Errorf("%s in %s: %s", c.expr, dialect, got)
			}
		}
	}
}

func TestProfilesOfSpellingsInFiles(t *testing.T) {
	p := newPage(t, nil)
	text := "price,day,zip\n"
	for n := 1; n <= 100; n++ {
		text += fmt.Sprintf("\"$%d,000.00\",%s,%05d\n", n, time.Date(2024, 1, n, 0, 0, 0, 0, time.UTC).Format("02/01/2006"), n%20)
	}
	path := filepath.Join(t.TempDir(), "a.csv")
	os.WriteFile(path, []byte(text), 0o600)
	p.run(fmt.Sprintf("LOAD '%s' INTO `a``b`", path))
	for i, want := range []bar{{"0", "5000", 4}, {"2024-01-01", "2024-01-08", 7}, {"00000", "", 5}} {
		if a := p.stream("profile", profileRequest{Table: "a`b", Column: i}); a.Error != nil || a.Distribution.Bars[0] != want {
			t.Errorf("column %d: %+v, %v", i, a.Error, a.Distribution)
		}
	}
	if a := p.stream("profile", profileRequest{Table: "a`b", Column: 3}); a.Error == nil {
		t.Error("a column that does not exist has a profile")
	}
	if got := p.run("SELECT price FROM `a``b` LIMIT 1").Rows[0][0]; !slices.Equal(got.([]any), []any{"$1,000.00", 1000.0}) {
		t.Errorf("an amount is sent as %v", got)
	}
}

func TestFrequentValuesAmongManyHaveExactCounts(t *testing.T) {
	d := newPage(t, nil).profileOf("CASE WHEN n % 100 = 0 THEN 'often' ELSE CONCAT('v', n) END", 600_000).Distribution
	if d.Kind != "sampled" || len(d.Bars) != topValues || d.Bars[0] != (bar{From: "often", Count: 6000}) {
		t.Errorf("got %v", d)
	}
}

// TestEachBinCountsWhatItsEdgesSay compares histograms of random numbers with a count of their own.
func TestEachBinCountsWhatItsEdgesSay(t *testing.T) {
	p := newPage(t, nil)
	r := rand.New(rand.NewPCG(36, 1))
	for range 60 {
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
		a := p.stream("profile", profileRequest{SQL: "VALUES " + strings.Join(rows, ", ")})
		if a.Error != nil || a.Distribution.Kind != "histogram" || len(a.Distribution.Bars) > maxBins+4 {
			t.Fatalf("%v: %+v, %v", values, a.Error, a.Distribution)
		}
		edge := func(text string, open int) float64 {
			if x, err := strconv.ParseFloat(text, 64); err == nil {
				return x
			}
			return math.Inf(open)
		}
		total := 0
		for _, b := range a.Distribution.Bars {
			n := len(slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return v < edge(b.From, -1) || v >= edge(b.To, 1) }))
			if total += n; int64(n) != b.Count {
				t.Fatalf("%v has %d of %v", b, n, values)
			}
		}
		if total != len(values) {
			t.Fatalf("the bins have %d of %d values", total, len(values))
		}
	}
}
