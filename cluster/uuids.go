package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqltype"
)

// encodeUUIDs gives the plain strings of UUID columns the layout column.UUIDs where that is
// possible. Until tagged fields are enabled, it does the opposite. It overwrites arrays.
func (w *Writer) encodeUUIDs(ctx context.Context, arrays []*column.Array, found sqltype.Kinds) {
	declared := w.Kinds()
	for col, a := range arrays {
		hasUUIDs := declared.At(col).Sub == sqltype.UUID || found.At(col).Sub == sqltype.UUID
		if a.Layout == column.Plain && hasUUIDs {
			b := column.NewBuilder(column.String, nil).FindUUIDs()
			b.AppendArray(a, 0, a.N)
			if ids := b.Finish(); ids.Layout == column.UUIDs && w.mayStoreBinary(ctx) {
				arrays[col] = ids
			}
		}
	}
	w.spellUUIDsIfUntagged(ctx, arrays)
}

// spellUUIDsIfUntagged overwrites the arrays with bytes of UUIDs by ones with texts, until
// tagged fields are enabled. Some arrays may be nil.
func (w *Writer) spellUUIDsIfUntagged(ctx context.Context, arrays []*column.Array) {
	for i, a := range arrays {
		switch {
		case a == nil || !storage.HasUUIDBytes(a) || w.mayStoreBinary(ctx):
		case a.Layout == column.UUIDs:
			arrays[i] = a.Texts()
			arrays[i].Transient, arrays[i].Spelling = false, a.Spelling
		default:
			arrays[i] = new(*a)
			arrays[i].Children = slices.Clone(a.Children)
			w.spellUUIDsIfUntagged(ctx, arrays[i].Children)
		}
	}
}

// mayStoreBinary asks the other nodes once.
func (w *Writer) mayStoreBinary(ctx context.Context) bool {
	w.asksForBinary.Do(func() { w.storesBinary = w.node.enableFields(ctx) })
	return w.storesBinary
}
