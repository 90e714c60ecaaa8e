package enginetest

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
)

// measured matches the time and the threads in the message of EXPLAIN ANALYZE.
var measured = regexp.MustCompile(`in [0-9.]+ ms on [1-9]\d* threads?`)

// someRow matches the value in an overflow error. Which of several bad rows is found first may
// vary.
var someRow = regexp.MustCompile(`overflow: -?\d+( .*)?`)

// Text runs a statement and returns its result as text: a line with names and types, a line for
// each row, and then the message and the warnings.
func Text(t testing.TB, e engine.Querier, stmt string, rowsort bool, args ...any) string {
	t.Helper()
	rows, err := e.Query(t.Context(), stmt, args...)
	if err != nil {
		return someRow.ReplaceAllString(ErrorText(err), "overflow: #$1")
	}
	defer rows.Close()
	var head []string
	for _, c := range rows.Columns() {
		head = append(head, c.Name+" "+c.Type.String())
	}
	var lines []string
	for row := range rows.All() {
		c := Cells(row)
		for i, f := range rows.Columns() {
			if f.Name == "bytes" || f.Name == "chunks" || f.Name == "cpu_ms" || f.Name == "memory" && row[i].Valid {
				c[i] = "#"
			}
		}
		lines = append(lines, strings.Join(c, " | "))
	}
	if rows.Err() != nil {
		return someRow.ReplaceAllString(ErrorText(rows.Err()), "overflow: #$1")
	}
	if rowsort {
		slices.Sort(lines)
	}
	if head != nil {
		lines = append([]string{strings.Join(head, " | ")}, lines...)
	}
	if rows.Message() != "" {
		lines = append(lines, measured.ReplaceAllString(rows.Message(), "in # ms on # threads"))
	}
	for _, w := range rows.Warnings() {
		lines = append(lines, "warning: "+w)
	}
	return strings.Join(lines, "\n") + "\n"
}

// Cells returns the values of a row as text; see Cell.
func Cells(row []engine.Value) []string {
	var s []string
	for _, v := range row {
		s = append(s, Cell(v))
	}
	return s
}

// Cell returns a value as text that shows its type, and NULL.
func Cell(v engine.Value) string {
	if v.Valid && v.Type == engine.String {
		return "'" + v.Str + "'"
	}
	return v.String()
}

// ErrorText returns the text of an error as the shell prints it.
func ErrorText(err error) string {
	if e := (*engine.Error)(nil); errors.As(err, &e) {
		return "error: " + withErrorsOfUnix(e.Detail()) + "\n"
	}
	return "error: " + withErrorsOfUnix(err.Error()) + "\n"
}

// ValueOf returns a Go value as a Value.
func ValueOf(v any) engine.Value {
	x, err := column.ValueOf(v)
	if err != nil {
		panic(err)
	}
	return engine.Value(x)
}
