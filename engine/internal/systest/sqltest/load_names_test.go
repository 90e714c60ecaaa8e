package sqltest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

const (
	ordersTable = "CREATE OR REPLACE TABLE t (id INT, unit_price INT, qty INT)"
	ordersList  = "(id, unit_price, qty)"
)

var (
	positionalFormats = []string{"csv", "sor", "xlsx"}
	namedFormats      = slices.Concat(positionalFormats, []string{"jsonl", "json", "parquet", "arrow"})
	// Each has the names of id, unit_price and qty.
	orderSpellings = [][]string{
		{"id", "unit_price", "qty"}, {"ID", "Unit_Price", "QTY"},
		{"Id", "Unit Price", "Qty."}, {"_id", "unitPrice", "q-t-y"},
	}
)

// saveOrder writes a file with the row (id, 100, 3), of which it has some columns.
func saveOrder(t *testing.T, e *Engine, name string, id int, names []string, columns ...int) {
	var items []string
	var header, row string
	for _, col := range columns {
		value := []int{id, 100, 3}[col]
		items = append(items, fmt.Sprintf(`%d AS "%s"`, value, names[col]))
		header, row = header+`<"`+names[col]+`">`, row+fmt.Sprintf("<%d>", value)
	}
	if !strings.HasSuffix(name, ".sor") {
		RunAll(t, e, fmt.Sprintf("COPY (SELECT %s) TO '%s'", strings.Join(items, ", "), name))
	} else if err := os.WriteFile(name, []byte(header+"\n"+row+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// namedLoad is a statement that fills t with the files at the path @. Its further options stand
// for ~.
type namedLoad string

const (
	copyAll    namedLoad = "COPY t FROM '@' (sample 5~)"
	copyList   namedLoad = "COPY t " + ordersList + " FROM '@' (sample 5~)"
	loadList   namedLoad = "LOAD '@' INTO t " + ordersList + " WITH (append~)"
	loadNew    namedLoad = "DROP TABLE t; LOAD '@' INTO t " + ordersList + " WITH (sample 5~)"
	onceAll    namedLoad = "LOAD '@' INTO t WITH (append, once~)"
	onceList   namedLoad = "COPY t " + ordersList + " FROM '@' (once~)"
	byName     namedLoad = "COPY t FROM '@' (by_name~)"
	insertAll  namedLoad = "INSERT INTO t FROM '@'"
	insertList namedLoad = "INSERT INTO t " + ordersList + " FROM '@'"
)

var namedLoads = []namedLoad{copyAll, copyList, loadList, loadNew, onceAll, onceList, byName, insertAll, insertList}

// run returns the rows of a table that was empty, and the warnings or the error.
func (l namedLoad) run(t *testing.T, q Querier, path string) (rows, messages string) {
	text, options := string(l), ""
	if strings.HasSuffix(path, ".sor") {
		options = ", header true"
		if strings.HasPrefix(text, "INSERT") {
			text = strings.Replace(text, "'@'", "read_sor('@', header = true)", 1)
		}
	}
	RunAll(t, q, ordersTable)
	var load, query fileResult
	for statement := range strings.SplitSeq(strings.NewReplacer("@", path, "~", options).Replace(text), "; ") {
		if err := load.add(q.Query(t.Context(), statement)); err != nil {
			return "", "error: " + err.Error()
		}
	}
	if err := query.add(q.Query(t.Context(), "SELECT id, unit_price, qty FROM t ORDER BY ALL")); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(query.rows), load.messages
}

// forSpellings calls f with an engine in an empty folder. A short run has each format once.
func forSpellings(t *testing.T, f func(t *testing.T, e *Engine, format string, names []string)) {
	for i, format := range namedFormats {
		for k, names := range orderSpellings {
			if (i+k)%testsize.Of(4, 4, 1) == 0 {
				t.Run(format+"/"+names[1], func(t *testing.T) { f(t, amongFiles(t, nil), format, names) })
			}
		}
	}
}

func TestNamesInTheirPlacesLoadSilently(t *testing.T) {
	forSpellings(t, func(t *testing.T, e *Engine, format string, names []string) {
		saveOrder(t, e, "1."+format, 1, orderSpellings[0], 0, 1, 2)
		saveOrder(t, e, "2."+format, 2, names, 0, 1, 2)
		for _, l := range namedLoads {
			if rows, messages := l.run(t, e, "2."+format); rows != "[[2 100 3]]" || messages != "" {
				t.Errorf("%s: %s %s", l, rows, messages)
			}
			if strings.HasPrefix(string(l), "INSERT") && !slices.Contains(positionalFormats, format) {
				continue // a query unites the columns of such files by the names of SQL
			}
			if rows, messages := l.run(t, e, "?."+format); rows != "[[1 100 3] [2 100 3]]" || messages != "" {
				t.Errorf("%s, of a pattern: %s %s", l, rows, messages)
			}
		}
	})
}

var advisedList = regexp.MustCompile(`the list of columns (\(.*?\))`)

func TestNamesInAnotherOrderAreMatchedOrReported(t *testing.T) {
	forSpellings(t, func(t *testing.T, e *Engine, format string, names []string) {
		saveOrder(t, e, "all."+format, 2, names, 0, 2, 1)
		saveOrder(t, e, "some."+format, 2, slices.Concat([]string{"number"}, names[1:]), 0, 2, 1)
		const right = "[[2 100 3]]"
		for _, l := range namedLoads {
			for _, file := range []string{"all." + format, "some." + format} {
				rows, messages := l.run(t, e, file)
				if rows == right && messages == "" {
					continue
				}
				if !strings.Contains(messages, file) {
					t.Errorf("%s: %s gives %s, and says %q", l, file, rows, messages)
				}
				var advised []namedLoad
				if list := advisedList.FindStringSubmatch(messages); list != nil {
					withList := strings.Replace(string(l), " "+ordersList, "", 1)
					addList := strings.NewReplacer("COPY t", "COPY t "+list[1], "INTO t", "INTO t "+list[1])
					advised = append(advised, namedLoad(addList.Replace(withList)))
				} else if strings.HasPrefix(file, "all") {
					t.Errorf("%s: no advice in %q", l, messages)
				}
				if strings.Contains(messages, "by_name") {
					advised = append(advised, byName)
				}
				for _, l := range advised {
					if rows, messages := l.run(t, e, file); rows != right || messages != "" {
						t.Errorf("%s, as advised for %s: %s %s", l, file, rows, messages)
					}
				}
			}
		}
	})
}

func TestAFileThatLacksAColumnIsReported(t *testing.T) {
	forSpellings(t, func(t *testing.T, e *Engine, format string, names []string) {
		saveOrder(t, e, "1."+format, 1, names, 0, 1, 2)
		saveOrder(t, e, "2."+format, 2, names, 0, 1)
		saveOrder(t, e, "3."+format, 3, names, 0, 1, 2)
		for _, l := range namedLoads {
			for _, path := range []string{"[12]." + format, "[23]." + format} {
				if rows, messages := l.run(t, e, path); l != byName && !strings.Contains(messages, "2."+format) {
					t.Errorf("%s: %s gives %s, and says %q", l, path, rows, messages)
				}
			}
		}
	})
}

func TestAFolderGivesTheSameRowsByCopyAndWithOnce(t *testing.T) {
	forSpellings(t, func(t *testing.T, e *Engine, format string, names []string) {
		saveOrder(t, e, "a1."+format, 1, orderSpellings[1], 0, 1, 2)
		saveOrder(t, e, "a2."+format, 2, names, 2, 0, 1)
		saveOrder(t, e, "b1."+format, 1, []string{"x", "y", "z"}, 0, 1, 2)
		saveOrder(t, e, "b2."+format, 2, []string{"x", "y", "z"}, 2, 0, 1)
		saveOrder(t, e, "c1."+format, 1, names, 0, 2, 1)
		saveOrder(t, e, "c2."+format, 2, names, 0, 1, 2)
		for _, path := range []string{"a?." + format, "b?." + format, "c?." + format} {
			for copyLoad, onceLoad := range map[namedLoad]namedLoad{copyAll: onceAll, copyList: onceList} {
				want, refusal := copyLoad.run(t, e, path)
				got, messages := onceLoad.run(t, e, path)
				isSilent := want == "" && messages == ""
				if isSilent || want != "" && got != want {
					t.Errorf("%s: %s gives %s %s, and COPY %s %s", onceLoad, path, got, messages, want, refusal)
				}
				if path[0] == 'a' && format != "sor" && want != "[[1 100 3] [2 100 3]]" {
					t.Errorf("%s: %s gives %s %s", copyLoad, path, want, refusal)
				}
			}
		}
	})
}

func TestOnceComparesWithAFileOfAnEarlierRun(t *testing.T) {
	client := ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{})
	for _, q := range []Querier{OpenEngine(t, Options{}), client} {
		in := newInbox(t)
		in.put("1.csv", "x,y,extra\n1,a,-\n")
		const load = "LOAD '@/*.csv' INTO t WITH (append, once, force_not_null = ['s'])"
		in.expect(q, "CREATE TABLE t (n INT, s TEXT)\n"+load)
		in.put("2.csv", "Report\n\nextra;Y;x\n-;b,c;2\n-;;3\n-;d;many\n")
		in.expect(q, load+" => warning: 2.csv:6\nSELECT n, length(s) FROM t => 1 1; 2 3; 3 0; NULL 1")
		in.put("3.csv", "u,v,w\n4,e,-\n")
		in.expect(q, load+" => warning: 3.csv: it has other names of columns than")
	}
}

func TestAColumnTakesTheKeyThatFitsItBest(t *testing.T) {
	const plain = `{"id": 1}` + "\n"
	e := amongFiles(t, map[string]string{
		"beside.jsonl": `{"_id": 7}` + "\n" + `{"id": 1, "_id": 8}` + "\n" + `{"_id": 9, "id": 2}`,
		"late.jsonl": strings.Repeat(plain, 9000) + `{"ID": 2}` + "\n" +
			`{"id": 3, "ID": 9}` + "\n" + `{"ID": 9, "id": 4}`,
		"two.jsonl":   `{"id $": 1, "id %": 2}`,
		"upper.jsonl": strings.Repeat(`{"ID": 1}`+"\n", 9000),
	})
	Expect(t, e, `
		LOAD 'beside.jsonl' INTO beside (id INT)
		FROM beside => NULL; 1; 2
		LOAD 'late.jsonl' INTO late (id INT)
		SELECT sum(id) FROM late => 9009
		LOAD 'two.jsonl' INTO two (id INT) => warning: none of the first objects has this key
		SELECT count(id) FROM read_json('upper.jsonl', columns = {'id': 'INT'}) => 0`)
}

func TestAdviceThatEndsAWarningAboutNames(t *testing.T) {
	e := amongFiles(t, map[string]string{
		"1.jsonl": `{"a": 1, "b": 2}`, "2.jsonl": `{"a": 3}`, "3.jsonl": "\n",
		"swapped.csv": "b,a\n1,2\n", "bare.csv": "1,2\n",
		"wide.csv": "x,A,B\n0,1,2\n", "narrow.csv": "a\n1\n",
	})
	RunAll(t, e, "CREATE TABLE t (a INT, b INT)", "CREATE TABLE c (c1 INT, c2 INT)",
		"COPY (SELECT 1 AS a, 2 AS b) TO '1.parquet'", "COPY (SELECT 3 AS a) TO '2.parquet'")
	for statement, warning := range map[string]string{
		"COPY t FROM '?.jsonl'":                                   "2.jsonl: it has no column b",
		"COPY t FROM '[13].jsonl'":                                "",
		"COPY t FROM '?.jsonl' (union_by_name true)":              "",
		"COPY t FROM '?.parquet' (union_by_name true)":            "",
		"FROM '?.jsonl', '?.parquet' AS p":                        "",
		"COPY t (a, b) FROM 'swapped.csv' (header false, skip 1)": "",
		"COPY t (a, b) FROM 'wide.csv'":                           "SELECT column, … FROM the file",
		"INSERT INTO t SELECT b, a FROM 'swapped.csv'":            "",
		"INSERT INTO c FROM 'bare.csv'":                           "",
	} {
		expectWarning(t, e, statement, warning)
	}
	RunAll(t, e, "SET dialect = postgres")
	expectWarning(t, e, "INSERT INTO t SELECT * FROM read_csv('narrow.csv')", "narrow.csv: too few columns")
}

func TestOnlyTheSameNamesInAnotherOrderAreAnError(t *testing.T) {
	e := amongFiles(t, map[string]string{
		"case.csv": "ID,QTY,Unit_Price\n1,3,100\n", "other.csv": "Id,Qty.,Unit Price\n1,3,100\n",
	})
	Expect(t, e, ordersTable+`
		COPY t FROM 'case.csv' => error: column unit_price is number 3 in the file
		COPY t FROM 'other.csv' => warning: column unit_price is number 3 in the file`)
}

func TestAnInsertReportsTheFileThatLacksAColumn(t *testing.T) {
	for _, format := range []string{"csv", "jsonl", "parquet"} {
		e := amongFiles(t, nil)
		saveOrder(t, e, "1."+format, 1, orderSpellings[0], 0, 1, 2)
		saveOrder(t, e, "2."+format, 2, orderSpellings[0], 0, 1)
		saveOrder(t, e, "3."+format, 3, orderSpellings[0], 0, 1, 2)
		RunAll(t, e, ordersTable, "CREATE TABLE other (a INT, b INT, c INT)")
		read := "read_" + strings.TrimSuffix(format, "l")
		sources := []string{"['1.@', '2.@', '3.@']", "['2.@', '3.@']", "'?.@'"}
		if format == "csv" { // its pattern needs the same names
			sources = sources[:2]
		}
		for _, into := range []string{"t", "t BY NAME", "other"} {
			insert := func(source string) string {
				return fmt.Sprintf("INSERT INTO %s FROM %s(%s)", into, read, strings.ReplaceAll(source, "@", format))
			}
			for _, source := range sources {
				expectWarning(t, e, insert(source), "2."+format+": it has no column qty")
				expectWarning(t, e, insert(source+", union_by_name = true"), "")
			}
			expectWarning(t, e, insert("['1.@', '3.@']"), "")
			expectWarning(t, e, insert("'[13].@'"), "")
		}
	}
}
