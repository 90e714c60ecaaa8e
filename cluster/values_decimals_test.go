package cluster

import (
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestDecimalsLoseTheirText(t *testing.T) {
	low, high := make([]int64, 1100), make([]int64, 1100)
	low[7], high[7] = 4, 1
	ctx := t.Context()
	m := startMesh(t, 2, 2, true)
	const want = column.Decimals
	w, err := m.nodes[0].Create(ctx, "t")
	must(t, err)
	w.Declare([]sqltype.Declaration{{Kind: sqltype.Decimal(38, 18).Stored().Kind}})
	must(t, w.Write(ctx, 0, []*column.Array{shapes.OfWords(low, high, nil, 18)}))
	table, err := w.Commit(ctx, []column.Field{{Name: "x", Type: column.String}}, []*column.Dict{nil})
	must(t, err)
	must(t, table.Release())

	table, err = m.nodes[1].Table(ctx, "t")
	must(t, err)
	stored, err := table.Column(task.WithChildren(ctx), 0, 0)
	must(t, err)
	seen, err := table.Column(ctx, 0, 0)
	must(t, err)
	if stored.Layout != want || !table.content.manifest.HasBinary {
		t.Errorf("the table has the layout %d, or its manifest does not tell it", stored.Layout)
	}
	if seen.Layout != column.Plain || seen.Value(7).Str != "18.44674407370955162" {
		t.Errorf("programs see %v in the layout %d", seen.Value(7), seen.Layout)
	}
	must(t, table.Release())
}
