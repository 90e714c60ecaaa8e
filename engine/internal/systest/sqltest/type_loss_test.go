package sqltest

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// dirtyRows is the number of rows of dirtyFile. Every fourth has a word instead of its number and
// its dates. No amount shows what its comma means.
const dirtyRows = 24

func dirtyFile(t *testing.T, rows int) string {
	var text strings.Builder
	text.WriteString("id,ok,n,price,iso,us,short,rate,name,doc,closed\n")
	for i := range rows {
		n, iso, us, doc := fmt.Sprintf("%d.5", i%7), fmt.Sprintf("2024-03-%02d", 1+i%28), fmt.Sprintf("12/%d/2023", 13+i%9), `"{""a"": 1}"`
		if i%4 == 0 {
			n, iso, us, doc = "many", "Pending", "Pending", `"{""b"": 1"`
		}
		closed := []string{"-", "2024-05-06", "Pending"}[i%3]
		fmt.Fprintf(&text, "%d,%t,%s,\"%d,500\",%s,%s,1/%d/24,\"%d,125%%\",name %d,%s,%s\n", i, i%4 != 0, n, 1+i%9, iso, us, 13+i%9, 1+i%9, i, doc, closed)
	}
	return WriteFile(t, "dirty.csv", text.String())
}

// lost matches the column, the count and the example of a warning about lost values.
var lost = regexp.MustCompile(`^(.*?): .* (?:for|out) ((?:at least )?\d+) values?, (?:such as )?(.*?); `)

// lossesOf runs a statement, and returns its warnings about lost values in a short form.
func lossesOf(t *testing.T, q Querier, stmt string, args ...any) string {
	t.Helper()
	rows, err := q.Query(t.Context(), stmt, args...)
	ReadAll(t, rows, err)
	return shortLosses(rows.Warnings())
}

func shortLosses(warnings []string) string {
	var all []string
	for _, w := range warnings {
		if m := lost.FindStringSubmatch(w); m != nil {
			all = append(all, strings.Join(m[1:], " "))
		}
	}
	return strings.Join(all, "; ")
}

var lossCases = []struct{ stmt, want string }{
	// A want that begins with the count leaves out the name of an expression.
	{"SELECT SUM(price::FLOAT) FROM t", "price 24 '1,500'"},
	{"SELECT n::FLOAT, CAST(price AS INT) FROM t", "n 6 'many'; price 24 '1,500'"},
	{"SELECT id % 5, SUM(n::FLOAT) FROM t GROUP BY 1", "n 6 'many'"},
	{"SELECT id, SUM(n::FLOAT) FROM t GROUP BY 1", "n 6 'many'"},
	{"SELECT COUNT(*) FROM t WHERE n::FLOAT > 2", "n 6 'many'"},
	{"SELECT COUNT(*) FROM t WHERE n::FLOAT > 2 AND id % 8 <> 0", "n 3 'many'"},
	{"SELECT SUM(n::FLOAT) FROM t WHERE id < 5", "n 2 'many'"},
	{"SELECT n::FLOAT FROM t WHERE id < 5 UNION ALL SELECT n::FLOAT FROM t WHERE id > 10", "n 5 'many'"},
	{"SELECT (SELECT SUM(n::FLOAT) FROM t)", "n 6 'many'"},
	{"SELECT SUM((n || a.name)::FLOAT) FROM t JOIN (SELECT id, '' AS name FROM t) a USING (id)", "6 'many'"},
	{"SELECT n::FLOAT FROM t WHERE id = 4", "n 1 'many'"},
	{"SELECT YEAR(iso) FROM t", "iso 6 'Pending'"},
	{"SELECT iso::DATE FROM t", "iso 6 'Pending'"},
	{"SELECT DAYNAME(iso) FROM t", "iso 6 'Pending'"},
	{"SELECT DATE_TRUNC('month', iso), COUNT(*) FROM t GROUP BY 1", "iso 6 'Pending'"},
	{"SELECT DATEDIFF('2025-01-01', iso) FROM t", "iso 6 'Pending'"},
	{"SELECT MONTH(us) FROM t", "us 6 'Pending'"},
	{"SELECT STRPTIME(short, '%Y-%m-%d') FROM t", "short 24 '1/13/24'"},
	{"SELECT doc->>'a' FROM t", `doc 6 '{"b": 1'`},
	{"SELECT MAX(iso) FROM t", "iso 6 'Pending'"},
	{"SELECT MAX(closed) FROM t", "closed 16 '-'"},
	{"SELECT COUNT(TRY_CAST(n AS FLOAT)), SUM(TRY_CAST(n AS FLOAT)), SUM(n::FLOAT) FROM t", "n 6 'many'"},
	{"SELECT MIN(us) FROM t", "us 6 'Pending'"},
	{"SELECT ARG_MAX(id, iso) FROM t", "iso 6 'Pending'"},
	{"SELECT MAX(iso) OVER () FROM t", "iso 6 'Pending'"},
	{"SELECT RANK() OVER (ORDER BY iso) FROM t", "iso 6 'Pending'"},
	{"SELECT id FROM t ORDER BY iso", "iso 6 'Pending'"},
	{"SELECT id FROM t WHERE iso > '2024-03-05'", "iso 6 'Pending'"},
	{"SELECT id FROM t WHERE short >= DATE '2024-02-01'", ""},
	{"SELECT id FROM t WHERE short = DATE '2024-01-15'", ""},
	{"SELECT id FROM t WHERE short IN (DATE '2024-01-15', DATE '2024-01-16')", ""},
	{"SELECT id FROM t ORDER BY short", ""},
	{"SELECT id FROM t ORDER BY rate DESC", "rate 24 '1,125%'"},
	{"SELECT MAX(price) FROM t", "price 24 '1,500'"},
	{"SELECT id FROM t WHERE price > '$5.00'", "price 24 '1,500'"},
	{"SELECT id FROM t WHERE MAKETIME(id, 0, 0) BETWEEN TIME '09:00' AND TIME '17:00' AND id = 17", ""},
	{"SELECT id, 'x'::INT FROM t", "a constant 1 'x'"},
	{"SELECT YEAR('soon')", "a constant 1 'soon'"},
	{"VALUES ('x'::INT), ('1'::INT), ('y'::INT)", "VALUES 2 'x'"},

	{"SELECT TRY_CAST(n AS FLOAT), TRY_CAST(price AS DECIMAL(9, 2)), TRY_CAST(iso AS DATE), TRY_CAST(us AS TIMESTAMP), TRY_CAST('x' AS INT) FROM t", ""},
	{"SELECT SUM(TRY_CAST(n AS FLOAT)), MAX(TRY_CAST(iso AS DATE)), COUNT(TRY_STRPTIME(short, '%Y')) FROM t GROUP BY id", ""},
	{"SELECT TRY_CAST(YEAR(iso) AS STRING) FROM t", "iso 6 'Pending'"},
	{"SELECT SUM(n::FLOAT), MAX(iso), MAX(YEAR(iso)), MAX(us) FROM t WHERE ok", ""},
	{"SELECT MAX(iso) FROM t WHERE iso <> 'Pending'", ""},
	{"SELECT MAX(NULLIF(iso, 'Pending')), SUM(NULLIF(n, 'many')::FLOAT) FROM t", ""},
	{"SELECT id FROM t WHERE n::FLOAT > 2 AND n <> 'many'", ""},
	{"SELECT id FROM t WHERE iso > '2024-03-05' AND id % 4 > 0", ""},
	{"SELECT id FROM t WHERE n = 'many' OR n::FLOAT > 2", ""},
	{"SELECT CASE WHEN n <> 'many' THEN n::FLOAT END, CASE WHEN ok THEN YEAR(iso) END, IF(id < 0, 'x'::INT, 1) FROM t", ""},
	{"SELECT SUM(n::FLOAT) FILTER (WHERE ok) FROM t", ""},
	{"SELECT doc->>'missing', ''::INT, id / 0, REGEXP_SUBSTR(name, 'z') FROM t WHERE JSON_VALID(doc)", ""},
	{"SELECT iso, COUNT(*), MAX(name) FROM t WHERE iso = '2024-03-02' OR iso = 'Pending' GROUP BY iso", ""},
	{"SELECT id FROM t WHERE MAKETIME(id, 0, 0) >= '09:00' AND MAKETIME(id, 0, 0) <= '17:00:00' ORDER BY name", ""},
	{"SELECT MODE(price), FIRST(iso), LAG(MIN(name)) OVER () FROM t", ""},
	{"SUMMARIZE SELECT * EXCLUDE (price, rate) FROM t", ""},
	{"DESCRIBE t", ""},
}

// TestLostValuesAreCounted checks the warnings wherever a query can run. A count may say "at least"
// only where operators are retried or rows are shuffled, and it is never too high.
func TestLostValuesAreCounted(t *testing.T) {
	file := dirtyFile(t, dirtyRows)
	one := func(t *testing.T, change func(*Engine)) *Engine {
		e := OpenEngine(t, Options{Threads: 3, TempDir: t.TempDir()})
		change(e)
		return e
	}
	for i, place := range []struct {
		name  string
		exact bool
		open  func(t *testing.T) Querier
	}{
		{"one chunk", true, func(t *testing.T) Querier { return one(t, func(*Engine) {}) }},
		{"many chunks", true, func(t *testing.T) Querier { return one(t, func(e *Engine) { Core(e).ChunkRows = 5 }) }},
		{"a client", true, func(t *testing.T) Querier { return ServeTo(t, one(t, func(*Engine) {}), remote.ServeOptions{}) }},
		{"3 nodes", true, func(t *testing.T) Querier { return OpenNodes(t, 3, 1, Options{Threads: 2})[0] }},
		{"3 nodes that shuffle", false, func(t *testing.T) Querier {
			nodes := OpenNodes(t, 3, 1, Options{Threads: 2})
			ForcePlans(nodes)
			return nodes[0]
		}},
		{"on disk", false, func(t *testing.T) Querier { return one(t, func(e *Engine) { Core(e).Trial.Spill = 1 }) }},
		{"in passes", false, func(t *testing.T) Querier { return one(t, func(e *Engine) { Core(e).Trial.Gradual = 1 }) }},
	} {
		t.Run(place.name, func(t *testing.T) {
			q := place.open(t)
			RowsOf(t, q, fmt.Sprintf("LOAD '%s' INTO t", file))
			runs := 1
			if place.name == "one chunk" {
				runs = 3 // the third uses the cached plan
			}
			for k, c := range lossCases {
				if !InShare(i+k, 3, 1) {
					continue
				}
				for run := range runs {
					got := lossesOf(t, q, c.stmt)
					if !place.exact {
						got = strings.ReplaceAll(got, "at least ", "")
					}
					if got != c.want && (c.want == "" || c.want[0] > '9' || !strings.HasSuffix(got, " "+c.want)) {
						t.Errorf("%s, run %d:\n got %s\nwant %s", c.stmt, run, got, c.want)
						break
					}
				}
			}
		})
	}
}

func TestLossesSayAtLeastIfRowsWereSkippedOrSeenTwice(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	RowsOf(t, e, fmt.Sprintf("LOAD '%s' INTO t", dirtyFile(t, dirtyRows)))
	for stmt, want := range map[string]string{
		"SELECT n::FLOAT, n::INT FROM t":                          "n at least 6 'many'",
		"SELECT id FROM t WHERE n::FLOAT > 1 LIMIT 1":             "n at least 6 'many'",
		"SELECT id FROM t WHERE n::FLOAT > 1 ORDER BY id LIMIT 1": "n at least 6 'many'",
		"SELECT id FROM t ORDER BY AGE('2025-01-01', iso)":        "iso 6 'Pending'",
	} {
		if got := lossesOf(t, e, stmt); got != want {
			t.Errorf("%s:\n got %s\nwant %s", stmt, got, want)
		}
	}
}

func TestStatementsWithoutRowsWarnOfLosses(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	file := dirtyFile(t, dirtyRows)
	for _, c := range []struct{ stmt, want string }{
		{fmt.Sprintf("CREATE TABLE u AS SELECT n::FLOAT AS x FROM '%s'", file), "n 6 'many'"},
		{fmt.Sprintf("INSERT INTO u SELECT price::FLOAT FROM '%s'", file), "price 24 '1,500'"},
		{"INSERT INTO u VALUES ('b'::FLOAT), ('1'::FLOAT), ('a'::FLOAT), (TRY_CAST('c' AS FLOAT))", "x 2 'a'"},
		{fmt.Sprintf("COPY (SELECT YEAR(iso) AS y FROM '%s') TO '%s'", file, filepath.Join(t.TempDir(), "y.csv")), "iso 6 'Pending'"},
		{fmt.Sprintf("EXPLAIN SELECT n::FLOAT FROM '%s' WHERE n::FLOAT > 1", file), ""},
	} {
		done, err := e.Exec(t.Context(), c.stmt)
		if got := shortLosses(done.Warnings); err != nil || got != c.want {
			t.Errorf("%s: %s, %v; want %s", c.stmt, got, err, c.want)
		}
	}
}

func TestStreamedFilesWarnOfLosses(t *testing.T) {
	e, file := OpenEngine(t, Options{Threads: 2}), dirtyFile(t, 6000)
	for query, want := range map[string]string{"SUM(n::FLOAT)": "n 1500 'many'", "MAX(rate)": "rate 6000 '1,125%'"} {
		rows, err := e.Query(Once(t.Context()), fmt.Sprintf("SELECT %s FROM '%s'", query, file))
		ReadAll(t, rows, err)
		if shortLosses(rows.Warnings()) != want {
			t.Errorf("%s: %q, want %s", query, rows.Warnings(), want)
		}
	}
}

func TestParametersAndDataFramesWarnOfLosses(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	RowsOf(t, e, fmt.Sprintf("LOAD '%s' INTO t", dirtyFile(t, dirtyRows)))
	for id, want := range []string{"n 1 'many'", "", "", "", "n 1 'many'", ""} {
		if got := lossesOf(t, e, "SELECT n::FLOAT FROM t WHERE id = ?", id); got != want {
			t.Errorf("id %d: %s, want %s", id, got, want)
		}
	}
	rows, err := FromTable(e, "t").OrderBy(Asc(Col("iso"))).Collect(t.Context())
	ReadAll(t, rows, err)
	if shortLosses(rows.Warnings()) != "iso 6 'Pending'" {
		t.Errorf("a DataFrame: %q", rows.Warnings())
	}
}

// A batch whose strings need too much memory runs again in halves.
func TestLossesOfARepeatedBatchCountOnce(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	const stmt = "SELECT ('x' || i)::INT, LENGTH(REPEAT('x' || i, 100000)) FROM RANGE(100, 200) AS i"
	if got := lossesOf(t, e, stmt); !strings.HasSuffix(got, " 100 'x100'") || strings.Contains(got, "at least") {
		t.Error(got)
	}
}

func TestLossesOfOtherNodes(t *testing.T) {
	nodes := OpenNodes(t, 3, 2, Options{Threads: 2})
	RowsOf(t, nodes[0], fmt.Sprintf("LOAD '%s' INTO t", dirtyFile(t, dirtyRows)))
	const stmt = "SELECT SUM(price::FLOAT), COUNT(*) FROM t"
	for _, kind := range []string{"stage", "marked fragment"} {
		Core(nodes[0]).Trial.NoStages = kind != "stage"
		answer := Handlers(nodes[1])[kind]
		Core(nodes[1]).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			return fmt.Errorf("%w, %v", cluster.ErrUnavailable, answer(ctx, request, out))
		})
		if got := lossesOf(t, nodes[0], stmt); got != "price 24 '1,500'" {
			t.Errorf("after a node has failed at the end of its answer to a %s: %s", kind, got)
		}
	}
}

// TestAdviceOfWarningsIsRight types what each warning says, over values on which it could go wrong.
// A value may become NULL only with another warning, or if it is not a value of the type.
func TestAdviceOfWarningsIsRight(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	call := regexp.MustCompile(`(PARSE_NUMBER|STRPTIME|NULLIF|TIME|CAST)\(x[^)]*\)`)
	for _, c := range []struct {
		expr, values, want string
		warns              bool
	}{
		{"MAX(x)", "$9.50|$1,250.00|(20.25)|-$3|12%", "'$9.50' '$1,250.00' '(20.25)' '-$3' '12%'", false},
		{"x::FLOAT", "1,250|$1,250.00|9,50|0,125", "1250.0 1250.0 NULL NULL", true},
		{"x::FLOAT", "n/a|7", "NULL '7'", false},
		{"x::INT", "99999999999999999998|7", "'99999999999999999998' '7'", false},
		{"YEAR(x)", "1/15/24|12/28/23|2/1/24", "'2024-01-15' '2023-12-28' '2024-02-01'", false},
		{"YEAR(x)", "1/15/24|2/1/2024|28/12/23", "'2024-01-15' NULL NULL", true},
		{"YEAR(x)", "15.01.24|28.12.23", "'2024-01-15' '2023-12-28'", false},
		{"YEAR(x)", "1/15/24 7:30 PM", "'2024-01-15 19:30:00'", false},
		{"MAX(x)", "9:30|10:15", "'09:30:00' '10:15:00'", false},
		{"MAX(x)", "9:30 AM|1:15 PM", "'09:30:00' '13:15:00'", false},
	} {
		from := " FROM (VALUES ('" + strings.ReplaceAll(c.values, "|", "'), ('") + "')) AS v(x)"
		rows, err := e.Query(t.Context(), "SELECT "+c.expr+from)
		ReadAll(t, rows, err)
		if len(rows.Warnings()) != 1 {
			t.Errorf("%s of %s: %q", c.expr, c.values, rows.Warnings())
			continue
		}
		_, advice, _ := strings.Cut(rows.Warnings()[0], "; ")
		rows, err = e.Query(t.Context(), "SELECT "+call.FindString(advice)+from)
		_, all := ReadAll(t, rows, err)
		if got := strings.Join(Cells(slices.Concat(all...)), " "); got != c.want || (len(rows.Warnings()) > 0) != c.warns {
			t.Errorf("%s: %s gives %s, %q; want %s", c.values, advice, got, rows.Warnings(), c.want)
		}
	}
}

// An aggregate guesses the range of such a key from its first rows, and splits a batch that has
// others.
func TestLossesCountOnceWhereKeysOutgrowTheirRange(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	CreateOn(t, "CREATE TABLE t AS SELECT IF(i < 2900, i % 2, i * i) || '' k, IF(i % 100 = 0, 'x', '1') s FROM range(3000) r (i)", 1000, e)
	if got, want := lossesOf(t, e, "SELECT SUM(s::INT) FROM t GROUP BY k::INT"), "s 30 'x'"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
