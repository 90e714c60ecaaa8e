package group

import (
	"math/rand"
	"testing"
)

func TestBitmapsCountTheRecordsWithRows(t *testing.T) {
	r := rand.New(rand.NewSource(3))
	for stride := 1; stride <= 3; stride++ {
		slots := denseRange - r.Intn(100)*(stride-1)
		recs := make([]uint64, slots*stride)
		for i := range recs {
			recs[i] = uint64(r.Intn(2)) << r.Intn(64)
		}
		var groups rangeBitmap
		groups.find(recs, stride)
		for try := range 300 {
			lo := r.Intn(slots) &^ (63 * (try % 2))
			hi, want := min(slots, lo+1+r.Intn(200)), 0
			for slot := lo; slot < hi; slot++ {
				want += int(min(recs[slot*stride], 1))
			}
			if got := groups.count(lo, hi); got != want || groups.has(lo) != (recs[lo*stride] != 0) {
				t.Fatalf("stride %d: %d groups from %d to %d, want %d", stride, got, lo, hi, want)
			}
		}
	}
}
