package display

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Rows is the part of *engine.Rows that this package reads.
type Rows interface {
	Columns() []engine.Column
	Next() bool
	Value(i int) engine.Value
	Close() error
}

// typeColumn is the index of the type in a row of DESCRIBE or SUMMARIZE.
const typeColumn = 1

// summaryDigits has the significant digits of the numbers that SUMMARIZE computes. They are those
// of a profile.
var summaryDigits = map[string]int{"avg": 7, "std": 7, "q25": 10, "q50": 10, "q75": 10, "null_percentage": 10}

// PreferredColumns returns the columns of a statement's result, the most useful first, for a screen
// that is too narrow for all. It returns nil if it knows no such order.
func PreferredColumns(statement string) []string {
	if firstWord(statement) != "SUMMARIZE" {
		return nil
	}
	return strings.Fields("column type avg min max count null_percentage approx_unique q50 std q25 q75")
}

// IsInspection reports whether a statement is DESCRIBE, SUMMARIZE or SHOW. As subqueries, these may
// have other columns.
func IsInspection(statement string) bool {
	switch firstWord(statement) {
	case "DESC", "DESCRIBE", "SHOW", "SUMMARIZE":
		return true
	}
	return false
}

// IsDescription reports whether the rows of a statement describe columns, as those of DESCRIBE,
// SHOW COLUMNS and SUMMARIZE do.
func IsDescription(statement string, rows Rows) bool {
	columns := rows.Columns()
	if len(columns) <= typeColumn || columns[0].Name != "column" {
		return false
	}
	switch firstWord(statement) {
	case "DESC", "DESCRIBE", "SHOW":
		return columns[len(columns)-1].Name == "kind"
	case "SUMMARIZE":
		return true
	}
	return false
}

// Description reads and closes rows for which IsDescription holds. It returns them with one name
// for each type, and with rounded statistics.
func Description(rows *engine.Rows) (*engine.Rows, error) {
	columns, naming := rows.Columns(), sqltype.NamingOf(rows)
	all, err := readAll(rows)
	if err != nil {
		return nil, err
	}
	last := len(columns) - 1
	hasKinds := columns[last].Name == "kind"
	if hasKinds {
		columns = columns[:last]
	}
	for i, row := range all {
		if i < len(naming.Described) {
			row[typeColumn].Str = naming.Described[i]
		} else if hasKinds && row[last].Valid {
			row[typeColumn] = row[last]
		}
		if !hasKinds {
			formatSummary(columns, row)
		}
		all[i] = row[:len(columns)]
	}
	shown := engine.NewRows(columns, all...)
	sqltype.NamingOf(shown).Vocabulary = naming.Vocabulary
	return shown, nil
}

// formatSummary rounds the statistics in a row of SUMMARIZE, and makes the bytes of a BLOB legible.
func formatSummary(columns []engine.Column, row []engine.Value) {
	for i, c := range columns {
		isBound := c.Name == "min" || c.Name == "max"
		if digits := summaryDigits[c.Name]; digits > 0 {
			row[i].Float = rounded(row[i].Float, digits)
		} else if isBound && IsBlob(row[typeColumn].Str) {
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

// firstWord returns the first word of a statement in capitals.
func firstWord(statement string) string {
	for kind, piece := range sqltext.Pieces(statement) {
		if kind == sqltext.Word {
			return strings.ToUpper(piece)
		}
	}
	return ""
}
