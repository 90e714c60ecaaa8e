package vector

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// RowsWithin returns how many of n rows from lo on, roughly, take up to most bytes when each value
// is written out, and their bytes. That is at least one row.
func RowsWithin(columns []*Vec, lo, n, most int) (rows, bytes int) {
	for ; ; n /= 2 {
		bytes = 0
		for _, v := range columns {
			bytes += 8*n + v.textBytes(lo, lo+n)
		}
		if bytes <= most || n <= 1 {
			return n, bytes
		}
	}
}

// textBytes returns about the number of bytes that the strings in some rows have.
func (v *Vec) textBytes(lo, hi int) (n int) {
	switch {
	case v.Type != column.String:
	case v.IsNested() && v.Nested.Layout == column.UUIDs:
		return kernel.UUIDBytes * (hi - lo)
	case v.IsNested():
		return int(WeightOf(v.Nested.Array, v.Nested.Rows[lo:hi]))
	case v.Dict != nil:
		off, _ := v.Dict.Text()
		for _, code := range v.Code[lo:hi] {
			n += int(off[code+1] - off[code])
		}
	default:
		for _, s := range v.Str[lo:hi] {
			n += len(s)
		}
	}
	return n
}
