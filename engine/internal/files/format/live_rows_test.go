package format

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
)

func TestLiveRowsOfAnyRangeOfABitmap(t *testing.T) {
	random, d := rand.New(rand.NewPCG(1, 2)), parquet.NewDecoder()
	defer d.Close()
	for range 2000 {
		lo, n, share := random.IntN(130), 1+random.IntN(260), 2+random.IntN(40)
		all := make([]uint64, (lo+n+63)/64+random.IntN(2))
		var rows, live []int32
		for i := range 64 * len(all) {
			if random.IntN(share) == 0 {
				all[i/64] |= 1 << (i % 64)
			} else if i >= lo && i < lo+n {
				live = append(live, int32(i-lo))
			}
			rows = append(rows, int32(i))
		}
		deleted, count := cutBits(all, lo, n)
		c := liveChunk{rows: n - count, deleted: deleted}
		if got := c.storedRows(d, rows[:c.rows]); !slices.Equal(got, live) {
			t.Fatalf("%d rows from %d are stored as %v, want %v", n, lo, got, live)
		}
		if a := c.sift(d, &column.Array{Type: column.Int, Layout: column.Int32, N: n, I32: rows[:n], Reused: true}); a.N != len(live) || !slices.Equal(a.I32, live) {
			t.Fatalf("%d rows from %d leave %v, want %v", n, lo, a.I32, live)
		}
	}
}
