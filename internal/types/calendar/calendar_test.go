package calendar

import (
	"testing"
	"time"
)

func TestEveryDayIsThatOfGo(t *testing.T) {
	const margin = 1000 * 366 // computations go beyond the years that values have
	for days := First - margin; days <= Last+margin; days++ {
		year, month, day := time.Unix(int64(days)*86400, 0).UTC().Date()
		if y, m, d := Date(days); y != year || m != int(month) || d != day || Day(y, m, d) != days {
			t.Fatalf("day %d is %d-%d-%d, and that is day %d; want %d-%d-%d", days, y, m, d, Day(y, m, d), year, month, day)
		}
		if m, since := Month(days); m != 12*year+int(month)-1 || since != day-1 || FirstOf(m)+since != days {
			t.Fatalf("day %d is %d after the start of month %d, which is day %d", days, since, m, FirstOf(m))
		}
	}
}

func TestAddMonthsKeepsTheDayWithinTheMonth(t *testing.T) {
	for _, c := range []struct{ from, months, want int }{
		{Day(2024, 3, 31), -1, Day(2024, 2, 29)},
		{Day(2024, 2, 29), 12, Day(2025, 2, 28)},
		{Day(1969, 12, 15), 1, Day(1970, 1, 15)},
	} {
		if got, ok := AddMonths(c.from, c.months); got != c.want || !ok {
			t.Errorf("%d months after day %d is day %d, %v; want %d", c.months, c.from, got, ok, c.want)
		}
	}
	for from, months := range map[int]int{First: -1, Last: 1} {
		if got, ok := AddMonths(from, months); ok {
			t.Errorf("%d months after day %d is day %d", months, from, got)
		}
	}
}
