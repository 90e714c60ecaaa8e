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

// DisplayNameIn is DisplayName, but calls plain numbers and texts as the headers of results do,
// also within a nested type.
func (t Type) DisplayNameIn(v Vocabulary) string {
	if name := t.DisplayName(); v == 0 || name != t.Storage.String() && t.Depth() == 0 {
		return name
	}
	return BriefName(t.ShownIn(v))
}

// ShownIn returns the name of the type of a column, as a session with a vocabulary shows it to
// people. The standard dialect leaves out domains.
func (t Type) ShownIn(v Vocabulary) string {
	switch t = t.Seen(); {
	case v == 0 && t.Shown() == column.NoKind:
		return t.DisplayName()
	case v == 0:
		return t.String()
	case t.Unclear():
		t.Kind = Kind{}
	}
	return t.NameIn(v)
}

// Naming has what a result needs to show its types to people.
type Naming struct {
	Vocabulary Vocabulary
	Declared   Kinds    // the kinds of the columns with their domains; nil in a remote client
	Columns    []string // the names that a node has sent for these; may be nil
	Described  []string // the type in each row of DESCRIBE or SUMMARIZE; nil from an older node
}

// Name returns the name of the type of a column, which programs see as t.
func (n *Naming) Name(col int, t Type) string {
	if col < len(n.Columns) {
		return n.Columns[col]
	} else if col < len(n.Declared) {
		t.Kind = n.Declared[col]
	}
	return t.ShownIn(n.Vocabulary)
}

// NamingOf returns the Naming of an *engine.Rows. The engine sets it like TypeOfColumn.
var NamingOf func(rows any) *Naming

// TypeOfColumn returns the type of a column of an *engine.Rows, with the details that programs do
// not see. The engine sets it when the program starts, for the shell.
var TypeOfColumn func(rows any, col int) Type

// ShownScale returns how many digits after the point the shell shows for a column of an
// *engine.Rows, or -1 for as many as a value has. The engine sets it like TypeOfColumn.
var ShownScale func(rows any, col int) int
