package cluster

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/contract"
)

func TestStoredFiltersAreWrittenWhileANodeIsAway(t *testing.T) {
	r, ids := rand.New(rand.NewPCG(1, 2)), column.NewBuilder(column.String, nil)
	for range storage.MinFilterRows {
		ids.AppendString(fmt.Sprintf("%x%x%x", r.Uint64(), r.Uint64(), r.Uint64()))
	}
	arrays, fields := []*column.Array{ids.Finish()}, []column.Field{{Name: "id", Type: column.String}}
	m := startMesh(t, 3, 2, true)
	m.stop(2)
	w, err := m.nodes[0].Create(t.Context(), "t")
	must(t, err)
	must(t, w.Write(t.Context(), 0, arrays))
	table, err := w.Commit(t.Context(), fields, []*column.Dict{nil})
	must(t, err)
	if !table.hasStoredFilters(0) {
		t.Error("the table has no filters")
	}
	table.Release()
}

func TestAStoredIDIsFoundWithoutUnpackingItsDictionary(t *testing.T) {
	const chunks, rows = 8, 9000
	id := func(chunk, row int) string {
		r := rand.New(rand.NewPCG(uint64(chunk), uint64(row/3)))
		return fmt.Sprintf("%016x%016x", r.Uint64(), r.Uint64())
	}
	n, dict := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()}), column.NewDictBuilder(0)
	w, err := n.Create(t.Context(), "t")
	must(t, err)
	for chunk := range chunks {
		ids := column.NewBuilder(column.String, dict)
		for row := range rows {
			ids.AppendString(id(chunk, row))
		}
		must(t, w.Write(t.Context(), chunk, []*column.Array{ids.Finish()}))
	}
	table, err := w.Commit(t.Context(), []column.Field{{Name: "id", Type: column.String}}, []*column.Dict{dict.Dict()})
	must(t, err)
	defer table.Release()
	keys := []column.Value{column.StringValue(id(5, 4000)), column.StringValue("absent")}
	s := table.SearchKeys([]contract.KeyCondition{{Values: keys}}).(*keySearch)
	if some, ok := s.candidates(5); !ok || len(some) > rows/100 {
		t.Errorf("%d rows are candidates: %v", len(some), ok)
	}
	for chunk, want := range map[int][]int32{5: {3999, 4000, 4001}, 6: nil} {
		if got, ok := s.Rows(t.Context(), chunk); !ok || !slices.Equal(got, want) {
			t.Errorf("chunk %d has the rows %v: %v", chunk, got, ok)
		}
	}
}
