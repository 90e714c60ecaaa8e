// Package conform gives values the meaning of the columns that they enter.
//
// # Declared types
//
// The parsers read the usual values of a type, and screens find those that are outside its domain
// (converter_screen.go). All others go to the binder's cast, a vector at a time (converter.go), as
// do the columns of Parquet and Arrow that have another type (columns_cast.go). This happens while
// the line of a value is known, and before the conformer. So do rounding, the loss of parts of
// times (converter_times.go), and the check of a strict table (converter_table.go), which the
// commit then skips for most texts. A [Subset] adds the defaults.
package conform
