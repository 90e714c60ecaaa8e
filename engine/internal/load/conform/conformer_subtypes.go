package conform

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// respelled returns a column of UUIDs with their usual texts, or nil if it can stay.
func (c *Conformer) respelled(col int, a *column.Array) (*column.Array, error) {
	if a.Layout == column.UUIDs || allStrings(a, sqltype.IsUsualUUID) {
		return nil, nil
	}
	return rebuild(a, c.Type(col), func(v *vector.Vec, to *column.Builder) error {
		for i := range v.Len() {
			var ok bool
			x := v.Value(i)
			x.Str, ok = sqltype.UsualUUID(x.Str)
			if x.Valid && !ok {
				c.noteUnreadable(col, x)
			}
			to.Append(x)
		}
		return nil
	})
}

// allStrings reports whether ok is true for the values of a. It asks once for each code.
func allStrings(a *column.Array, ok func(string) bool) bool {
	var seen []bool
	if a = a.Texts(); a.Dict != nil && a.Dict.Len() <= 8*a.N {
		seen = make([]bool, a.Dict.Len())
	}
	for row := range a.N {
		if a.IsNull(row) || seen != nil && seen[a.Code(row)] {
			continue
		}
		if !ok(a.Text(row)) {
			return false
		}
		if seen != nil {
			seen[a.Code(row)] = true
		}
	}
	return true
}

// isFloat32 reports whether a column was declared with 32 bits. One that has them only from a file
// takes any FLOAT.
func (c *Conformer) isFloat32(col int) bool {
	return c.Kinds.At(col).Sub == sqltype.Float32 && c.declaredType(col).Domain == sqltype.Real
}

// float32Column returns FLOATs rounded to 32 bits. Those beyond their range stay.
func (c *Conformer) float32Column(col int, a *column.Array) (*column.Array, error) {
	return rebuild(a, c.Type(col), func(v *vector.Vec, to *column.Builder) error {
		for i := range v.Len() {
			x := v.Value(i)
			if short, ok := function.RoundFloat32(x.Float); !ok {
				c.noteBeyondRange(col, x)
			} else if short != x.Float {
				if _, fits := sqltype.ToFloat32(x.Float); !fits {
					c.note(col, "has rounded", "CAST(… AS FLOAT) does so without a warning, and DOUBLE has more digits", x)
				}
				x.Float = short
			}
			to.Append(x)
		}
		return nil
	})
}
