package load

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

// respells reports whether a column of the kind k may store another string than it is given.
func (c *conformer) respells(k collate.Kind) bool {
	return k.Sub == collate.UUID || k.Sub == collate.Blob && c.fromFile && !c.casts
}

// respelled returns a column for which respells holds, or nil if it can stay. UUIDs get their usual
// text, and the BLOBs of a text file their bytes.
func (c *conformer) respelled(col int, a *column.Array) (*column.Array, error) {
	t := c.Type(col)
	stays := collate.IsUsualUUID
	if t.Sub == collate.Blob {
		stays = func(s string) bool { return collate.BlobOfText(s) == s }
	}
	row := 0
	for row < a.N && (a.IsNull(row) || stays(a.Value(row).Str)) {
		row++
	}
	if row == a.N {
		return nil, nil
	}
	return rebuild(a, t, func(v *vector.Vec, to *column.Builder) error {
		for i := range v.Len() {
			x, ok := v.Value(i), true
			if t.Sub == collate.Blob {
				x.Str = collate.BlobOfText(x.Str)
			} else {
				x.Str, ok = collate.UsualUUID(x.Str)
			}
			if x.Valid && !ok {
				c.note(col, "cannot read", "they stay as they are", x)
			}
			to.Append(x)
		}
		return nil
	})
}
