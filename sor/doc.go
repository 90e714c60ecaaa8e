// Package sor reads and writes SoR ("schema on read") text: one row per line, each field between <
// and >.
//
//	<1><"Ada Lovelace"><36.5><>
//	<0><Grace><85>
//
// This package is low-level. Programs read files through package engine.
//
// Spaces around brackets and values have no meaning. A field is missing if it is empty, or if the
// row ends before it. A value is a BOOL (0 or 1), an INT, a FLOAT, or a STRING. A STRING is text
// without spaces, or any text in double quotes. It ends at the first quote before a closing
// bracket; there are no escapes. A row of any other form is dropped and reported, or ends the
// read.
//
// Each column has the narrowest type that holds all its values in the whole input, even if only a
// slice of the input is read. The types can also come from a sample of the first rows, or from the
// caller. Values that do not fit then become NULL and are reported.
//
// CSV and JSON are read in the same way: see [Format] and [Layout].
//
// [Open] returns an [Input] for a file, and [Input.Read] returns its rows as columnar chunks.
// Several workers read parts of the text in parallel, as many as the budget has room for. The
// [Report] says what was lost, line by line, as if a single worker had read the text. A [Writer]
// writes rows so that they read back equal.
//
// A kernel finds the fields of some hundred rows (scan_marks.go), which are then converted a column
// at a time (convert.go). Irregular rows take a slow path, which defines each format. A read of no
// column only counts the regular ones (scan_count.go).
//
// The decimal separator and the order of day and month are decided once for each column of an
// input, also if the caller gives its type (spelling.go).
//
// What a text means does not depend on its parts, or on whether it is a file or a stream. A read
// guesses from the first rows, and restarts if a later one contradicts them, so it keeps a copy of
// a pipe. That holds for types, for spellings, and for a backslash before a quote (csv_escapes.go).
// The types of times are decided at the end (schema_times.go).
//
// # The header of a CSV
//
// All columns vote on whether the first row is a header (header_votes.go). A word above numbers or
// dates suggests one, as do common names such as id, and consecutive years or months. A number or
// date like those below it suggests values. A row that has only words is a header, unless they
// recur in their columns, or are codes or addresses like those below. Above columns of text, common
// names and the gaps of merged cells show which row of a header is the lowest.
//
// If the columns are declared, a first row with their names is the header, and so is one with a
// common name that does not fit its column. A row that has none of the names and fits the types is
// data. The vote decides the rest: bad values, columns that are all text, and titles. A warning
// says where the columns overrule the vote or the delimiter. Package matching compares the names.
//
// # Totals and notes
//
// A last row with a label such as Total is skipped if it has the sums of its columns. In a large
// file it is enough that it exceeds the sums of the last 64 KiB (csv_totals.go). Notes are looked
// for in the last 100 lines: text after an empty line or below numbers or dates, and lines that
// begin with "Source:", "Note:" or "*".
//
// # Source files
//
// The first word of a file's name says what it is about:
//
//	input_     files, streams and their bytes
//	read_      a read, its parts and its workers
//	scan_      finding rows and fields
//	schema_    inferring columns and their types
//	convert_   fields to typed values
//	spelling_  what 2.500 and 01/02/2024 mean in a column
//	header_    the rows above the values
//	target_    what a statement says about the columns
//	csv_       CSV
//	json_      JSON
//	sheet_     the tables of workbooks
//	report_    what was lost, changed or rejected
package sor
