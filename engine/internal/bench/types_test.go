package main

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

var (
	typeSeed     = flag.Uint64("type-seed", 1, "seed of the values and queries of TestTypesAnswerAsInDuckDB")
	typeFindings = flag.String("type-findings", "", "write each query that differs to this file, as a line of JSON")
)

// verdict says how an answer differs. It is "" for DuckDB's answer.
type verdict string

const (
	wrongValue verdict = "wrong value"
	wrongType  verdict = "wrong type" // of the right values
	refused    verdict = "refused"
	bySource   verdict = "depends on the source"

	// Two kinds of other values are intended.
	moreExact verdict = "differs after 14 digits" // of a DECIMAL that DuckDB computes as a DOUBLE
	ofJSON    verdict = "another value of JSON"   // it sorts by value, and its null in a list is NULL
)

// ceilings are the greatest shares of all runs in percent, with -short and without.
var ceilings = []struct {
	verdict     verdict
	short, long float64
}{
	{wrongValue, 0.3, 0.3},
	{wrongType, 0.3, 0.1},
	{refused, 0.3, 0.3},
	{bySource, 0, 0},
	{moreExact, 0.7, 0.4},
	{ofJSON, 0.7, 0.7},
}

// queriesPerTable is the number of queries after which new values are drawn.
const queriesPerTable = 8

// TestTypesAnswerAsInDuckDB crosses sqlTypes with testdata/operators.txt. Each query that DuckDB
// answers runs on a table, on a copy of it, on VALUES, and on Parquet that DuckDB has written.
func TestTypesAnswerAsInDuckDB(t *testing.T) {
	c := newTypeComparison(t)
	tested := 0
	for i, s := range sqlTypes {
		t.Run(s.name, func(t *testing.T) {
			tested++
			r, forms := rand.New(rand.NewPCG(*typeSeed, uint64(i))), operatorsOf(s)
			r.Shuffle(len(forms), func(i, j int) { forms[i], forms[j] = forms[j], forms[i] })
			forms = forms[:testsize.Of(queriesPerTable, queriesPerTable, len(forms))]
			for some := range slices.Chunk(forms, queriesPerTable) {
				table := newSampleTable(r, s)
				sources := c.store(t, table)
				for _, form := range some {
					c.compare(t, newTypedQuery(r, table, form), sources)
					c.reviveDuck(t, table)
				}
			}
		})
	}
	t.Logf("%d runs of %d queries; DuckDB has no comparable answer to %d more", c.runs, c.compared, c.skipped)
	if c.compared < c.skipped {
		t.Error("most queries were not compared")
	}
	for _, ceiling := range ceilings {
		share := 100 * float64(c.counts[ceiling.verdict]) / float64(c.runs)
		t.Logf("%s: %d, %.2f %%", ceiling.verdict, c.counts[ceiling.verdict], share)
		most := testsize.Of(ceiling.short, ceiling.short, ceiling.long)
		if tested == len(sqlTypes) && share > most {
			t.Errorf("%s: more than %v %%; -type-findings FILE lists the queries", ceiling.verdict, most)
		}
	}
}

// typeComparison has both systems, and counts their differences.
type typeComparison struct {
	t                       *testing.T // closes them
	eau2, duck              *sql.DB
	findings                *json.Encoder // or nil
	compared, skipped, runs int
	counts                  map[verdict]int
}

func newTypeComparison(t *testing.T) *typeComparison {
	c := &typeComparison{
		eau2:   openPeer(t, "eau2", "dialect=duckdb&threads=1"),
		t:      t,
		counts: map[verdict]int{},
	}
	if err := cmp.Or(execAll(c.eau2, createEnum), c.startDuck()); err != nil {
		t.Fatal(err)
	}
	if *typeFindings != "" {
		f, err := os.Create(*typeFindings)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		c.findings = json.NewEncoder(f)
		c.findings.SetEscapeHTML(false)
	}
	return c
}

func (c *typeComparison) startDuck() error {
	c.duck = openPeer(c.t, "duckdb", "?threads=1&autoinstall_known_extensions=false")
	return execAll(c.duck, createEnum)
}

func execAll(db *sql.DB, statements ...string) error {
	for _, text := range statements {
		if _, err := db.Exec(text); err != nil {
			return fmt.Errorf("%s: %w", text, err)
		}
	}
	return nil
}

// reviveDuck replaces a DuckDB that an internal error has shut down.
func (c *typeComparison) reviveDuck(t *testing.T, table sampleTable) {
	if execAll(c.duck, "SELECT 1") == nil {
		return
	}
	if err := c.startDuck(); err != nil {
		t.Fatal(err)
	}
	if err := execAll(c.duck, table.statements()...); err != nil {
		t.Fatal(err)
	}
}

// typedSource is a place that has the rows of a table, unless eau2 has refused to store them.
type typedSource struct {
	name, from string
	refusal    error
}

// store returns the sources of a table. Parquet is one if DuckDB reads the same rows back.
func (c *typeComparison) store(t *testing.T, table sampleTable) []typedSource {
	if err := execAll(c.duck, table.statements()...); err != nil {
		t.Fatal(err)
	}
	err := execAll(c.eau2, table.statements()...)
	sources := []typedSource{{inValues, inValues, nil}, {"table", "declared", err}, {"copy", "copied", err}}
	file := "'" + filepath.Join(t.TempDir(), "t.parquet") + "'"
	if execAll(c.duck, "COPY declared TO "+file) != nil {
		return sources
	}
	all := typedQuery{text: "SELECT id, {'a': a, 'b': b, 'c': c} AS x FROM t"}
	if askTyped(c.duck, all.on(file)).beside(askTyped(c.duck, all.on("declared"))) != "" {
		return sources
	}
	return append(sources, typedSource{"Parquet", file, nil})
}

// finding is a query with one verdict.
type finding struct {
	Verdict        verdict
	Types, Sources []string
	Form           string
	Query          string // on VALUES, whatever the sources are
	Got, Want      string
}

func (c *typeComparison) compare(t *testing.T, q typedQuery, sources []typedSource) {
	want := askTyped(c.duck, q.on("declared"))
	if !want.comparable() {
		c.skipped++
		return
	}
	c.compared++
	answers, failing := map[string]typedAnswer{}, map[verdict][]string{}
	for _, s := range sources {
		got := typedAnswer{err: s.refusal}
		if s.refusal == nil {
			got = askTyped(c.eau2, q.on(s.from))
		}
		c.runs++
		answers[s.name] = got
		v := q.differenceOf(got, want)
		failing[v] = append(failing[v], s.name)
		if got.beside(answers[inValues]) != "" {
			failing[bySource] = append(failing[bySource], s.name)
		}
	}
	for _, ceiling := range ceilings {
		v := ceiling.verdict
		c.counts[v] += len(failing[v])
		if c.findings == nil || failing[v] == nil {
			continue
		}
		f := finding{Verdict: v, Sources: failing[v], Got: answers[failing[v][0]].String(), Want: want.String()}
		if v == bySource {
			f.Want = answers[inValues].String()
		}
		if err := c.findings.Encode(c.withQuery(f, q)); err != nil {
			t.Fatal(err)
		}
	}
}

var (
	// byDoubles matches the functions that DuckDB computes with DOUBLEs, also for DECIMALs.
	byDoubles = regexp.MustCompile(`(median|quantile_cont|format)\(`)
	anyNumber = regexp.MustCompile(`[\d.]+(e[-+]\d+)?`)
)

// differenceOf is typedAnswer.beside, which tells the intended differences apart.
func (q typedQuery) differenceOf(got, want typedAnswer) verdict {
	rounded := func(a typedAnswer) string {
		return anyNumber.ReplaceAllStringFunc(a.String(), func(s string) string {
			x, _ := strconv.ParseFloat(s, 64)
			return strconv.FormatFloat(x, 'e', 13, 64)
		})
	}
	v, name := got.beside(want), q.table.own.name
	switch {
	case v != wrongValue:
	case name == "JSON":
		return ofJSON
	case strings.HasPrefix(name, "DECIMAL") && byDoubles.MatchString(q.text) && rounded(got) == rounded(want):
		return moreExact
	}
	return v
}

// withQuery completes a finding. It shrinks the query if that fails on VALUES.
func (c *typeComparison) withQuery(f finding, q typedQuery) finding {
	if f.Sources[0] == inValues {
		q = q.shrunk(func(q typedQuery) bool {
			got, want := askTyped(c.eau2, q.on(inValues)), askTyped(c.duck, q.on(inValues))
			fails := want.comparable() && q.differenceOf(got, want) == f.Verdict
			if fails {
				f.Got, f.Want = got.String(), want.String()
			}
			return fails
		})
	}
	f.Form, f.Query, f.Types = q.form, q.on(inValues), []string{q.table.own.name}
	if slices.Contains(q.columns(), "c") || strings.Contains(q.form, "$T") {
		f.Types = append(f.Types, q.table.other.name)
	}
	return f
}

// typedAnswer is the result of a typedQuery.
type typedAnswer struct {
	typeOf string
	rows   []typedRow // sorted
	err    error
}

type typedRow struct{ id, text string }

func askTyped(db *sql.DB, query string) (a typedAnswer) {
	rows, err := db.Query(query)
	if err != nil {
		return typedAnswer{err: err}
	}
	defer rows.Close()
	for rows.Next() {
		var id, text sql.NullString
		if err := rows.Scan(&id, &a.typeOf, &text); err != nil {
			return typedAnswer{err: err}
		}
		if !text.Valid {
			text.String = "<null>"
		}
		a.rows = append(a.rows, typedRow{id.String, text.String})
	}
	slices.SortFunc(a.rows, func(x, y typedRow) int {
		return cmp.Or(cmp.Compare(x.id, y.id), cmp.Compare(x.text, y.text))
	})
	a.err = rows.Err()
	return a
}

func (a typedAnswer) String() string {
	if a.err != nil {
		return "error: " + a.err.Error()
	}
	return fmt.Sprint(a.typeOf, ": ", a.rows)
}

// absentValue matches what eau2 does not have: infinite FLOATs, NaN, and years beyond 0 to 9999.
var absentValue = regexp.MustCompile(`\b(inf|nan|BC|\d{5,6}-\d\d-\d\d)\b`)

func (a typedAnswer) comparable() bool { return a.err == nil && !absentValue.MatchString(a.String()) }

// beside compares two answers. All errors are the same, and DOUBLEs may differ in their last bits.
func (a typedAnswer) beside(want typedAnswer) verdict {
	same := func(got, wanted typedRow) bool {
		if got == wanted || got.id != wanted.id || want.typeOf != "DOUBLE" {
			return got == wanted
		}
		x, errX := strconv.ParseFloat(got.text, 64)
		y, errY := strconv.ParseFloat(wanted.text, 64)
		return errX == nil && errY == nil && math.Abs(x-y) <= 1e-12*math.Abs(y)
	}
	switch {
	case a.err != nil && want.err != nil:
		return ""
	case a.err != nil || want.err != nil:
		return refused
	case !slices.EqualFunc(a.rows, want.rows, same):
		return wrongValue
	case a.typeOf != want.typeOf:
		return wrongType
	}
	return ""
}
