package display

import (
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// IsBlob reports whether a TypeName is that of a column of bytes.
func IsBlob(typeName string) bool {
	named, _ := sqltype.Lookup(typeName, 0)
	return named.Sub == sqltype.Blob
}

// TypeName returns the type of column i, by its name in the dialect of the session.
func TypeName(rows *engine.Rows, i int) string {
	return sqltype.NamingOf(rows).Name(i, sqltype.TypeOfColumn(rows, i))
}
