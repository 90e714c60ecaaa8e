package sqltest

import (
	"bytes"
	stdsql "database/sql"
	"database/sql/driver"
	"fmt"
	"math"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const (
	wideDigits = "12345678901234567890.12"
	wideQuery  = "SELECT x::DECIMAL(30, 2) AS x FROM (VALUES ('1.50'), (NULL), ('" + wideDigits + "')) v(x)"
	hugeDigits = "18446744073709551614"
	hugeQuery  = "SELECT 9223372036854775807::HUGEINT * 2 AS n"
)

// money is a decimal as libraries have it: its value is a string of digits.
type money struct{ digits string }

func (m money) Value() (driver.Value, error) { return m.digits, nil }

func (m *money) Scan(v any) error {
	m.digits = fmt.Sprint(v)
	return nil
}

func openRows(t *testing.T, e *Engine, query string, args ...any) *Rows {
	t.Helper()
	rows, err := e.Query(t.Context(), query, args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { rows.Close() })
	return rows
}

func warnsOfRounding(rows *Rows) bool {
	all := rows.Warnings()
	return len(all) == 1 && strings.Contains(all[0], "rounded to the nearest double, such as "+wideDigits)
}

func TestTextHasAllDigits(t *testing.T) {
	e := OpenEngine(t, Options{})
	for format, want := range map[string]string{
		"csv":   "x\n1.5\n\n" + wideDigits + "\n",
		"jsonl": "{\"x\":1.5}\n{\"x\":null}\n{\"x\":" + wideDigits + "}\n",
		"sor":   "<1.5>\n<>\n<" + wideDigits + ">\n",
	} {
		var b bytes.Buffer
		rows := openRows(t, e, wideQuery) // from the plan cache after the first time
		if _, err := rows.Write(&b, WriteOptions{Format: format}); err != nil || b.String() != want || rows.Warnings() != nil {
			t.Errorf("%s: got %q, %v, %q", format, &b, err, rows.Warnings())
		}
		if rows.Columns()[0].Type != Float {
			t.Errorf("the column is a %s", rows.Columns()[0].Type)
		}
	}
}

func TestNewRowsKeepDigits(t *testing.T) {
	var b bytes.Buffer
	wide := Value{Type: Float, Valid: true, Float: 12345678901234567890.12, Str: wideDigits}
	rows := NewRows([]Column{{Name: "x", Type: Float}}, []Value{FloatValue(1)}, []Value{wide}, []Value{FloatValue(2)})
	rows.Next()
	if _, err := rows.Write(&b, WriteOptions{}); err != nil || b.String() != "x\n"+wideDigits+"\n2.0\n" {
		t.Errorf("got %q, %v", &b, err)
	}
}

func TestScanTakesAllDigitsOrWarns(t *testing.T) {
	e := OpenEngine(t, Options{})
	const query = wideQuery + " WHERE LENGTH(x) > 9"
	var text string
	var optional *string
	var null stdsql.NullString
	var scanner money
	var ratio big.Rat
	for _, dest := range []any{&text, &optional, &null, &scanner, &ratio} {
		rows := OneRow(t, e, query)
		if err := rows.Scan(dest); err != nil || rows.Warnings() != nil {
			t.Fatalf("%T: %v, %q", dest, err, rows.Warnings())
		}
	}
	for _, got := range []string{text, *optional, null.String, scanner.digits, ratio.FloatString(2)} {
		if got != wideDigits {
			t.Errorf("got %s", got)
		}
	}
	var x float64
	var anything any
	var nullable stdsql.NullFloat64
	for _, dest := range []any{&x, &anything, &nullable} {
		rows := OneRow(t, e, query)
		if err := rows.Scan(dest); err != nil || !warnsOfRounding(rows) {
			t.Errorf("%T: %v, %q", dest, err, rows.Warnings())
		}
	}
	if x != 12345678901234567890.12 || anything != x || nullable.Float64 != x {
		t.Errorf("got %v, %v and %v", x, anything, nullable)
	}
	if err := OneRow(t, e, query).Scan(new(big.Int)); err == nil {
		t.Error("a big.Int takes a fraction")
	}
	if got, err := Collect[*big.Rat](e.Query(t.Context(), wideQuery)); err != nil || fmt.Sprint(got) != "[3/2 <nil> 308641972530864197253/25]" {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestDoublesWarnOnlyOfLostDigits(t *testing.T) {
	e := OpenEngine(t, Options{})
	write := func(format string) func(*Rows) {
		return func(rows *Rows) { rows.Write(new(bytes.Buffer), WriteOptions{Format: format}) }
	}
	for name, read := range map[string]func(*Rows){
		"parquet": write("parquet"),
		"arrow":   write("arrow"),
		"batches": func(rows *Rows) {
			for b := range rows.Batches() {
				b.Floats(0)
			}
		},
		"records": func(rows *Rows) {
			for r, _ := rows.Arrow(); r.Next(); {
			}
		},
	} {
		lossy, exact := openRows(t, e, wideQuery), openRows(t, e, wideQuery+" LIMIT 2")
		read(lossy)
		read(exact)
		if lossy.Err() != nil || !warnsOfRounding(lossy) || exact.Err() != nil || exact.Warnings() != nil {
			t.Errorf("%s: %v, %q and %v, %q", name, lossy.Err(), lossy.Warnings(), exact.Err(), exact.Warnings())
		}
	}
	if got := Text(t, e, "SELECT CAST(x AS STRING) AS s FROM ("+wideQuery+") WHERE x > 2", false); got != "s STRING\n'"+wideDigits+"'\n" {
		t.Errorf("the advice of the warning gives %s", got)
	}
}

func TestTypedFilesHaveAllDigits(t *testing.T) {
	e := OpenEngine(t, Options{Typed: true})
	RowsOf(t, e, "CREATE TABLE ids (id DECIMAL(20, 0))")
	RowsOf(t, e, "INSERT INTO ids VALUES ('"+hugeDigits+"')")
	for query, want := range map[string]string{wideQuery + " WHERE LENGTH(x) > 9": wideDigits, "FROM ids": hugeDigits} {
		r, err := openRows(t, e, query).Arrow()
		if err != nil || !r.Next() {
			t.Fatal(err)
		}
		a, ok := r.RecordBatch().Column(0).(*array.Decimal128)
		if !ok || a.Value(0).BigInt().String() != strings.Replace(want, ".", "", 1) {
			t.Errorf("%s: got %v", query, r.RecordBatch())
		}
		for _, name := range []string{"a.parquet", "a.arrow"} {
			path := filepath.Join(t.TempDir(), name)
			copied := Text(t, e, "COPY ("+query+") TO '"+path+"' WITH (typed)", false)
			if got := RowsOf(t, e, "FROM '"+path+"'"); got[0][0].String() != want || strings.Contains(copied, "warning") {
				t.Errorf("%s in %s: got %v after %s", query, name, got, copied)
			}
		}
	}
}

func TestPartitionsDifferInTheirLastDigit(t *testing.T) {
	e, dir := OpenEngine(t, Options{}), filepath.Join(t.TempDir(), "out")
	RowsOf(t, e, "COPY (SELECT '"+wideDigits+"'::DECIMAL(30, 2) + i AS k, i FROM range(2) r(i)) TO '"+dir+"' WITH (FORMAT csv, PARTITION_BY (k))")
	if all, err := os.ReadDir(dir); len(all) != 2 || all[0].Name() != "k="+wideDigits {
		t.Errorf("got %v, %v", all, err)
	}
}

func TestHugeintBeyondIntIsShownOrOverflows(t *testing.T) {
	e := OpenEngine(t, Options{})
	var n big.Int
	var unsigned uint64
	for _, dest := range []any{&n, &unsigned} {
		if err := OneRow(t, e, hugeQuery).Scan(dest); err != nil {
			t.Error(err)
		}
	}
	if v := OneRow(t, e, hugeQuery).Value(0); v.Type != Int || v.String() != hugeDigits || n.String() != hugeDigits || fmt.Sprint(unsigned) != hugeDigits {
		t.Errorf("got %v, %v and %v", v, &n, unsigned)
	}
	batches := openRows(t, e, hugeQuery)
	for b := range batches.Batches() {
		b.Ints(0)
	}
	_, written := openRows(t, e, hugeQuery).Write(new(bytes.Buffer), WriteOptions{Format: "parquet"})
	for i, err := range []error{OneRow(t, e, hugeQuery).Scan(new(int64)), batches.Err(), written} {
		if err == nil || !strings.Contains(err.Error(), "INT overflow") {
			t.Errorf("reader %d: got %v", i, err)
		}
	}
}

func TestDecimalParametersAreExact(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t (id INT, x DECIMAL(30, 2), price DECIMAL(6, 2))")
	ratio, _ := new(big.Rat).SetString("12345678901234567890.13")
	whole, _ := new(big.Int).SetString("98765432109876543210", 10)
	for i, x := range []any{money{wideDigits}, ratio, whole, uint64(math.MaxUint64 - 1), "0.1"} {
		RowsOf(t, e, "INSERT INTO t VALUES (?, ?, ?)", i, x, money{"4.35"})
	}
	for _, c := range []struct {
		query string
		arg   any
		want  string
	}{
		{"SELECT id FROM t WHERE x = ?", money{wideDigits}, "[[0]]"},
		{"SELECT id FROM t WHERE x = ?", ratio, "[[1]]"},
		{"SELECT id FROM t WHERE x = ?", whole, "[[2]]"},
		{"SELECT id FROM t WHERE x = ?", uint64(math.MaxUint64 - 1), "[[3]]"},
		{"SELECT id FROM t WHERE x = ?", big.NewRat(1, 10), "[[4]]"},
		{"SELECT id FROM t WHERE x = ?", 0.1, "[[4]]"},
		{"SELECT id FROM t WHERE x = ?", 12345678901234567000.0, "[]"},
		{"SELECT id FROM t WHERE x IN ? ORDER BY id", []money{{"0.10"}, {wideDigits}}, "[[0] [4]]"},
		{"SELECT id FROM t WHERE x BETWEEN 1 AND ?", wideDigits, "[[0]]"},
		{"SELECT COUNT(*) FROM t WHERE price = ?", "4.350", "[[5]]"},
		{"SELECT price * ? FROM t LIMIT 1", money{"3.0"}, "[[13.05]]"},
		{"SELECT price + ? FROM t LIMIT 1", wideDigits, "[[12345678901234567894.47]]"},
		{"SELECT x - ? FROM t WHERE id = 0", ratio, "[[-0.01]]"},
		{"SELECT COALESCE(NULLIF(price, 4.35), ?) FROM t LIMIT 1", wideDigits, "[[" + wideDigits + "]]"},
		{"SELECT CONCAT(price, ?) FROM t LIMIT 1", "1.50", "[[4.351.50]]"},
		{"SELECT ? * 3", big.NewRat(1, 10), "[[0.3]]"},
		{"SELECT ?", big.NewInt(7), "[[7]]"},
		{"SELECT ?", (*big.Int)(nil), "[[NULL]]"},
		{"SELECT ?", RowsOf(t, e, hugeQuery)[0][0], "[[" + hugeDigits + "]]"},
		{"UPDATE t SET x = x + ? WHERE id = 0 RETURNING x", money{"0.02"}, "[[12345678901234567890.14]]"},
	} {
		if got := fmt.Sprint(RowsOf(t, e, c.query, c.arg)); got != c.want {
			t.Errorf("%s with %v: got %s, want %s", c.query, c.arg, got, c.want)
		}
	}
	if _, err := e.Exec(t.Context(), "SELECT id FROM t WHERE price = ?", "cheap"); err == nil {
		t.Error("a DECIMAL is compared with a word")
	}
	RowsOf(t, e, "SET VARIABLE most = (SELECT MAX(x) FROM t)")
	if got := fmt.Sprint(RowsOf(t, e, "SELECT GETVARIABLE('most') + 1")); got != "[[98765432109876543211]]" {
		t.Errorf("the variable gives %s", got)
	}
}

func TestNewTablesKeepTheDigitsOfLaterRows(t *testing.T) {
	const first = "SELECT x::DECIMAL(30, 2) AS x FROM (VALUES (1.25), (NULL)) v(x)"
	for _, e := range []*Engine{OpenEngine(t, Options{}), OpenNodes(t, 3, 2, Options{})[0]} {
		makers := []string{"CREATE TABLE t AS " + first, "CREATE OR REPLACE TABLE t AS " + first}
		for _, path := range columnFiles(t, e, first) {
			makers = append(makers, "LOAD '"+path+"' INTO t", "CREATE TABLE t AS FROM '"+path+"'")
		}
		for _, maker := range makers {
			Expect(t, e, maker+`
				INSERT INTO t VALUES (10000000000000000000.01), (10000000000000000000.02)
				SELECT COUNT(DISTINCT x), SUM(x)::STRING FROM t => 3 20000000000000000001.28
				DROP TABLE t`)
		}
		Expect(t, e, `
			CREATE TABLE h (n HUGEINT)
			INSERT INTO h VALUES (1)
			CREATE TABLE t AS SELECT n, 2::HUGEINT AS m FROM h
			INSERT INTO t VALUES (100000000000000000001, 100000000000000000001)
			SELECT SUM(n + m)::STRING FROM t => 200000000000000000005`)
	}
}

func TestAWideDecimalThatStoresFloatsWarns(t *testing.T) {
	e := OpenEngine(t, Options{})
	var old sqltype.Schema
	old.Add("x", sqltype.Decimal(38, 18))
	w, err := Core(e).Loader.Open(t.Context(), load.Target{Name: "t"}.WithColumns(old))
	if err == nil {
		err = w.Commit(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	Expect(t, e, `
		INSERT INTO t VALUES (0.333333333333333333) => warning: ALTER COLUMN … TYPE DECIMAL(38, 18)
		ALTER TABLE t ALTER COLUMN x TYPE DECIMAL(38, 18)
		INSERT INTO t VALUES (0.777777777777777777)
		SELECT MAX(x)::STRING FROM t => 0.777777777777777777`)
}

func TestLoadedDecimalsHaveTheDigitsOfTheFile(t *testing.T) {
	e := OpenEngine(t, Options{})
	const query = "SELECT i, ((i - 500) * POW(10, i % 18 - 8))::DECIMAL(30, 8) AS x FROM RANGE(1000) r(i)"
	path := columnFiles(t, e, "SELECT i, ROUND(x, 8 - i % 18) AS x FROM ("+query+")")[0]
	Expect(t, e, strings.ReplaceAll(`
		LOAD '@' INTO t
		SELECT COUNT(*) FROM t JOIN '@' f USING (i) WHERE t.x = f.x AND t.x::STRING = f.x::STRING => 1000`, "@", path))
}
