package storage

import "testing"

func TestNoQueryCachesMuchOfALargeColumn(t *testing.T) {
	const chunks, steps = 500, 20
	for scans := range 100 { // after which each query reads a few rows of every chunk
		var credits [chunks]int64
		left := chunks
		for query := range scans + smallReads + steps {
			before := left
			for i, credit := range credits {
				credits[i] += creditOfRead(int64(i), steps, query >= scans, true)
				if credit < fullCredit && credits[i] >= fullCredit {
					left--
				}
			}
			if before-left > 2*chunks/steps {
				t.Fatalf("with %d scans, query %d caches %d chunks", scans, query, before-left)
			}
		}
		if left > 0 {
			t.Fatalf("with %d scans, %d chunks are never cached", scans, left)
		}
	}
}
