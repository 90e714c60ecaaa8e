package cluster

import (
	"fmt"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestListsHaveTheBytesOfUUIDs(t *testing.T) {
	b := column.NewBuilder(column.String, nil)
	for i := range 600 {
		b.AppendString(fmt.Sprintf(`["123e4567-e89b-12d3-a456-%012x"]`, i))
	}
	lists, ctx := b.Finish(), t.Context()
	m := startMesh(t, 2, 2, true)
	w, err := m.nodes[0].Create(ctx, "t")
	must(t, err)
	w.Declare([]sqltype.Declaration{{Kind: sqltype.ListOf(sqltype.UUID.Type()).Kind}})
	must(t, w.Write(ctx, 0, []*column.Array{lists}))
	table, err := w.Commit(ctx, []column.Field{{Name: "l", Type: column.String}}, []*column.Dict{nil})
	must(t, err)
	stored, err := table.Column(task.WithChildren(ctx), 0, 0)
	must(t, err)
	if stored.Layout != column.List || stored.Texts().Value(599) != lists.Value(599) {
		t.Errorf("the layout %d has %v", stored.Layout, stored.Texts().Value(599))
	}
	if !storage.HasUUIDBytes(stored) || !table.content.manifest.HasBinary {
		t.Errorf("bytes: %v, in the manifest: %v", storage.HasUUIDBytes(stored), table.content.manifest.HasBinary)
	}
	must(t, table.Release())
}

func TestUUIDsAreStoredAsBytes(t *testing.T) {
	b := column.NewBuilder(column.String, nil).FindUUIDs()
	for i := range 300 {
		b.AppendString(fmt.Sprintf("123e4567-e89b-12d3-a456-%012x", i))
	}
	ids, ctx := b.Finish(), t.Context()
	m := startMesh(t, 2, 2, true)
	const want = column.UUIDs
	w, err := m.nodes[0].Create(ctx, "t")
	must(t, err)
	w.Declare([]sqltype.Declaration{{Kind: sqltype.UUID.Type().Kind}})
	must(t, w.Write(ctx, 0, []*column.Array{ids}))
	must(t, w.Write(ctx, 1, []*column.Array{ids.Texts()}))
	table, err := w.Commit(ctx, []column.Field{{Name: "u", Type: column.String}}, []*column.Dict{nil})
	must(t, err)
	must(t, table.Release())

	table, err = m.nodes[1].Table(ctx, "t")
	must(t, err)
	if !table.content.manifest.HasBinary {
		t.Errorf("the manifest of the table does not tell its layout")
	}
	for chunk := range 2 {
		stored, err := table.Column(task.WithChildren(ctx), chunk, 0)
		must(t, err)
		seen, err := table.Column(ctx, chunk, 0)
		must(t, err)
		if stored.Layout != want || seen.Layout != column.Plain || seen.Value(299) != ids.Value(299) {
			t.Errorf("the table has the layout %d, and programs see %d", stored.Layout, seen.Layout)
		}
	}
	must(t, table.Release())
}
