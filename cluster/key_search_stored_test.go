package cluster

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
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
