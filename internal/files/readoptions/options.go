package readoptions

import "fmt"

// NoSeparator is a separator of characters that Unicode bars from text, so a line is one field.
const NoSeparator = "\uffff\ufffe"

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
	// PartitionTypes gives types to some of these columns. With PartitionsAsText the others are
	// text.
	PartitionTypes   []PartitionType `json:",omitzero"`
	PartitionsAsText bool            `json:",omitzero"`
	// AllowsNoFiles lets a pattern match no file.
	AllowsNoFiles bool `json:",omitzero"`

	// TypeList has the SQL of the types of the first columns, until their names are known.
	// Meanwhile sor.Options.Types may have them in this order, under other names.
	TypeList []string `json:",omitzero"`
	// Candidates limits the types that are inferred.
	Candidates Candidates `json:",omitzero"`
	// Thousands makes plain numbers of those with separators of thousands, instead of amounts.
	Thousands bool `json:",omitzero"`

	// Strict is strict_mode. With Yes a stray quote at the start of a field makes its row
	// malformed. With No a row with too many fields never is.
	Strict Choice `json:",omitzero"`
	// MaxRow, if not 0, is the length of the longest row in bytes.
	MaxRow int `json:",omitzero"`

	// Sniff asks for the first rows of a CSV and its Dialect. Arguments has the options of
	// SNIFF_CSV.
	Sniff     bool       `json:",omitzero"`
	Arguments []Argument `json:",omitzero"`

	Fields  Fields  `json:",omitzero"`
	JSON    JSON    `json:",omitzero"`
	Parquet Parquet `json:",omitzero"`

	// Padding says whether a row of a CSV may have fewer or more fields than there are columns. With
	// Yes, further fields make further columns. With No such a row is malformed. By default it is
	// padded with NULLs, or cut with a warning.
	Padding Choice
	// IgnoreErrors is the option of this name. If it is given, a CSV has no Padding by default.
	IgnoreErrors Choice

	// InArray says whether the objects of a JSON must be in an array, or must not be.
	InArray Choice

	// DateFormat and TimestampFormat are formats of STRPTIME for the columns that fit them.
	DateFormat, TimestampFormat string

	Table Table `json:",omitzero"`

	// Destination is set by LOAD and COPY into an existing table, and by INSERT … FROM a file.
	Destination Destination `json:",omitzero"`
	Insert      Insert      `json:",omitzero"`
	// ByName says that the file has chosen these columns.
	ByName bool `json:",omitzero"`
	// Order, if not nil, has the names in the header of the file, in the order in which its columns
	// fill those of the table.
	Order []string `json:"-"`

	Casts   Casts         `json:",omitzero"`
	Rejects RejectOptions `json:",omitzero"`
	Hooks   Hooks         `json:"-"`

	// Lines says whether the suspects of a range with a given schema get their lines in the whole
	// text, which needs a pass over all before it, or none. By default lines count in the range.
	Lines Choice `json:"-"`
}

// ChecksFields reports whether the number of fields of a row of a CSV can make it malformed, or
// can add columns.
func (o *Options) ChecksFields() bool { return o.Padding != Default || o.IgnoreErrors != Default }

// HasFormats reports whether there is a format for dates or timestamps.
func (o *Options) HasFormats() bool { return o.DateFormat != "" || o.TimestampFormat != "" }

// Renames reports whether columns get other names than the file has.
func (o *Options) Renames() bool { return o.Names != nil || o.NormalizeNames }

// ChoosesTypes reports whether columns may get other types than inference gives by default.
func (o *Options) ChoosesTypes() bool { return o.Candidates != 0 || o.Thousands }

// TypesPartitions reports whether that holds for the columns from directories.
func (o *Options) TypesPartitions() bool { return o.PartitionTypes != nil || o.PartitionsAsText }

// NeedsCSV reports whether there are options that only a CSV can follow.
func (o *Options) NeedsCSV() bool {
	return o.Fields.Nulls != nil || o.Fields.NotNull != nil || o.Candidates != 0
}

// NeedsJSON reports whether there are options that only JSON can follow.
func (o *Options) NeedsJSON() bool { return o.JSON != JSON{} }

// NeedsOneReader reports whether there are options that another node, perhaps of an older release,
// would not follow when it reads a range of a text.
func (o *Options) NeedsOneReader() bool {
	changesRows := o.ChecksFields() || o.MaxRow != 0
	changesValues := o.NeedsCSV() || o.NeedsJSON() || o.Thousands
	return changesRows || changesValues || o.Insert.needsOneReader()
}

// String returns a text that differs for different options. The keys of caches need that, and the
// default format prints the lists ["a b"] and ["a", "b"] alike.
func (o Options) String() string { return fmt.Sprintf("%#v", o) }
