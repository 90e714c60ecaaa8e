package statement

import "github.com/eau2db/eau2/engine/internal/files/format"

// ShownScale returns how many digits after the point the text of column i has, or -1 if that
// depends on the value. See sql.Rules.ShowsScales.
func (r *Result) ShownScale(i int) int {
	if !r.ShowsScales {
		return -1
	}
	return format.ShownScale(r.Columns[i].Type, r.Kinds.At(i))
}
