package readoptions

// Destination has the columns of an existing table that the columns of a file go into, in the order
// of the file. It is evidence of how the file is written, and converts no value.
type Destination []Column

// Names returns the names of the columns.
func (d Destination) Names() (names []string) {
	for _, c := range d {
		names = append(names, c.Name)
	}
	return names
}

// Column is a column of a Destination.
type Column struct {
	Name    string
	Type    Declared
	NotNull bool `json:",omitempty"`
	// IsChecked says that the table has a CHECK or a key, which may refuse a value of the type.
	IsChecked bool `json:",omitempty"`
	// AsText says which column of the file is read as text for it, so that 1.10 does not become 1.1.
	AsText Match `json:",omitempty"`
}

// Match says how a column of a file belongs to one of a table.
type Match uint8

// The values of Match. A file without names is always matched by position.
const (
	NoMatch Match = iota
	ByPosition
	ByName
)
