package driver_test

import (
	"context"
	"database/sql"
	stddriver "database/sql/driver"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/driver"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// open opens a data source that closes at the end of the test.
func open(t testing.TB, source string) *sql.DB {
	t.Helper()
	db, err := sql.Open("eau2", source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// load makes the table fruit.
func load(t testing.TB, db interface {
	Exec(string, ...any) (sql.Result, error)
}) {
	t.Helper()
	file := enginetest.WriteFile(t, "fruit.sor", "<apple><3><0.5><1>\n<pear><><><0>\n<plum><12><0.25><>\n")
	r, err := db.Exec("LOAD '" + file + "' INTO fruit (name, units, price, ripe)")
	if err != nil {
		t.Fatal(err)
	}
	if n, err := r.RowsAffected(); n != 3 || err != nil {
		t.Fatalf("LOAD affects %d rows, %v", n, err)
	}
}

func TestValuesAndColumnTypes(t *testing.T) {
	db := open(t, "")
	load(t, db)
	r, err := db.Query("SELECT name, units, price, ripe FROM fruit ORDER BY name")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	types, err := r.ColumnTypes()
	if err != nil {
		t.Fatal(err)
	}
	var names, kinds []string
	var dest []any
	for _, c := range types {
		names, kinds = append(names, c.Name()), append(kinds, c.DatabaseTypeName())
		dest = append(dest, reflect.New(c.ScanType()).Interface())
		if nullable, ok := c.Nullable(); !nullable || !ok {
			t.Errorf("%s cannot be NULL", c.Name())
		}
	}
	if want := []string{"name", "units", "price", "ripe"}; !slices.Equal(names, want) {
		t.Errorf("columns %q", names)
	}
	if want := []string{"STRING", "INT", "FLOAT", "BOOL"}; !slices.Equal(kinds, want) {
		t.Errorf("types %q", kinds)
	}
	for _, want := range [][]any{{"apple", int64(3), 0.5, true}, {"pear", nil, nil, false}, {"plum", int64(12), 0.25, nil}} {
		if !r.Next() {
			t.Fatal(r.Err())
		}
		got := make([]any, len(want))
		if err := r.Scan(&got[0], &got[1], &got[2], &got[3]); err != nil || !slices.Equal(got, want) {
			t.Errorf("row %v, %v, want %v", got, err, want)
		}
		if err := r.Scan(dest...); err != nil {
			t.Error(err)
		}
		for i, d := range dest {
			if v, err := d.(stddriver.Valuer).Value(); v != want[i] || err != nil {
				t.Errorf("%s: a %T gets %v, %v", names[i], d, v, err)
			}
		}
	}
	if r.Next() || r.Err() != nil {
		t.Errorf("a fourth row, %v", r.Err())
	}
}

func TestParameters(t *testing.T) {
	db := open(t, "")
	for _, v := range []any{nil, true, int64(-7), 2.5, "a 'text'", ""} {
		var got any
		if err := db.QueryRow("SELECT ? AS x", v).Scan(&got); err != nil || got != v {
			t.Errorf("%v becomes %v, %v", v, got, err)
		}
	}
	for _, test := range []struct {
		text string
		args []any
		want string
	}{
		{"SELECT :a - :b", []any{sql.Named("b", 1), sql.Named("a", 3)}, "2"},
		{"SELECT ? IS NULL", []any{sql.NullInt64{}}, "true"},
		{"SELECT ?", []any{uint8(3)}, "3"},
		{"SELECT ?", []any{time.Date(2024, 5, 1, 12, 30, 0, 0, time.UTC)}, "2024-05-01 12:30:00"},
		{"SELECT 5 IN ?", []any{engine.SetOf(4, 5)}, "true"},
		{"SELECT ?", []any{engine.StringValue("a value")}, "a value"},
	} {
		var got string
		if err := db.QueryRow(test.text, test.args...).Scan(&got); err != nil || got != test.want {
			t.Errorf("%s with %v gives %q, %v", test.text, test.args, got, err)
		}
	}
	for _, args := range [][]any{{}, {1, 2}, {struct{}{}}, {sql.Named("x", 1)}} {
		var e *engine.Error
		if err := db.QueryRow("SELECT ?", args...).Scan(new(any)); !errors.As(err, &e) {
			t.Errorf("SELECT ? with %v: %v", args, err)
		}
	}
}

func TestStatementsTellHowManyRowsTheyAffect(t *testing.T) {
	db := open(t, "")
	load(t, db)
	for _, test := range []struct {
		text string
		want int64
	}{
		{"CREATE TABLE cheap AS SELECT * FROM fruit WHERE price < 1", 2},
		{"COPY fruit TO '" + filepath.Join(t.TempDir(), "fruit.csv") + "'", 3},
		{"SELECT * FROM fruit", 0},
		{"DROP TABLE cheap", 0},
	} {
		r, err := db.Exec(test.text)
		if err != nil {
			t.Errorf("%s: %v", test.text, err)
			continue
		}
		if n, err := r.RowsAffected(); n != test.want || err != nil {
			t.Errorf("%s affects %d rows, %v", test.text, n, err)
		}
		if _, err := r.LastInsertId(); err == nil {
			t.Errorf("%s: there is a last id", test.text)
		}
	}
}

func TestResultsOfOtherShapes(t *testing.T) {
	db := open(t, "")
	load(t, db)
	for _, test := range []struct {
		text          string
		columns, rows int
	}{
		{"SHOW TABLES LIKE 'fr%'", 5, 1},
		{"DESCRIBE fruit", 6, 4},
		{"SELECT name, name FROM fruit WHERE units > 100", 2, 0},
		{"CREATE TABLE copy AS SELECT * FROM fruit", 0, 0},
	} {
		r, err := db.Query(test.text)
		if err != nil {
			t.Errorf("%s: %v", test.text, err)
			continue
		}
		columns, err := r.Columns()
		n := 0
		for r.Next() {
			n++
		}
		if len(columns) != test.columns || n != test.rows || errors.Join(err, r.Err(), r.Close()) != nil {
			t.Errorf("%s: %q, %d rows, %v, %v", test.text, columns, n, err, r.Err())
		}
	}
}

func TestPreparedStatements(t *testing.T) {
	db := open(t, "")
	load(t, db)
	s, err := db.Prepare("SELECT name FROM fruit WHERE units = ?")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for units, want := range map[int]string{3: "apple", 12: "plum"} {
		var name string
		if err := s.QueryRow(units).Scan(&name); err != nil || name != want {
			t.Errorf("%d units of %q, %v", units, name, err)
		}
	}
	if _, err := s.Exec(1); err != nil {
		t.Error(err)
	}
	if _, err := s.Exec(); err == nil || !strings.Contains(err.Error(), "1 parameter") {
		t.Errorf("too few values: %v", err)
	}
	var e *engine.Error
	if _, err := db.Prepare("SELECT FROM fruit"); !errors.As(err, &e) || e.Col == 0 {
		t.Errorf("a wrong statement: %v", err)
	}
}

func TestAllConnectionsShareTheTables(t *testing.T) {
	for _, source := range []string{"", "dir=" + t.TempDir()} {
		db := open(t, source)
		load(t, db)
		var all sync.WaitGroup
		for i := range 20 {
			all.Go(func() {
				c, err := db.Conn(t.Context()) // of its own, while the others keep theirs
				if err != nil {
					t.Error(err)
					return
				}
				defer c.Close()
				mine := fmt.Sprint("t", i)
				if _, err := c.ExecContext(t.Context(), "CREATE TABLE "+mine+" AS SELECT * FROM fruit"); err != nil {
					t.Error(err)
				}
				var n int
				if err := db.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM "+mine).Scan(&n); err != nil || n != 3 {
					t.Errorf("%s: %s has %d rows, %v", source, mine, n, err)
				}
			})
		}
		all.Wait()
	}
}

func TestADirectoryIsFreeAfterClose(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "50% & more")
	source := "dir=" + strings.NewReplacer("%", "%25", "&", "%26").Replace(dir) + "&memory=1GB&threads=2"
	db, err := sql.Open("eau2", source)
	if err != nil {
		t.Fatal(err)
	}
	load(t, db)
	if other, err := sql.Open("eau2", source); err == nil {
		other.Close()
		t.Error("a directory has two engines")
	}
	reader := open(t, source+"&read-only=true")
	var n int
	if err := reader.QueryRow("SELECT COUNT(*) FROM fruit").Scan(&n); n != 3 || err != nil {
		t.Errorf("a reader sees %d rows, %v", n, err)
	}
	if _, err := reader.Exec("DROP TABLE fruit"); !errors.Is(err, engine.ErrReadOnly) {
		t.Errorf("a reader drops a table: %v", err)
	}
	if err := db.Close(); err != nil {
		t.Error(err)
	}
	if err := db.Ping(); err == nil {
		t.Error("a closed one answers")
	}
	if err := open(t, source).QueryRow("SELECT COUNT(*) FROM fruit").Scan(&n); n != 3 || err != nil {
		t.Errorf("%d rows are there again, %v", n, err)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}

func TestADataSourceHasADialect(t *testing.T) {
	for source, want := range map[string]string{"dialect=mysql": "a\nb", "dialect=standard": `a\nb`, "": `a\nb`} {
		s, err := open(t, source).Prepare(`SELECT 'a\nb'`)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		var got string
		if err := s.QueryRow().Scan(&got); err != nil || got != want {
			t.Errorf("%s: %q, %v", source, got, err)
		}
	}
}

func TestWrongSources(t *testing.T) {
	for source, want := range map[string]string{
		"tables":           `it must be "" for memory, "dir=DIR" for a directory, or "eau2://HOST:PORT" for a node`,
		"dir=t&cores=2":    `no option is called "cores", only constraints, dialect, dir, memory, multi-statements, pq, read-only, sessions, strict, temp-dir, temp-limit, threads`,
		"dir=":             "option dir has no value",
		"dir=100%":         "a % is written as %25",
		"memory=much":      `"much" is not a size such as 512MB`,
		"threads=0":        `"0" is not a number of threads`,
		"eau2://":          `"" is not the HOST:PORT of a node`,
		"eau2://a:1,b":     `"b" is not the HOST:PORT of a node`,
		"eau2://a:1/t":     `"a:1/t" is not the HOST:PORT of a node`,
		"eau2://a:1?dir=t": `no option is called "dir", only constraints, dialect, multi-statements, pq, sessions, strict, times, tls-ca, token-file`,
	} {
		db, err := sql.Open("eau2", source)
		if err == nil {
			db.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) || !strings.HasPrefix(err.Error(), fmt.Sprintf("data source %q: ", source)) {
			t.Errorf("%s: %v", source, err)
		}
	}
}

// long opens an engine whose query enginetest.LongAnswer takes a while, and an sql.DB around it.
func long(t *testing.T) (*engine.Engine, *sql.DB) {
	e := enginetest.Large(t, 20000, engine.Options{})
	db := sql.OpenDB(driver.NewConnector(e))
	t.Cleanup(func() { db.Close() })
	return e, db
}

func TestRowsThatNobodyReadsEnd(t *testing.T) {
	e, db := long(t)
	r, err := db.Query(enginetest.LongAnswer)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Next() {
		t.Fatal(r.Err())
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
	enginetest.WaitFor(t, func() bool { return enginetest.Core(e).Running() == 0 })
	if err := db.Ping(); err != nil {
		t.Error(err)
	}
}

func TestCancelledStatementsEnd(t *testing.T) {
	e, db := long(t)
	ctx, cancel := context.WithCancel(t.Context())
	r, err := db.QueryContext(ctx, enginetest.LongAnswer)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if !r.Next() {
		t.Fatal(r.Err())
	}
	cancel()
	for r.Next() {
	}
	if !errors.Is(r.Err(), context.Canceled) {
		t.Errorf("the rows end with %v", r.Err())
	}
	if _, err := db.ExecContext(ctx, "SELECT 1"); !errors.Is(err, context.Canceled) {
		t.Errorf("a statement that was cancelled before: %v", err)
	}
	ctx, cancel = context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, err := db.ExecContext(ctx, "SELECT SUM(LENGTH(REPEAT(text, row))) FROM t"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a statement out of time: %v", err)
	}
	enginetest.WaitFor(t, func() bool { return enginetest.Core(e).Running() == 0 })
}

func TestAProgramSharesItsEngine(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	db := sql.OpenDB(driver.NewConnector(e))
	load(t, db)
	if err := db.Close(); err != nil {
		t.Error(err)
	}
	if n := len(enginetest.RowsOf(t, e, "SELECT * FROM fruit")); n != 3 {
		t.Errorf("the engine has %d rows of it", n)
	}
	for _, none := range []engine.DB{nil, (*engine.Engine)(nil), &engine.Engine{}} {
		db := sql.OpenDB(driver.NewConnector(none))
		if err := db.Ping(); err == nil {
			t.Errorf("%#v answers", none)
		}
		db.Close()
	}
}

// Programs that wrap drivers, to trace them for example, call Open themselves.
func TestAConnectionWithAnEngineOfItsOwn(t *testing.T) {
	source := "dir=" + t.TempDir()
	for range 2 {
		c, err := open(t, "").Driver().Open(source)
		if err != nil {
			t.Fatal(err)
		}
		s, err := c.Prepare("SELECT ? + 1")
		if err != nil {
			t.Fatal(err)
		}
		r, err := s.(stddriver.StmtQueryContext).QueryContext(t.Context(), []stddriver.NamedValue{{Ordinal: 1, Value: int64(2)}})
		if err != nil {
			t.Fatal(err)
		}
		row := make([]stddriver.Value, 1)
		if err := r.Next(row); err != nil || row[0] != int64(3) {
			t.Errorf("%v, %v", row, err)
		}
		if err := errors.Join(r.Close(), s.Close(), c.Close()); err != nil {
			t.Error(err)
		}
	}
}

func TestDeprecatedConnectorsKeepTheirOptions(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	for want, c := range map[string]stddriver.Connector{
		"string string":            driver.NewConnector(e),
		"time.Time string":         driver.NewTimesConnector(e),
		"time.Time []interface {}": driver.NewTypedConnector(e),
	} {
		db := sql.OpenDB(c)
		var day, list any
		err := db.QueryRow("SELECT DATE '2024-01-05', [1]").Scan(&day, &list)
		if got := fmt.Sprintf("%T %T", day, list); err != nil || got != want {
			t.Errorf("got %s, want %s: %v", got, want, err)
		}
		db.Close()
	}
}
