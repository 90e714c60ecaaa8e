package readoptions

// Fields has the options that change the fields of a CSV before they are converted.
type Fields struct {
	// Nulls are the texts that stand for NULL, if there is a list of them.
	Nulls []string
	// QuotedNulls says whether these texts are NULL in quotes, too. By default they are if the file
	// quotes values that need no quotes, and has none of the texts without quotes.
	QuotedNulls Choice
	// WarnsOfQuoted asks for a warning if a file seems to quote such a text to keep it.
	WarnsOfQuoted bool
	// NotNull has the columns in which no text stands for NULL, or only AllColumns.
	NotNull []string
	// TrailingComments lets a comment begin in the last field of a row, outside of quotes.
	TrailingComments bool
}

// AllColumns stands for the names of all columns.
const AllColumns = "*"

// Candidates is a set of the classes of types that inference may choose. 0 allows all.
type Candidates uint8

// The classes of Candidates.
const (
	Text Candidates = 1 << iota
	Booleans
	Integers
	Fractions
	Dates
	Timestamps
	TimesOfDay
)

// Allows reports whether inference may choose one of some classes.
func (c Candidates) Allows(classes Candidates) bool { return c == 0 || c&classes != 0 }

// JSON says how the values of a JSON file become rows and columns.
type JSON struct {
	Whole bool // each value is one column, even if it is an object
	Raw   bool // the columns have the JSON texts of their values
	// Depth, if not 0, is the number of levels of a column that get a type. Those below are JSON.
	Depth int
	// MapKeys, if not 0, is the number of keys from which an object of uniform values is a map.
	MapKeys int
	// RareKeys asks for maps in place of objects with rare keys, which only gives a warning.
	RareKeys bool
}

// Parquet has the options for files of columns.
type Parquet struct {
	BinaryAsText bool // byte arrays without a logical type are text
	RowNumbers   bool // the column file_row_number counts the rows of each file from 0
}

// PartitionType is the type that a statement gives to a column from directories.
type PartitionType struct {
	Name, Type string // Type is valid SQL
	IsInteger  bool
}

// Argument is an option as a statement has written it.
type Argument struct{ Name, SQL string }

// Dialect is how a CSV is written, as far as its first rows show. Texts are "" for what it lacks.
type Dialect struct {
	Delimiter, Quote, Escape, NewLine string

	Skip      int // lines above the last row of the header, or else above the first row
	HasHeader bool
}
