package govalue

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Decoder converts a column to a field of Go values, as its Source does. It is for one goroutine.
type Decoder struct {
	*Source
	field     Field
	column    string
	takesNull bool
	loop      decodeLoop // may be nil
}

// NewDecoder returns the Decoder of a column with a name and a type, for f.
func NewDecoder(f Field, name string, from sqltype.Type) *Decoder {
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
		if v.IsNull(i) && d.field.indirect { // an embedded pointer may stay nil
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
	nullsFit := d.takesNull || !slices.Contains(v.Null, true)
	return d.loop != nil && v.Digits == nil && nullsFit
}

// RowDecoders returns a Decoder for each column, for rows of type t. A struct or a pointer to one
// needs a field for each. Any other type takes the only column, and so does a struct that has no
// field for a nested column.
func RowDecoders(t reflect.Type, s sqltype.Schema) ([]*Decoder, error) {
	names := sqltype.FieldNames(s.Columns)
	g := goTypeOf(t).pointee()
	found := Match(g.fields, names)
	if len(names) == 1 && takesColumn(t, s.Type(0), found[0] >= 0) {
		return []*Decoder{NewDecoder(Whole(t), names[0], s.Type(0))}, nil
	}
	decoders := make([]*Decoder, len(names))
	for i, at := range found {
		switch {
		case !g.isRow():
			return nil, fmt.Errorf("1 destinations for %d columns: a %s %w", len(names), t, ErrOneColumn)
		case at < 0:
			return nil, fmt.Errorf("%s has no field for column %s", t, names[i])
		}
		decoders[i] = NewDecoder(g.fields[at], names[i], s.Type(i))
	}
	return decoders, nil
}

// ErrOneColumn is the error of RowDecoders for several columns and a type that takes only one.
var ErrOneColumn = errors.New("takes one column")

// isRow reports whether the fields of g can take columns.
func (g *goType) isRow() bool {
	isOpaque := g.class == otherClass && g.Kind() == reflect.Struct && !g.unmarshaler
	return !g.scanner && (g.class == structClass || isOpaque)
}

// takesColumn reports whether a row of type t is the value of the only column.
func takesColumn(t reflect.Type, from sqltype.Type, hasField bool) bool {
	g, isPointer := goTypeOf(t).pointee(), t.Kind() == reflect.Pointer
	isObject := isJSON(&from) && !from.IsList()
	switch {
	case !g.isRow():
		return true
	case hasField:
		return isPointer && isObject
	}
	return isObject || isPointer || g.unmarshaler
}
