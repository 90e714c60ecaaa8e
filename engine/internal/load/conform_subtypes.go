package load

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqltype"
)

// respells reports whether a column of the kind k may store another string than it is given.
func (c *conformer) respells(k sqltype.Kind) bool {
	return k.Sub == sqltype.UUID || k.Sub == sqltype.Blob && c.fromFile && !c.casts
}

// respelled returns a column for which respells holds, or nil if it can stay. UUIDs get their usual
// text, and the BLOBs of a text file their bytes.
func (c *conformer) respelled(col int, a *column.Array) (*column.Array, error) {
	if a.Layout == column.UUIDs {
		return nil, nil
	}
	t := c.Type(col)
	stays := sqltype.IsUsualUUID
	if t.Sub == sqltype.Blob {
		stays = func(s string) bool { return sqltype.BlobOfText(s) == s }
	}
	if allStrings(a, stays) {
		return nil, nil
	}
	return rebuild(a, t, func(v *vector.Vec, to *column.Builder) error {
		for i := range v.Len() {
			x, ok := v.Value(i), true
			if t.Sub == sqltype.Blob {
				x.Str = sqltype.BlobOfText(x.Str)
			} else {
				x.Str, ok = sqltype.UsualUUID(x.Str)
			}
			if x.Valid && !ok {
				c.note(col, "cannot read", "they stay as they are", x)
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
func (c *conformer) isFloat32(col int) bool {
	t := c.Type(col)
	if t.Sub == sqltype.Float32 {
		t = t.AsDeclared(c.w.Declared(col).Name)
	}
	return t.Sub == sqltype.Float32 && t.Domain == sqltype.Real
}

// float32Column returns FLOATs rounded to 32 bits. Those beyond their range stay.
func (c *conformer) float32Column(col int, a *column.Array) (*column.Array, error) {
	return rebuild(a, c.Type(col), func(v *vector.Vec, to *column.Builder) error {
		for i := range v.Len() {
			x := v.Value(i)
			if short, _ := function.RoundFloat32(x.Float); short != x.Float {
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
