package conform

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// appendUUID is the textRule of UUIDs.
func appendUUID(dst []byte, s string) ([]byte, Reason) {
	if sqltype.IsUsualUUID(s) {
		return dst, Kept
	}
	id, ok := sqltype.ParseUUID(s)
	if !ok {
		return dst, Unreadable
	}
	return sqltype.AppendUUID(dst, id[:]), Kept
}

// checkJSON is the textRule of a column that takes JSON of any shape.
func checkJSON(dst []byte, s string) ([]byte, Reason) {
	if !jsontext.Valid(s) {
		return dst, Unreadable
	}
	return dst, Kept
}

// cutsPadding reports whether the column is a VARCHAR(n) that cuts off blanks beyond its length.
func (r *Rule) cutsPadding() bool {
	return r.IsStrict && r.Type.Length > 0 && r.base.IsOnly(column.String)
}

// appendUnpadded is the textRule of such a column.
func (r *Rule) appendUnpadded(dst []byte, s string) ([]byte, Reason) {
	if short := function.WithoutPadding(s, int64(r.Type.Length)); len(short) < len(s) {
		return append(dst, short...), Kept
	}
	return dst, Kept
}

// nested is admit for a list, a struct or a map with a declared shape.
func (r *Rule) nested(v *vector.Vec) (*vector.Vec, error) {
	if r.from.Is(r.base) {
		return v, nil
	}
	if r.cast == nil {
		if _, err := plan.ConvertNested(plan.NewColumn(0, r.Name, r.from), r.base); err != nil {
			return nil, err
		}
		texts := r.texts
		if !r.from.IsPlain() {
			texts = nil
		}
		r.cast = function.NewColumnCast(r.from, r.base, texts)
	}
	r.beginOut(v, column.String)
	for row, s := range v.Strings() {
		if v.IsNull(row) {
			continue
		}
		start := len(r.text)
		r.appendNested(row, s)
		if len(r.text)-start > vector.MaxString {
			return nil, vector.ErrTooLong
		}
		r.out.Str[row] = view(r.text[start:])
		if r.out.Str[row] == "null" {
			r.out.SetNull(row)
		}
	}
	return &r.out, nil
}

// appendNested appends to r.text what such a column stores for the text of a row. Its Verdict names
// the greatest loss.
func (r *Rule) appendNested(row int, s string) {
	var lost function.PartLosses
	switch r.text, lost = r.cast.Append(r.text, s); {
	case lost.IsLost && !function.IsBlank(s):
		r.note(row, LostPart)
	case lost.Member != "":
		r.note(row, DroppedMember).Value = column.StringValue(lost.Member)
	case lost.IsDropped:
		r.note(row, whyDropped(s))
	case lost.IsRounded:
		r.note(row, RoundedPart)
	}
}
