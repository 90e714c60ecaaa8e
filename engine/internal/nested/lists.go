package nested

import (
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// Elements appends the JSON texts of the elements of a list to dst. ok is false if it is no list.
func Elements(dst []string, list string) (_ []string, ok bool) {
	c := jsontext.NewCursor(list)
	for key, part := c.Next(); part != "" && key == ""; key, part = c.Next() {
		dst = append(dst, part)
	}
	return dst, c.Complete() && jsontext.First(list) == '['
}

// Decode makes out the values of parts, which have the type t. Those that do not are in out.Lost.
// A vector for an expression may have up to vector.Size rows.
func Decode(out *vector.Vec, parts []string, t *collate.Type) {
	out.Reset(t.Storage, len(parts))
	for i, part := range parts {
		if !Set(out, i, part, t) {
			out.Lost = append(out.Lost, int32(i))
		}
	}
}
