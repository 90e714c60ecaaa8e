package task

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestAheadStaysWithinItsLimits(t *testing.T) {
	for _, c := range []struct {
		size             int64
		running, waiting int64
	}{
		{0, 3, 3 * resultsPerCall},
		{20, 3, 5},
		{50, 2, 2},
		{1000, 1, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var started atomic.Int64
			answer := make(chan struct{})
			a := NewAhead(t.Context(), Limits{Calls: 3, Bytes: 100}, 50, func(int) int64 { return c.size },
				func(_ context.Context, i int) (int, error) {
					started.Add(1)
					<-answer
					return i, nil
				})
			defer a.Close()
			synctest.Wait()
			running := started.Load()
			close(answer)
			synctest.Wait()
			if running != c.running || started.Load() != c.waiting {
				t.Errorf("%+v: %d calls run at once, and %d results wait", c, running, started.Load())
			}
			for want := range 50 {
				if got, err := a.Next(); got != want || err != nil {
					t.Errorf("%+v: got %d, %v; want %d", c, got, err, want)
				}
			}
		})
	}
}

func TestAheadReturnsEachErrorInItsPlace(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	a := NewAhead(ctx, Limits{Calls: 2, Bytes: 2}, 100, func(int) int64 { return 1 },
		func(ctx context.Context, i int) (int, error) {
			switch i {
			case 0:
				panic("broken")
			case 1:
				return 1, nil
			}
			<-ctx.Done()
			return 0, ctx.Err()
		})
	defer a.Close()
	if _, err := a.Next(); !errors.As(err, new(*Panic)) {
		t.Errorf("got %v, want the panic", err)
	}
	if got, err := a.Next(); got != 1 || err != nil {
		t.Errorf("after the panic: got %d, %v", got, err)
	}
	cancel()
	for range 10 {
		if _, err := a.Next(); !errors.Is(err, context.Canceled) {
			t.Errorf("after the end of the context: got %v", err)
		}
	}
}
