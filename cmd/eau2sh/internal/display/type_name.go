package display

import (
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltype"
)

// Blob is the TypeName of a column of bytes.
const Blob = "BLOB"

// TypeName returns the type of column i. Unlike LogicalType, it also knows BLOB, UUID and FLOAT32.
func TypeName(rows *engine.Rows, i int) string {
	if rows.Kind(i) != engine.NoKind {
		return rows.LogicalType(i) // LogicalType is never cut
	}
	return sqltype.TypeOfColumn(rows, i).DisplayName()
}
