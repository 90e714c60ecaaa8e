package cluster

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/feature"
)

func TestSortedRunsAreBoundedAndRowsAreSortedAtMostTwice(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, passes := range []int{1, 2} {
		p := sortPolicy{minRunChunks * column.ChunkRows, maxRunChunks * column.ChunkRows, passes == 1}
		var runs []sortRun
		appended, sorted := 0, 0
		for i := range 1000 {
			rows := 1 + r.IntN(60_000)
			runs, appended = append(runs, sortRun{chunkRange{i, i + 1}, rows, false}), appended+rows
			for due := p.next(runs); due != nil; due = p.next(runs) {
				run := sortRun{due[0].chunkRange, due[0].rows, true}
				if sorted += run.rows; run.rows > p.maxRows || sorted > passes*appended {
					t.Fatalf("%d rows were sorted for %d, the last in %+v", sorted, appended, run)
				}
				isPart := func(r sortRun) bool { return run.lo <= r.lo && r.hi <= run.hi }
				at := slices.IndexFunc(runs, isPart)
				runs = slices.Insert(slices.DeleteFunc(runs, isPart), at, run)
			}
		}
		read := 0
		for _, run := range runs {
			read += min(run.rows, column.ChunkRows)
		}
		if read > appended/5/passes {
			t.Errorf("after %d passes, one key reads %d of %d rows", passes, read, appended)
		}
	}
}

func TestSortKeyWaitsForOlderNodes(t *testing.T) {
	m := startMeshOf(t, firstProtocol[feature.IngestFields]-1, 2, 2, true)
	m.protocol = 0
	for i, want := range []error{errNeedsFields, nil} {
		m.stop(i)
		if err := m.start(i).allowSortKey(t.Context(), &Schema{ClusterBy: []string{"a"}}); !errors.Is(err, want) {
			t.Errorf("with %d new nodes: got %v, want %v", i+1, err, want)
		}
	}
}
