package sor

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// fieldCount is the rule for the number of fields in a row. The zero value allows any.
type fieldCount struct {
	want        int
	short, long bool // such rows are malformed
	tail        bool // see Layout.Tail
}

// fieldCountOf returns the rule that options give for a CSV.
func fieldCountOf(o *Options, l *Layout) fieldCount {
	isChecked := l.Format == CSV && l.Width > 0 && o.SQL.ChecksFields()
	if !isChecked || o.notes != nil { // the rows of a sheet have cells, not fields
		return fieldCount{}
	}
	c := fieldCount{want: l.Width, short: o.SQL.Padding != readoptions.Yes, tail: l.Tail}
	c.long = c.short || o.SQL.IgnoreErrors != readoptions.Default && !o.widens()
	if o.SQL.Strict != readoptions.Default {
		c.long = o.SQL.Strict == readoptions.Yes && !o.widens()
	}
	switch {
	case len(o.Columns) > 0:
		c.want = len(o.Columns)
	case l.Tail:
		c.want--
	case l.Names != nil:
		c.want = len(l.Names)
	}
	return c
}

// widens reports whether fields beyond the names of a header make columns.
func (o *Options) widens() bool { return o.SQL.Padding == readoptions.Yes && len(o.Columns) == 0 }

func (c fieldCount) refusesSome() bool { return c.short || c.long }

// fieldCount returns the rule of the read. Rows of SoR may have any length, so strict_mode refuses
// only those with a field that would be dropped.
func (w *worker) fieldCount() fieldCount {
	if w.rd.layout.Format != SoR {
		return w.rd.fieldCount
	}
	mayWiden := w.rd.schema.First && !w.rd.schema.Named
	return fieldCount{want: len(w.types), long: w.o.SQL.Strict == readoptions.Yes && !mayWiden}
}

// errFieldCount is the cause of a row with the wrong number of fields, and a part of its message.
var errFieldCount = errors.New("instead of")

// check returns an error if a row with these fields is malformed. A blank line has none.
func (c fieldCount) check(fields []field) error {
	n := len(fields)
	if c.tail && n == c.want+1 && fields[c.want].missing() {
		return nil
	}
	if c.short && n > 0 && n < c.want || c.long && n > c.want {
		return fmt.Errorf("%s %w %d", count(int64(n), "field"), errFieldCount, c.want)
	}
	return nil
}

// hasRefusedRow reports whether the number of fields may make a row of the vector malformed.
func (w *worker) hasRefusedRow(v *vector) bool {
	c := w.fieldCount()
	if c.long && (len(v.wide) > 0 || len(w.types) > c.want) {
		return true
	}
	if !c.short {
		return false
	}
	var fields []field
	place, stride := v.column(min(c.want, len(w.types))-1), 2*v.stride
	for row := range v.n {
		if place[row*stride]+2 != place[row*stride+1] { // the last field has a value
			continue
		}
		var err error
		if fields, err = w.scanner.format.split(v.line(row), fields[:0]); err != nil || c.check(fields) != nil {
			return true
		}
	}
	return false
}
