package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// insert writes INSERT statements that would make the rows again.
type insert struct {
	head string
	tuples
}

func newInsert(o renderOptions) renderer {
	return &insert{head: cmp.Or(o.arg, "result")}
}

func (s *insert) begin(b []byte, columns []engine.Column) []byte {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = quoteName(c.Name)
	}
	s.head = "INSERT INTO " + quoteName(s.head) + " (" + strings.Join(names, ", ") + ") VALUES "
	return b
}

func (s *insert) row(b []byte, r result) []byte {
	return append(s.appendTuple(append(b, s.head...), r), ";\n"...)
}

func (s *insert) end(b []byte) []byte { return b }

// tuples writes the rows of one result as literals that mean the same in all dialects.
type tuples struct {
	types []string // the types of the columns in upper case; nil before the first row
	// asWritten has the numbers, from 1, of the columns whose times keep their spelling.
	asWritten []string
}

// appendTuple appends the current row, in parentheses.
func (t *tuples) appendTuple(b []byte, r result) []byte {
	if t.types == nil {
		for _, name := range logicalTypes(r) {
			t.types = append(t.types, strings.ToUpper(name))
		}
	}
	b = append(b, '(')
	for i, typ := range t.types {
		if i > 0 {
			b = append(b, ", "...)
		}
		switch v := r.Value(i); {
		case !v.Valid || v.Type != engine.String:
			b = v.Append(b)
		case typ == "BLOB" || typ == "BYTEA":
			b = fmt.Appendf(b, "X'%X'", sqltype.BlobOfText(v.Str))
		case r.Kind(i).IsTime() && !slices.Contains(t.asWritten, strconv.Itoa(i+1)):
			b = appendLiteral(b, unambiguousTime(r, i, v.Str, typ))
		case r.Kind(i) == column.Interval:
			b = appendLiteral(b, times.UnambiguousInterval(v.Str))
		case r.Kind(i) == column.Amount:
			b = appendLiteral(b, amountWithPoint(r, i, v.Str))
		default:
			b = appendLiteral(b, v.Str)
		}
	}
	return append(b, ')')
}

// unambiguousTime returns the text of a date or timestamp, in ISO form if only its column tells
// whether the day, the month or the year comes first.
func unambiguousTime(r result, col int, text, typ string) string {
	if at := strings.IndexAny(strings.TrimSpace(text), "-/."); at != 1 && at != 2 {
		return text
	}
	t, err := r.Time(col)
	switch {
	case err != nil:
		return text
	case r.Kind(col) == column.Date:
		return t.Format(time.DateOnly)
	case typ == "TIMESTAMPTZ" || strings.HasSuffix(typ, "WITH TIME ZONE"):
		return t.Format(time.DateTime + ".999999999-07:00")
	}
	return t.UTC().Format(time.DateTime + ".999999999")
}

// amountWithPoint returns an amount so that it keeps its value in a new column, where the point of
// 1.250 is the decimal separator.
func amountWithPoint(r result, col int, text string) string {
	switch r := r.(type) {
	case recorder:
		return amountWithPoint(r.result, col, text)
	case shownRows:
		point := sqltype.TypeOfColumn(r.Rows, col).Point
		return string(sqltype.Kind{Of: column.Amount}.AppendAmount(nil, text, point))
	}
	return text
}

// quoteString returns s as a string literal of a statement.
func quoteString(s string) string { return string(appendLiteral(nil, s)) }

// appendLiteral appends the quoteString of s. A carriage return is escaped, because a script loses
// it at the end of a line.
func appendLiteral(b []byte, s string) []byte {
	if strings.ContainsAny(s, "\\\x00\r") || !utf8.ValidString(s) {
		b = append(b, 'E') // every dialect reads backslash escapes in an E string
	}
	b = append(b, '\'')
	for s != "" {
		r, size := utf8.DecodeRuneInString(s)
		switch {
		case r == '\'', r == '\\':
			b = append(b, s[0], s[0])
		case r == '\r':
			b = append(b, `\r`...)
		case r == 0, r == utf8.RuneError && size == 1:
			b = fmt.Appendf(b, `\x%02x`, s[0])
		default:
			b = append(b, s[:size]...)
		}
		s = s[size:]
	}
	return append(b, '\'')
}
