package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// folderOf writes files, given as pairs of a path and a text, and returns their directory in
// quotes.
func folderOf(t *testing.T, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(files[i+1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return "'" + dir + "'"
}

func TestTotalsAndLateAccentsOnEveryWayIn(t *testing.T) {
	rows := strings.Repeat("2024-01-05,"+strings.Repeat("Bonn", 100)+",1\n", 3000)
	text := "day,town,n\n" + rows + "2024-01-06,M\xfcnster,5\nTotal,,3005\n\nEnd of the report\n"
	path := WriteFile(t, "t.csv", text)
	file, question := "'"+path+"'", "SELECT SUM(n), MAX(day), MAX(town) FROM "
	check := func(way, got, want string) {
		t.Helper()
		for _, want := range []string{want, "has totals, and was left out with 1 line below it", "read as Windows-1252 in"} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: no %q in\n%s", way, want, got)
			}
		}
	}
	e := OpenEngine(t, Options{})
	check("streamed", outcome(e.Query(Once(t.Context()), "SELECT SUM(n) AS s, MAX(town) AS m FROM "+file)), `{"s":3005,"m":"Münster"}`)
	if Core(e).HasCached(path) {
		t.Error("the query was not streamed")
	}
	check("a table", Text(t, e, question+file, false), "3005 | '2024-01-06' | 'Münster'")
	check("two files", Text(t, e, question+folderOf(t, "a.csv", text, "b.csv", text), false), "6010 | '2024-01-06' | 'Münster'")
	nodes := OpenNodes(t, 3, 1, Options{})
	for _, n := range nodes {
		Core(n).RangeBytes = 1
	}
	client := ServeTo(t, e, remote.ServeOptions{})
	for name, db := range map[string]Querier{"alone": e, "client": client, "nodes": nodes[1]} {
		load := fmt.Sprintf("LOAD %s INTO %s WITH (from_all=%v)", file, name, name == "nodes")
		got := Text(t, db, load, false) + Text(t, db, question+name, false)
		check(name, got, "3005 | '2024-01-06' | 'Münster'")
		check(name, got, "first in line 3002")
	}
	if r, err := client.Load(t.Context(), "kept", path, LoadOptions{CSV: CSVOptions{Totals: "keep"}}); err != nil || r.Rows != 3003 {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestAdviceOnTotals(t *testing.T) {
	e := OpenEngine(t, Options{})
	for i, c := range []struct{ last, first, option, want string }{
		{"Total,30", "30", "totals='keep'", "60"},                 // a firm after all
		{"Total,29\n\nin thousands", "59", "totals='skip'", "30"}, // rounded
	} {
		file := "'" + WriteFile(t, "t.csv", "firm,n\nShell,10\nBP,20\n"+c.last) + "'"
		if got := Text(t, e, "SELECT SUM(n) FROM "+file, false); !strings.Contains(got, "\n"+c.first+"\nwarning") || !strings.Contains(got, c.option) {
			t.Error(got)
		}
		RowsOf(t, e, fmt.Sprintf("LOAD %s INTO t%d WITH (%s)", file, i, c.option))
		for _, from := range []string{"read_csv(" + file + ", " + c.option + ")", fmt.Sprint("t", i)} {
			if got := Text(t, e, "SELECT SUM(n) AS s FROM "+from, false); got != "s INT\n"+c.want+"\n" {
				t.Errorf("%s: %s", from, got)
			}
		}
	}
}

func TestPruningChangesNoValues(t *testing.T) {
	far := strings.Repeat("1,1\n", 30_000)
	for i, c := range []struct{ ending, pruned, needed string }{
		{"csv", "v,n\n2.0b,1\n", "v,n\n1.10,2\n1.1,3\n"},
		{"csv", "v,n\n" + far + "0.5,1\n", "v,n\n7,2\n"},
		{"csv", "v,n\n0.5,1\n", "v,n\n" + far},
		{"csv", "v,n\n007,1\n", "v,n\n7,2\n"},
		{"csv", "v,n\n5,1\n", "v,n\n,2\n"},
		{"csv", "v,n\n25/12/2023,1\n", "v,n\n01/02/2024,2\n02/01/2024,3\n"},
		{"csv", "v,n\n2023-01-01 10:00,1\n", "v,n\n2024-01-01,2\n"},
		{"csv", "n,v\n1,x\nTotal,\n", "v,n\nNA,2\n5,3\n"},
		{"json", `[{"w":true,"v":[1]}]`, `{"n":2,"v":3}`},
		{"sor", "<5><1>\n", "<1>\n"},
	} {
		for j, years := range [][2]string{{"2023", "2024"}, {"2025", "2024"}} {
			if !InShare(i+j, 4, 1) {
				continue
			}
			dir := folderOf(t, "y="+years[0]+"/a."+c.ending, c.pruned, "y="+years[1]+"/a."+c.ending, c.needed)
			e := OpenEngine(t, Options{})
			RowsOf(t, e, "LOAD "+dir+" INTO t")
			for _, query := range []string{"SELECT * FROM $ WHERE y = 2024 LIMIT 3", "SELECT DISTINCT * FROM $ WHERE y = 2024 ORDER BY 1", "SELECT * FROM $ WHERE y = 0"} {
				got, _, _ := strings.Cut(outcome(e.Query(Once(t.Context()), strings.Replace(query, "$", dir, 1))), "\n[")
				if want, _, _ := strings.Cut(outcome(e.Query(t.Context(), strings.Replace(query, "$", "t", 1))), "\n["); got != want {
					t.Errorf("%s of %.40q and %.40q:\n%s\nwant\n%s", query, c.pruned, c.needed, got, want)
				}
			}
		}
	}
}

func TestPrunedFilesWithOtherNames(t *testing.T) {
	dir := folderOf(t, "y=1/a.csv", "a\n1\n", "y=2/a.csv", "a,b\n2,3\n")
	got := Text(t, OpenEngine(t, Options{}), "SELECT * FROM "+dir+" WHERE y = 2", false)
	if !strings.Contains(got, "2 | 3 | 2\nwarning") || !strings.Contains(got, "other names") {
		t.Error(got)
	}
}

func TestAdviceOnFilesWithOtherNames(t *testing.T) {
	e, dir := OpenEngine(t, Options{}), folderOf(t, "a.csv", "a,b\n1,2\n", "b.csv", "c,a\n3,4\n")
	if got := Text(t, e, "SELECT * FROM "+dir, false); !strings.Contains(got, "UNION ALL BY NAME") {
		t.Error(got)
	}
	query := strings.ReplaceAll("SELECT * FROM $/a.csv' UNION ALL BY NAME SELECT * FROM $/b.csv'", "$", strings.TrimSuffix(dir, "'"))
	if got := fmt.Sprint(RowsOf(t, e, query)); got != "[[1 2 NULL] [4 NULL 3]]" {
		t.Error(got)
	}
}

func TestFoldersKeepZeros(t *testing.T) {
	e := OpenEngine(t, Options{})
	file := WriteFile(t, "t.csv", "zip,code,n\n02134,007,1\n10001,7,2\n,x,3\n")
	for _, format := range []string{"csv", "parquet"} {
		dir := t.TempDir()
		RowsOf(t, e, fmt.Sprintf("COPY (SELECT * FROM '%s' WHERE n < 3) TO '%s/all' (FORMAT %s, PARTITION_BY (zip, code))", file, dir, format))
		RowsOf(t, e, fmt.Sprintf("COPY (SELECT * FROM '%s' WHERE n = 2) TO '%s/plain' (FORMAT %s, PARTITION_BY (zip, code))", file, dir, format))
		all, plain := "'"+dir+"/all'", "'"+dir+"/plain'"
		RowsOf(t, e, "LOAD "+all+" INTO "+format)
		RowsOf(t, e, "LOAD "+plain+" INTO "+format+" WITH (append=true)")
		RowsOf(t, e, "LOAD "+plain+" INTO int_"+format)
		RowsOf(t, e, "LOAD '"+dir+"/all/zip=0*/*/*' INTO int_"+format+" WITH (append=true)")
		for query, want := range map[string]string{
			"SELECT zip, code FROM " + all + " ORDER BY n":                "[[02134 007] [10001 7]]",
			"SELECT zip, zip + 1 FROM " + all + " WHERE zip = 2134":       "[[02134 2135]]",
			"SELECT n FROM " + all + " WHERE zip = '02134' OR code = '0'": "[[1]]",
			"SELECT n FROM " + all + " WHERE zip > 9999":                  "[[2]]",
			"SELECT COUNT(DISTINCT code) FROM " + all:                     "[[2]]",
			"SELECT zip FROM " + format + " WHERE zip > 999 ORDER BY zip": "[[02134] [10001] [10001]]",
			"SELECT zip FROM int_" + format + " ORDER BY zip":             "[[2134] [10001]]",
		} {
			if got := fmt.Sprint(RowsOf(t, e, query)); got != want {
				t.Errorf("%s: %s, not %s", query, got, want)
			}
		}
		for _, condition := range []string{"zip = '02134'", "zip = 2134", "zip IN (2134, 5)", "zip < 9999"} {
			if plan := fmt.Sprint(RowsOf(t, e, "EXPLAIN SELECT * FROM "+all+" WHERE "+condition)); !strings.Contains(plan, "1 of 2 files") {
				t.Errorf("%s: %s", condition, plan)
			}
		}
	}
}
