package readoptions

// Destination has the columns of an existing table that the columns of a file go into, in the order
// of the file. It is evidence of how the file is written, and its columns of text keep the spelling
// of their fields. It converts no value.
type Destination []Column

// Column is a column of a Destination.
type Column struct {
	Name    string
	Type    Declared
	NotNull bool `json:",omitempty"`
	// IsChecked says that the table has a CHECK or a key, which may refuse a value of the type.
	IsChecked bool `json:",omitempty"`
}
