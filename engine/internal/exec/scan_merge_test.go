package exec

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestFewRowsOfSeveralWindowsMakeOneBatch(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	fields := []column.Field{{Name: "n", Type: column.Int}, {Name: "keep", Type: column.Bool}}
	var rows [][]column.Value
	var want []int64
	for len(rows) < 50_000 {
		percent := []int{0, 1, 1, 1, 5, 60, 100}[r.IntN(7)]
		for range r.IntN(3000) {
			keep := r.IntN(100) < percent
			if keep {
				want = append(want, int64(len(rows)))
			}
			rows = append(rows, []column.Value{column.IntValue(int64(len(rows))), column.BoolValue(keep)})
		}
	}
	for _, size := range []int{1, 7, 64, vector.Size} {
		scan := scanAll(newTable(fields, rows, 40_001))
		scan.Filter = plan.ColumnsOf(scan)[1]
		var got []int64
		batches := 0
		err := Each(t.Context(), scan, Options{Threads: 1, Trial: Trial{BatchRows: size}}, func(_ int, b *vector.Batch) error {
			got, batches = append(got, b.Col(0).Int...), batches+1
			if b.Len() > size {
				t.Errorf("a batch has %d rows, more than %d", b.Len(), size)
			}
			return nil
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("batches of %d: %d rows and %v, want %d", size, len(got), err, len(want))
		}
		if most := 6*len(want)/size + 3; batches > most {
			t.Errorf("%d batches of up to %d rows, want at most %d", batches, size, most)
		}
	}
}
