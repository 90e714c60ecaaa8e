package function

import (
	"strings"
	"testing"
	"unicode"
)

func TestAmounts(t *testing.T) {
	const none = -99
	for s, want := range map[string][2]float64{ // with a point, and with a comma
		"$1,250.00": {1250, none}, "1.250,00 €": {none, 1250}, "9,50": {none, 9.5}, "9.50": {9.5, none}, "1,250": {1250, 1.25},
		"1\u202f250,5": {none, 1250.5}, "1'250.5": {1250.5, none}, "12,34,567": {1234567, none}, "0,125": {none, 0.125},
		"($20.25)": {-20.25, none}, "20.25-": {-20.25, none}, "$-3": {-3, -3}, "−3": {-3, -3}, "+12 %": {12, 12}, "1e3": {1000, 1000},
		"--3": {none, none}, "(-3)": {none, none}, "1,2,3": {none, none}, "1,000 000": {none, none}, "$": {none, none}, "-": {none, none}, "5k": {none, none},
	} {
		for i, point := range []string{".", ","} {
			if got, err := parseNumber(s, point); (err == nil) != (want[i] != none) || err == nil && got != want[i] {
				t.Errorf("%s with %s: %v, %v", s, point, got, err)
			}
		}
	}
}

func FuzzAmounts(f *testing.F) {
	for _, s := range []string{"$1,250.00", "(1.250,5 €)", "1\u00a0000-", "\xe2\x80", "1/15/24 7:30 PM"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		swapped := strings.NewReplacer(".", ",", ",", ".").Replace(s)
		a, err := parseNumber(s, ".")
		if b, err2 := parseNumber(swapped, ","); (err != err2 || a != b) && !strings.ContainsFunc(s, unicode.IsLetter) { // Fr. is not Fr,
			t.Errorf("%q is %v, but %q is %v", s, a, swapped, b)
		}
		CheckText.Describe("x", s, 0)
	})
}

func TestOnlyBoundsOfNumbersAndTimesGetACheck(t *testing.T) {
	for bounds, want := range map[[2]string]Check{
		{"$1.00", "$9.50"}: CheckText, {"12%", "9.5%"}: CheckText, {"1/15/24", "2/20/24"}: CheckText, {"10", "n/a"}: CheckText,
		{"02-Oct-24", "28-Dec-23"}: CheckText, {"10:15", "9:30"}: CheckText, {"2024-01-15", "Pending"}: CheckOrder,
		{"1917", "Zulu"}: NoCheck, {"10001", "99950"}: NoCheck, {"1.2.10", "3.4.11"}: NoCheck, {"08:00", "17:30"}: NoCheck,
		{"2023-12", "2024-02"}: NoCheck, {"2024-01-15", "2024-03-01"}: NoCheck, {"10.0.0.1", "192.168.0.1"}: NoCheck, {"April", "May"}: NoCheck,
		{"10-100-106-1617", "34-999-618-6881"}: NoCheck, {"", ""}: NoCheck,
	} {
		if got := CheckBetween(bounds[0], bounds[1]); got != want {
			t.Errorf("%q: %d, want %d", bounds, got, want)
		}
	}
}
