package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// rowWriter appends the text of a row of an array.
type rowWriter func(dst []byte, row int) []byte

// rowWriter returns append for the rows of a nested array, or of a child of one.
func (w *bareWriter) rowWriter(a *column.Array) rowWriter {
	formatter := column.NewFormatter(a)
	direct := w.directWriter(a, formatter)
	if direct != nil && a.Valid == nil && a.Spelling == nil {
		return direct
	}
	var json []byte
	return func(dst []byte, row int) []byte {
		hasOwnText := a.Spelling != nil && !a.Spelling.IsNull(row) && !a.HasGaps(row)
		if direct != nil && !a.IsNull(row) && !hasOwnText {
			return direct(dst, row)
		}
		json = formatter.Append(json[:0], row)
		return w.append(dst, stringOf(json))
	}
}

// directWriter returns a rowWriter for the ordinary values of a that parses no JSON, or nil.
func (w *bareWriter) directWriter(a *column.Array, formatter *column.Formatter) rowWriter {
	hasStrings := (a.Layout == column.Plain || a.Dict != nil) && !a.JSON
	switch {
	case a.Type == column.Int && w.t.IsOnly(column.Int):
		return formatter.Append
	case a.Layout == column.UUIDs && w.t.Sub == sqltype.UUID:
		return func(dst []byte, row int) []byte { return sqltype.AppendUUID(dst, vector.UUIDAt(a, row)[:]) }
	case hasStrings && w.t.IsOnly(column.String):
		return func(dst []byte, row int) []byte { return w.appendString(dst, a.Text(row)) }
	case a.Layout == column.List && w.t.IsList() && !w.elem.t.IsAnyJSON():
		element := w.elem.rowWriter(a.Children[0])
		return func(dst []byte, row int) []byte {
			dst = append(dst, '[')
			for at := a.Off[row]; at < a.Off[row+1]; at++ {
				if at > a.Off[row] {
					dst = append(dst, ", "...)
				}
				dst = element(dst, int(at))
			}
			return append(dst, ']')
		}
	case a.Layout == column.Struct && w.members != nil && slices.Equal(a.Names, w.names):
		members := make([]rowWriter, len(w.members))
		for i, member := range w.members {
			members[i] = member.rowWriter(a.Children[i])
		}
		return func(dst []byte, row int) []byte {
			return w.appendMembers(dst, func(dst []byte, i int) []byte { return members[i](dst, row) })
		}
	}
	return nil
}

func (w *bareWriter) appendString(dst []byte, s string) []byte {
	return appendBare(dst, s, strings.Contains(s, `\`))
}
