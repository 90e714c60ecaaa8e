package times

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestSpellingsOfExports(t *testing.T) {
	for _, c := range []struct {
		want  string // the key; "" if they are no times
		order Order
		texts []string
	}{
		{"2024-01-15 00:00:00", 0, []string{"15-Jan-24", "15 Jan 24", "Jan 15, 24", "15JAN2024", "15jan24", "2024.01.15", "2024. 1. 15.", "15. 1. 2024",
			"2024-Jan-15", "2024 Jan 15", "20240115", "January 15th, 2024", "Monday, 15th January 2024", "15\u00a0Jan\u00a02024"}},
		{"2024-08-01 00:00:00", 0, []string{"Aug 2024", "August 2024", "Aug-2024", "1st Aug 2024", "1August2024"}},
		{"2024-01-15 19:30:00", 0, []string{"Mon Jan 15 19:30:00 2024", "Mon Jan 15 14:30:00 EST 2024", "Mon 15 Jan 19:30:00 GMT 2024", "Mon Jan 15 20:30:00 +0100 2024",
			"Mon Jan 15 20:30:00 2024 +0100", "Mon Jan 15 07:30:00 PM UTC 2024", "Jan 15, 2024, 7:30\u202fPM", "Jan 15, 2024 at 7:30\u00a0p.m.", "Jan 15, 2024 @ 19:30:00.000",
			"15-JAN-24 07.30.00.000000 PM", "2024-01-15-19.30.00", "Jan 15 2024  7:30:00:000PM", "15JAN2024:19:30:00", "2024:01:15 19:30:00", "20240115T193000Z",
			"20240115193000", "20240115;193000", "20240115 19:30", "2024-01-15 11:30 PST", "2024-01-15 20:30:00 Europe/Berlin", "2024-01-15 14:30 America/Port-au-Prince",
			"2024-01-15T20:30+01:00[Europe/Paris]", "Mon Jan 15 2024 20:30:00 GMT+0100 (Central European Standard Time)", "15.01.2024 - 19:30"}},
		{"2024-07-01 10:00:00", 0, []string{"2024-07-01 12:00 Europe/Berlin", "2024-07-01 12:00 CEST", "2024-07-01 06:00 America/New_York"}},
		{"2024-01-15 00:00:00", YearFirst | ShortYears, []string{"24/01/15", "24-1-15", "24.01.15", "24-Jan-15", "15 Jan 2024", "15.01.2024"}},
		{"", 0, []string{"2024.1.2", "1.2.10", "Jan 15 10:12:00", "15 Jan 10:12:00", "Jan-24", "May 15", "12345678", "00000101", "2024 01 15", "2024-01-15 10:00 IST",
			"2024-01-15 10:00 No/Where", "2024-01-15 10:00+01 (open", "2024-01-15 10.30", "2024-01-15-01", "20240115-1234", "123-01-15", "1/15/24"}},
	} {
		for _, s := range c.texts {
			if _, ok := Parse(s, c.order); ok != (c.want != "") || ok && Key(s, c.order) != c.want {
				t.Errorf("%q in order %d has the key %q, want %q", s, c.order, Key(s, c.order), c.want)
			}
		}
	}
}

func TestOrdersOfShortYears(t *testing.T) {
	for s, want := range map[string]Order{
		"1/15/24": MonthFirst, "12-31-23": MonthFirst, "15/01/99": DayFirst, "99/01/15": YearFirst, "15.01.24": DayFirst, "5.1.24 9:30": DayFirst,
		"15/01/24": DayFirst | YearFirst, "1/2/24": Unclear, "01/02/03": anyOrder, "1.2.10": 0, "10.11.12": 0, "1-2-10": 0,
	} {
		if want != 0 {
			want |= ShortYears
		}
		if got := OrdersOf(s); got != want {
			t.Errorf("%s has the orders %04b, want %04b", s, got, want)
		}
	}
}

// Parse has shortcuts for parts of two digits, which a part with one digit does not take.
func TestZerosInFrontMakeNoDifference(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 5000 {
		between, o := "/.-"[r.IntN(3)], Order(r.IntN(16))
		parts := []any{r.IntN(10), between, r.IntN(33), between, 1990 + r.IntN(50), r.IntN(10), r.IntN(62), r.IntN(62), []string{"", ".5", " PM", "+01", "x"}[r.IntN(5)]}
		padded, plain := fmt.Sprintf("%02d%c%02d%c%d %02d:%02d:%02d%s", parts...), fmt.Sprintf("%d%c%d%c%d %d:%d:%d%s", parts...)
		a, ok := Parse(padded, o)
		if b, ok2 := Parse(plain, o); ok != ok2 || ok && a != b {
			t.Fatalf("in order %d, %s is %v, %v, and %s is %v, %v", o, padded, a, ok, plain, b, ok2)
		}
	}
}
