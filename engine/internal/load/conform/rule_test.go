package conform

import (
	"errors"
	"fmt"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

var newYork = Zone{Name: "America/New_York", Style: function.CutNanos}

// columnOf returns a column of a strict table, with a type of the dialect duckdb.
func columnOf(t *testing.T, typ string) Column {
	t.Helper()
	parsed, err := syntax.DuckDB.ParseType(typ)
	if err != nil {
		t.Fatal(err)
	}
	return Column{Name: "v", Type: parsed.Type.Stored(), IsStrict: true, Zone: newYork}
}

func vectorOf(values ...column.Value) *vector.Vec {
	v := vector.Make(values[0].Type, len(values))
	for i, x := range values {
		v.Set(i, x)
	}
	return v
}

var text, float = column.StringValue, column.FloatValue

var ruleCases = []struct {
	typ    string
	given  column.Value
	stored string
	why    Reason
}{
	{"DECIMAL(5, 2)", float(1.5), "1.5", Kept},
	{"DECIMAL(5, 2)", float(1.005), "1.01", Rounded},
	{"DECIMAL(38, 18)", text("0.123456789012345678"), "0.123456789012345678", Kept},
	{"DECIMAL(38, 18)", text("0.1234567890123456789"), "0.123456789012345679", Rounded},
	{"DECIMAL(38, 18)", text("many"), "NULL", NoNumber},
	{"FLOAT", float(0.5), "0.5", Kept},
	{"FLOAT", float(16777217), "16777216.0", Rounded},
	{"FLOAT", float(1e39), "1e+39", BeyondType},
	{"VARCHAR(3)", text("ab   "), "ab ", Kept},
	{"UUID", text("A0EEBC999C0B4EF8BB6D6BB9BD380A11"), "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", Kept},
	{"UUID", text("a0ee"), "a0ee", Unreadable},
	{"DATE", text("5 Jan 2024"), "5 Jan 2024", Kept},
	{"DATE", text("01/02/2024"), "01/02/2024", Kept},
	{"DATE", text("2024-01-05 00:00:00"), "2024-01-05 00:00:00", Kept},
	{"DATE", text("2024-01-05 23:30:00-08"), "2024-01-05", DroppedTime},
	{"DATE", text("31/12/2023 10:00"), "2023-12-31", DroppedTime},
	{"DATE", text("epoch"), "1970-01-01", Kept},
	{"DATE", text("2024-02-30"), "2024-02-30", Unreadable},
	{"TIMESTAMP", text("2024-01-05 10:00:00.123456789"), "2024-01-05 10:00:00.123456", DroppedNanos},
	{"TIMESTAMP", text("2024-01-05T23:30:00-08:00"), "2024-01-05 23:30:00", DroppedOffset},
	{"TIMESTAMP", text("2024-01-05T23:30:00Z"), "2024-01-05 23:30:00", Kept},
	{"TIMESTAMPTZ", text("2024-01-05 10:00:00"), "2024-01-05 15:00:00", Kept},
	{"TIME", text("9:30 PM"), "9:30 PM", Kept},
	{"TIME", text("10:00:00+02"), "10:00:00", DroppedOffset},
	{"TIME", text("10:00:00.123456789"), "10:00:00.123456", DroppedNanos},
	{"TIME", text("2024-03-04 05:06:07"), "05:06:07", DroppedDay},
	{"TIME", text("25:10:00"), "25:10:00", Unreadable},
	{"INTERVAL", text("a while"), "a while", Unreadable},
	{"JSON", text("{broken"), "{broken", Unreadable},
	{"INTEGER[]", text("[1, 2.0]"), "[1,2]", Kept},
	{"INTEGER[]", text("[1.6, 2.4]"), "[2,2]", RoundedPart},
	{"INTEGER[]", text(`[1, "x"]`), "[1,null]", LostPart},
	{"INTEGER[]", text("7"), "NULL", LostPart},
	{"DECIMAL(4, 1)[][]", text("[[1.50], [1.25]]"), "[[1.5],[1.3]]", RoundedPart},
	{"BOOLEAN[]", text("[25]"), "[true]", RoundedPart},
	{"MAP(VARCHAR, DATE)", text(`{"a": "2024-03-04 10:00:00"}`), `{"a":"2024-03-04"}`, RoundedPart},
	{"TIMESTAMPTZ[]", text(`["2024-01-05 10:00:00.123456789"]`), `["2024-01-05 15:00:00.123456"]`, DroppedNanos},
	{"STRUCT(n INTEGER)", text(`{"n": 1, "m": 2}`), `{"n":1}`, DroppedMember},
}

func TestARuleSaysWhatItChanges(t *testing.T) {
	for _, c := range ruleCases {
		null := column.Null(c.given.Type)
		from := sqltype.Type{Storage: c.given.Type}
		stored, verdicts, err := NewRule(columnOf(t, c.typ)).Admit(vectorOf(null, c.given, null), from)
		if err != nil {
			t.Fatalf("%s %s: %v", c.typ, c.given, err)
		}
		got := fmt.Sprint(stored.Value(0), stored.Value(1), stored.Value(2))
		if want := fmt.Sprint(null, " ", c.stored, " ", null); got != want {
			t.Errorf("%s %s: stored %s, want %s", c.typ, c.given, got, want)
		}
		isRight := len(verdicts) == 1 && verdicts[0].Row == 1 && verdicts[0].Reason == c.why
		if c.why == Kept {
			isRight = len(verdicts) == 0
		}
		if !isRight {
			t.Errorf("%s %s: verdicts %+v, want the reason %d", c.typ, c.given, verdicts, c.why)
		}
	}
}

// The tests that let arrays and fields skip the Rule never skip a value that it would change.
func TestOnlyValuesThatStaySkipTheRule(t *testing.T) {
	for _, c := range ruleCases {
		of, from := columnOf(t, c.typ), sqltype.Type{Storage: c.given.Type}
		if c.why == Kept && c.stored == c.given.String() {
			continue
		}
		b := column.NewBuilder(c.given.Type, nil).FindTimes(of.Type.Of)
		b.Append(c.given)
		isInStatistics := of.Type.Of.IsTime() && (c.why == Unreadable || c.given.Str == "epoch")
		isReadByItsWay := of.Type.Of == column.Time && of.Type.Has(c.given.Str)
		if !NewRule(of).mayChange(b.Finish(), from) && !isInStatistics && !isReadByItsWay {
			t.Errorf("%s: an array with %s skips the rule", c.typ, c.given)
		}
		isOrdered := times.OrdersOf(c.given.Str) != 0
		if c.why != Kept && !isOrdered && passes(converterOf(of, false), c.given) {
			t.Errorf("%s: the field %s skips the rule", c.typ, c.given)
		}
	}
}

// converterOf returns the Converter of a file for a column of a strict table. It knows no casts.
func converterOf(c Column, hasPolicy bool) *Converter {
	var o sor.Options
	o.SQL.Casts = readoptions.Casts{
		Types:   map[string]readoptions.Declared{c.Name: readoptions.Declare(c.Type)},
		Dialect: "duckdb", Zone: c.Zone.Name, Into: readoptions.StrictTable, HasPolicy: hasPolicy,
	}
	noCast := func(_, _ string, _, _ sqltype.Type, _ bool) (plan.Expr, error) { return nil, errors.ErrUnsupported }
	return NewConverter(noCast, &o, c.Name, c.Type.Storage)
}

func passes(c *Converter, v column.Value) bool {
	if v.Type == column.Float {
		return len(c.ScreenFloats(nil, []float64{v.Float})) == 0
	}
	return len(c.ScreenTexts(nil, []byte(v.Str), []uint32{0}, []uint32{uint32(len(v.Str))})) == 0
}

func TestTheRuleOfAFileRefusesWhatAStrictTableDoes(t *testing.T) {
	for _, c := range []struct{ typ, fits, outside, code string }{
		{"SMALLINT", "32767", "32768", sqlstate.NumericValueOutOfRange},
		{"DECIMAL(5, 2)", "999.99", "999.995", sqlstate.NumericValueOutOfRange},
		{"VARCHAR(3)", "żół", "abcd", sqlstate.StringDataRightTruncation},
		{"DATE", "2024-02-29", "2024-02-30", sqlstate.InvalidDatetimeFormat},
		{"JSON", "[1]", "[1", sqlstate.InvalidTextRepresentation},
		{"SMALLINT[]", "[1]", "[40000]", sqlstate.InvalidTextRepresentation},
	} {
		results := converterOf(columnOf(t, c.typ), false).Convert([]string{c.fits, c.outside})
		if results[0].Refusal != "" || results[1].Refusal != c.code {
			t.Errorf("%s: got %+v, want only the second refused with %s", c.typ, results, c.code)
		}
		if r := converterOf(columnOf(t, c.typ), true).Convert([]string{c.outside})[0]; !r.Misfit || r.Refusal != "" {
			t.Errorf("%s with on_mismatch: got %+v, want a misfit", c.typ, r)
		}
	}
}
