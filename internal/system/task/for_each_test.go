package task

import (
	"context"
	"errors"
	"slices"
	"testing"
)

func TestForEachGivesEachNumberToOneWorker(t *testing.T) {
	for _, workers := range []int{1, 3, 8} {
		taken := make([][]int, workers)
		err := ForEach(t.Context(), workers, 5, func(_ context.Context, worker, i int) error {
			taken[worker] = append(taken[worker], i)
			return nil
		})
		all := slices.Concat(taken...)
		slices.Sort(all)
		if err != nil || !slices.Equal(all, []int{0, 1, 2, 3, 4}) {
			t.Errorf("%d workers took %v: %v", workers, taken, err)
		}
	}
}

func TestForEachStopsAllWorkersAtAPanic(t *testing.T) {
	for _, workers := range []int{1, 3} {
		err := ForEach(t.Context(), workers, 100, func(ctx context.Context, _, i int) error {
			if i == 0 {
				panic("broken")
			} else if i >= workers {
				t.Errorf("%d workers went on to %d", workers, i)
			}
			<-ctx.Done()
			return nil
		})
		if !errors.As(err, new(*Panic)) {
			t.Errorf("%d workers: got %v", workers, err)
		}
	}
}
