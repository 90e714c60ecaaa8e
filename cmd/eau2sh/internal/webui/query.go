package webui

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// The page gets at most maxRows rows and about maxResultSize bytes of a result, and maxCellSize
// bytes of a value.
const (
	maxRows       = 10_000
	maxResultSize = 32 << 20
	maxCellSize   = 16 << 10
)

// The first event of rows has about a screen of them, and later ones up to eventRows.
const (
	firstRows = 100
	eventRows = 2000
)

func columnsOf(rows *engine.Rows) []profile.Column {
	columns := make([]profile.Column, len(rows.Columns()))
	for i := range columns {
		columns[i] = profile.ColumnOf(shownRows{rows}, i)
	}
	return columns
}

// outcome is the last event of a statement.
type outcome struct {
	SQL      string   `json:"sql"`
	More     bool     `json:"more"`     // the result has more rows than were sent
	Cut      int      `json:"cut"`      // values that were shortened
	Query    bool     `json:"query"`    // the statement changes nothing, so a download may run it again
	Subquery bool     `json:"subquery"` // the result can be profiled, sorted and filtered
	Message  string   `json:"message"`
	Warnings []string `json:"warnings"`
	Seconds  float64  `json:"seconds"`
	Chart    Chart    `json:"chart"`
}

// scriptError is an error at a position of a script, in UTF-16 code units.
type scriptError struct {
	error
	at int
}

func (e scriptError) Unwrap() error { return e.error }

type queryRequest struct {
	SQL      string
	Cursor   *int // a position in UTF-16 code units; if set, only the statement there runs
	Remember bool // the user has written it, so it belongs in the history
}

// query runs the statements of a script until one fails, or only the one at the cursor.
func (s *Server) query(ctx context.Context, in queryRequest, out *events) error {
	s.mu.Lock()
	dialect := s.dialect
	s.mu.Unlock()
	parts := split(in.SQL, dialect)
	entry := in.SQL
	if in.Cursor != nil {
		p, found := partAt(in.SQL, parts, *in.Cursor)
		if !found {
			return errors.New("there is no statement at the cursor")
		}
		parts = []part{p}
		entry = p.text
		from := utf16Length(in.SQL[:p.start])
		out.send("statement", map[string]int{"from": from, "to": from + utf16Length(p.text)})
	}
	if in.Remember {
		s.o.Shell.Remember(entry)
	}
	for _, p := range parts {
		if strings.HasPrefix(p.text, ".") {
			return errors.New("dot commands work only at the prompt")
		}
		if err := s.statement(ctx, p.text, "", out); err != nil {
			return locate(err, in.SQL, p)
		}
		s.mu.Lock()
		s.dialect = dialectAfter(p.text, s.dialect)
		s.mu.Unlock()
	}
	return nil
}

// locate adds to the error of a statement its position in the script, if it has one.
func locate(err error, script string, p part) error {
	var e *engine.Error
	if errors.As(err, &e) && e.Statement == p.text && e.Pos >= 0 {
		return scriptError{err, utf16Length(script[:p.start+min(e.Pos, len(p.text))])}
	}
	return err
}

// statement runs one statement, and sends its columns, its first rows and its outcome. limit is
// a clause that spares the engine rows which the page would not get, or "".
func (s *Server) statement(ctx context.Context, text, limit string, out *events) error {
	began := time.Now()
	return s.run(ctx, text+limit, func(rows *engine.Rows) error {
		o := outcome{SQL: text}
		if len(rows.Columns()) > 0 {
			o.Query = engine.IsQuery(text)
			o.Subquery = isSubquery(text)
			shown, err := forReader(text, rows)
			if err != nil {
				return err
			}
			defer shown.Close()
			s.sendRows(shown, &o, out)
		}
		for !o.Query && rows.Next() { // a change must not be cancelled because its rows are many
		}
		if err := rows.Close(); err != nil {
			return err
		}
		o.Message, o.Warnings = objstore.Redact(rows.Message()), warnings(rows)
		o.Seconds = time.Since(began).Seconds()
		out.send("outcome", o)
		return nil
	})
}

// forReader returns the rows to show for a statement: its own, unless they describe columns.
func forReader(text string, rows *engine.Rows) (*engine.Rows, error) {
	if !display.IsDescription(text, rows) {
		return rows, nil
	}
	return display.Description(rows)
}

// sendRows sends the columns and first rows of a result, and notes in o what it has left out.
func (s *Server) sendRows(rows *engine.Rows, o *outcome, out *events) {
	if !rows.More() && rows.Err() != nil {
		return
	}
	columns := columnsOf(rows)
	out.send("columns", columns)
	formatters := make([]func(engine.Value) string, len(columns))
	for i, c := range columns {
		formatters[i] = profile.Formatter(c.Type)
	}
	chartRow, chart := s.o.Shell.ChooseChart(rows)
	var batch [][]any
	n, size := 0, 0
	for ; n < maxRows && size < maxResultSize && rows.Next(); n++ {
		chartRow()
		row := make([]any, len(columns))
		for i, c := range columns {
			var length int
			if row[i], length = cell(rows, i, c.Role, formatters[i]); length > maxCellSize {
				o.Cut++
			}
			size += min(length, maxCellSize) + len(`"",`)
		}
		if batch = append(batch, row); n+1 == firstRows || len(batch) == eventRows {
			out.send("rows", batch)
			batch = nil
		}
	}
	if len(batch) > 0 {
		out.send("rows", batch)
	}
	o.More, o.Chart = rows.More(), chart()
}

// cell returns a value for the page, and the length of its whole text. It is nil, or a string,
// because JavaScript rounds integers above 2^53. The text of a time or an amount comes with its
// position on an axis.
func cell(rows *engine.Rows, i int, role profile.Role, format func(engine.Value) string) (value any, length int) {
	v := shownRows{rows}.Value(i)
	if !v.Valid {
		return nil, 0
	}
	whole := format(v)
	text := profile.Shorten(whole, maxCellSize)
	switch {
	case role == profile.RoleTime:
		if t, err := rows.Time(i); err == nil {
			return [2]any{text, t.UnixMilli()}, len(whole)
		}
	case role == profile.RoleNumber && v.Type == engine.String && v.Str != "" && math.Abs(v.Float) <= math.MaxFloat64: // JSON has no others
		return [2]any{text, profile.Number(v)}, len(whole)
	}
	return text, len(whole)
}
