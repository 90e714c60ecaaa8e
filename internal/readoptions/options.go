package readoptions

// Choice is the value of an option that is true or false, and that does something else by default.
type Choice uint8

// The values of Choice.
const (
	Default Choice = iota
	Yes
	No
)

// Choose returns Yes or No.
func Choose(yes bool) Choice {
	if yes {
		return Yes
	}
	return No
}

// Options say how to read files. The zero value changes nothing.
type Options struct {
	// Names replace the names of the first columns of a text file. NormalizeNames makes plain
	// identifiers of the others.
	Names          []string
	NormalizeNames bool

	// UnionByName says whether several files may have different columns. By default only CSV files
	// must have the same. With No, Parquet and Arrow files must have those of the first file.
	UnionByName Choice
	// Partitions says whether directories such as year=2024 give columns. By default they do, except
	// for a file that is named itself.
	Partitions Choice

	// Padding says whether a row of a CSV may have fewer or more fields than there are columns. With
	// Yes, further fields make further columns. With No such a row is malformed. By default it is
	// padded with NULLs, or cut with a warning.
	Padding Choice
	// IgnoreErrors is the option of this name. If it is given, the default of Padding is No.
	IgnoreErrors Choice

	// InArray says whether the objects of a JSON must be in an array, or must not be.
	InArray Choice

	// DateFormat and TimestampFormat are formats of STRPTIME for the columns that fit them.
	DateFormat, TimestampFormat string

	Table Table `json:",omitzero"`

	Casts   Casts         `json:",omitzero"`
	Rejects RejectOptions `json:",omitzero"`
	Hooks   Hooks         `json:"-"`
}

// ChecksFields reports whether the number of fields of a row of a CSV can make it malformed, or
// can add columns.
func (o *Options) ChecksFields() bool { return o.Padding != Default || o.IgnoreErrors != Default }

// HasFormats reports whether there is a format for dates or timestamps.
func (o *Options) HasFormats() bool { return o.DateFormat != "" || o.TimestampFormat != "" }

// Renames reports whether columns get other names than the file has.
func (o *Options) Renames() bool { return o.Names != nil || o.NormalizeNames }
