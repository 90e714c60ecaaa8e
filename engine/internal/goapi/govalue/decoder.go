package govalue

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Decoder converts a column to a field of Go values, as its Source does. It is for one goroutine.
type Decoder struct {
	*Source
	field     Field
	column    string
	key       reflect.Value // valid if the rows are maps, whose values are the field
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
	if d.key.IsValid() {
		return d.decodeEntries(rows, v)
	}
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

// decodeEntries is Decode for rows that are maps.
func (d *Decoder) decodeEntries(rows Slice, v *vector.Vec) error {
	maps, g, value := rows.values(), d.field.goType(), reflect.New(d.field.Type).Elem()
	for i := range rows.n {
		value.SetZero()
		if err := d.assignRow(g, value, v, i); err != nil {
			return &Error{i, "", d.column, err}
		}
		row := maps.Index(i)
		if row.IsNil() {
			row.Set(reflect.MakeMap(row.Type()))
		}
		row.SetMapIndex(d.key, value)
	}
	return nil
}

func (d *Decoder) canLoop(v *vector.Vec) bool {
	nullsFit := d.takesNull || !slices.Contains(v.Null, true)
	return d.loop != nil && v.Digits == nil && nullsFit
}

// RowDecoders returns a Decoder for each column, for rows of type t. A struct or a pointer to one
// needs a field for each, or else a column must be optional, and gets nil. A map takes them by
// their names. Any other type takes the only column, and so does a struct that has no field for a
// nested column, and a map if it may be JSON.
func RowDecoders(t reflect.Type, s sqltype.Schema, optional []string) ([]*Decoder, error) {
	names := sqltype.FieldNames(s.Columns)
	g := goTypeOf(t).pointee()
	if takesEntries(t, s) {
		return entryDecoders(t, names, s), nil
	}
	found := Match(g.fields, names)
	if len(names) == 1 && takesColumn(t, s.Type(0), found[0] >= 0) {
		return []*Decoder{NewDecoder(Whole(t), names[0], s.Type(0))}, nil
	}
	decoders := make([]*Decoder, len(names))
	for i, at := range found {
		switch {
		case !g.isRow():
			return nil, fmt.Errorf("1 destinations for %d columns: a %s %w", len(names), t, ErrOneColumn)
		case at < 0 && slices.Contains(optional, names[i]):
			continue
		case at < 0:
			return nil, fmt.Errorf("%s has no field for column %s", t, names[i])
		}
		decoders[i] = NewDecoder(g.fields[at], names[i], s.Type(i))
	}
	return decoders, nil
}

// takesEntries reports whether a row of type t is a map with an entry for each column.
func takesEntries(t reflect.Type, s sqltype.Schema) bool {
	g := goTypeOf(t)
	hasMethods := g.scanner || g.unmarshaler
	if t.Kind() != reflect.Map || t.Key().Kind() != reflect.String || hasMethods {
		return false
	}
	if len(s.Columns) != 1 {
		return len(s.Columns) > 1
	}
	only := s.Type(0)
	return only.Storage != column.String || only.Of.IsTime()
}

// entryDecoders is RowDecoders for a map.
func entryDecoders(t reflect.Type, names []string, s sqltype.Schema) []*Decoder {
	decoders := make([]*Decoder, len(names))
	for i, name := range names {
		decoders[i] = NewDecoder(Whole(t.Elem()), name, s.Type(i))
		decoders[i].key = reflect.ValueOf(name).Convert(t.Key())
	}
	return decoders
}

// ErrOneColumn is the error of RowDecoders for several columns and a type that takes only one.
var ErrOneColumn = errors.New("takes one column")

// isRow reports whether the fields of g can take columns.
func (g *goType) isRow() bool {
	isOpaque := g.class == otherClass && g.Type.Kind() == reflect.Struct && !g.unmarshaler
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
