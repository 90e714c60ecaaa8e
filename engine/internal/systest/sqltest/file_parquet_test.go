package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/sor"
)

// columnFiles writes the rows of a query to files that are read in place.
func columnFiles(t *testing.T, e *Engine, query string) (paths []string) {
	t.Helper()
	for _, ending := range []string{"parquet", "arrow"} {
		path := filepath.Join(t.TempDir(), "x."+ending)
		statement := "COPY (" + query + ") TO '" + path + "'"
		if ending == "parquet" && testsize.Race {
			statement += " (ROW_GROUP_SIZE 10000)" // so that few rows are several chunks
		}
		if _, err := e.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
		paths = append(paths, path)
	}
	return paths
}

// manyRows makes a table x with strings that repeat, strings that do not, strings that appear late,
// and NULLs.
func manyRows(t *testing.T, e *Engine, rows int) {
	t.Helper()
	var b strings.Builder
	for i := range rows {
		late := ""
		if i%1000 < i/1000 {
			late = fmt.Sprint("k", i%1000)
		}
		fmt.Fprintf(&b, "<%d><%d><g%d><s%d><%s><%g>\n", i, i%7, i%10, i, late, float64(i)/8)
	}
	file := filepath.Join(t.TempDir(), "x.sor")
	writeFile(t, file, b.String())
	if _, err := e.Exec(t.Context(), "LOAD '"+file+"' INTO x (id, few, grp, txt, late, num)"); err != nil {
		t.Fatal(err)
	}
}

func TestQueriesOfColumnFilesGiveWhatTablesGive(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	rows := testsize.Of(15_000, 150_000, 150_000)
	manyRows(t, e, rows)
	answers := map[string]string{} // of the table
	for file, path := range columnFiles(t, e, "SELECT * FROM x") {
		for n, query := range []string{
			"SELECT COUNT(*), COUNT(late), MIN(id), MAX(txt), MIN(late), SUM(num) FROM x",
			"SELECT grp, SUM(few), AVG(num) FROM x GROUP BY grp ORDER BY grp",
			"SELECT late, COUNT(*), MIN(txt) FROM x GROUP BY late ORDER BY late",
			"SELECT few, grp, late, COUNT(DISTINCT txt) FROM x GROUP BY few, grp, late ORDER BY 4 DESC, 1, 2, 3 LIMIT 50",
			"SELECT COUNT(*), MAX(n), SUM(n) FROM (SELECT txt, SUM(few) AS n FROM x GROUP BY txt) q",
			"SELECT COUNT(*), MAX(n), SUM(n) FROM (SELECT txt, grp, late, SUM(few) AS n FROM x GROUP BY txt, grp, late) q",
			"SELECT * FROM x WHERE id BETWEEN 131070 AND 131075",
			"SELECT * FROM x WHERE txt = 's149999' OR late LIKE '%99' ORDER BY id DESC LIMIT 20",
			"SELECT * FROM x ORDER BY late DESC, txt LIMIT 20",
			"SELECT * FROM x WHERE late IS NULL LIMIT 3",
			"SELECT id, txt FROM x ORDER BY txt DESC LIMIT 5 OFFSET 75000",
			"SELECT COUNT(*) FROM x WHERE num > 100 AND few <> 3 AND late IS NOT NULL",
			"SELECT a.grp, COUNT(*) FROM x a JOIN x b ON a.txt = b.txt AND a.id < b.num + 10 GROUP BY a.grp ORDER BY a.grp",
			"SELECT COUNT(*) FROM x a JOIN (SELECT late, MAX(id) AS id FROM x GROUP BY late) b ON a.late = b.late AND a.id = b.id",
		} {
			if !InShare(n+file, 14, 1) {
				continue
			}
			want, known := answers[query]
			if !known {
				want = fmt.Sprint(RowsOf(t, e, query))
				answers[query] = want
			}
			for round := range 2 { // the second finds the columns in memory
				if got := fmt.Sprint(RowsOf(t, e, strings.ReplaceAll(query, "FROM x", "FROM '"+path+"'"))); got != want {
					t.Errorf("%s, round %d of %s: %.300s, not %.300s", filepath.Ext(path), round, query, got, want)
				}
			}
		}
		if _, err := e.Exec(t.Context(), "LOAD '"+path+"' INTO y"); err != nil {
			t.Fatal(err)
		}
		for _, query := range []string{"SELECT COUNT(*) FROM (SELECT * FROM x EXCEPT ALL SELECT * FROM y) q", fmt.Sprintf("SELECT COUNT(*) - %d FROM y", rows)} {
			if got := answer(t, e, query); got != "0" {
				t.Errorf("%s: %s gives %s", filepath.Ext(path), query, got)
			}
		}
		if _, err := e.Exec(t.Context(), "DROP TABLE y"); err != nil {
			t.Fatal(err)
		}
	}
}

// settle waits until the next change of a file will be noticed.
func settle(t *testing.T, path string) {
	t.Helper()
	WaitFor(t, func() bool {
		stamp, err := sor.StampOf(path)
		return err == nil && stamp.Settled()
	})
}

// A file does not count the distinct values of a column: only bounds show that they are few.
func TestColumnFilesAreGroupedBelowAJoinOnlyByFewValues(t *testing.T) {
	e := OpenEngine(t, Options{})
	path := columnFiles(t, e, "SELECT i % 10 AS few, 'name ' || i AS many FROM RANGE(50000) i")[0]
	RowsOf(t, e, "CREATE TABLE small AS SELECT j FROM RANGE(20) j")
	for on, want := range map[string]int{"few = j": 2, "LENGTH(many) = j": 1} {
		plan := Text(t, e, "EXPLAIN SELECT j, COUNT(*) FROM '"+path+"' JOIN small ON "+on+" GROUP BY j", false)
		if strings.Count(plan, "Aggregate") != want {
			t.Errorf("want %d aggregates:\n%s", want, plan)
		}
	}
}

func TestColumnFileThatChangedIsReadAgain(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, path := range columnFiles(t, e, "SELECT 1 AS a") {
		for round := range 3 {
			for range 2 {
				if got := answer(t, e, "SELECT a FROM '"+path+"'"); got != fmt.Sprint(round+1) {
					t.Errorf("%s has %d, the answer is %s", path, round+1, got)
				}
			}
			settle(t, path) // so that the file stays open from now on
			answer(t, e, "SELECT a FROM '"+path+"'")
			if _, err := e.Exec(t.Context(), fmt.Sprintf("COPY (SELECT %d AS a) TO '%s'", round+2, path)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestColumnFilesGiveWayToTheBudget(t *testing.T) {
	t.Parallel()
	scale := testsize.Of(3, 1, 1)
	rows := 150_000 / scale
	budget := int64(12 << 20 / scale)
	paths := func() []string {
		e := OpenEngine(t, Options{})
		manyRows(t, e, rows)
		return columnFiles(t, e, "SELECT * FROM x")
	}()
	for _, path := range paths {
		settle(t, path)
	}
	e := OpenEngine(t, Options{Memory: budget})
	for range testsize.Of(1, 3, 3) {
		for _, path := range paths {
			for _, query := range []string{
				"SELECT SUM(num) + COUNT(txt) + COUNT(late) + COUNT(grp) + SUM(few) FROM '%s'",
				"SELECT COUNT(*) FROM (SELECT id FROM '%s' WHERE id < " + strconv.Itoa(rows/2) + " GROUP BY id) q",
			} {
				if _, err := e.Exec(t.Context(), fmt.Sprintf(query, path)); err != nil {
					t.Errorf("%s: %v", query, err)
				}
				if used, _ := e.MemoryUsed(); used > budget {
					t.Errorf("%d bytes are used of a budget of %d", used, budget)
				}
			}
		}
	}
}

func TestDamagedColumnFilesAreNamed(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, path := range columnFiles(t, e, "SELECT 1 AS a, 'x' AS b") {
		whole, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range []int{0, 10, len(whole) / 2, len(whole) - 3} {
			if err := os.WriteFile(path, whole[:n], 0o600); err != nil {
				t.Fatal(err)
			}
			for _, text := range []string{"SELECT * FROM '" + path + "'", "LOAD '" + path + "' INTO t"} {
				if _, err := e.Exec(t.Context(), text); err == nil && (filepath.Ext(path) == ".parquet" || n < len(whole)/2) || err != nil && !strings.Contains(err.Error(), path) {
					t.Errorf("%s, the first %d bytes of %d: %v", text, n, len(whole), err)
				}
			}
			_, _ = e.Exec(t.Context(), "DROP TABLE IF EXISTS t")
		}
	}
}

func TestClientsLoadColumnFiles(t *testing.T) {
	e := OpenEngine(t, Options{})
	dir := t.TempDir()
	c := ServeTo(t, e, remote.ServeOptions{Files: []string{dir}})
	for _, ending := range []string{"parquet", "arrow"} {
		file := "x." + ending
		if _, err := c.Exec(t.Context(), "COPY (SELECT 7 AS a, 'x' AS b) TO '"+filepath.Join(dir, file)+"'"); err != nil {
			t.Fatal(err)
		}
		for _, load := range []string{"'" + filepath.Join(dir, file) + "' INTO t (b, a)", "'" + file + "' INTO t (b, a) WITH (from_node=true)"} {
			if _, err := c.Exec(t.Context(), "LOAD "+load); err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(RowsOf(t, c, "SELECT * FROM t")); got != "[[x 7]]" {
				t.Errorf("LOAD %s: %s", load, got)
			}
			if _, err := c.Exec(t.Context(), "DROP TABLE t"); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestSeveralColumnFilesAreOneTable reads files with other columns, types and orders of columns.
func TestSeveralColumnFilesAreOneTable(t *testing.T) {
	e := OpenEngine(t, Options{})
	end := testsize.Of(10_000, 200_000, 200_000)
	for _, ending := range []string{"parquet", "arrow"} {
		dir := t.TempDir()
		for i, query := range []string{
			"SELECT 1 AS a, 'x' AS b, 5 AS c, TRUE AS d", "SELECT 2.5 AS c, 'y' AS b, 2 AS a, 7 AS d", "SELECT 3 AS a, 'new' AS e",
			fmt.Sprintf("SELECT range AS a, 'z' AS b FROM range(10, %d)", end),
		} {
			if _, err := e.Exec(t.Context(), fmt.Sprintf("COPY (%s) TO '%s/%d.%s'", query, dir, i, ending)); err != nil {
				t.Fatal(err)
			}
		}
		few := "[[1 x 5.0 true NULL] [2 y 2.5 7 NULL] [3 NULL NULL NULL new] [10 z NULL NULL NULL]]"
		for _, path := range []string{dir, dir + "/*." + ending, dir + "/*"} {
			for query, want := range map[string]string{
				"SELECT a, b, c, d, e FROM '%s' WHERE a <= 10 ORDER BY a": few,
				"SELECT COUNT(*), COUNT(b), SUM(c), MAX(a) FROM '%s'":     fmt.Sprintf("[[%d %d 7.5 %d]]", end-7, end-8, end-1),
				"SELECT a FROM '%s' WHERE e IS NOT NULL":                  "[[3]]",
				"SELECT a FROM '%s' ORDER BY a DESC LIMIT 2":              fmt.Sprintf("[[%d] [%d]]", end-1, end-2),
			} {
				if got := fmt.Sprint(RowsOf(t, e, fmt.Sprintf(query, path))); got != want {
					t.Errorf(query+": %s, not %s", path, got, want)
				}
			}
		}
		if _, err := e.Exec(t.Context(), "LOAD '"+dir+"/*."+ending+"' INTO t WITH (filename=true)"); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(RowsOf(t, e, "SELECT a, b, c, d, e FROM t WHERE a <= 10 ORDER BY a")); got != few {
			t.Errorf("LOAD: %s", got)
		}
		if got, want := answer(t, e, "SELECT filename FROM t WHERE e = 'new'"), filepath.Join(dir, "2."+ending); got != want {
			t.Errorf("the file is %s, not %s", got, want)
		}
		if _, err := e.Exec(t.Context(), "DROP TABLE t"); err != nil {
			t.Fatal(err)
		}
		writeFile(t, filepath.Join(dir, "x.csv"), "a\n1\n")
		if _, err := e.Exec(t.Context(), "SELECT * FROM '"+dir+"'"); err == nil || !strings.Contains(err.Error(), "another format") {
			t.Errorf("a folder with files of two formats: %v", err)
		}
	}
}

func TestColumnFilesAreKnownByTheirContent(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, path := range columnFiles(t, e, "SELECT 7 AS a, 'x' AS b") {
		other := filepath.Join(t.TempDir(), "data")
		if err := os.Rename(path, other); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(RowsOf(t, e, "SELECT * FROM '"+other+"'")); got != "[[7 x]]" {
			t.Errorf("%s: %s", filepath.Ext(path), got)
		}
	}
}

func TestLoadOfColumnFilesExplainsWhatItCannotDo(t *testing.T) {
	e := OpenEngine(t, Options{})
	path := columnFiles(t, e, "SELECT 1 AS a, 'x' AS b")[0]
	if got := answer(t, e, "SELECT a FROM '"+filepath.Join(filepath.Dir(path), "*.parquet")+"'"); got != "1" {
		t.Errorf("a pattern that one file matches: %s", got)
	}
	for options, want := range map[string]string{
		"(a, c)":               "it has no column c, but a, b",
		"(a STRING)":           "",
		"(a INT[])":            "column a is INT",
		"WITH (from=10)":       "only text can be loaded in part",
		"WITH (from_all=true)": "",
	} {
		_, err := e.Exec(t.Context(), "LOAD '"+path+"' INTO t "+options)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, not %s", options, err, want)
		}
		if _, err := e.Exec(t.Context(), "DROP TABLE IF EXISTS t"); err != nil {
			t.Fatal(err)
		}
	}
}

// The footer does not tell the number of NULLs of a FLOAT, because NaN becomes NULL, too.
func TestTopKFindsTheNullInALateRowGroup(t *testing.T) {
	e, file := OpenEngine(t, Options{Threads: 1}), t.TempDir()+"/late.parquet"
	RowsOf(t, e, "COPY (SELECT i, CASE WHEN i <> 299999 THEN i / 2 END AS f FROM RANGE(300000) r(i)) TO '"+file+"'")
	if got := answer(t, e, "SELECT i FROM '"+file+"' ORDER BY f LIMIT 1"); got != "299999" {
		t.Errorf("row %s comes first", got)
	}
}

func TestJSONWithinNestedValuesComesBackFromParquet(t *testing.T) {
	e, file := OpenEngine(t, Options{Dialect: "duckdb"}), "'"+filepath.Join(t.TempDir(), "t.parquet")+"'"
	QueryAll(t, e, `CREATE TABLE t AS SELECT [j, j] AS l, {j: j} AS s, [{j: j, n: 1}] AS ls, MAP {'k': j} AS m
		FROM (VALUES ('1'::JSON), ('"x"'), ('{"a":[2]}'), (NULL)) v(j)`)
	QueryAll(t, e, "COPY t TO "+file)
	for _, items := range []string{"*", "TYPEOF(l), s.j, s ->> 'j', s.j.a, l[1], m['k']", "UNNEST(ls).j"} {
		query := "SELECT " + items + " FROM "
		if got, want := Text(t, e, query+file, true), Text(t, e, query+"t", true); got != want {
			t.Errorf("%s of the file:\n%s\nwant\n%s", items, got, want)
		}
	}
}
