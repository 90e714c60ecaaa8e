package sqltype

import "github.com/eau2db/eau2/column"

// FieldNames returns the names of some columns.
func FieldNames(fields []column.Field) []string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.Name
	}
	return names
}

// FieldTypes returns the storage types of some columns.
func FieldTypes(fields []column.Field) []column.Type {
	types := make([]column.Type, len(fields))
	for i, f := range fields {
		types[i] = f.Type
	}
	return types
}
