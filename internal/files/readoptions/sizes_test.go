package readoptions

import (
	"testing"

	"github.com/eau2db/eau2/internal/system/schedule"
)

func TestWorkersOfALoadFitTheBudget(t *testing.T) {
	const rows = 1 << 17
	for _, r := range []RowSize{{50, 6, true}, {200 << 10, 2, true}, {40, 1000, true}} {
		for _, budget := range []int64{64 << 20, 1 << 30, 16 << 30} {
			for _, threads := range []int{1, 2, 16, 64} {
				each := r.WorkerBytes(r.LoadPart(rows, budget, threads))
				workers := schedule.Workers(threads, budget, each)
				if int64(workers)*each > budget/2 || workers < min(threads, 2) || budget == 16<<30 && workers < threads {
					t.Errorf("%+v, %d threads, %d bytes: %d workers of %d", r, threads, budget, workers, each)
				}
			}
		}
	}
}
