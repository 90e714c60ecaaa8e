package pgtype

import (
	"cmp"
	"encoding/hex"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

var text = sqltype.Type{Storage: column.String}

func batchOf(t sqltype.Type, values ...column.Value) (s sqltype.Schema, b *vector.Batch) {
	v := vector.Make(t.Storage, len(values))
	for i, x := range values {
		v.Set(i, x)
	}
	s.Add("c", t)
	return s, vector.NewBatch(len(values), []*vector.Vec{v})
}

// encode returns the bytes of a value, which are nil for NULL, and the warnings.
func encode(t sqltype.Type, binary bool, v column.Value) ([]byte, string) {
	s, b := batchOf(t, v)
	e := NewEncoder(s, []bool{binary})
	data, ok := e.AppendValue([]byte{}, b, 0, 0)
	if !ok {
		data = nil
	}
	return data, strings.Join(e.Warnings(), "\n")
}

func codeOf(err error) string {
	if e, ok := errors.AsType[sqlstate.Error](err); ok {
		return e.SQLState()
	}
	return ""
}

// answers returns the lines of testdata/answers.txt, with their texts unquoted.
func answers(t testing.TB) (lines [][]string) {
	file, err := os.ReadFile("testdata/answers.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(file)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if line[0] != '#' {
			for i := 1; i < len(fields); i += 2 {
				fields[i] = jsontext.Text(fields[i])
			}
			lines = append(lines, fields)
		}
	}
	return lines
}

func TestAnswersOfPostgreSQL(t *testing.T) {
	for _, line := range answers(t) {
		name, digits, _ := strings.Cut(line[0], ":")
		typ, _ := ByName(name)
		result, _ := Engine(typ.OID)
		if scale, err := strconv.Atoi(digits); err == nil {
			result = sqltype.Decimal(38, scale)
			if typ.Elem != 0 {
				result = sqltype.ListOf(result)
			}
		}
		v, _, err := Decode(typ.OID, false, []byte(line[1]), "$1", nil)
		if len(line) == 3 || err != nil {
			if codeOf(err) != line[2] {
				t.Errorf("%q: %v, %v", line, v, err)
			}
			continue
		}
		data, _ := hex.DecodeString(line[2])
		fromBinary, _, err := Decode(typ.OID, true, append([]byte{}, data...), "$1", nil)
		for _, v := range []column.Value{v, fromBinary} {
			asText, _ := encode(result, false, v)
			asBinary, warning := encode(result, true, v)
			if string(asText) != line[3] || hex.EncodeToString(asBinary) != line[4] || warning != "" || err != nil {
				t.Errorf("%q: %v gives %s and %x; %s %v", line, v, asText, asBinary, warning, err)
			}
		}
	}
}

func TestResultsOfAnySpelling(t *testing.T) {
	dayFirst := sqltype.Kind{Of: column.Date, Order: times.DayFirst}.Type()
	unclear := sqltype.Kind{Of: column.Date, Order: times.Unclear}.Type()
	ints := sqltype.ListOf(sqltype.Type{Storage: column.Int})
	for _, c := range []struct {
		typ                  sqltype.Type
		oid                  OID
		value, want, warning string
	}{
		{dayFirst, Date, "01/02/2024", "2024-02-01", ""},
		{dayFirst, Date, "n/a", "NULL", "c: NULL was sent for 1 value, 'n/a'"},
		{dayFirst, Date, "2024-02-01 10:00", "2024-02-01", "left out"},
		{unclear, Text, "01/02/2024", "01/02/2024", ""},
		{sqltype.Timestamp.Type(), Timestamp, "2024-03-31T01:30:00.50+02:00", "2024-03-30 23:30:00.5", ""},
		{sqltype.Timestamp.Type(), Timestamp, "1969-12-31 23:59:59.9999999", "1969-12-31 23:59:59.999999", "left out"},
		{sqltype.Timestamp.Type(), Timestamp, "2024-03-31 01:30:00.500000", "2024-03-31 01:30:00.5", ""},
		{sqltype.Timestamp.Type(), Timestamp, "2024/03/31 01:30", "2024-03-31 01:30:00", ""},
		{sqltype.TimeOfDay.Type(), Time, "9:30 PM", "21:30:00", ""},
		{sqltype.TimeOfDay.Type(), Time, "noon", "NULL", "'noon'"},
		{sqltype.Interval.Type(), Interval, "\xff\x00", "NULL", "'\ufffd\ufffd'"},
		{sqltype.Kind{Of: column.Digits}.Type(), Text, "007", "007", ""},
		{text, Text, "12345678a\x00b\xffé", "12345678a\ufffdb\ufffdé", "replaced"},
		{text, Text, "123\x005678", "123\ufffd5678", "replaced"},
		{ints, 1016, `[1, "x", null]`, "{1,NULL,NULL}", `'"x"'`},
		{ints, 1016, `{"a": 1}`, "NULL", "NULL was sent"},
		{ints, 1016, `[1, 2`, "NULL", "NULL was sent"},
		{sqltype.ListOf(text), 1009, `["\u0000"]`, "{\ufffd}", "replaced"},
		{sqltype.ListOf(sqltype.Unknown), 1009, `[null]`, "{NULL}", ""},
		{sqltype.ListOf(ints), JSON, `[[1], []]`, `[[1], []]`, ""},
		{sqltype.MapOf(text, text), JSON, `none`, `"none"`, "JSON"},
		{sqltype.AnyJSON, JSON, `[NaN]`, `[null]`, "JSON"},
	} {
		data, warning := encode(c.typ, false, column.StringValue(c.value))
		inBinary, same := encode(c.typ, true, column.StringValue(c.value))
		if oid, _ := Of(c.typ); oid != c.oid || cmp.Or(string(data), "NULL") != c.want || (data == nil) != (inBinary == nil) ||
			warning != same || (warning == "") != (c.warning == "") || !strings.Contains(warning, c.warning) {
			t.Errorf("%s %q: %d %q %q, %s", c.typ, c.value, oid, data, inBinary, warning)
		}
	}
}

func TestValuesThatTheEngineLacks(t *testing.T) {
	for _, c := range []struct {
		oid                 OID
		binary              bool
		data, want, warning string // want is the value, or the code of the error
	}{
		{Float8, false, "NaN", "NULL", "$1: NULL was taken for 1 value, 'NaN'"},
		{Float4, true, "\xff\x80\x00\x00", "NULL", "Inf"},
		{Float4, true, "\x3d\xcc\xcc\xcd", "0.1", ""},
		{Numeric, true, "\x00\x00\x00\x00\xc0\x00\x00\x00", "NULL", "NaN"},
		{Numeric, false, "-Infinity", "NULL", "Inf"},
		{Numeric, false, "9007199254740993", "9007199254740993", ""},
		{Numeric, false, "0.123456789012345678901234567890123456789", "0.12345678901234567890123456789012345679", "rounded"},
		{Numeric, false, "1.500000000000000000000", "1.5", ""},
		{Numeric, true, "\x00\x02\x00\x00\x00\x00\x00\x00\x00\x01\x27\x10", "22P03", ""},
		{1022, false, "{1,inf}", "[1.0,null]", "Inf"},
		{1016, false, "{{1}}", "0A000", ""},
		{1016, true, "\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x14\x7f\xff\xff\xff\x00\x00\x00\x01", "22P03", ""},
		{Timestamp, false, "2024-01-05 00:30:00+02", "2024-01-05 00:30:00", "the offset was ignored"},
		{Timestamp, true, "\x7f\x00\x00\x00\x00\x00\x00\x00", "22008", ""},
		{Date, false, "2023-02-29", "22007", ""},
		{Int4, true, "\x00\x01", "22P03", ""},
		{Text, true, "a\x00", "22021", ""},
		{Text, false, "\xff", "22021", ""},
		{869, false, "127.0.0.1", "127.0.0.1", ""},
		{869, true, "\x02", "0A000", ""},
	} {
		var losses loss.Tally
		v, _, err := Decode(c.oid, c.binary, []byte(c.data), "$1", &losses)
		warning := strings.Join(losses.Warnings(), "\n")
		if cmp.Or(codeOf(err), v.String()) != c.want || (warning == "") != (c.warning == "") || !strings.Contains(warning, c.warning) {
			t.Errorf("%d %q: %v, %v, %s", c.oid, c.data, v, err, warning)
		}
	}
}

// randomValues returns a value of each type, as a Decoder spells it.
func randomValues(r *rand.Rand) map[sqltype.Type]column.Value {
	upTo := func(digits int) int64 { n := int64(math.Pow10(r.IntN(digits + 1))); return r.Int64N(2*n-1) - n + 1 }
	day, scale := calendar.First+r.Int64N(calendar.Last-calendar.First+1), r.IntN(20)
	word := func() (s string) {
		for range r.IntN(12) {
			s += []string{"a", "é", " ", `"`, `\`, "{", "}", ",", "\n", "NULL"}[r.IntN(10)]
		}
		return s
	}
	return map[sqltype.Type]column.Value{
		{Storage: column.Bool}:     column.BoolValue(r.IntN(2) == 0),
		{Storage: column.Int}:      column.IntValue(int64(r.Uint64()) >> r.IntN(64)),
		{Storage: column.Float}:    column.FloatValue(float64(upTo(17)) * math.Pow10(r.IntN(50)-30)),
		sqltype.Decimal(38, scale): column.FloatValue(float64(upTo(15)) / math.Pow10(scale)),
		text:                       column.StringValue(word()),
		sqltype.Date.Type():        column.StringValue(string(calendar.Append(nil, int(day)))),
		sqltype.Timestamp.Type():   column.StringValue(string(times.Full.Append(nil, times.Micro.Time(day*times.DayMicros+r.Int64N(times.DayMicros))))),
		sqltype.TimeOfDay.Type():   column.StringValue(string(times.AppendTimeOfDay(nil, r.Int64N(times.DayMicros)))),
		sqltype.Interval.Type():    column.StringValue(times.Interval{Months: int32(upTo(4)), Days: int32(upTo(4)), Micros: upTo(18)}.String()),
	}
}

func TestRoundTrip(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	check := func(typ sqltype.Type, v column.Value) {
		for _, binary := range []bool{false, true} {
			var losses loss.Tally
			oid, _ := Of(typ)
			data, warning := encode(typ, binary, v)
			if got, _, err := Decode(oid, binary, data, "$1", &losses); got != v || err != nil || warning != "" || !losses.Empty() {
				t.Fatalf("%s %v came back from %q as %v: %v %s %v", typ, v, data, got, err, warning, losses.Warnings())
			}
		}
	}
	for range 500 {
		for typ, v := range randomValues(r) {
			check(typ, v)
			check(typ, column.Null(typ.Storage))
			elem := v.String()
			if v.Type == column.String {
				elem = string(jsontext.AppendString(nil, v.Str))
			}
			check(sqltype.ListOf(typ), column.StringValue("["+strings.Join([]string{elem, elem, "null", elem}[:r.IntN(5)], ",")+"]"))
		}
	}
}

func TestValuesTakeNoAllocation(t *testing.T) {
	values := randomValues(rand.New(rand.NewPCG(3, 4)))
	values[sqltype.ListOf(text)] = column.StringValue(`["a b",null]`)
	for typ, v := range values {
		for _, binary := range []bool{false, true} {
			s, b := batchOf(typ, v)
			oid, _ := Of(typ)
			e, d, buf := NewEncoder(s, []bool{binary}), NewDecoder(oid, binary, "c", nil), make([]byte, 0, 200)
			if n := testing.AllocsPerRun(5, func() {
				data, _ := e.AppendValue(buf, b, 0, 0)
				if !typ.IsList() {
					_, _ = d.Value(data)
				}
			}); n > 0 {
				t.Errorf("%s, binary %v: %v allocations", typ, binary, n)
			}
		}
	}
}

func TestDataRowsStopAtTheLimit(t *testing.T) {
	s, b := batchOf(text, column.StringValue("x"), column.StringValue("ab"), column.Null(column.String), column.StringValue(""))
	got, next, err := NewEncoder(s, nil).AppendRows([]byte("."), b, 1, 4, 20)
	if want := ".D\x00\x00\x00\x0c\x00\x01\x00\x00\x00\x02abD\x00\x00\x00\x0a\x00\x01\xff\xff\xff\xff"; string(got) != want || next != 3 || err != nil {
		t.Errorf("%q, %d, %v", got, next, err)
	}
}

// FuzzDecode checks that an error can be sent, and that a value can be sent and read again.
func FuzzDecode(f *testing.F) {
	for _, line := range answers(f) {
		typ, _ := ByName(strings.Split(line[0], ":")[0])
		f.Add(uint32(typ.OID), false, []byte(line[1]))
		data, _ := hex.DecodeString(line[2])
		if len(line) > 3 {
			f.Add(uint32(typ.OID), true, data)
		}
	}
	f.Fuzz(func(t *testing.T, oid uint32, binary bool, data []byte) {
		v, _, err := Decode(OID(oid), binary, data, "$1", nil)
		if err != nil {
			if codeOf(err) == "" || !isClean(err.Error()) {
				t.Fatalf("%q", err)
			}
			return
		}
		typ, _ := Engine(OID(oid))
		result, _ := Of(typ)
		sent, warning := encode(typ, true, v)
		if _, _, err = Decode(result, true, sent, "$1", nil); err != nil || v.Type != typ.Storage || v.Valid != (sent != nil) {
			t.Fatalf("%q: %v %s", v, err, warning)
		}
	})
}

func TestStringsOfADictionary(t *testing.T) {
	dict := column.NewDictBuilder(1 << 10)
	builder, values := column.NewBuilder(column.String, dict), make([]column.Value, 2*ahead+1)
	for i := range values {
		values[i] = []column.Value{column.Null(column.String), column.StringValue(""), column.StringValue("a")}[i%3]
		builder.Append(values[i])
	}
	a, coded := builder.Finish(), &vector.Batch{}
	a.Dict = dict.Dict()
	coded.SetWindow([]*column.Array{a}, 0, a.N)
	s, plain := batchOf(text, values...)
	got, _, _ := NewEncoder(s, nil).AppendRows(nil, coded, 0, a.N, math.MaxInt)
	if want, _, _ := NewEncoder(s, nil).AppendRows(nil, plain, 0, a.N, math.MaxInt); string(got) != string(want) || coded.Col(0).Dict == nil {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPlainTimesNeedNoOtherSpelling(t *testing.T) {
	r, plain := rand.New(rand.NewPCG(5, 6)), 0
	for range 100_000 {
		s := []byte("0001-02-28 23:50:09.1234567"[:[]int{10, 19, 9 + r.IntN(19)}[r.IntN(3)]])
		for range r.IntN(4) {
			s[r.IntN(len(s))] = "00112334569/:- .T\x00\xb0"[r.IntN(19)]
		}
		for oid, form := range map[OID]times.Form{Date: times.Date, Timestamp: times.Full} {
			if !isPlain(string(s), oid) {
				continue
			}
			at, ok := times.Parse(string(s), 0)
			plain++
			if !ok || string(form.Append(nil, at)) != string(s) || at.Nano%1000 != 0 || at.UTC().Year() == 0 {
				t.Fatalf("%q is plain", s)
			}
			typ, _ := Engine(oid)
			w := newWriter(typ, true, reporter{})
			fast, _ := w.instant(nil, string(s))
			if slow, _ := w.instant(nil, " "+string(s)); string(fast) != string(slow) {
				t.Fatalf("%q gives %x, and not %x", s, fast, slow)
			}
		}
	}
	if plain < 10_000 {
		t.Errorf("only %d plain times", plain)
	}
}
