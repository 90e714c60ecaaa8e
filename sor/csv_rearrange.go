package sor

import (
	"bytes"
	"context"
	"io"
)

// rearranger reads the rows of a CSV, and returns them with the delimiter and the order of columns
// of another.
type rearranger struct {
	ctx      context.Context
	r        io.Reader
	lines    *lineReader // nil until the header has been skipped
	o        *Options
	file     *Input
	from, to *Layout
	order    []int // the position in a row of each column, or -1; nil keeps them
	width    int   // the number of positions in order
	padded   bool  // a short row gets its missing fields
	fields   []field
	out      bytes.Buffer
}

// newRearranger returns a reader of the rows in r, whose layout own has.
func newRearranger(ctx context.Context, r io.Reader, own *reader, to *Layout, order []int) *rearranger {
	a := &rearranger{ctx: ctx, r: r, o: &own.o, from: own.layout, to: to, order: order, padded: !own.fieldCount.short}
	a.file = own.in
	for _, at := range order {
		a.width = max(a.width, at+1)
	}
	return a
}

func (a *rearranger) Read(p []byte) (int, error) {
	if a.lines == nil {
		if _, err := io.CopyN(io.Discard, a.r, a.from.Start); err != nil {
			return 0, err
		}
		a.lines = newLineReader(a.o.MaxRow, a.o.block)
		a.lines.r = a.r
	}
	for a.out.Len() == 0 {
		if err := a.fill(); err != nil {
			return 0, err
		}
	}
	return a.out.Read(p)
}

// fill rearranges the rows of the next block.
func (a *rearranger) fill() error {
	b, err := a.lines.next(a.ctx)
	if err != nil {
		return err
	}
	if b.long {
		return errTooLong(a.o.MaxRow)
	}
	f := a.from.format(a.o.MaxRow)
	for text, last := b.text(), b.last; len(text) > 0; {
		n := f.end(text, last)
		if n < 0 {
			if a.lines.back(len(text)) {
				break
			}
			last = true
			continue
		}
		if a.fields, err = f.split(text[:n], a.fields[:0]); err != nil {
			return err
		}
		if isHeader(text[:n], a.from.Header) && a.to.Header != nil {
			a.out.Write(a.to.Header) // the header is counted and left out later
		} else if len(a.fields) > 0 {
			a.row(text[:n])
		}
		a.out.WriteByte('\n')
		text = text[n+1:]
	}
	return nil
}

// row writes the fields of a line. Those without a column stay at its end.
func (a *rearranger) row(line []byte) {
	fields := a.fields
	if n := len(fields); a.from.Tail && n == a.from.Width && fields[n-1].start == fields[n-1].end {
		fields = fields[:n-1]
	}
	order, width := a.order, a.width
	if len(fields) < width && !a.padded { // the row stays short, and is reported later
		order, width = nil, 0
	} else if len(fields) < min(width, a.from.Width) && a.o.remarks != nil && !a.o.SQL.ChecksFields() {
		a.o.remarks.add(a.file.name, "a row", shortRow)
	}
	for i := range len(order) + max(len(fields)-width, 0) {
		if i > 0 {
			a.out.WriteByte(a.to.Delimiter)
		}
		if i < len(order) {
			i = order[i]
		} else {
			i += width - len(order)
		}
		if i < 0 || i >= len(fields) {
			continue
		}
		switch v, text := fields[i], line[fields[i].start:fields[i].end]; {
		case v.quoted:
			a.out.Write(line[v.start-1 : v.end+1])
		case bytes.IndexByte(text, a.to.Delimiter) >= 0 || bytes.IndexByte(text, '"') >= 0:
			a.out.WriteByte('"')
			a.out.Write(bytes.ReplaceAll(text, []byte{'"'}, []byte(`""`)))
			a.out.WriteByte('"')
		default:
			a.out.Write(text)
		}
	}
}
