package function

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func valuesOf[T any](value func(T) column.Value, xs ...T) []column.Value {
	values := make([]column.Value, len(xs))
	for i, x := range xs {
		values[i] = value(x)
	}
	return values
}

var awkwardValues = map[column.Type][]column.Value{
	column.Bool: valuesOf(column.BoolValue, false, true),
	column.Int: valuesOf(column.IntValue, 0, 1, -1, 2, -2, 3, 10, 18, -18, -19, 36, 64, 256, -308, 1000, 2024, 10000, 1<<31, -1<<31, 1<<53+1,
		4e12, math.MaxInt64, math.MinInt64, math.MinInt64+1),
	column.Float: valuesOf(column.FloatValue, 0, math.Copysign(0, -1), 1, -1, 0.5, -2.5, 1.0000001, 100, 1e15, 1<<63, -1<<63, 1e290, 1e-290, math.Pi/2,
		math.MaxFloat64, -math.MaxFloat64, math.SmallestNonzeroFloat64, math.NaN(), math.Inf(1), math.Inf(-1)),
	column.String: valuesOf(column.StringValue, "", " ", "a", "ab", "ß日本", "\x00", "\xff\xfe", "a\xc3", strings.Repeat("na ", 200), ".", ",", "'",
		`\`, `a\`, "%", "_%", "%zz", "(", "[a", "(a)|(b*)", "a)|(b", `\Qa`, `\1\9$2`, "x{2000}", "i", "gm", "q", // patterns and flags
		"12", "-1.5", "1e999", "1_000", "0x1F", "9223372036854775808", "NaN", "$9.50", "5 €", "true", strings.Repeat("9", 400),
		"2024-02-29", "2023-02-29", "0000-01-01", "9999-12-31 23:59:59.999999", "2024-03-31T02:30:00+25:00", "12:00", "-838:59:59",
		"infinity", "-infinity", "n/a", "day", "MONTH", "week", "microsecond", "millennium", "DAY_HOUR", "15 minutes", "1 month 1 day",
		"9999999999 years", "UTC", "Europe/Berlin", "Mars/Base", "+99:00", "%Y-%m-%d", "%Q %", "YYYY-MM-DD HH24", "2024-01-15 %",
		"null", `"\ud800"`, `{"a": [1, {"b": null}], "a": 1e999}`, `{"a": [1`, `{a}`, `[1, 2, 2, null]`, `["a", "\u12"]`, "[[1], []]", "[1,", "[]", "{}",
		strings.Repeat("[", 2000), "$", "$.a", "$.a[1].b", "$[-1]", "$[*]", "$.", "$[", "/a/0"),
}

// plannedValues has the constants that only the planner writes, by function and argument. A plan
// with others is corrupt. An overload takes those of its type.
func plannedValues(f *Func, at int) []column.Value {
	ints, texts := sqltype.Type{Storage: column.Int}, sqltype.Type{Storage: column.String}
	var types []column.Value
	for _, t := range []sqltype.Type{ints, texts, {Storage: column.Float}, sqltype.AnyJSON, sqltype.ListOf(ints), sqltype.ListOf(texts)} {
		types = append(types, column.StringValue(t.EncodeForParts()))
	}
	for _, kind := range []column.TextKind{column.Date, column.Timestamp} {
		t := sqltype.Type{Storage: column.String, Kind: sqltype.Kind{Of: kind}}
		types = append(types, column.StringValue(t.EncodeForParts()), column.StringValue(sqltype.ListOf(t).EncodeForParts()))
	}
	scales := []column.Value{column.IntValue(int64(someForm)), column.StringValue(someForm.Scale().Encode())}
	switch {
	case at == 1 && slices.Contains([]*Func{Key, Sortable, ISO}, f):
		for kind := range column.Interval + 1 {
			types = append(types, sqltype.Kind{Of: kind}.Arg())
		}
		return types
	case at == 2 && (f == Path || f == Element), at == 1 && slices.Contains([]*Func{AmountOf, ReadTimes, WriteTimes}, f):
		return types
	case at == 0 && f == MakeList:
		return valuesOf(column.StringValue, sqltype.ListOf(texts).EncodeForParts(), sqltype.ListOf(sqltype.ListOf(ints)).EncodeForParts())
	case at == 1 && (f == TimeText || f == TimeStart), at > 0 && f == Rescale:
		return scales
	case at == 1 && (f == ToText || f == AsDecimal):
		return valuesOf(column.IntValue, -1, 0, 2, 38)
	}
	return nil
}

const someForm = column.TimeForm(1)

// awkwardCall is a random call with some rows.
type awkwardCall struct {
	known []Known
	args  []*vector.Vec
}

func newAwkwardCall(r *rand.Rand, f *Func, o *Overload) (c awkwardCall) {
	count, rows := len(o.Args)-r.IntN(o.Optional+1), []int{1, 2, 20}[r.IntN(3)]
	if o.Variadic || o.Mixed {
		count += r.IntN(3)
	}
	for at := range count {
		t := o.arg(at)
		values, isConst, known := awkwardValues[t], r.IntN(2) == 0, Known{}
		_, onText := f.OnText(o)
		switch planned := plannedValues(f, at); {
		case planned != nil:
			values, isConst = slices.DeleteFunc(planned, func(v column.Value) bool { return v.Type != t }), true
		case onText != nil && onText.arg(at) != t: // a native form gets only times
			values = valuesOf(column.IntValue, firstMicro, lastMicro, -1, 0, 1711852200e6)
		case at == 0 && (f == TimeText || f == TimeStart || f == Rescale):
			values = valuesOf(column.IntValue, someForm.Scale().Lo, someForm.Scale().Hi, 0)
		case t == column.Float && !isConst && r.IntN(3) == 0:
			values, known.IsFromInt = valuesOf(column.FloatValue, 0, 1, -1, 1<<63, -1<<63), true
		}
		v := vector.Make(t, rows)
		if isConst {
			value := values[r.IntN(len(values))]
			v.Fill(value, rows)
			v.Const, known = true, KnownConstant(value)
		} else {
			for i := range rows {
				v.Set(i, values[r.IntN(len(values))])
				if r.IntN(8) == 0 {
					v.SetNull(i) // the value stays, as it may in a query
				}
			}
		}
		c.known, c.args = append(c.known, known), append(c.args, v)
	}
	return c
}

func (c awkwardCall) run(o *Overload) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	out := new(vector.Vec)
	out.Reset(o.Result, c.args[0].Len())
	for _, v := range c.args {
		if !o.NullSafe {
			out.AddNulls(v.Null)
		}
	}
	err = o.Kernel()(c.args, out)
	isNoValue := func(v *vector.Vec) bool {
		return v.Type == column.Float && slices.ContainsFunc(v.Float, func(x float64) bool { return !finite(x) })
	}
	if errors.Is(err, vector.ErrFloatOverflow) && slices.ContainsFunc(c.args, isNoValue) {
		return nil // no FLOAT of a query is NaN or infinite
	}
	return err
}

func (c awkwardCall) String() string {
	var b strings.Builder
	for _, v := range c.args {
		b.WriteString("\n\t")
		for i := range v.Len() {
			fmt.Fprintf(&b, "%.40q ", v.Value(i).String())
			if v.Const {
				b.WriteString("(constant)")
				break
			}
		}
	}
	return b.String()
}

// Package eval tests the functions that it computes itself, and those with a lambda.
func TestSafeCallsNeverFail(t *testing.T) {
	calls := testsize.Of(20, 100, 1000)
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		f := byName[name]
		for i := range f.Overloads {
			o := &f.Overloads[i]
			if name != f.WireName() || o.safety == nil || o.Eval == nil && o.Prepare == nil {
				continue
			}
			r, tried := rand.New(rand.NewPCG(1, uint64(i))), 0
			for attempt := 0; attempt < 100*calls && tried < calls; attempt++ {
				c := newAwkwardCall(r, f, o)
				if o.CanFail(c.known) {
					continue
				}
				tried++
				if err := c.run(o); err != nil {
					t.Errorf("overload %d of %s is declared safe, but fails with %v for%s", i, f.Name, err, c)
					break
				}
			}
			if tried == 0 {
				t.Errorf("overload %d of %s needs awkward values with which it is safe", i, f.Name)
			}
		}
	}
}
