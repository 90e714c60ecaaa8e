package times

import (
	"math/rand/v2"
	"reflect"
	"testing"
	"time"
)

// layouts has forms by the layout in which package time writes the same.
var layouts = map[string]Form{
	"2006":                             YearOnly,
	"2006-01":                          YearMonth,
	"2006-01-02":                       Date,
	"2006/01/02 15:04":                 {Len: minuteLen, Slash: true},
	"2006-01-02 15:04:05":              Seconds,
	"2006-01-02 15:04:05.999999999":    Full,
	"2006-01-02T15:04:05.000Z":         {Len: secondLen, T: true, Digits: 3, Tail: "Z"},
	"2006-01-02 15:04:05.000000000":    {Len: secondLen, Digits: 9},
	"2006-01-02T15:04:05.999999-07:00": {Len: secondLen, T: true, Digits: Trimmed, Ahead: 7200, Tail: "+02:00"},
}

// randomTime returns a time between two seconds whose fraction has up to some digits.
func randomTime(r *rand.Rand, lo, hi int64, digits int) Time {
	last := lastDigit[r.IntN(digits+1)]
	return Time{Sec: lo + r.Int64N(hi-lo), Nano: r.Int32N(1e9) / last * last}
}

func TestWriterAgreesWithPackageTime(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var w Writer
	for layout, f := range layouts {
		digits := 9
		if f.Ahead != 0 {
			digits = 6
		}
		for range 3000 {
			at := randomTime(r, firstSec, lastSec-daySeconds, digits)
			want := "at " + at.UTC().In(time.FixedZone("", int(f.Ahead))).Format(layout)
			if got := string(w.Append([]byte("at "), &f, at)); got != want {
				t.Fatalf("got %s, want %s", got, want)
			}
		}
	}
}

func TestAddTimeCollectsWhatItsTextWould(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	forms := []Form{Date, Seconds, Computed, Full, {Len: secondLen, Digits: 3}, {Len: secondLen, T: true, Digits: Trimmed, Ahead: -3600, Tail: "-01"}}
	for range 500 {
		var numbers, texts Collector
		numbers.Reset()
		texts.Reset()
		first, digits := r.IntN(len(forms)), r.IntN(10)
		for range 12 {
			f := forms[(first+r.IntN(2))%len(forms)]
			text := f.Append(nil, randomTime(r, -21e8, 2e9, digits))
			at, _ := Parse(string(text), 0)
			if numbers.AddTime(at, f) != texts.Add(text) {
				t.Fatalf("only one takes %s", text)
			}
		}
		got, _ := numbers.Notes(nil)
		want, _ := texts.Notes(nil)
		if !reflect.DeepEqual([]any{got, numbers.Numbers, numbers.Codes}, []any{want, texts.Numbers, texts.Codes}) {
			t.Fatalf("got %+v %v, want %+v %v", got, numbers.Codes, want, texts.Codes)
		}
	}
}
