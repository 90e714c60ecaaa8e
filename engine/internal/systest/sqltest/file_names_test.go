package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// awkwardValues are those that some file system changes, refuses, or takes for one another.
var awkwardValues = []string{
	"lyon", "LYON", "Lyon", "Ltd", "Ltd.", "Ltd..", "Ltd ", " Ltd", "ltd.", ".", "..", "a<b", "a>b", "a|b", "a:b", "a*", "#a", "#A",
	"%6Cyon", "CON", "con", "nul.txt", "été", "ÉTÉ", "e\u0301te\u0301", "\xff", "\xfe", "\ufffd",
}

// withAwkwardValues returns an engine with the table t(n, v), in a new working directory.
func withAwkwardValues(t *testing.T) *Engine {
	t.Chdir(t.TempDir())
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t (n INT, v STRING)")
	for n, v := range awkwardValues {
		if runtime.GOOS != "darwin" || !strings.Contains("\xff\xfe", v) { // its names must be UTF-8
			RowsOf(t, e, "INSERT INTO t VALUES (?, ?)", n, v)
		}
	}
	return e
}

func TestPartitionsKeepTheirValuesOnAnyFileSystem(t *testing.T) {
	e := withAwkwardValues(t)
	RunAll(t, e, "COPY t TO 'once' (FORMAT parquet, PARTITION_BY v)",
		`COPY (SELECT n, v AS "aux.v", UPPER(v) AS u FROM t) TO 'nested' (FORMAT csv, PARTITION_BY (u, "aux.v"))`)
	for n := range awkwardValues {
		rows := fmt.Sprintf("COPY (FROM t WHERE n = %d) TO ", n)
		RunAll(t, e, rows+"'appended' (FORMAT csv, PARTITION_BY v, APPEND)",
			rows+"'once' (FORMAT parquet, PARTITION_BY v, OVERWRITE_OR_IGNORE)")
	}
	RunAll(t, e, "COPY (FROM t WHERE n % 2 = 0) TO 'again' (FORMAT csv, PARTITION_BY v)",
		"COPY t TO 'again' (FORMAT csv, PARTITION_BY v, OVERWRITE)")
	want := Text(t, e, "SELECT n, HEX(v) AS v FROM t ORDER BY n", false)
	for dir, column := range map[string]string{"once": "v", "nested": "aux.v", "appended": "v", "again": "v"} {
		if got := Text(t, e, fmt.Sprintf("SELECT n, HEX(%q) AS v FROM '%s' ORDER BY n", column, dir), false); got != want {
			t.Errorf("%s has\n%s\nwant\n%s", dir, got, want)
		}
	}
}

func TestPartitionsGetNoMoreEscapesOnLinux(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems need more")
	}
	RunAll(t, withAwkwardValues(t), "COPY t TO 'out' (FORMAT csv, PARTITION_BY v)")
	for _, v := range []string{"lyon", "LYON", "Ltd.", "Ltd ", "..", "a<b", "CON", "ÉTÉ", "\xff"} {
		if _, err := os.Stat("out/v=" + v + "/data_0.csv"); err != nil {
			t.Error(err)
		}
	}
}

func TestAnExportFailsIfAFileLosesItsName(t *testing.T) {
	if runtime.GOOS != "windows" {
		t.Skip("other systems keep the name")
	}
	Expect(t, withAwkwardValues(t), `
		COPY t TO 'out' (FORMAT csv, PER_THREAD_OUTPUT, FILE_EXTENSION 'csv.') => error: does not keep the name "data_0.csv."`)
}

func TestAQueriedFileCanBeReplacedAndRemoved(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	e := OpenEngine(t, Options{})
	client := ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{Files: []string{dir}})
	for _, name := range []string{"a.parquet", "a.arrow", "a.csv", "a.json.gz"} {
		Expect(t, e, strings.ReplaceAll(`
			COPY (SELECT 1 AS n) TO 'FILE'
			COPY (SELECT n + 1 AS n FROM 'FILE') TO 'FILE'
			COPY (SELECT 3 AS n) TO 'new FILE'
			FROM 'FILE' => 2`, "FILE", name))
		Expect(t, client, "FROM '"+name+"' => 2")
		if err := os.Rename("new "+name, name); err != nil {
			t.Fatal(err)
		}
		Expect(t, e, "FROM '"+name+"' => 3")
		Expect(t, client, "FROM '"+name+"' => 3")
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	Expect(t, e, `
		COPY (SELECT 1 AS k, 1 AS n) TO 'out' (FORMAT parquet, PARTITION_BY k)
		COPY (SELECT k + 1 AS k, n FROM 'out') TO 'out' (FORMAT parquet, PARTITION_BY k, OVERWRITE)
		SELECT k FROM 'out' => 2`)
	if err := os.RemoveAll("out"); err != nil {
		t.Error(err)
	}
	if left, err := filepath.Glob("*"); len(left) > 0 || err != nil {
		t.Errorf("%q are left: %v", left, err)
	}
}
