package parquet

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// findHugeIntegers has the decimals that were written from HUGEINTs read as integers again, however
// small their values are.
func (f *File) findHugeIntegers() {
	for _, c := range f.columns {
		written := sqltype.Type{Storage: column.Int}.AsDeclared(f.declared[c.name])
		if !c.flat() {
			written = sqltype.Type{Storage: column.String}.OrEncoded(f.types[c.name])
		}
		if !written.HasScalar(sqltype.Type.IsHuge) {
			continue
		}
		for _, n := range c.appendLeaves(nil) {
			if n.logical == decimal && n.precision == 38 && n.scale == 0 {
				n.width = max(n.width, typetext.WideInt)
			}
		}
	}
}
