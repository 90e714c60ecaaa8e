package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// dialect is how one CSV file is written: what the options say, and what its first rows add.
type dialect struct {
	CSVOptions
	readoptions.Fields

	width       int    // fields in most rows; 0 until it is known
	headerLines int64  // lines in which no text stands for NULL
	notNull     []bool // NotNull by position
}

// readsLines reports whether the options ask for no delimiter, so that each line is a value.
func (o *Options) readsLines() bool { return o.allLines || o.CSV.Separator == readoptions.NoSeparator }

// rewrites reports whether only a rewriter can read the text.
func (d *dialect) rewrites() bool { return d.CSVOptions.rewrites() || d.changesValues() }

// with returns a text as csvText reads it, if it has a delimiter.
func (d *dialect) with(delimiter byte, text []byte) []byte {
	own := *d
	own.Separator = string(delimiter)
	if own.rewrites() {
		return rewritten(text, own)
	}
	return text
}

func (d *dialect) changesValues() bool { return d.Null != "" || d.Nulls != nil || d.NotNull != nil }

// isNull reports whether the options make a text stand for NULL.
func (d *dialect) isNull(text []byte) bool {
	for _, null := range d.Nulls {
		if string(text) == null {
			return true
		}
	}
	return d.Null != "" && string(text) == d.Null
}

// settleQuotedNulls decides whether texts in quotes stand for NULL, given the head of a file. eau2
// and PostgreSQL quote such a text to keep it from being NULL; other programs quote all values.
func (d *dialect) settleQuotedNulls(text []byte) (doubts []string) {
	if d.Null == "" {
		return nil
	}
	var bare, quoted, needless bool
	w := newRewriter(bytes.NewReader(text), *d, maxRowLimit)
	w.observe = func(value []byte, inQuotes bool) {
		if d.isNull(value) && len(value) > 0 {
			bare, quoted = bare || !inQuotes, quoted || inQuotes
		} else if inQuotes && len(value) > 0 {
			needless = needless || !bytes.ContainsAny(value, d.Separator+w.o.Quote+"\r\n")
		}
	}
	_, _ = io.Copy(io.Discard, w) // a bytes.Reader has no errors
	d.QuotedNulls = cmp.Or(d.QuotedNulls, readoptions.Choose(needless && !bare))
	isDeliberate := quoted && (bare || !needless)
	if d.WarnsOfQuoted && isDeliberate {
		return []string{"the text for NULL became NULL in quotes, too; allow_quoted_nulls=false keeps it there"}
	}
	return nil
}

// useDialect makes open rewrite the text, which is in the dialect of rd.
func (rd *reader) useDialect() {
	name := rd.in.name
	rd.written = rd.in
	rd.rewrite = func(r io.Reader) io.Reader {
		w := newRewriter(r, rd.dialect, rd.o.MaxRow)
		w.cutValue = func(line int64) { rd.o.remarks.add(name, fmt.Sprint("line ", line), cutByComment) }
		if !rd.o.partial {
			w.strayQuote = func(line int64, rest []byte) error { return rd.checkStrayQuote(name, line, rest) }
		}
		return w
	}
}

// findNotNull finds the positions of the columns of force_not_null.
func (rd *reader) findNotNull() error {
	d, header := &rd.dialect, rd.layout.columnNames()
	if d.NotNull == nil {
		return nil
	}
	given, err := rd.o.SQL.Rename(slices.Clone(header))
	if err != nil {
		return err
	}
	if rd.o.Columns != nil {
		given = nil
		for _, c := range rd.o.Columns {
			given = append(given, c.Name)
		}
	}
	all := d.NotNull[0] == readoptions.AllColumns
	d.notNull = slices.Repeat([]bool{all}, max(len(header), len(given)))
	for _, name := range d.NotNull {
		isIt := func(other string) bool { return strings.EqualFold(name, other) }
		at := slices.IndexFunc(given, isIt)
		if order := rd.o.SQL.Order; at >= 0 && at < len(order) {
			at = slices.Index(header, order[at])
		}
		if at < 0 {
			at = slices.IndexFunc(rd.layout.Names, isIt)
		}
		if at >= 0 {
			d.notNull[at] = true
		} else if !all && rd.o.SQL.UnionByName != readoptions.Yes {
			return sqlstate.Errorf(sqlstate.UndefinedColumn, "there is no column %s for force_not_null", name)
		}
	}
	return nil
}

// describeDialect returns the dialect for SNIFF_CSV, given the head of the file as it is written
// and as csvText reads it.
func (rd *reader) describeDialect(written, text []byte) *readoptions.Dialect {
	d, l := &rd.dialect, rd.layout
	found := &readoptions.Dialect{
		Delimiter: d.Separator, Quote: d.Quote, Escape: d.Escape, NewLine: `\n`,
		Skip: int(l.Lines), HasHeader: l.Names != nil,
	}
	if d.Quote == NoQuote {
		found.Quote = ""
	} else if d.Quote == "" && bytes.IndexByte(written, '"') >= 0 {
		found.Quote = `"`
	}
	hasQuote := func(f headField) bool { return found.Quote != "" && strings.Contains(f.text, found.Quote) }
	if slices.ContainsFunc(slices.Concat(splitRows(text, l.Delimiter, len(text)).rows...), hasQuote) {
		found.Escape = cmp.Or(d.Escape, found.Quote)
	}
	if first := written[:linesEnd(written, 1)]; bytes.HasSuffix(first, []byte("\r\n")) {
		found.NewLine = `\r\n`
	} else if bytes.HasSuffix(first, []byte("\r")) {
		found.NewLine = `\r`
	}
	if above := splitRows(text[:l.Start], l.Delimiter, len(text)); found.HasHeader && above.rows != nil {
		found.Skip = above.linesBefore(len(above.rows) - 1)
	}
	return found
}
