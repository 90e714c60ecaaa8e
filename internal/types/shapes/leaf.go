package shapes

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Leaf is a column with a part of each value of a nested column. It has exactly what the path gives
// for the text, and no row has a value of another type there. So a STRING leaf is also the result
// of ->>, and the digits of an INT leaf are that result. values.go has the leaves of other
// columns.
type Leaf struct {
	Col    int          // the nested column
	Path   string       // formatted by jsontext.Path.String
	Type   sqltype.Type // nested only for Elements
	Length bool         // the leaf is an INT: the length of the list or map at Path
	Unused bool         // some value did not fit, so nothing may read it
}

// Field returns the name and storage type of l, given the columns of its table.
func (l Leaf) Field(columns []column.Field) column.Field {
	name := columns[l.Col].Name + l.Path[1:]
	if l.Length {
		name = "length of " + name
	} else if l.IsOfInterval() {
		name = l.Path[len(valuePrefix):] + " of " + columns[l.Col].Name
	} else if w, _ := l.Word(); w != NoWord {
		name = wordPrefixes[w][len(valuePrefix):] + " of " + columns[l.Col].Name
	} else if l.IsValue() {
		name = "value of " + columns[l.Col].Name
	}
	return column.Field{Name: name, Type: l.Type.Storage}
}

// Elements follows the path of a list in a leaf of a file, and a path in its elements may follow.
// The leaf is the list of just that part of each element.
const Elements = "[*]"
