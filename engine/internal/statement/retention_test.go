package statement

import (
	"testing"
	"time"
)

func TestCutoffKeepsAllThatMayBeFresh(t *testing.T) {
	const la = "America/Los_Angeles"
	for _, c := range []struct{ now, age, zone, want string }{
		{"2024-03-31 12:00:00", "1 month", "", "2024-02-29 12:00:00"},
		{"2024-03-31 12:00:00", "1 year 1 day 25 hours", "+05:30", "2023-03-29 16:30:00"},
		{"2024-03-31 12:00:00", "1000000 years", la, "0001-01-01 00:00:00"},
		{"2024-03-10 10:05:00", "10 minutes", la, "2024-03-10 01:55:00"}, // the clocks show 03:05
		{"2024-11-03 09:05:00", "10 minutes", la, "2024-11-03 00:55:00"}, // they show 01:05 again
		{"2024-07-01 12:00:00", "1 hour", la, "2024-07-01 04:00:00"},
	} {
		now, _ := time.Parse(time.DateTime, c.now)
		if got, err := (retention{age: c.age, zone: c.zone}).cutoff(now); got != c.want {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
}
