package driver_test

import (
	"reflect"
	"testing"
	"time"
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
