package sor

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// fileColumns are the virtual columns, which are constant for a file: the FileFields and the
// FileColumn of the Options.
type fileColumns struct {
	o      *Options
	fields []column.Field
	places []int                 // each field's position in a chunk; the number of columns appends it
	dicts  []*column.DictBuilder // nil for columns without strings
}

// newFileColumns returns the virtual columns of a file with the given ones.
func newFileColumns(o *Options, given []column.Field) fileColumns {
	f := fileColumns{o: o, fields: slices.Clone(o.FileFields)}
	if o.FileColumn != "" {
		f.fields = append(f.fields, column.Field{Name: o.FileColumn, Type: column.String})
	}
	next := len(given)
	for i, field := range f.fields {
		place := slices.IndexFunc(given, func(g column.Field) bool { return strings.EqualFold(g.Name, field.Name) })
		if place < 0 || i >= len(o.FileFields) {
			place = next
			next++
		}
		f.places = append(f.places, place)
		var d *column.DictBuilder
		if field.Type == column.String {
			d = column.NewDictBuilder(0)
		}
		f.dicts = append(f.dicts, d)
	}
	return f
}

// values returns the values in all rows of a file.
func (f *fileColumns) values(file string) []column.Value {
	var values []column.Value
	if len(f.o.FileFields) > 0 {
		values = slices.Clone(f.o.FileValues(file))
	}
	if f.o.FileColumn != "" {
		values = append(values, column.StringValue(file))
	}
	return values
}

// builders returns a Builder for each of the columns.
func (f *fileColumns) builders() (all []*column.Builder) {
	for i, field := range f.fields {
		all = append(all, column.NewBuilder(field.Type, f.dicts[i]))
	}
	return all
}

// put returns all with each value of own in its place.
func put[T any](f *fileColumns, all []T, own func(i int) T) []T {
	for i, place := range f.places {
		if place < len(all) {
			all[place] = own(i)
		} else {
			all = append(all, own(i))
		}
	}
	return all
}
