package cluster

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// encodeUUIDs gives the plain strings of UUID columns the layout column.UUIDs where that is
// possible. It overwrites arrays.
func (w *Writer) encodeUUIDs(arrays []*column.Array, found sqltype.Kinds) {
	declared := w.Kinds()
	for col, a := range arrays {
		hasUUIDs := declared.At(col).Sub == sqltype.UUID || found.At(col).Sub == sqltype.UUID
		if a.Layout == column.Plain && hasUUIDs {
			b := column.NewBuilder(column.String, nil).FindUUIDs()
			b.AppendArray(a, 0, a.N)
			if ids := b.Finish(); ids.Layout == column.UUIDs {
				arrays[col] = ids
			}
		}
	}
}
