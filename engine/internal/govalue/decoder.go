package govalue

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

// Decoder converts a column to a field of Go values, as its Source does. It is for one goroutine.
type Decoder struct {
	*Source
	SkipNulls bool // a NULL gives the zero value, also in a field that does not take NULLs

	field     Field
	column    string
	takesNull bool
	loop      decodeLoop // may be nil
}

// NewDecoder returns the Decoder of a column with a name and a type, for f.
func NewDecoder(f Field, name string, from collate.Type) *Decoder {
	g := f.goType()
	return &Decoder{
		Source: NewSource(from), field: f, column: name, loop: decodeLoopFor(g, from),
		takesNull: g.canBeNil() || g.class == nullableClass,
	}
}

// Decode sets the field of each row. v has as many rows, and may have Times. The rows share no
// memory with it. An error is an *Error.
func (d *Decoder) Decode(rows Slice, v *vector.Vec) error {
	to, ok := rows.field(&d.field)
	if ok && d.canLoop(v) && d.loop(to, v) {
		return nil
	}
	values, g := rows.values(), d.field.goType()
	for i := range rows.n {
		row := values.Index(i)
		if v.IsNull(i) && (d.SkipNulls || d.field.indirect) { // an embedded pointer may stay nil
			if field := d.field.get(row); field.IsValid() {
				field.SetZero()
			}
			continue
		}
		field := d.field.settable(row)
		field.SetZero() // a Scanner must not reuse the memory of an earlier row
		if err := d.assignRow(g, field, v, i); err != nil {
			return &Error{i, d.field.GoName, d.column, err}
		}
	}
	return nil
}

func (d *Decoder) canLoop(v *vector.Vec) bool {
	nullsFit := d.takesNull || d.SkipNulls || !slices.Contains(v.Null, true)
	return d.loop != nil && v.Digits == nil && nullsFit
}
