package load

import (
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// NewRows is one chunk of rows for a strict table, in the form in which that stores them.
type NewRows struct {
	Table   string
	Schema  *cluster.Schema
	Columns sqltype.Schema
	Len     int
	Stats   func(col int) column.Stats
	Array   func(col int) *column.Array // has its dictionary; nil if it is not at hand

	// MayBeRetained says that the arrays and dictionaries are small, and in no mapped file.
	MayBeRetained bool
}

const maxRetainedRows = 16

// isValid reports whether the rows of t are sure to pass NOT NULL, the types and the CHECKs.
func (t *Writer) isValid(ctx context.Context, arrays []*column.Array) bool {
	schema := t.Schema()
	if schema == nil {
		return true
	}
	for col, c := range schema.Columns {
		if schema.Enforced && c.NotNull && arrays[col].Stats.Nulls > 0 {
			return false
		}
	}
	if !schema.Strict {
		return true
	}
	if t.conformer.MayWiden() || t.loader.Screen == nil { // the commit decides on the types
		return false
	}
	return t.loader.Screen(ctx, &NewRows{
		Table: t.table, Schema: schema, Columns: sqltype.Schema{Columns: t.fields, Kinds: t.kinds}, Len: arrays[0].N,
		Stats: func(col int) column.Stats { return arrays[col].Stats },
		Array: func(col int) *column.Array {
			a := *arrays[col]
			if !conform.AddDict(&a, col, t.dicts) {
				return nil
			}
			return &a
		},
		MayBeRetained: arrays[0].N <= maxRetainedRows,
	})
}
