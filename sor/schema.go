package sor

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// sample is what inference has seen so far: rows from the beginning of the input, or some of all
// rows.
type sample struct {
	format    format
	rows      int64 // lines that are not blank
	malformed int64
	bytes     int64          // the size of the rows that are not malformed
	types     []column.Type  // the widest type of each column so far
	first     *causedProblem // the first malformed row; its line is counted from the sample's first
	lines     int64
	fields    []field

	huge []bool // columns with numbers beyond FLOAT; rows with them were not used
	text []bool // columns where such numbers are text, as an earlier pass has shown

	notes    []notes // one for each column of a CSV or JSON
	words    []bool  // columns with true or false in words
	offsets  []int64 // the offset of the row in which each column came first
	openRows bool    // some rows have several lines
	header   []byte  // see Layout.Header

	fieldCount fieldCount

	hasAllRows      bool
	hasEscapedQuote bool // some quote follows a backslash

	collectsEvidence bool
	evidence         []evidence
	// visit, if not nil, gets the rows in place of inference.
	visit func(offset int64, line []byte, fields []field)
}

// block adds rows of a block from source until there are limit, and reports whether more are
// wanted. A negative limit means no limit.
func (s *sample) block(b *block, source blocks, o *Options, limit int64) (more bool) {
	if b.long {
		s.row(nil, b.offset, errTooLong(o.MaxRow))
		s.lines++
	}
	s.noteEscapedQuote(b)
	last := b.last // see scanner
	for text := b.text(); len(text) > 0 && s.rows != limit; {
		n := s.format.end(text, last)
		if n < 0 {
			if again := source.back(len(text)); again || o.partial {
				return again
			}
			last = true
			continue
		}
		var err error
		fields := s.fields[:0]
		if n <= o.MaxRow {
			fields, err = s.format.split(text[:n], fields)
		} else {
			err = errTooLong(o.MaxRow)
		}
		if err != nil || len(fields) > 0 {
			s.fields = fields
			if s.row(text[:n], b.offset+int64(b.hi-b.lo-len(text)), err) {
				s.bytes += int64(n) + 1
			}
		}
		lines := int64(bytes.Count(text[:n+1], []byte{'\n'}))
		s.openRows = s.openRows || lines > 1
		s.lines += lines
		text = text[n+1:]
	}
	return s.rows != limit
}

// row adds one row, whose fields are in s.fields. ok is false if it is malformed.
func (s *sample) row(line []byte, offset int64, err error) (ok bool) {
	if err == nil && isHeader(line, s.header) {
		return false
	}
	s.rows++
	if err == nil {
		err = s.fieldCount.check(s.fields)
	}
	if err == nil && s.visit != nil {
		s.visit(offset, line, s.fields)
	} else if err == nil {
		err = s.widen(line)
	}
	if err != nil {
		s.malformed++
		if s.first == nil {
			s.first = &causedProblem{Problem{Line: s.lines + 1, Offset: offset, Reason: err.Error()}, err}
		}
	}
	for len(s.offsets) < len(s.types) {
		s.offsets = append(s.offsets, offset)
	}
	return err == nil
}

// isHeader reports whether a line is the header, which recurs where files were concatenated.
func isHeader(line, header []byte) bool {
	return header != nil && len(line) >= len(header) && bytes.Equal(trimReturn(line), header)
}

// widen makes the types wide enough for a row, unless the row is malformed.
func (s *sample) widen(line []byte) error {
	if err := s.checkRange(line); err != nil {
		return err
	}
	if s.collectsEvidence && s.rows <= DefaultSample {
		s.evidence = addRow(s.evidence, line, s.fields)
	}
	for i, f := range s.fields {
		if i == len(s.types) {
			s.types = append(s.types, column.Bool)
		}
		if !f.missing() && (s.types[i] != column.String || s.mayHaveAmounts(i)) {
			s.types[i] = s.wider(i, s.types[i], line[f.start:f.end], s.format.parse(line[f.start:f.end], f.quoted))
		}
	}
	return nil
}

// checkRange returns an error if a row has a number beyond FLOAT, and notes its columns.
func (s *sample) checkRange(line []byte) (err error) {
	if _, isCSV := s.format.(csvText); isCSV { // it takes such a number for text
		return nil
	}
	for i, f := range s.fields {
		if f.quoted || f.missing() || i < len(s.text) && s.text[i] {
			continue
		}
		if v := s.format.parse(line[f.start:f.end], false); v.Type == column.Float && math.IsInf(v.Float, 0) {
			s.huge = mark(s.huge, i)
			err = errTooLarge(line[f.start:f.end])
		}
	}
	return err
}

// wider returns the type of column i, which is t so far, with a further value.
func (s *sample) wider(i int, t column.Type, text []byte, v column.Value) column.Type {
	if csv, _ := s.format.(csvText); csv.repairs && v.Type == column.String { // it may be an amount
		text = repaired(text)
	}
	if s.format != sorFormat {
		s.note(i, s.notesOf(i).with(text, v))
	}
	if v.Valid && v.Type == column.Bool && s.format != sorFormat {
		s.words = mark(s.words, i)
	}
	return max(t, v.Type)
}

// mark sets s[i], and makes s longer if needed.
func mark(s []bool, i int) []bool {
	for len(s) <= i {
		s = append(s, false)
	}
	s[i] = true
	return s
}

// texts returns the columns where numbers beyond FLOAT are text, given the fields that the sample
// has led to. more reports whether another pass is needed, because rows with such numbers were not
// used.
func (s *sample) texts(fields []column.Field) (text []bool, more bool) {
	text = slices.Clone(s.text)
	for i, huge := range s.huge {
		if huge && (i >= len(fields) || fields[i].Type == column.String) {
			text, more = mark(text, i), true
		}
	}
	return text, more
}

// merge adds what another sample has seen.
func (s *sample) merge(t *sample) {
	s.rows += t.rows
	s.malformed += t.malformed
	s.bytes += t.bytes
	for i, typ := range t.types {
		if i == len(s.types) {
			s.types = append(s.types, typ)
		}
		s.types[i] = max(s.types[i], typ)
	}
	for i, huge := range t.huge {
		if huge {
			s.huge = mark(s.huge, i)
		}
	}
	for i, words := range t.words {
		if words {
			s.words = mark(s.words, i)
		}
	}
	for i, n := range t.notes {
		s.note(i, n)
	}
	s.openRows, s.hasEscapedQuote = s.openRows || t.openRows, s.hasEscapedQuote || t.hasEscapedQuote
	if t.first != nil && (s.first == nil || t.first.Offset < s.first.Offset) {
		s.first = t.first
	}
}

// rowBytes returns the mean length of a row.
func (s *sample) rowBytes() int64 {
	good := s.rows - s.malformed
	if good == 0 {
		return 64
	}
	return max(s.bytes/good, 1)
}

// schema returns the fields of the table, and whether the caller gave the type of each.
func (s *sample) schema(o *Options, l *Layout) (fields []column.Field, typed []bool, err error) {
	if s.rows == 0 && len(l.Names)+len(o.Columns) == 0 {
		l.Names = o.namesOfEmpty()
	}
	if l.Format == JSON && len(l.Names) == 0 {
		l.Names = []string{"json"} // a table has columns, even if no object has a key
	}
	if len(o.Columns) == 0 || !allTyped(o.Columns) {
		switch {
		case s.rows > 0 && s.rows == s.malformed:
			return nil, nil, l.noGoodRow(s.rows, *s.first)
		case len(o.Columns) == 0 && len(s.types) == 0 && len(l.Names) == 0:
			return nil, nil, fmt.Errorf("%w; name the columns to load it anyway", ErrNoRows)
		}
	}
	width := len(s.types)
	switch {
	case len(o.Columns) > 0:
		width = len(o.Columns)
	case l.Format == SoR, o.widens() && l.Format == CSV && (!l.Tail || width > l.Width):
		width = max(width, len(l.Names))
	case l.Tail && s.empty(l.Width-1):
		width = l.Width - 1
	case l.Tail:
		width = l.Width
	case len(l.Names) > 0:
		width = len(l.Names)
	}
	fields, typed = make([]column.Field, width), make([]bool, width)
	for i := range fields {
		fields[i] = column.Field{Name: fmt.Sprintf("c%d", i)}
		if i < len(l.Names) {
			fields[i].Name = cmp.Or(l.Names[i], fields[i].Name)
		}
		if i < len(s.types) {
			fields[i].Type = s.types[i]
		}
		if s.empty(i) || i < len(s.words) && s.words[i] && fields[i].Type != column.Bool {
			fields[i].Type = column.String // no value, or words and numbers
		}
		if s.rows == 0 && l.Names != nil { // a query may use it as any type, also in SoR
			fields[i].Type = column.String
		}
		if o.AllText || o.notesOf(i)&(hasText|hasTextNumber) != 0 {
			fields[i].Type, typed[i] = column.String, o.AllText
		}
		if i >= len(o.Columns) {
			continue
		}
		c := o.Columns[i]
		if c.Name != "" {
			fields[i].Name = c.Name
		}
		if c.Typed {
			fields[i].Type, typed[i] = c.Type, true
		}
	}
	if s.rows > 0 || l.Format != JSON {
		if err := o.rename(fields, l.Format); err != nil {
			return nil, nil, err
		}
	}
	return fields, typed, o.giveTypes(fields, typed)
}

// giveTypes gives the Types to their fields.
func (o *Options) giveTypes(fields []column.Field, typed []bool) error {
	if o.SQL.TypeList != nil {
		if o.SQL.Hooks.Named == nil { // the caller only wants the names
			return nil
		}
		if err := o.SQL.Hooks.Named(fields, o.Kinds); err != nil {
			return err
		}
	}
	for _, c := range o.Types {
		i := slices.IndexFunc(fields, func(f column.Field) bool { return strings.EqualFold(f.Name, c.Name) })
		if i < 0 {
			return sqlstate.Errorf(sqlstate.UndefinedColumn, "there is no column %s to give a type to: the columns are %s", c.Name, namesOf(fields))
		}
		fields[i].Type, typed[i] = c.Type, true
	}
	return nil
}

// namesOf returns the column names, for a message.
func namesOf(fields []column.Field) string {
	const most = 20
	var names []string
	for _, f := range fields[:min(len(fields), most)] {
		names = append(names, f.Name)
	}
	if len(fields) > most {
		names = append(names, "…")
	}
	return strings.Join(names, ", ")
}

// empty reports whether column i has no value from which to infer its type. In SoR such a column
// is BOOL.
func (s *sample) empty(i int) bool {
	return s.format != sorFormat && (i >= len(s.types) || s.types[i] == column.Bool && (i >= len(s.words) || !s.words[i]))
}

// noGoodRow returns the error for a text whose first rows, or all, are malformed.
func (l *Layout) noGoodRow(rows int64, first causedProblem) error {
	if l.Format == JSON && errors.Is(first.cause, errLongRow) {
		return fmt.Errorf("%s; if it is a document with a large array, such as the features of GeoJSON, the option "+
			"rows='features' makes a row of each element", first)
	}
	if l.Format == CSV || errors.Is(first.cause, errFieldCount) {
		return fmt.Errorf("none of its first %s fits the columns; %s", count(rows, "line"), first)
	}
	if l.Format == JSON {
		return fmt.Errorf("%w: none of its first %s is an object between { and }; %s", ErrNotJSON, count(rows, "line"), first)
	}
	return fmt.Errorf("%w: none of its first %s is a row of fields between < and >; %s",
		ErrNotSoR, count(rows, "line"), first)
}

func allTyped(columns []Column) bool {
	for _, c := range columns {
		if !c.Typed {
			return false
		}
	}
	return true
}

// read adds rows of r, which begins at offset pos, until there are limit.
func (s *sample) read(ctx context.Context, r io.Reader, pos int64, o *Options, limit int64) error {
	lines := newLineReader(o.MaxRow, min(o.block, 64<<10))
	lines.reset(r, pos, math.MaxInt64)
	for {
		b, err := lines.next(ctx)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if !s.block(&b, lines, o, limit) {
			return nil
		}
	}
}

var errLongRow = errors.New("row longer than the limit")

func errTooLong(limit int) error { return fmt.Errorf("%w of %d bytes", errLongRow, limit) }

func errTooLarge(text []byte) error {
	return fmt.Errorf("number too large for a FLOAT: %s", excerpt(text))
}
