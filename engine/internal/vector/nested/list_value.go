package nested

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ListOf returns values as one list. k is the kind of the strings among them.
func ListOf(values []column.Value, k sqltype.Kind) (column.Value, sqltype.Kind) {
	b, elem, one := []byte{'['}, sqltype.Unknown, &vector.Vec{}
	for i, v := range values {
		t := sqltype.NewType(v.Type, k)
		one.Fill(v, 1)
		if v.Valid {
			elem = sqltype.Merge(elem, t)
		}
		if i > 0 {
			b = append(b, ',')
		}
		if v.Type == column.Float && v.Str != "" {
			b = v.Append(b)
		} else {
			b = Append(b, one, 0, &t)
		}
	}
	return column.StringValue(string(append(b, ']'))), sqltype.ListOf(elem).Kind
}
