package function

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/internal/types/times"
)

// constants has something for each string that is no time: units, widths, zones, amounts, formats.
var constants = []string{
	"MICROSECOND", "second", "HOUR", "DAY", "week", "MONTH", "YEAR", "CENTURY", "DAY_HOUR", "months", "epoch",
	"15 minutes", "3 days", "5 months", "UTC", "Europe/Berlin", "Pacific/Apia", "-09:30", "3", "-1 12", "1.5",
	"%Y-%m-%d %H", "%j %p", "%-M", "%s", "%%H %f", "YYYY Mon DD Q", "HH24", "HH12:MI", "MS", "DD.MM.YYYY",
}

func randomMicros(r *rand.Rand) int64 {
	switch r.IntN(6) {
	case 0:
		return firstMicro + r.Int64N(40*day)
	case 1:
		return lastMicro - r.Int64N(40*day)
	case 2:
		return firstMicro + r.Int64N(lastMicro-firstMicro)
	}
	return r.Int64N(120*365*day) - 60*365*day
}

// randomRow returns the arguments of a native overload.
func randomRow(r *rand.Rand, text, native *Overload) (row []column.Value) {
	small := r.IntN(3) == 0 // so that all parts of a date fit
	for i, t := range native.Args {
		n := []int64{r.Int64N(60) - 10, r.Int64N(3000), r.Int64N(1 << 40), r.Int64(), math.MinInt64}[min(r.IntN(8), r.IntN(5))]
		if small {
			n = r.Int64N(26)
		}
		switch {
		case t != text.Args[i]:
			row = append(row, column.IntValue(randomMicros(r)))
		case t == column.String:
			row = append(row, column.StringValue(constants[r.IntN(len(constants))]))
		case t == column.Float:
			row = append(row, column.FloatValue(float64(n)/4))
		default:
			row = append(row, column.IntValue(n))
		}
	}
	return row
}

// writeRandomDate mostly gives the row of a parser a string in its format. It returns false if the
// native form does not take that format.
func writeRandomDate(r *rand.Rand, f *Func, row []column.Value) bool {
	_, ok := f.SampleDate(row[1].Str)
	if ok && r.IntN(4) > 0 {
		w, _ := f.Time.format.writer(row[1].Str)
		row[0].Str = string(w.append(nil, ofEpoch(randomMicros(r))))
	}
	return ok
}

// resultOnText returns the result of text for the arguments of native, as native would return it.
func resultOnText(text, native *Overload, row []column.Value) column.Value {
	texts := make([]column.Value, len(row))
	for i, v := range row {
		texts[i] = v
		if v.Type != text.Args[i] {
			texts[i] = column.StringValue(ofEpochText(v.Int))
		}
	}
	result := text.Probe(texts)
	if !result.Valid {
		return column.Null(native.Result)
	} else if result.Type == native.Result {
		return result
	}
	m, _ := parseDateTime(result.Str)
	return column.IntValue(m.sinceEpoch())
}

func ofEpochText(micros int64) string { return string(ofEpoch(micros).append(nil)) }

func TestNativeFormsComputeWhatTextsDo(t *testing.T) {
	r := rand.New(rand.NewPCG(45, 45))
	for _, f := range append(All(), AgePart) {
		for i := range f.Overloads {
			text := &f.Overloads[i]
			nativeFunc, native := f.Native(text)
			if native == nil {
				continue
			}
			if back, o := nativeFunc.OnText(native); back != f || o != text {
				t.Errorf("overload %d of %s does not lead back", i, nativeFunc.Name)
			}
			results := 0
			for range testsize.Of(1500, 1500, 20_000) {
				row := randomRow(r, text, native)
				if f.ParsesTimes(text) && !writeRandomDate(r, f, row) {
					continue
				}
				got, want := native.Probe(row), resultOnText(text, native, row)
				if got.Valid != want.Valid || got.Valid && got != want {
					t.Fatalf("%s of %v is %v, want %v", nativeFunc.Name, row, got, want)
				}
				if got.Valid {
					results++
					checkNativePromises(t, r, f, text, row, got)
				}
			}
			if results == 0 {
				t.Errorf("overload %d of %s never had a result", i, f.Name)
			}
		}
	}
}

// checkNativePromises checks the Resolution of the native form of text and its NativeSlack, at a
// row for which it has a result.
func checkNativePromises(t *testing.T, r *rand.Rand, f *Func, text *Overload, row []column.Value, result column.Value) {
	t.Helper()
	_, native := f.Native(text)
	at := 0
	for at < len(row) && native.Args[at] == text.Args[at] {
		at++
	}
	if at == len(row) {
		return
	}
	micros, unit := row[at].Int, native.Resolution(row)
	start, _ := unit.Number(times.Micro.Time(micros))
	row[at].Int = start * int64(unit/times.Micro)
	if other := native.Probe(row); other != result {
		t.Fatalf("%s of %v is %v, but %v at %d", f.Name, row, other, result, micros)
	}
	row[at].Int = min(micros+r.Int64N(2*day), lastMicro)
	if later := native.Probe(row); native.Result != text.Result && later.Valid && later.Int < result.Int-NativeSlack*day {
		t.Fatalf("%s of %v is %v, long before its %v at %d", f.Name, row, later, result, micros)
	}
}
