package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// smallFiles has for each extension a usual file, and then others.
var smallFiles = map[string][]string{
	"sor": {"<1><2.5><\"2024-01-02\"><a>\n<2><3><\"2024-01-03\"><b>\n",
		"<3><1.250><\"2024-01-02\"><c>", "<4><1>\n", "<5><1><><e><more>\n", "<x><1><><f>\n", "<6><1><><\"open\n",
		"\n", "\n<7><1><><g>\n", "<8><1><\"13/02/2024\"><h>\n", "<9><1><\"01/02/2024\"><i>\n", "n,x,d,s\n10,1,,j\n"},
	"csv": {"n,x,d,s\n1,2.5,2024-01-02,a\n2,3,2024-01-03,\"b\nb\"\n",
		"n,x,d,s\r\n3,1,,c", "n,x,d,s\n", "4,1,,d\n", "s,n,x,d\ne,5,1,\n", "n,x\n6,1\n", "n,x,d,s\n7,1,,\"open\n",
		"n,x,d,s\n8,1,,close\"\n", "n;x;d;s\n9;1,5;;f\n", "n,x,d,s\n10,\"1,5\",,g\n", "n,x,d,s\n11,\"1,250\",,h\n",
		"n,x,d,s\n12,1,13/02/2024,i\n", "n,x,d,s\n13,1,01/02/2024,j\n", "n,x,d,s\n14,1,02/13/2024,k\n",
		"n,x,d,s\n15,1,,caf\xe9\n", "n,x,d,s\nword,1,,l\n", "a,b,c,e\n16,1,,m\n"},
	"jsonl": {`{"n": 1, "x": 2.5, "d": "2024-01-02", "s": "a"}` + "\n" + `{"n": 2, "x": 1, "d": null, "s": "b"}`,
		`{"n": 3}`, `{"s": "c", "d": null, "x": 1, "n": 4, "more": 1}`, `[{"n": 5, "x": 1, "d": null, "s": "d"}]`,
		`{"n": 6, "x": 1, "d": null, "s": `, `{"n": 7, "x": 1, "d": "01/02/2024", "s": "e"}`,
		`{"n": 8, "x": 1, "d": "13/02/2024", "s": "f"}`},
	"parquet": {"SELECT i AS n, 2.5::DOUBLE AS x, DATE '2024-01-02' AS d, 'a' AS s FROM RANGE(2) r(i)",
		"SELECT 3 AS n", "SELECT 'b' AS s, 4 AS n, 1 AS x, DATE '2024-01-03' AS d",
		"SELECT 5 AS n, 1 AS x, '01/02/2024' || '' AS d, 'c' AS s", "SELECT 6 AS n, 1 AS x, 'x13/02/2024'[2:] AS d, 'd' AS s",
		"SELECT 7 AS n, 1 AS x, NULL::DATE AS d, 'e' AS s, 1 AS more"},
}

// outcomeOfLoad returns the errors, the rows, the record and whether there were warnings, after a
// LOAD of each of some patterns.
func outcomeOfLoad(t *testing.T, q Querier, options string, patterns ...string) string {
	RunAll(t, q, `CREATE OR REPLACE TABLE t (n INT, x DOUBLE, d DATE, s TEXT DEFAULT 'none')`)
	fails, warns := false, false
	for _, pattern := range patterns {
		rows, err := q.Query(t.Context(), "LOAD '"+pattern+"' INTO t WITH (append, once"+options+")")
		if err == nil {
			warns = warns || len(rows.Warnings()) > 0
			rows.Close()
		}
		fails = fails || err != nil
	}
	return fmt.Sprintf("fails: %t, warns: %t\n%s%s", fails, warns && !fails, Text(t, q, "FROM t", false),
		Text(t, q, "SELECT file, rows FROM loaded_files('t')", true))
}

func TestSmallFilesAreLoadedTogetherAsOneByOne(t *testing.T) {
	e := OpenEngine(t, Options{})
	client, turn := ServeTo(t, e, remote.ServeOptions{}), 0
	for extension, texts := range smallFiles {
		contents := map[string]string{}
		for _, text := range texts {
			contents[text] = text
			if extension == "parquet" {
				path := filepath.Join(t.TempDir(), "f.parquet")
				RunAll(t, e, "COPY ("+text+") TO '"+path+"'")
				content, err := os.ReadFile(path)
				if err != nil {
					t.Fatal(err)
				}
				contents[text] = string(content)
			}
		}
		for i := range len(texts) * len(texts) {
			pair, in := []string{texts[i/len(texts)], texts[i%len(texts)]}, newInbox(t)
			in.put("a."+extension, contents[pair[0]])
			in.put("b."+extension, contents[pair[1]])
			for _, options := range []string{"", ", by_name"} {
				q := Querier(e)
				if turn++; turn%5 == 0 {
					q = client
				}
				all := in.dir + "/*." + extension
				want := outcomeOfLoad(t, q, options, in.dir+"/a."+extension, all)
				if got := outcomeOfLoad(t, q, options, all); got != want {
					t.Errorf("%q%s: got\n%s\nwant\n%s", pair, options, got, want)
				}
			}
		}
	}
}

func TestSmallFilesShareTheCostOfALoad(t *testing.T) {
	for _, extension := range []string{"sor", "csv", "jsonl", "parquet", "csv.gz"} {
		in, e := newInbox(t), OpenEngine(t, Options{})
		RunAll(t, e, "CREATE TABLE t (id INT GENERATED ALWAYS AS IDENTITY, n INT, d DATE, s TEXT)")
		for i := range 10 {
			RunAll(t, e, fmt.Sprintf("COPY (SELECT i + 2 AS n, DATE '2024-01-13' AS d, 'a' AS s FROM RANGE(%d) r(i)) TO '%s/%d.%s'",
				i+1, in.dir, i, extension))
		}
		var most atomic.Int64
		ctx := exec.WithProgress(t.Context(), 0, func(p exec.Progress) { most.Store(max(most.Load(), p.Rows)) })
		load := "LOAD '" + in.dir + "/*' INTO t (n, d, s) WITH (append, once)"
		if err := ErrorOf(e.Query(ctx, load)); err != nil || most.Load() <= 10 {
			t.Errorf("%s: a load has had at most %d rows: %v", extension, most.Load(), err)
		}
		in.expect(e, `SELECT COUNT(*), MAX(id) FROM t => 55 55
			SELECT rows FROM loaded_files('t') ORDER BY file => 1; 2; 3; 4; 5; 6; 7; 8; 9; 10`)
	}
}

func TestSmallFilesLeaveNoGapInASequence(t *testing.T) {
	for _, into := range []string{"t (n) WITH (append, once)", "t WITH (append, once, by_name)"} {
		in, e := newInbox(t), OpenEngine(t, Options{})
		in.put("a.csv", "n\n1\n")
		in.put("b.csv", "n\n2\nword\n") // its warning would undo a group
		RunAll(t, e, "CREATE SEQUENCE s", "CREATE TABLE t (id INT DEFAULT NEXTVAL('s'), n INT)",
			"LOAD '"+in.dir+"/*.csv' INTO "+into)
		in.expect(e, "SELECT id FROM t ORDER BY id => 1; 2; 3")
	}
}
