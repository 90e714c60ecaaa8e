package cluster

import (
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestSetNestedPutsTheKindJSONIntoTheManifest(t *testing.T) {
	n, err := Open(t.Context(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	w, err := n.Create(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	b := column.NewBuilder(column.String, nil)
	b.AppendString("[1]")
	a := b.Finish()
	_ = w.Write(t.Context(), 0, []*column.Array{a, a}) // Commit returns its error
	w.SetNested([]bool{false, true})
	table, err := w.Commit(t.Context(), []column.Field{{Name: "text", Type: column.String}, {Name: "list", Type: column.String}}, []*column.Dict{nil, nil})
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	m, err := storage.ReadManifest(table.content.manifest.Encode())
	if err != nil || table.Nested(0) || !table.Nested(1) || m.Declaration(1).Kind != sqltype.JSON {
		t.Errorf("kinds %v, manifest %+v, %v", table.Kinds(), m, err)
	}
}
