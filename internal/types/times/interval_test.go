package times

import "testing"

var intervalTexts = map[string]string{
	"1.5 years": "1 year 6 months", "1.55 months": "1 month 16 days 12:00:00", "1.1 quarters": "3 months 9 days",
	"1.5 WEEKS": "10 days 12:00:00", "0.1 days": "02:24:00", "@ 1 day 2 hours ago": "-1 day -02:00:00",
	"-1:30": "-01:30:00", "100:30:00.25": "100:30:00.25", "0:00:00.000029": "00:00:00.000029", "1.5": "00:00:01.5",
	"-1 days +23:00:00": "-1 day 23:00:00", "1 day, 2:00:00": "1 day 02:00:00", "3 04:05:06": "3 days 04:05:06",
	"-14 mons 1 us": "-1 year -2 months 00:00:00.000001", "0 s": "00:00:00", "2 centuries": "200 years",
	"1h30m": "01:30:00", "-1h30m0.5s": "-01:30:00.5", "2µs": "00:00:00.000002", "1500ns": "00:00:00.000001", "5ms": "00:00:00.005",
	"P1Y2M3DT4H5M6.5S": "1 year 2 months 3 days 04:05:06.5", "PT90M": "01:30:00", "-P2W": "-14 days", "P1DT-1H": "1 day -01:00:00",
	"": "", "P": "", "day": "", "1 2": "", "1 parsec": "", "1:60": "", "2024-01-05": "", "3000000000 days": "",
	"2000000000 days 2000000000 days": "", "9999999999:00": "",
}

func TestParseInterval(t *testing.T) {
	for text, want := range intervalTexts {
		if iv, ok := ParseInterval(text); ok != (want != "") || ok && iv.String() != want {
			t.Errorf("%q is %v, %v; want %q", text, iv, ok, want)
		}
	}
}

func TestParseTimeOfDay(t *testing.T) {
	for text, want := range map[string]string{
		"9:30": "09:30:00", " 9:30 PM": "21:30:00", "12:00:01.50 am": "00:00:01.5", "24:00": "24:00:00", "01:00+02": "23:00:00",
		"24:00:01": "", "25:00": "", "9": "", "": "", "9:60": "", "-1:00": "", "2024-01-05 09:30": "",
	} {
		if n, ok := ParseTimeOfDay(text); ok != (want != "") || ok && string(AppendTimeOfDay(nil, n)) != want {
			t.Errorf("%q is %d, %v; want %q", text, n, ok, want)
		}
	}
}

func FuzzIntervalsAndTimesOfDayAreReadAsWritten(f *testing.F) {
	for text := range intervalTexts {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if iv, ok := ParseInterval(text); ok && max(iv.Micros, -iv.Micros) < 9e18 && iv.Months > -2e9 && iv.Days > -2e9 {
			if again, _ := ParseInterval(iv.String()); again != iv {
				t.Errorf("%q is %v, and then %v", text, iv, again)
			}
		}
		if n, ok := ParseTimeOfDay(text); ok {
			if again, _ := ParseTimeOfDay(string(AppendTimeOfDay(nil, n))); again != n {
				t.Errorf("%q is %d, and then %d", text, n, again)
			}
		}
	})
}

func TestOnlyAnIntervalWithAnAmbiguousSignIsRespelled(t *testing.T) {
	for text, want := range map[string]string{
		"-1h30m": "-01:30:00", "@ -1h30m ago": "01:30:00", "-1h": "-1h", "-01:30": "-01:30", "-1h 30m": "-1h 30m", "-1x2": "-1x2",
	} {
		if got := UnambiguousInterval(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
