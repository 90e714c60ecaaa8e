package iceberg_test

import (
	"archive/zip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	_ "github.com/eau2db/eau2/engine/iceberg"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
	"github.com/eau2db/eau2/sor"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type (
	file   = icebergtest.File
	object = icebergtest.Object
)

// table is a table with an engine. Statements have @ for its directory.
type table struct {
	testing.TB
	*icebergtest.Table
	e *engine.Engine
}

func newTable(t testing.TB, columns ...string) table {
	dir := filepath.ToSlash(t.TempDir()) + "/t"
	return table{t, &icebergtest.Table{Dir: dir, Fields: icebergtest.Fields(columns...)}, OpenEngine(t, engine.Options{})}
}

// ofPyIceberg returns a copy of a table that testdata/make.py has written.
func ofPyIceberg(test testing.TB, name string) table {
	t := newTable(test)
	z, err := zip.OpenReader("testdata/tables.zip")
	t.check(err)
	defer z.Close()
	t.check(os.CopyFS(t.Dir, z))
	t.Dir += "/" + name
	return t
}

func (t table) check(err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (t table) commit(files ...file) {
	t.Helper()
	t.check(t.Commit(files...))
}

// data writes the rows of SELECT … to a Parquet file.
func (t table) data(name, query string) file {
	t.Helper()
	t.check(t.Write("data/"+name, nil))
	t.has("COPY (SELECT "+query+") TO '@/data/"+name+"' (FORMAT parquet, TYPED true, ROW_GROUP_SIZE 1500)", "written")
	return file{Name: name}
}

// positions writes position deletes, from a query with the columns name and pos.
func (t table) positions(name, from string) file {
	t.data(name, "'"+icebergtest.Path("")+"' || name AS file_path, pos FROM ("+from+") d(name, pos)")
	return file{Name: name, Content: 1}
}

func (t table) equality(name, query string, ids ...int) file {
	t.data(name, query)
	return file{Name: name, Content: 2, More: object{"equality_ids": ids}}
}

func (t table) vector(data string, rows ...uint64) file {
	f, err := t.WriteVector(data, rows...)
	t.check(err)
	return f
}

func in(partition int, f file) file {
	f.Partition = partition
	return f
}

// settle waits until the files are old enough to be cached and shared.
func (t table) settle() {
	WaitFor(t, func() bool {
		stamp, err := sor.StampOf(t.Dir + "/**")
		return err == nil && stamp.Settled()
	})
}

func (t table) ask(statement string) string {
	got := Text(t, t.e, strings.ReplaceAll(statement, "@", t.Dir), false)
	return strings.NewReplacer("\n", "; ", t.Dir, "@", "'", "").Replace(strings.TrimSpace(got))
}

// is checks the rows of a query, without its columns.
func (t table) is(query, want string) {
	t.Helper()
	if columns, got, _ := strings.Cut(t.ask(query), "; "); got != want {
		t.Errorf("%s: %s\n got %s\nwant %s", query, columns, got, want)
	}
}

func (t table) has(statement, want string) {
	t.Helper()
	if got := t.ask(statement); !strings.Contains(got, want) {
		t.Errorf("%s:\n got %s\nwant %s", statement, got, want)
	}
}

// same compares the answers of a query with the table and with other rows in place of #.
func (t table) same(query, rows string) {
	t.Helper()
	got, want := t.ask(strings.ReplaceAll(query, "#", "'@'")), t.ask(strings.ReplaceAll(query, "#", rows))
	if got != want || strings.HasPrefix(got, "error") {
		t.Errorf("%s:\n got %.600s\nwant %.600s", query, got, want)
	}
}
