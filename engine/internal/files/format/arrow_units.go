package format

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/shapes"
)

func (r *arrowReader) Leaves() []shapes.Leaf { return r.leaves }

// addUnitsLeaves gives leaves to the decimals that are read as digits.
func (r *arrowReader) addUnitsLeaves() {
	for col, k := range r.kinds {
		if r.schema.Field(col).Type.ID() == arrow.DECIMAL128 && k.RoundsDigits() {
			r.leaves = append(r.leaves, shapes.UnitsLeaves(col, int(k.Scale), false)...)
		}
	}
}

// readUnits is ReadColumn for a leaf.
func (r *arrowReader) readUnits(ctx context.Context, chunk int, l shapes.Leaf, b *column.Builder) error {
	word, _ := l.Word()
	return r.readRows(ctx, chunk, l.Col, func(a arrow.Array, lo, hi int) {
		first, words := b.Len(), b.ExtendInts(hi-lo)
		for i, x := range a.(*array.Decimal128).Values()[lo:hi] {
			words[i] = word.Of(decimal.SplitOf(x.HighBits(), x.LowBits()))
		}
		copyNulls(b, first, a, lo, hi)
	})
}
