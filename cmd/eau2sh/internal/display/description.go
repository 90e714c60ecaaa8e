package display

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/sqltype"
)

// Rows is the part of *engine.Rows that Description reads.
type Rows interface {
	Columns() []engine.Column
	Next() bool
	Value(i int) engine.Value
	Close() error
}

// Query runs a statement in the session, and with the parameters, of the one that is shown.
type Query func(statement string) (Rows, error)

// typeColumn is the index of the type in a row of DESCRIBE or SUMMARIZE.
const typeColumn = 1

// summaryDigits has the significant digits of the numbers that SUMMARIZE computes. They are those
// of a profile.
var summaryDigits = map[string]int{"avg": 7, "std": 7, "q25": 10, "q50": 10, "q75": 10, "null_percentage": 10}

// PreferredColumns returns the columns of a statement's result, the most useful first, for a screen
// that is too narrow for all. It returns nil if it knows no such order.
func PreferredColumns(statement string) []string {
	if word, _ := cutFirstWord(statement); word != "SUMMARIZE" {
		return nil
	}
	return strings.Fields("column type avg min max count null_percentage approx_unique q50 std q25 q75")
}

// IsDescription reports whether the rows of a statement describe columns, as those of DESCRIBE,
// SHOW COLUMNS and SUMMARIZE do.
func IsDescription(statement string, rows Rows) bool {
	columns := rows.Columns()
	if len(columns) <= typeColumn || columns[0].Name != "column" {
		return false
	}
	switch word, _ := cutFirstWord(statement); word {
	case "DESC", "DESCRIBE", "SHOW":
		return columns[len(columns)-1].Name == "kind"
	case "SUMMARIZE":
		return true
	}
	return false
}

// Description reads and closes rows for which IsDescription holds. It returns them with one name
// for each type, and with rounded statistics.
func Description(statement string, rows Rows, query Query) (*engine.Rows, error) {
	columns := rows.Columns()
	all, err := readAll(rows)
	if err != nil {
		return nil, err
	}
	if word, subject := cutFirstWord(statement); word == "SUMMARIZE" {
		nameTypes(all, subject, query)
		for _, row := range all {
			formatSummary(columns, row)
		}
		return engine.NewRows(columns, all...), nil
	}
	kindColumn := len(columns) - 1
	for i, row := range all {
		row[typeColumn] = describedType(row)
		all[i] = row[:kindColumn]
	}
	return engine.NewRows(columns[:kindColumn], all...), nil
}

// describedType returns the type in a row of DESCRIBE: its kind, if it has one.
func describedType(row []engine.Value) engine.Value {
	if kind := row[len(row)-1]; kind.Valid {
		return kind
	}
	return row[typeColumn]
}

// nameTypes gives the rows of SUMMARIZE the types that DESCRIBE has for its table or query. If that
// fails, or the columns have changed since, they keep the types in which they are stored.
func nameTypes(summary [][]engine.Value, subject string, query Query) {
	if readsPipe(subject) {
		return
	}
	rows, err := query("DESCRIBE" + subject)
	if err != nil {
		return
	}
	described, err := readAll(rows)
	if err != nil || len(described) != len(summary) {
		return
	}
	for i, row := range summary {
		if slices.Equal(row[:typeColumn+1], described[i][:typeColumn+1]) {
			row[typeColumn] = describedType(described[i])
		}
	}
}

// readsPipe reports whether a statement names a pipe, where a second read would wait for a writer.
func readsPipe(statement string) bool {
	for kind, piece := range sqltext.Pieces(statement) {
		if kind != sqltext.String && kind != sqltext.Quoted {
			continue
		}
		if info, err := os.Stat(strings.Trim(piece, `'"`)); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
			return true
		}
	}
	return false
}

// formatSummary rounds the statistics in a row of SUMMARIZE, and makes the bytes of a BLOB legible.
func formatSummary(columns []engine.Column, row []engine.Value) {
	for i, c := range columns {
		isBound := c.Name == "min" || c.Name == "max"
		if digits := summaryDigits[c.Name]; digits > 0 {
			row[i].Float = rounded(row[i].Float, digits)
		} else if isBound && row[typeColumn].Str == Blob {
			row[i].Str = sqltype.BlobText(row[i].Str)
		}
	}
}

// rounded returns x with a number of significant digits, but at least two after the point.
func rounded(x float64, digits int) float64 {
	whole := strings.TrimPrefix(strconv.FormatFloat(x, 'f', 0, 64), "-")
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', max(digits, len(whole)+2), 64), 64)
	return x
}

// CurrentRow returns the values of the current row.
func CurrentRow(rows Rows) []engine.Value {
	row := make([]engine.Value, len(rows.Columns()))
	for i := range row {
		row[i] = rows.Value(i)
	}
	return row
}

// readAll returns all rows, and closes them.
func readAll(rows Rows) (all [][]engine.Value, err error) {
	for rows.Next() {
		all = append(all, CurrentRow(rows))
	}
	return all, rows.Close()
}

// cutFirstWord returns the first word of a statement in capitals, and the text after it.
func cutFirstWord(statement string) (word, rest string) {
	rest = statement
	for kind, piece := range sqltext.Pieces(statement) {
		rest = rest[len(piece):]
		if kind == sqltext.Word {
			return strings.ToUpper(piece), rest
		}
	}
	return "", ""
}
