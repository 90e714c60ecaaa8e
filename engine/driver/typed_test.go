package driver_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/lib/pq"

	"github.com/eau2db/eau2/engine/remote"
)

func TestTypedGivesEveryTypeItsForm(t *testing.T) {
	day := time.Date(2024, 2, 29, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		expr, name          string
		plain, times, typed any
	}{
		{"DATE '2024-02-29'", "DATE", "2024-02-29", day, day},
		{"TIME '09:30:00'", "TIME", "09:30:00", "09:30:00", time.Date(1, 1, 1, 9, 30, 0, 0, time.UTC)},
		{"INTERVAL 90 MINUTE", "INTERVAL", "01:30:00", "01:30:00", 90 * time.Minute},
		{"INTERVAL 1 MONTH", "INTERVAL", "1 month", "1 month", "1 month"},
		{"12.5::DECIMAL(10, 2)", "DECIMAL(10, 2)", 12.5, 12.5, "12.50"},
		{"[1, NULL]", "INT[]", "[1,null]", "[1,null]", []any{int64(1), nil}},
		{"{a: ['x']}", "STRUCT(a STRING[])", `{"a":["x"]}`, `{"a":["x"]}`, map[string]any{"a": []any{"x"}}},
		{"NULL::INT[]", "INT[]", nil, nil, nil},
	} {
		for source, want := range map[string]any{"": c.plain, "times=true": c.times, "typed=true": c.typed} {
			rows, err := open(t, source).Query("SELECT " + c.expr)
			if err != nil {
				t.Fatal(err)
			}
			var got any
			types, _ := rows.ColumnTypes()
			rows.Next()
			if rows.Scan(&got) != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s with %q: got %#v, want %#v", c.expr, source, got, want)
			}
			if name := types[0].DatabaseTypeName(); source == "typed=true" && name != c.name || source != "typed=true" && name != "STRING" && name != "FLOAT" {
				t.Errorf("%s with %q has the type %s", c.expr, source, name)
			}
			rows.Close()
		}
	}
}

func TestTypedDecimalsHaveAllDigits(t *testing.T) {
	const wide = "12345678901234567890.1"
	for source, want := range map[string]any{"": 12345678901234567890.1, "typed=true": "12345678901234567890.60"} {
		var got any
		if err := open(t, source).QueryRow("SELECT 0.5::DECIMAL(4, 2) + ?", wide).Scan(&got); err != nil || got != want {
			t.Errorf("with %q: got %#v, %v", source, got, err)
		}
	}
}

func TestColumnTypesHaveNamesAndSizes(t *testing.T) {
	addr, _ := serve(t, remote.ServeOptions{})
	for _, place := range []string{":memory:", "eau2://" + addr} {
		db := open(t, place+"?dialect=duckdb&typed=true")
		for name, size := range map[string][2]int64{
			"UUID": {}, "BLOB": {}, "TIMESTAMPTZ": {}, "TIMESTAMP": {}, "UUID[]": {}, "INT": {},
			"DECIMAL(10, 2)": {10, 2}, "DECIMAL(30, 4)": {30, 4},
		} {
			rows, err := db.Query("SELECT NULL::" + name)
			if err != nil {
				t.Fatal(err)
			}
			types, _ := rows.ColumnTypes()
			rows.Close()
			p, s, ok := types[0].DecimalSize()
			if got := types[0].DatabaseTypeName(); got != name || [2]int64{p, s} != size || ok != (p > 0) {
				t.Errorf("%s: %s is %s, with the size %d, %d, %v", place, name, got, p, s, ok)
			}
		}
	}
}

func TestTheTypesOfLibPQComeBack(t *testing.T) {
	addr, _ := serve(t, remote.ServeOptions{})
	const document = `{"a":[1,null]}`
	want := pq.StringArray{"a b", "", "NULL", `"\,{}`, "é"}
	for _, source := range []string{"dialect=postgres", "eau2://" + addr + "?dialect=duckdb"} {
		db := open(t, source+"&pq=true")
		if _, err := db.Exec("CREATE TABLE t (doc JSON, tags TEXT[], ids BIGINT[], unset TEXT[])"); err != nil {
			t.Fatal(err)
		}
		_, err := db.Exec("INSERT INTO t VALUES ($1, $2, $3, NULL)", json.RawMessage(document), want, pq.Int64Array{1, -2})
		if err != nil {
			t.Fatal(err)
		}
		var doc json.RawMessage
		var tags, unset pq.StringArray
		var ids []int64
		err = db.QueryRow("SELECT *, now() FROM t").Scan(&doc, &tags, pq.Array(&ids), &unset, new(time.Time))
		areListsRight := slices.Equal(tags, want) && slices.Equal(ids, []int64{1, -2}) && unset == nil
		if err != nil || string(doc) != document || !areListsRight {
			t.Errorf("%s: %s, %q, %v, %q, %v", source, doc, tags, ids, unset, err)
		}
	}
	var got any
	if err := open(t, "typed=true").QueryRow("SELECT '{}'::JSON").Scan(&got); err != nil || got != "{}" {
		t.Errorf("without the option, JSON is %#v, %v", got, err)
	}
}

func TestAnyTakesTheTextOfAnArray(t *testing.T) {
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		db := open(t, "dialect="+dialect)
		_, err := db.Exec(`CREATE TABLE t AS FROM (VALUES (5, 'a'), (6, 'b,c'), (7, '{"k":1}')) v(i, s)`)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			where string
			arg   any
			want  int
		}{
			{"s = ANY($1)", "a", 1}, // its plan must not serve the next
			{"s = ANY($1)", pq.StringArray{"a", "b,c"}, 2},
			{"s = ANY($1)", pq.StringArray{}, 0},
			{"s = ANY($1)", pq.StringArray(nil), 0},
			{"s = ANY($1)", `{"k":1}`, 1},
			{"s <> ALL($1)", pq.StringArray{"a"}, 2},
			{"s LIKE ANY($1)", pq.StringArray{"a%", "b%"}, 2},
			{"i = ANY($1)", pq.Array([]int64{5, 7, 9}), 2},
			{"i > ALL($1)", pq.Array([]int64{5, 6}), 1},
		} {
			for range 3 {
				var got int
				err := db.QueryRow("SELECT COUNT(*) FROM t WHERE "+c.where, c.arg).Scan(&got)
				if err != nil || got != c.want {
					t.Errorf("%s: %s with %v: %d rows, %v", dialect, c.where, c.arg, got, err)
				}
			}
		}
	}
}

func TestAnArrayOfBlobsKeepsItsBytes(t *testing.T) {
	db, want := open(t, "dialect=postgres&pq=true"), pq.ByteaArray{{0, 255}, []byte(`\x41`), []byte("é")}
	if _, err := db.Exec("CREATE TABLE t (b BYTEA[])"); err != nil {
		t.Fatal(err)
	}
	var got pq.ByteaArray
	err := db.QueryRow("INSERT INTO t VALUES ($1) RETURNING b", want).Scan(&got)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
}
