package cluster

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/feature"
)

// encodeUUIDs gives the plain strings of UUID columns the layout column.UUIDs where that is
// possible. While a node may be too old for it, it does the opposite. It overwrites arrays.
func (w *Writer) encodeUUIDs(ctx context.Context, arrays []*column.Array, found collate.Kinds) {
	declared := w.Kinds()
	for col, a := range arrays {
		hasUUIDs := declared.At(col).Sub == collate.UUID || found.At(col).Sub == collate.UUID
		switch {
		case a.Layout == column.UUIDs && !w.mayStoreBinary(ctx):
			arrays[col] = a.Texts()
			arrays[col].Transient = false
		case a.Layout == column.Plain && hasUUIDs:
			b := column.NewBuilder(column.String, nil).FindUUIDs()
			b.AppendArray(a, 0, a.N)
			if ids := b.Finish(); ids.Layout == column.UUIDs && w.mayStoreBinary(ctx) {
				arrays[col] = ids
			}
		}
	}
}

// spellUUIDsForOlder overwrites the bytes of UUIDs among some leaves by texts, while a node may be
// too old for them.
func (w *Writer) spellUUIDsForOlder(ctx context.Context, leaves []*column.Array) {
	for i, a := range leaves {
		if a.Layout == column.UUIDs && !w.mayStoreBinary(ctx) {
			leaves[i] = a.Texts()
			leaves[i].Transient = false
		}
	}
}

// mayStoreBinary asks the other nodes once.
func (w *Writer) mayStoreBinary(ctx context.Context) bool {
	w.asksForBinary.Do(func() {
		w.storesBinary = !AnyLacks(w.node.Members(), feature.BinaryValues) && w.node.enableFields(ctx)
	})
	return w.storesBinary
}
