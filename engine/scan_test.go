package engine_test

import (
	stdsql "database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// Both kinds of DB answer alike.
func bothKinds(t *testing.T) map[string]DB {
	e := OpenEngine(t, Options{})
	return map[string]DB{"engine": e, "client": ServeTo(t, e, ServeOptions{})}
}

func TestExecTellsHowManyRows(t *testing.T) {
	file := WriteFile(t, "t.sor", "<1><a>\n<2><\n<3><c>\n")
	for name, db := range bothKinds(t) {
		for _, c := range []struct {
			text string
			want Result
		}{
			{"LOAD '" + file + "' INTO t", Result{Rows: 2, Message: "t: 2 rows loaded"}},
			{"CREATE TABLE u AS SELECT * FROM t WHERE c0 > 1", Result{Rows: 1, Message: "u: 1 row"}},
			{"SELECT * FROM t", Result{}},
			{"DROP TABLE u", Result{Message: "u dropped"}},
			{"DROP TABLE t", Result{Message: "t dropped"}},
		} {
			got, err := db.Exec(t.Context(), c.text)
			if strings.HasPrefix(c.text, "LOAD") && len(got.Warnings) == 0 {
				t.Errorf("%s: the dropped row is not told", name)
			}
			got.Warnings = nil
			if err != nil || !reflect.DeepEqual(got, c.want) {
				t.Errorf("%s: %s gives %+v, %v", name, c.text, got, err)
			}
		}
		if _, err := db.Exec(t.Context(), "DROP TABLE t"); !errors.Is(err, ErrNoTable) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestBothKindsOfDBLoadAndDrop(t *testing.T) {
	file := WriteFile(t, "it's.sor", "<1><a>\n<2><\n<x><c>\n<3><d><e>\n")
	options := LoadOptions{Columns: []LoadColumn{{Name: "a `b`", Type: Int, Typed: true}, {Name: "select"}}, OnMismatch: MismatchSkip, Sample: -1}
	var reports []*LoadReport
	for name, db := range bothKinds(t) {
		r, err := db.Load(t.Context(), "a `table`", file, options)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		reports = append(reports, r)
		tables, err := db.Tables(t.Context())
		if err != nil || len(tables) != 1 || tables[0].Name != "a `table`" || tables[0].Rows != 2 || !reflect.DeepEqual(tables[0].Columns, r.Columns) {
			t.Errorf("%s: %+v, %v", name, tables, err)
		}
		if err := db.Drop(t.Context(), "a `table`"); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if !reflect.DeepEqual(reports[0], reports[1]) || reports[0].Dropped != 2 {
		t.Errorf("%+v\n%+v", reports[0], reports[1])
	}
}

func TestQueryRow(t *testing.T) {
	for name, db := range bothKinds(t) {
		var n int
		if err := db.QueryRow(t.Context(), "SELECT ? + 1", 2).Scan(&n); err != nil || n != 3 {
			t.Errorf("%s: %d, %v", name, n, err)
		}
		if err := db.QueryRow(t.Context(), "SELECT 1 FROM (SELECT 1 a) t WHERE a > 1").Scan(&n); !errors.Is(err, stdsql.ErrNoRows) {
			t.Errorf("%s: no row gives %v", name, err)
		}
		if err := db.QueryRow(t.Context(), "SELECT nothing").Scan(&n); err == nil || errors.Is(err, ErrNoRows) {
			t.Errorf("%s: an error gives %v", name, err)
		}
	}
	if err := new(Row).Scan(); err == nil {
		t.Error("an empty Row has a row")
	}
}

type address struct{ City string }

type person struct {
	address
	FullName string
	Years    *int      `db:"age"`
	Born     time.Time // of a STRING
	Seen     stdsql.NullString
	other    int
}

func TestCollectFillsStructs(t *testing.T) {
	e := OpenEngine(t, Options{})
	query := "SELECT 'Ada' full_name, 36 AGE, '1815-12-10' born, NULL seen, 'London' city UNION ALL SELECT 'Bob', NULL, '2001-02-03 04:05:06', 'x', 'Prague'"
	got, err := Collect[person](e.Query(t.Context(), strings.Replace(query, "AGE", "age", 1)))
	age := 36
	want := []person{
		{address{"London"}, "Ada", &age, time.Date(1815, 12, 10, 0, 0, 0, 0, time.UTC), stdsql.NullString{}, 0},
		{address{"Prague"}, "Bob", nil, time.Date(2001, 2, 3, 4, 5, 6, 0, time.UTC), stdsql.NullString{String: "x", Valid: true}, 0},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := Collect[*string](e.Query(t.Context(), "SELECT 'a' UNION ALL SELECT NULL")); err != nil || len(got) != 2 || *got[0] != "a" || got[1] != nil {
		t.Errorf("%v, %v", got, err)
	}
	for text, want := range map[string]string{
		"SELECT 1 other":                "has no field for column other",
		"SELECT 'x' born":               `"x" is not a date`,
		"SELECT 1 full_name, 2 missing": "missing",
		"SELECT nothing":                "unknown column nothing",
	} {
		if _, err := Collect[person](e.Query(t.Context(), text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	if n := Core(e).Running(); n != 0 {
		t.Errorf("%d statements still run", n)
	}
}

type celsius float64

func (c celsius) Value() (driver.Value, error) { return float64(c)*9/5 + 32, nil }

func TestTimesAndValuersAreArguments(t *testing.T) {
	e := OpenEngine(t, Options{})
	at := time.Date(2024, 5, 1, 14, 30, 0, 0, time.FixedZone("", 2*3600))
	var text string
	var back time.Time
	var warm float64
	var year int
	err := e.QueryRow(t.Context(), "SELECT ?, ?, ?, YEAR(?)", at, &at, celsius(20), at).Scan(&text, &back, &warm, &year)
	if err != nil || text != "2024-05-01 12:30:00" || !back.Equal(at) || warm != 68 || year != 2024 {
		t.Errorf("%q, %v, %v, %d, %v", text, back, warm, year, err)
	}
	var none *celsius
	if got := RowsOf(t, e, "SELECT ?", none)[0][0]; got.Valid {
		t.Errorf("a nil pointer is %v", got)
	}
}

func TestEachStatementIsTold(t *testing.T) {
	var mu sync.Mutex
	var told []string
	e := OpenEngine(t, Options{OnStatement: func(s StatementInfo) {
		mu.Lock()
		defer mu.Unlock()
		told = append(told, fmt.Sprint(s.Text, " ", s.Err != nil, " ", s.Elapsed > 0))
	}})
	c := ServeTo(t, e, ServeOptions{})
	for _, text := range []string{"CREATE TABLE t AS SELECT 1 x", "SELECT nothing FROM t", "SELECT x FROM t"} {
		e.Exec(t.Context(), text)
		c.Exec(t.Context(), text)
	}
	want := []string{"CREATE TABLE t AS SELECT 1 x false true", "CREATE TABLE t AS SELECT 1 x true true",
		"SELECT nothing FROM t true true", "SELECT nothing FROM t true true", "SELECT x FROM t false true", "SELECT x FROM t false true"}
	if !slices.Equal(told[:min(len(told), len(want))], want) {
		t.Errorf("%q", told)
	}
}

func TestBothKindsOfDBMakeTables(t *testing.T) {
	const n = 40_000 // several blocks
	for name, db := range bothKinds(t) {
		w, err := db.Create(t.Context(), "t", FrameColumns)
		if err != nil {
			t.Fatal(name, err)
		}
		if err := w.Slices(FrameSlices(0, n)...); err != nil {
			t.Fatal(name, err)
		}
		for i := range 1000 {
			if err := w.Row(FrameRow(n + i)...); err != nil {
				t.Fatal(name, err)
			}
		}
		if tables, err := db.Tables(t.Context()); err != nil || len(tables) != 0 {
			t.Errorf("%s: before Commit there are %v, %v", name, tables, err)
		}
		if err := w.Commit(t.Context()); err != nil {
			t.Fatal(name, err)
		}
		if w, err = db.Append(t.Context(), "t"); err != nil {
			t.Fatal(name, err)
		}
		if err := errors.Join(w.Slices(FrameSlices(n+1000, n+1100)...), w.Row(FrameRow(n+1100)...), w.Commit(t.Context())); err != nil {
			t.Fatal(name, err)
		}
		rows, err := db.Query(t.Context(), "SELECT * FROM t")
		_, all := ReadAll(t, rows, err)
		if len(all) != n+1101 {
			t.Errorf("%s: %d rows", name, len(all))
		}
		for i, row := range all {
			for c, v := range row {
				if want := FrameRow(i)[c]; v.Any() != want {
					t.Fatalf("%s: row %d, column %d is %v, want %v", name, i, c, v, want)
				}
			}
		}
		w, err = db.Create(t.Context(), "t", FrameColumns)
		if err == nil {
			err = w.Commit(t.Context())
		}
		if !errors.Is(err, ErrTableExists) {
			t.Errorf("%s: a second table t: %v", name, err)
		}
		if w, err = db.Create(t.Context(), "u", FrameColumns); err != nil {
			t.Fatal(name, err)
		}
		if err := errors.Join(w.Row(FrameRow(0)...), w.Abort()); err != nil {
			t.Error(name, err)
		}
		if _, err := db.Create(t.Context(), "v", nil); err == nil {
			t.Errorf("%s: a table without columns", name)
		}
		if _, err := db.Append(t.Context(), "v"); !errors.Is(err, ErrNoTable) {
			t.Errorf("%s: append to no table: %v", name, err)
		}
		if err := db.Drop(t.Context(), "t"); err != nil {
			t.Error(name, err)
		}
		WaitFor(t, func() bool { tables, err := db.Tables(t.Context()); return err == nil && len(tables) == 0 })
	}
}
