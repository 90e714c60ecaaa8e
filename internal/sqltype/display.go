package sqltype

import "github.com/eau2db/eau2/column"

// DisplayName returns the name of a type for people, as errors and the shell show it: DATE or BLOB,
// although both are stored as a STRING. A long name is cut.
func (t Type) DisplayName() string {
	switch t = t.Seen(); {
	case t.Of == column.NoKind && t.Sub != NoSubtype:
		return t.Sub.String()
	case t.Shown() == column.NoKind:
		return t.Storage.String()
	}
	return t.Brief()
}

// TypeOfColumn returns the type of a column of an *engine.Rows, with the details that programs do
// not see. The engine sets it when the program starts, for the shell.
var TypeOfColumn func(rows any, col int) Type

// ShownScale returns how many digits after the point the shell shows for a column of an
// *engine.Rows, or -1 for as many as a value has. The engine sets it like TypeOfColumn.
var ShownScale func(rows any, col int) int
