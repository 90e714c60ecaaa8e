package sor

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// Writer writes rows as SoR so that they read back equal. Strings are in quotes, missing values are
// <>, and BOOL values are 0 and 1. A FLOAT is the shortest text that gives the same bits, always
// with a point or an exponent. Inference also gives the same types, for every column with a value
// in the first 500 rows: if an INT column has only 0 and 1 there, its first value is written as +0
// or +1, which is always an INT. Of rows that have over 4 MB together, only the first count for
// this; a column without a value in those gets the sign on each 0 and 1 up to row 500. Only one
// goroutine may use a Writer at a time.
type Writer struct {
	w      io.Writer
	fields []column.Field
	buf    []byte
	rows   int64
	ints   []firstInt // nil once the first rows are written
	signed []bool     // the columns whose 0 and 1 get a sign at once: see maxHeldBytes; may be nil
	err    error      // the error of w
}

// firstInt describes the first rows of an INT column.
type firstInt struct {
	at   int // place of the first value in buf, 0 if there is none
	wide int // place of the first value that is neither 0 nor 1
}

// writeBytes is the number of bytes that a Writer collects before it writes them.
const writeBytes = 128 << 10

// maxHeldBytes limits the first rows that a Writer holds back, to see which INT columns need a sign.
const maxHeldBytes = 4 << 20

// NewWriter returns a Writer that writes rows with the given columns to w. Call Flush at the end.
func NewWriter(w io.Writer, fields []column.Field) *Writer {
	return &Writer{w: w, fields: fields, ints: make([]firstInt, len(fields))}
}

// Span is a run of values of one column. They are in the slice of its type, and Null says which are
// missing.
type Span struct {
	Type  column.Type
	Null  []bool // nil if none is missing
	Bool  []bool
	Int   []int64
	Float []float64
	Str   []string
}

// WriteRow writes one row. If the format cannot hold a value, the error names the row, counted from
// 1, and the column. The row is then left out, and the Writer can continue.
func (w *Writer) WriteRow(values []column.Value) error {
	if err := w.check(len(values)); err != nil {
		return err
	}
	start := len(w.buf)
	for i, v := range values {
		if v.Valid && v.Type != w.fields[i].Type {
			return w.refuse(start, i, fmt.Errorf("a value of type %s in a column of type %s", v.Type, w.fields[i].Type))
		}
		if err := w.value(i, v); err != nil {
			return w.refuse(start, i, err)
		}
	}
	return w.end()
}

// WriteSpans writes n rows, given as one Span for every column. It returns the same errors as
// WriteRow; the rows before the one named are written.
func (w *Writer) WriteSpans(n int, columns []Span) error {
	if err := w.check(len(columns)); err != nil {
		return err
	}
	for i, c := range columns {
		if c.Type != w.fields[i].Type {
			return fmt.Errorf("write SoR: values of type %s for column %s of type %s",
				c.Type, w.fields[i].Name, w.fields[i].Type)
		}
	}
	for row := range n {
		start := len(w.buf)
		for i := range columns {
			if err := w.cell(i, &columns[i], row); err != nil {
				return w.refuse(start, i, err)
			}
		}
		if err := w.end(); err != nil {
			return err
		}
	}
	return nil
}

// Flush writes the collected text.
func (w *Writer) Flush() error {
	if w.err != nil {
		return w.err
	}
	w.markInts()
	if len(w.buf) == 0 {
		return nil
	}
	if _, err := w.w.Write(w.buf); err != nil {
		w.err = fmt.Errorf("write SoR: %w", err)
	}
	w.buf = w.buf[:0]
	return w.err
}

func (w *Writer) check(width int) error {
	switch {
	case w.err != nil:
		return w.err
	case len(w.fields) == 0:
		return errors.New("write SoR: a table without columns cannot be written")
	case width != len(w.fields):
		return fmt.Errorf("write SoR: row %d has %d values for %d columns", w.rows+1, width, len(w.fields))
	}
	return nil
}

// refuse removes the row that begins at start, and returns the error for it.
func (w *Writer) refuse(start, i int, err error) error {
	w.buf = w.buf[:start]
	for k := range w.ints {
		f := &w.ints[k]
		if f.at >= start {
			f.at = 0
		}
		if f.wide >= start {
			f.wide = 0
		}
	}
	return fmt.Errorf("write SoR: row %d, column %s: %w", w.rows+1, w.fields[i].Name, err)
}

// end ends a row.
func (w *Writer) end() error {
	w.buf = append(w.buf, '\n')
	w.rows++
	if w.rows == DefaultSample {
		w.signed = nil
		w.markInts()
	} else if w.ints != nil && len(w.buf) >= maxHeldBytes {
		for _, f := range w.ints {
			w.signed = append(w.signed, f.at == 0)
		}
		w.markInts()
	}
	if w.ints == nil && len(w.buf) >= writeBytes {
		return w.Flush()
	}
	return nil
}

// cell writes a value of a span as a field.
func (w *Writer) cell(i int, s *Span, row int) error {
	if s.Null != nil && s.Null[row] {
		w.buf = append(w.buf, "<>"...)
		return nil
	}
	switch s.Type {
	case column.Bool:
		w.bool(s.Bool[row])
	case column.Int:
		w.int(i, s.Int[row])
	case column.Float:
		return w.float(s.Float[row])
	default:
		return w.string(s.Str[row])
	}
	return nil
}

func (w *Writer) value(i int, v column.Value) error {
	if !v.Valid {
		w.buf = append(w.buf, "<>"...)
		return nil
	}
	if (v.Type == column.Int || v.Type == column.Float) && v.Str != "" {
		return w.digits(v.Str)
	}
	switch v.Type {
	case column.Bool:
		w.bool(v.Bool())
	case column.Int:
		w.int(i, v.Int)
	case column.Float:
		return w.float(v.Float)
	default:
		return w.string(v.Str)
	}
	return nil
}

func (w *Writer) bool(v bool) {
	if v {
		w.buf = append(w.buf, "<1>"...)
	} else {
		w.buf = append(w.buf, "<0>"...)
	}
}

func (w *Writer) int(i int, v int64) {
	w.buf = append(w.buf, '<')
	if w.ints != nil {
		f := &w.ints[i]
		if f.at == 0 {
			f.at = len(w.buf)
		}
		if f.wide == 0 && v != 0 && v != 1 {
			f.wide = len(w.buf)
		}
	} else if uint64(v) <= 1 && w.signed != nil && w.signed[i] {
		w.buf = append(w.buf, '+')
	}
	w.buf = strconv.AppendInt(w.buf, v, 10)
	w.buf = append(w.buf, '>')
}

func (w *Writer) float(v float64) error {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return fmt.Errorf("%v is not a number that SoR can hold", v)
	}
	w.buf = append(w.buf, '<')
	w.buf = column.AppendFloat(w.buf, v)
	w.buf = append(w.buf, '>')
	return nil
}

// digits writes a number that an INT or FLOAT does not hold.
func (w *Writer) digits(s string) error {
	if _, _, ok := decimal.Parse(s); !ok {
		return fmt.Errorf("%s is not a number", excerpt([]byte(s)))
	}
	w.buf = append(append(append(w.buf, '<'), s...), '>')
	return nil
}

func (w *Writer) string(s string) error {
	if strings.IndexByte(s, '\n') >= 0 {
		return fmt.Errorf("SoR cannot hold a string with a line break: %s", excerpt([]byte(s)))
	}
	if closesEarly(s) {
		return fmt.Errorf("SoR cannot hold a string with a quote before a closing bracket: %s", excerpt([]byte(s)))
	}
	w.buf = append(w.buf, `<"`...)
	w.buf = append(w.buf, s...)
	w.buf = append(w.buf, `">`...)
	return nil
}

// closesEarly reports whether s, in quotes, would end too early: at a quote that is followed by
// blanks and a bracket.
func closesEarly(s string) bool {
	for {
		i := strings.IndexByte(s, '"')
		if i < 0 {
			return false
		}
		s = s[i+1:]
		if rest := strings.TrimLeft(s, " \t"); rest != "" && rest[0] == '>' {
			return true
		}
	}
}

// markInts makes sure that INT columns read back as INT. It must be called when the rows that
// inference looks at are complete.
func (w *Writer) markInts() {
	var at []int
	for _, f := range w.ints {
		if f.at > 0 && f.wide == 0 {
			at = append(at, f.at)
		}
	}
	w.ints = nil
	slices.Sort(at)
	for i, k := range at {
		w.buf = slices.Insert(w.buf, k+i, '+')
	}
}
