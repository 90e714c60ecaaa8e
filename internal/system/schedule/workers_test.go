package schedule

import "testing"

func TestWorkersFitInTheirShareOfTheBudget(t *testing.T) {
	for _, c := range []struct {
		threads       int
		budget, bytes int64
		want          int
	}{
		{64, 0, 100, 64},
		{64, 1000, 0, 64},
		{64, 1000, 1, 64},
		{64, 1000, 25, 10},
		{64, 1000, 250, 2},
		{64, 1000, 251, 1},
		{1, 1000, 250, 1},
		{0, 1000, 1, 1},
	} {
		if got := Workers(c.threads, c.budget, c.bytes); got != c.want {
			t.Errorf("Workers(%d, %d, %d) = %d, want %d", c.threads, c.budget, c.bytes, got, c.want)
		}
	}
}
