package statement

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/decimal"
)

// ShownScale returns how many digits after the point the text of column i has, or -1 if that
// depends on the value. See sql.Rules.ShowsScales.
func (r *Result) ShownScale(i int) int {
	k := r.Kinds.At(i)
	if !r.ShowsScales || k.Of != column.Decimal || k.AnyScale || r.Columns[i].Type != column.Float {
		return -1
	}
	return int(k.Scale)
}

// InFormat returns a batch of r for the writer of a format. For csv and tsv, the columns with a
// ShownScale have their texts as Digits. b may be nil.
func (r *Result) InFormat(format string, b *vector.Batch) *vector.Batch {
	if !r.ShowsScales || b == nil || format != "csv" && format != "tsv" {
		return b
	}
	cols := make([]*vector.Vec, b.Width())
	for i := range cols {
		cols[i] = b.Native(i)
		scale := r.ShownScale(i)
		if scale < 0 {
			continue
		}
		cols[i] = cols[i].Clone()
		for row := range cols[i].Len() {
			if !cols[i].IsNull(row) {
				cols[i].SetDigits(row, decimal.WithScale(cols[i].Value(row).String(), scale))
			}
		}
	}
	return vector.NewBatch(b.Len(), cols)
}
