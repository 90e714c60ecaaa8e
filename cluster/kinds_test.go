package cluster

import (
	"context"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/feature"
)

// withProtocol is a Network whose last member speaks a version of the protocol.
type withProtocol struct {
	Network
	version byte
}

func (n withProtocol) Members() []Member {
	members := append([]Member(nil), n.Network.Members()...)
	members[len(members)-1].Protocol = n.version
	return members
}

func TestTablesAreWrittenSoThatAllMembersCanReadThem(t *testing.T) {
	for version, old := range map[byte]bool{firstProtocol[feature.Kinds] - 1: true, firstProtocol[feature.Kinds]: false} {
		n, err := Open(t.Context(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer n.Close()
		err = n.Join(t.Context(), func(ctx context.Context, l Local) (Network, error) {
			net, err := NewMesh().Join("a")(ctx, l)
			return withProtocol{net, version}, err
		})
		if err != nil {
			t.Fatal(err)
		}
		w, err := n.Create(t.Context(), "t")
		if err != nil {
			t.Fatal(err)
		}
		b := column.NewBuilder(column.String, nil).FindTimes(column.NoKind)
		b.AppendString("2024-01-05")
		_ = w.Write(t.Context(), 0, []*column.Array{b.Finish()}) // Commit returns its error
		table, err := w.Commit(t.Context(), []column.Field{{Name: "day", Type: column.String}}, []*column.Dict{nil})
		if err != nil {
			t.Fatal(err)
		}
		defer table.Release()
		m, err := storage.ReadManifest(table.content.manifest.Encode())
		a, _ := table.Column(t.Context(), 0, 0)
		if err != nil || m.Legacy != old || a.HasNumbers() == old || table.OnlyTexts() != old || table.Kinds().At(0) != collate.Date {
			t.Errorf("with protocol %d: %+v, %+v, %v", version, m, a, err)
		}
	}
}
