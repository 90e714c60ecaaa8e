package cluster

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/feature"
)

func TestStoredFiltersWaitForOlderNodes(t *testing.T) {
	r, ids := rand.New(rand.NewPCG(1, 2)), column.NewBuilder(column.String, nil)
	for range storage.MinFilterRows {
		ids.AppendString(fmt.Sprintf("%x%x%x", r.Uint64(), r.Uint64(), r.Uint64()))
	}
	arrays, fields := []*column.Array{ids.Finish()}, []column.Field{{Name: "id", Type: column.String}}
	m := startMeshOf(t, firstProtocol[feature.StoredFilters]-1, 2, 2, true)
	m.protocol = 0
	for i, name := range []string{"during", "after"} {
		m.stop(i)
		w, err := m.start(i).Create(t.Context(), name)
		must(t, err)
		must(t, w.Write(t.Context(), 0, arrays))
		table, err := w.Commit(t.Context(), fields, []*column.Dict{nil})
		must(t, err)
		if got := table.hasStoredFilters(0); got != (name == "after") {
			t.Errorf("filters %s the upgrade: %v", name, got)
		}
		table.Release()
	}
}
