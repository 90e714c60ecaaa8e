package storage

import (
	"testing"

	"github.com/eau2db/eau2/column"
)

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

// A node has every eighth chunk of a column. Its cache has room for these, but not for all.
func TestANodeCachesItsOwnChunksInEvenSteps(t *testing.T) {
	const chunks, nodes, size = 1024, 8, 8 * column.ChunkRows
	v := &DirectoryValues{
		manifest: &Manifest{Fields: []column.Field{{Type: column.Int}}},
		arrays:   make([]lazy[column.Array], chunks), unpacked: NewCache(chunks*size/2, noLimit{}),
	}
	uncached := map[int]bool{}
	for i := range chunks {
		v.manifest.Chunks, v.manifest.Rows = append(v.manifest.Chunks, i), append(v.manifest.Rows, column.ChunkRows)
		if i%nodes == 0 {
			uncached[i], v.arrays[i].at.pack = true, new(pack)
			v.arrays[i].size.Store(1 + size)
		}
	}
	for scan := range 100 {
		before := len(uncached)
		for i := range uncached {
			if v.admits(new(ColumnReader), Part{Chunk: i, N: column.ChunkRows}, 0) {
				delete(uncached, i)
			}
		}
		if n := before - len(uncached); n > 2 {
			t.Errorf("scan %d caches %d chunks", scan, n)
		}
	}
	if len(uncached) > 0 {
		t.Errorf("%d chunks are never cached", len(uncached))
	}
}
