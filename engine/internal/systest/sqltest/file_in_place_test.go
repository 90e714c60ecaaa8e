package sqltest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/sor"
)

func TestQueryOfAFileWarnsOfWhatReadingItLost(t *testing.T) {
	e := OpenEngine(t, Options{})
	file := filepath.Join(t.TempDir(), "bad.sor")
	if err := os.WriteFile(file, []byte("<1><2>\n<1 2>\n<3><4>\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, stmt := range []string{"SELECT COUNT(*) FROM '" + file + "'", "CREATE TABLE c AS SELECT * FROM '" + file + "'", "SELECT 1 FROM '" + file + "'"} {
		rows, err := e.Query(t.Context(), stmt)
		if err != nil {
			t.Fatal(err)
		}
		if w := strings.Join(rows.Warnings(), "\n"); !strings.Contains(w, "1 row dropped") {
			t.Errorf("%s: the warnings are %q", stmt, w)
		}
		if err := rows.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// answer returns the only value of a result.
func answer(t *testing.T, e *Engine, text string) string {
	t.Helper()
	rows := RowsOf(t, e, text)
	if len(rows) != 1 || len(rows[0]) != 1 {
		t.Fatalf("%s: %v", text, rows)
	}
	return rows[0][0].String()
}

func TestFileThatWasReplacedIsReadAgain(t *testing.T) {
	e := OpenEngine(t, Options{})
	dir := t.TempDir()
	file, other := filepath.Join(dir, "f.sor"), filepath.Join(dir, "other.sor")
	long := time.Now().Add(-time.Hour)
	for i, replace := range []func(text string) error{
		func(text string) error { // mv
			writeFile(t, other, text)
			return errors.Join(os.Chtimes(other, long, long), os.Rename(other, file))
		},
		func(text string) error { // cp -p, rsync -t --inplace
			writeFile(t, file, text)
			return os.Chtimes(file, long, long)
		},
	} {
		for round := range 3 {
			want := strconv.Itoa(10*i + round + 10)
			if err := replace("<" + want + ">\n"); err != nil {
				t.Fatal(err)
			}
			for range 2 {
				if got := answer(t, e, "SELECT * FROM '"+file+"'"); got != want {
					t.Errorf("the file has %s, the answer is %s", want, got)
				}
			}
			WaitFor(t, func() bool { // so that the table is kept from now on
				stamp, err := sor.StampOf(file)
				return err == nil && stamp.Settled()
			})
			answer(t, e, "SELECT * FROM '"+file+"'")
		}
	}
	for i := range 200 { // within a step of the file system's clock
		want := strconv.Itoa(100 + i)
		writeFile(t, file, "<"+want+">\n")
		if got := answer(t, e, "SELECT * FROM '"+file+"'"); got != want {
			t.Fatalf("the file has %s, the answer is %s", want, got)
		}
	}
}

func TestFilesInPlaceGiveWayToTheBudget(t *testing.T) {
	const budget = 4 << 20
	e := OpenEngine(t, Options{Memory: budget, Threads: 1})
	dir := t.TempDir()
	path := func(i int) string { return filepath.Join(dir, fmt.Sprint(i, ".sor")) }
	var b strings.Builder
	for i := range 60_000 {
		fmt.Fprintf(&b, "<%d><%d>\n", i*1_000_003, i)
	}
	const files = 12 // of half a MB each
	for i := range files {
		writeFile(t, path(i), b.String())
	}
	for range testsize.Of(1, 2, 2) {
		for i := range files {
			if got := answer(t, e, "SELECT SUM(c1) FROM '"+path(i)+"'"); got != "1799970000" {
				t.Fatalf("file %d has the sum %s", i, got)
			}
			if used, _ := e.MemoryUsed(); used > budget {
				t.Fatalf("%d bytes are used of a budget of %d", used, budget)
			}
		}
	}
	if Core(e).HasCached(path(0)) || !Core(e).HasCached(path(files-1)) {
		t.Error("it is not the files used last that are kept")
	}
	// An operator that needs memory gets it.
	if got := answer(t, e, "SELECT COUNT(*) FROM (SELECT c0 FROM '"+path(0)+"' GROUP BY c0) q"); got != "60000" {
		t.Errorf("%s groups", got)
	}
	// A file that is larger than the budget can be queried anyway.
	writeFile(t, path(0), strings.Repeat(b.String(), 10))
	for range 2 {
		if got := answer(t, e, "SELECT SUM(c1) FROM '"+path(0)+"'"); got != "17999700000" {
			t.Errorf("the sum of the large file is %s", got)
		}
	}
	if used, _ := e.MemoryUsed(); used > budget {
		t.Errorf("%d bytes are used of a budget of %d", used, budget)
	}
}

func TestStandardInputIsATable(t *testing.T) {
	defer func(f *os.File) { os.Stdin = f }(os.Stdin)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	os.Stdin = r
	if _, err := w.WriteString("<1>\n<2>\n"); err != nil {
		t.Fatal(err)
	}
	w.Close()
	e := OpenEngine(t, Options{})
	for range 2 {
		if got := answer(t, e, "SELECT SUM(c0) FROM '-'"); got != "3" {
			t.Errorf("the sum is %s", got)
		}
	}
}

// A query that needs only the first rows of a large file reads only these, and gets the same as
// from the whole file.
func TestFirstRowsOfALargeFile(t *testing.T) {
	var text strings.Builder
	text.WriteString("id,name,note\n")
	for i := range 60_000 {
		fmt.Fprintf(&text, "%d,name %d,\"a note\nof two lines\"\n", i, i%100)
	}
	file := WriteFile(t, "f.csv", text.String())
	loaded := OpenEngine(t, Options{})
	if _, err := loaded.Load(t.Context(), "whole", file, LoadOptions{}); err != nil {
		t.Fatal(err)
	}
	for n, c := range []struct {
		query string
		whole bool // the file is read to its end
	}{
		{"SELECT * FROM $ LIMIT 3", false},
		{"SELECT id * 2, name FROM $ WHERE id > 5 LIMIT 4 OFFSET 2", false},
		{"SELECT id, note FROM $ LIMIT 2 OFFSET 5000", false},
		{"SELECT name FROM (SELECT * FROM $) d LIMIT 5", false},
		{"EXPLAIN SELECT name, COUNT(*) FROM $ GROUP BY name ORDER BY 2", false},
		{"SELECT id FROM $ WHERE id >= 59998 LIMIT 3", true},
		{"SELECT id FROM $ LIMIT 3 OFFSET 59998", true},
		{"SELECT id FROM $ OFFSET 59998", true},
		{"SELECT id FROM $ LIMIT 9223372036854775807 OFFSET 59998", true},
		{"SELECT id FROM $ ORDER BY id DESC LIMIT 3", true},
		{"SELECT COUNT(*) FROM $ LIMIT 1", true},
		{"SELECT id FROM $ WHERE id = (SELECT MAX(id) FROM $) LIMIT 1", true},
		{"SELECT (SELECT MAX(id) FROM $) AS m FROM $ LIMIT 1", true},
	} {
		if !InShare(n, 4, 1) {
			continue
		}
		e := OpenEngine(t, Options{})
		got := Text(t, e, strings.ReplaceAll(c.query, "$", "'"+file+"'"), false)
		if want := Text(t, loaded, strings.ReplaceAll(c.query, "$", "whole"), false); !strings.HasPrefix(c.query, "EXPLAIN") && got != want {
			t.Errorf("%s gives\n%s\nwant\n%s", c.query, got, want)
		}
		if Core(e).HasCached(file) != c.whole {
			t.Errorf("%s: the whole file is read: %v, want %v", c.query, !c.whole, c.whole)
		}
	}
}

func TestFirstObjectsOfALargeArray(t *testing.T) {
	for _, between := range []string{",", ",\n", " , \n  "}[:testsize.Of(1, 3, 3)] {
		var text strings.Builder
		for i := range 20_000 {
			fmt.Fprintf(&text, "%s{\"id\":%d,\"name\":%s\"name %d\"}", []string{"[", between}[min(i, 1)], i, strings.TrimLeft(between, " ,"), i)
		}
		file := WriteFile(t, "f.json", text.String()+"]")
		e := OpenEngine(t, Options{})
		if got := fmt.Sprint(RowsOf(t, e, "SELECT id, name FROM '"+file+"' LIMIT 2 OFFSET 5000")); got != "[[5000 name 5000] [5001 name 5001]]" {
			t.Errorf("got %s", got)
		}
		if Core(e).HasCached(file) {
			t.Error("the whole file is read")
		}
		if got := fmt.Sprint(RowsOf(t, e, "SELECT COUNT(*), MAX(id) FROM '"+file+"'")); got != "[[20000 19999]]" {
			t.Errorf("got %s", got)
		}
	}
}

// A file that is kept needs no look at its first rows, whatever name a query gives it.
func TestACachedFileIsKnownByEachOfItsNames(t *testing.T) {
	file := WriteFile(t, "f.sor", "<1>\n")
	t.Chdir(filepath.Dir(file))
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "SELECT COUNT(*) FROM 'f.sor'")
	for _, name := range []string{"f.sor", "./f.sor", file} {
		if !Core(e).HasCached(name) {
			t.Errorf("%s is not kept", name)
		}
	}
}
