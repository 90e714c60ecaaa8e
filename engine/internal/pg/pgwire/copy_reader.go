package pgwire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const (
	maxCopyRow    = 64 << 20  // bytes
	copyText      = 256 << 10 // bytes of data that end a batch
	copySignature = "PGCOPY\n\xff\r\n\x00"

	// In the text format, a backslash and one of the letters stands for a control character.
	escapeLetters, escapedBytes = "bfnrtv", "\b\f\n\r\t\v"
)

var errLongRow = errorf(sqlstate.ProgramLimitExceeded, "a row can have 64 MiB")

// copyReader makes batches of the data of a COPY FROM.
type copyReader struct {
	*syntax.CopyStream
	receive func() ([]byte, error)  // returns more data, or io.EOF from the end on
	reserve func(bytes int64) error // is told how much memory the reader needs in all
	columns []*copyColumn
	text    []byte  // the lines of a batch
	lines   []int64 // the number of each of them
	bytes   int     // of the data of a batch

	space, unread []byte         // unread lies in space
	fields        [][]byte       // the fields of the last line; nil is NULL
	special       [256]bool      // the bytes that end the plain beginning of a field
	lineEnd       byte           // \n or \r, as after the first line; 0 until then
	zone          string         // the session's time zone
	dialect       syntax.Dialect // the session's dialect
	line          int64
	column        string // the column whose value is wrong

	conflict *matching.Conflict // nil unless the header has the columns in another order
}

// open prepares r for some columns, and reads the header.
func (r *copyReader) open(s sqltype.Schema, losses *loss.Tally) error {
	r.special[r.Quote], r.special['\\'] = r.CSV, !r.CSV || r.Quote == '\\'
	r.special[r.Delimiter], r.special['\r'], r.special['\n'] = true, true, true
	neverNull, err1 := forced(r.ForceNotNull, s)
	mayNull, err2 := forced(r.ForceNull, s)
	for i, f := range s.Columns {
		c := r.newColumn(f.Name, s.Type(i), losses)
		c.neverNull, c.mayNull = neverNull[i], mayNull[i]
		r.columns = append(r.columns, c)
	}
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	return r.located(r.header())
}

// forced says for each column whether an option such as FORCE_NULL names it.
func forced(names []string, s sqltype.Schema) (is []bool, err error) {
	is = slices.Repeat([]bool{slices.Contains(names, "")}, len(s.Columns))
	for _, name := range names {
		if i := slices.IndexFunc(s.Columns, func(f column.Field) bool { return strings.EqualFold(f.Name, name) }); i >= 0 {
			is[i] = true
		} else if name != "" {
			err = errorf(sqlstate.InvalidColumnReference,
				"a FORCE option names the column %s, which the COPY does not have", name)
		}
	}
	return is, err
}

// located adds the line and the column to an error.
func (r *copyReader) located(err error) error {
	if err == nil || err == io.EOF {
		return err
	} else if r.column != "" {
		r.column = ", column " + r.column
	}
	return fmt.Errorf("COPY %s, line %d%s: %w", r.Into.Table.Name, max(r.line, 1), r.column, err)
}

func (r *copyReader) header() error {
	if r.Binary {
		h, err := r.take(len(copySignature) + 8)
		if err != nil {
			return err
		} else if !bytes.HasPrefix(h, []byte(copySignature+"\x00\x00")) { // readers must understand the first flags
			return errorf(sqlstate.BadCopyFileFormat, "the data does not begin as binary COPY does")
		}
		_, err = r.take(int(binary.BigEndian.Uint32(h[len(h)-4:])))
		return err
	} else if !r.Header {
		return nil
	}
	line, err := r.readLine()
	if r.CSV && r.quotedAfter(line, false) && bytes.ContainsAny(bytes.TrimSpace(line), "\r\n") {
		return errorf(sqlstate.BadCopyFileFormat, "a quote of the header is not closed") // the header would include all rows
	}
	if err == io.EOF {
		return nil
	} else if err == nil && !r.Match {
		r.checkOrder(line)
		return nil
	} else if err == nil {
		err = r.split(line, false)
	}
	for i := 0; i < len(r.fields) && err == nil; i++ {
		if string(r.fields[i]) != r.columns[i].name {
			r.column, err = r.columns[i].name, errorf(sqlstate.BadCopyFileFormat, "the header has %.100q", r.fields[i])
		}
	}
	return err
}

// checkOrder sets r.conflict for a header line. PostgreSQL skips that, so it may be malformed.
func (r *copyReader) checkOrder(line []byte) {
	_ = r.split(line, false)
	r.column = ""
	var columns, names []string
	for _, c := range r.columns {
		columns = append(columns, c.name)
	}
	for _, f := range r.fields {
		names = append(names, string(f))
	}
	r.conflict = matching.FindConflict(columns, names)
}

// next returns the next rows, which are valid until the next call, or io.EOF.
func (r *copyReader) next() (_ *vector.Batch, err error) {
	n, most, read := 0, min(vector.Size, 1+copyText/8/len(r.columns)), r.textRow
	for _, c := range r.columns {
		c.reset(most)
	}
	r.text, r.lines, r.bytes = r.text[:0], r.lines[:0], 0
	if r.Binary {
		read = r.binaryRow
	}
	for err == nil && n < most && r.bytes < copyText {
		if err = read(n); err == nil {
			n++
		}
	}
	if !r.Binary {
		err = cmp.Or(r.convert(n), err)
	}
	if err != nil && (err != io.EOF || n == 0) {
		return nil, r.located(err)
	}
	cols, held := make([]*vector.Vec, len(r.columns)), len(r.space)+cap(r.text)
	for i, c := range r.columns {
		cols[i] = new(vector.Vec)
		cols[i].Slice(&c.values, 0, n)
		held += cap(c.text)
	}
	return vector.NewBatch(n, cols), r.reserve(int64(held))
}

// convert makes values of the fields of n rows. It returns the error of the first bad one.
func (r *copyReader) convert(n int) (first error) {
	for _, c := range r.columns {
		if n == 0 {
			break
		}
		if row, err := c.convert(n); err != nil {
			n, first = row, err
			r.line, r.column = r.lines[row], c.name
		}
	}
	return first
}

// set decodes a value of the binary format. nil is NULL.
func (r *copyReader) set(col, row int, data []byte) error {
	r.bytes += len(data)
	err := r.columns[col].setBinary(row, data)
	if err != nil {
		r.column = r.columns[col].name
	}
	return err
}

// fill appends the data of a message to r.unread, which may move.
func (r *copyReader) fill() error {
	data, err := r.receive()
	if need := len(r.unread) + len(data); need > cap(r.unread) {
		if need += len(r.unread) / 2; need > len(r.space) { // growing ahead saves moving a long row each time
			if err := r.reserve(int64(need + bufferBytes + cap(r.text))); err != nil {
				return err
			}
			r.space = make([]byte, need+bufferBytes)
		}
		r.unread = r.space[:copy(r.space, r.unread)]
	}
	r.unread = append(r.unread, data...)
	return err
}

// take returns the next n bytes of the binary format. They are valid until the next call.
func (r *copyReader) take(n int) (data []byte, err error) {
	if n < 0 || n > maxCopyRow {
		return nil, errLongRow
	}
	for len(r.unread) < n {
		if err := r.fill(); err == io.EOF {
			return nil, errorf(sqlstate.BadCopyFileFormat, "the data ends too early")
		} else if err != nil {
			return nil, err
		}
	}
	data, r.unread = r.unread[:n], r.unread[n:]
	return data, nil
}

// more returns io.EOF unless there is unread data.
func (r *copyReader) more() (err error) {
	for len(r.unread) == 0 && err == nil {
		err = r.fill()
	}
	return err
}

func (r *copyReader) binaryRow(row int) error {
	r.line++
	if err := r.more(); err != nil {
		return err
	}
	data, err := r.take(2)
	if err != nil {
		return err
	}
	if n := int(int16(binary.BigEndian.Uint16(data))); n == -1 {
		return cmp.Or(r.more(), errorf(sqlstate.BadCopyFileFormat, "there is data after the mark of the end"))
	} else if n != len(r.columns) {
		return errorf(sqlstate.BadCopyFileFormat, "the row has %d values, for %d columns", n, len(r.columns))
	}
	for col, size := 0, 0; col < len(r.columns) && err == nil; col++ {
		if data, err = r.take(4); err != nil {
			break
		}
		if n := int(int32(binary.BigEndian.Uint32(data))); n == -1 {
			err = r.set(col, row, nil)
		} else if size += n; size > maxCopyRow {
			err = errLongRow
		} else if data, err = r.take(n); err == nil {
			err = r.set(col, row, data)
		}
	}
	return err
}

func (r *copyReader) textRow(row int) error {
	line, err := r.readLine()
	if err != nil {
		return err
	}
	r.text = append(append(r.text, line...), '\n') // so that an empty line is not nil
	line, r.bytes = r.text[r.bytes:len(r.text)-1], len(r.text)
	if err := r.split(line, true); err != nil {
		return err
	}
	r.lines = append(r.lines, r.line)
	for col, field := range r.fields {
		v := &r.columns[col].fields
		v.Str[row] = view(field)
		if field == nil {
			v.SetNull(row)
		}
	}
	return nil
}

// readLine returns the text of the next row, without its line break.
func (r *copyReader) readLine() (line []byte, err error) {
	r.line++
	from, at, quoted := 0, 0, false // the last line break is before from, and none is before at
	for {
		i := r.indexLineEnd(r.unread[at:])
		at += i + 1
		if i < 0 {
			at = len(r.unread)
		}
		if at > maxCopyRow {
			return nil, errLongRow
		} else if i >= 0 {
			line = r.unread[:at-1]
			if quoted = r.CSV && r.quotedAfter(line[from:], quoted); !quoted && !r.escapesNext(line) {
				break
			} else {
				from = at
				if quoted && r.unread[at-1] == cmp.Or(r.lineEnd, '\n') {
					r.line++
				}
			}
		} else if err := r.fill(); err == io.EOF && at > 0 {
			line = r.unread
			break
		} else if err != nil {
			return nil, err
		}
	}
	if r.lineEnd == 0 && at > len(line) {
		if at, err = r.chooseLineEnd(at); err != nil {
			return nil, err
		}
		line = r.unread[:len(line)] // the data may have moved
	}
	r.unread = r.unread[at:]
	if rest, ok := bytes.CutSuffix(line, []byte("\r")); ok && !r.escapesNext(rest) {
		line = rest
	}
	for string(line) == `\.` && err == nil { // what follows does not count, but a CopyFail does
		r.unread = nil
		_, err = r.receive()
	}
	return line, err
}

// indexLineEnd returns the index of the first byte of text that may end a line, or -1.
func (r *copyReader) indexLineEnd(text []byte) int {
	if r.lineEnd == 0 {
		return bytes.IndexAny(text, "\r\n")
	}
	return bytes.IndexByte(text, r.lineEnd)
}

// chooseLineEnd sets r.lineEnd from the first line break, which begins at r.unread[at-1]. It
// returns the start of the second line.
func (r *copyReader) chooseLineEnd(at int) (next int, err error) {
	r.lineEnd = r.unread[at-1]
	if r.lineEnd == '\n' {
		return at, nil
	}
	for len(r.unread) == at {
		if err := r.fill(); err == io.EOF {
			return at, nil
		} else if err != nil {
			return 0, err
		}
	}
	if r.unread[at] == '\n' {
		r.lineEnd = '\n'
		at++
	}
	return at, nil
}

// escapesNext reports whether text ends with the backslash of an escape.
func (r *copyReader) escapesNext(text []byte) (odd bool) {
	for i := len(text) - 1; !r.CSV && i >= 0 && text[i] == '\\'; i-- {
		odd = !odd
	}
	return odd
}

// quotedAfter reports whether a quote of CSV is open after text.
func (r *copyReader) quotedAfter(text []byte, quoted bool) bool {
	if r.Escape == r.Quote {
		return quoted != (bytes.Count(text, []byte{r.Quote})%2 == 1)
	}
	for i := 0; i < len(text); i++ {
		if quoted && text[i] == r.Escape {
			i++
		} else if text[i] == r.Quote {
			quoted = !quoted
		}
	}
	return quoted
}

// split sets r.fields, one for each column. It removes quotes and escapes in place. force says
// whether the FORCE options apply.
func (r *copyReader) split(line []byte, force bool) (err error) {
	r.fields = r.fields[:0]
	for start := 0; start <= len(line); {
		if len(r.fields) == len(r.columns) {
			return errorf(sqlstate.BadCopyFileFormat, "there is data after the last column")
		}
		c, i := r.columns[len(r.fields)], start
		for i < len(line) && !r.special[line[i]] {
			i++
		}
		field, null := line[start:i], false
		switch rest := line[start:]; {
		case !r.CSV && bytes.HasPrefix(rest, []byte(r.Null)) && (len(rest) == len(r.Null) || rest[len(r.Null)] == r.Delimiter):
			null, i = true, start+len(r.Null)
		case i == len(line) || line[i] == r.Delimiter:
			null = r.CSV && string(field) == r.Null && !(force && c.neverNull)
		default:
			if field, i, err = r.unquote(field, line, i); err != nil {
				r.column = c.name
				return err
			}
			null = force && c.mayNull && string(field) == r.Null
		}
		if null {
			field = nil
		}
		r.fields, start = append(r.fields, field), i+1
	}
	if len(r.fields) < len(r.columns) {
		r.column, err = r.columns[len(r.fields)].name, errorf(sqlstate.BadCopyFileFormat, "the value is missing")
	}
	return err
}

// unquote appends the rest of a field, from line[i] on, to its beginning. It returns its end.
func (r *copyReader) unquote(field, line []byte, i int) (_ []byte, end int, _ error) {
	quoted := false
	for ; i < len(line) && (quoted || line[i] != r.Delimiter); i++ {
		c, last := line[i], i+1 == len(line)
		switch {
		case quoted && c == r.Escape && !last && (line[i+1] == c || line[i+1] == r.Quote):
			c, i = line[i+1], i+1
		case r.CSV && c == r.Quote:
			quoted = !quoted
			continue
		case !quoted && c == '\r':
			return nil, 0, errorf(sqlstate.BadCopyFileFormat, `a carriage return needs quotes in CSV, and is \r in text`)
		case !quoted && c == '\n':
			return nil, 0, errorf(sqlstate.BadCopyFileFormat,
				`the first line ends with a carriage return, so a line feed needs quotes in CSV, and is \n in text`)
		case r.CSV || c != '\\':
		case last || line[i+1] == '.':
			return nil, 0, errorf(sqlstate.BadCopyFileFormat, `a backslash ends the data, or \. is not alone on its line`)
		default:
			c, i = unescape(line, i+1)
		}
		field = append(field, c)
	}
	if quoted {
		return nil, 0, errorf(sqlstate.BadCopyFileFormat, "a quote is not closed")
	}
	return field, i, nil
}

// unescape returns the byte for which line[i:] stands after a backslash, and its last index.
func unescape(line []byte, i int) (c byte, last int) {
	if k := strings.IndexByte(escapeLetters, line[i]); k >= 0 {
		return escapedBytes[k], i
	}
	from, base := i, 8
	if line[i] == 'x' {
		from, base = i+1, 16
	}
	for end := min(i+3, len(line)); end > from && (base == 16 || line[i]-'0' < 8); end-- {
		if n, err := strconv.ParseUint(string(line[from:end]), base, 16); err == nil {
			return byte(n), end - 1
		}
	}
	return line[i], i
}
