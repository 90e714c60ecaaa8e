package sor

import (
	"maps"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestAlteredNumbersAreReported(t *testing.T) {
	for _, c := range []struct {
		others, number string
		altered        bool
	}{
		{"7", "0815", true},
		{"-7", "00000000000000000815", true},
		{"7.5", "0815", true},
		{"7.5", "9007199254740993", true},
		{"7", "18446744073709551616", true},
		{"7.5", "-99999999999999.99", true},
		{"7.5", "1.000000000000000000000001", true},
		{"7.5", "1e-400", true},
		{"7", "0", false},
		{"7", "+1", false},
		{"7", "9007199254740993", false},
		{"x", "0815", false},
		{"7.5", "0.30000000000000004", false},
		{"7.5", "0.10000000000000001", false},
		{"7.5", "1.000000000000000056e-01", false},
		{"7.5", "2.500000000000000000000000", false},
		{"7.5", "0e-400", false},
		{"7.5", "5e-324", false},
	} {
		rows := strings.Repeat("<5><"+c.others+">\n", 600)
		for _, row := range []string{"<5><" + c.number + ">\n", " <5> < " + c.number + " >\n"} {
			var want map[int]string
			if c.altered {
				want = map[int]string{1: c.number}
			}
			got, err := collect(FromSource("f.sor", strings.NewReader(rows+row+rows)), Options{ForTable: true})
			if err != nil {
				t.Fatal(err)
			}
			if r := got.report; !maps.Equal(r.Altered, want) || len(r.Warnings()) != len(want) {
				t.Errorf("%q among %s: %v, %q", row, c.others, r.Altered, r.Warnings())
			}
		}
	}
	typed := Options{ForTable: true, Columns: []Column{{Name: "n", Type: column.Int, Typed: true}}}
	got, err := collect(FromSource("f.sor", strings.NewReader("<007>\n")), typed)
	if err != nil || got.report.Altered != nil {
		t.Errorf("with a type: %v, %v", got.report, err)
	}
}

func TestPrintedFloatsAreNotRounded(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		x := r.NormFloat64() * math.Pow10(r.IntN(24)-12)
		text := strconv.AppendFloat(nil, x, 'g', []int{-1, 16, 17, 19}[r.IntN(4)], 64)
		if isRounded(text, parse(text).Float) {
			t.Fatalf("%s counts as rounded", text)
		}
		text[len(text)-1] = byte('0' + r.IntN(10))
		if x, ok := unroundedFloat(text); ok && (x != parse(text).Float || isRounded(text, x)) {
			t.Fatalf("%s passes as %v", text, x)
		}
	}
}

func FuzzUnroundedFloat(f *testing.F) {
	for _, text := range []string{
		"", "-", "-0.0", "1.2.3", "1e", "1e-", "1-1", "--1", "1e-1_0", "5.", "4503599627370496.5", "4503599627370497.5",
		"9007199254740991.5", "0.99999999999999994", "0.9999999999999999999", "1.2345678901234567E-05",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		x, ok := unroundedFloat(text)
		want, fit := convert(text, false, column.Float)
		if ok && (fit != fits || math.Float64bits(x) != math.Float64bits(want.Float) || isRounded(text, x)) {
			t.Errorf("%s passes as %v", text, x)
		}
	})
}
