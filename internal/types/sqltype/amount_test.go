package sqltype

import (
	"testing"
	"unicode/utf8"
)

func TestAmountsWithoutAKnownSeparator(t *testing.T) {
	for s, want := range map[string]string{
		"$1,250.00": "1250.00$", "-$5": "-5$", "$-5": "-5$", "$(12.34)": "-12.34$", "($.50)": "-0.50$", " $ -   ": "0$", "$1,250": "1250$", "US$ 5": "5US$",
		"1.250,00 €": "1250.00€", "-1.000,00 EUR": "-1000.00EUR", "12,- €": "12€", "Fr. 12.–": "12Fr.", "Rs.100": "100Rs.", "CHF12.50": "12.50CHF",
		"1\u00a0250,00": "1250.00", "1'250.00": "1250.00", "1,23,456.00": "123456.00", "1.250.000": "1250000", "1 250": "1250", "1,5E-03": "1.5E-03",
		"(20.25)": "-20.25", "20.25-": "-20.25", "−3": "-3", "9,50": "9.50", "12%": "12%", "3.125 %": "3.125%",
		// not certain
		"1,250": "", "1.250 €": "€", "(1999)": "", "2-": "", "1,": "", "192.168.100.200": "", "555 123 456": "", "412 34 567": "", "1.10.100": "",
		// no amounts
		"1,2,3": "no", "1.2.3": "no", "10.0.0.1": "no", "(030) 1234": "no", "15.01.2024": "no", "2024-01": "no", "EUR001": "no", "A100": "no", "65+": "no",
		"5 kg": "no", "--3": "no", "(3": "no", "3)": "no", "$": "no", "-": "no", "": "no", "1,000 000": "no", "1e": "no", "5.00 DR": "no",
	} {
		got := "no"
		if a, ok := ParseAmount(s, 0); ok {
			got = a.Plain() + a.Unit
		}
		if got != want {
			t.Errorf("%q is %q, want %q", s, got, want)
		}
	}
}

func FuzzParseAmount(f *testing.F) {
	for _, s := range []string{"$1,250.00", "(1.250,5 €)", "1\u00a0000-", "1\xe2\x80", "Fr. 12.–", "1e-5", "$ -", "(0,-€)", "12,-- €", "12.— CHF"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		a, ok := ParseAmount(s, 0)
		if key := (Kind{}).appendAmountKey(nil, s); ok == (key[0] == 't') {
			t.Errorf("%q has the key %q", s, key)
		}
		if ok && (UnitOf(s) != a.Unit || !utf8.ValidString(a.Unit)) {
			t.Errorf("%q has the units %q and %q", s, a.Unit, UnitOf(s))
		}
	})
}
