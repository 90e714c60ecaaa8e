package sor

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// valueReader turns JSON values of any type into lines with an object each, for the options Whole
// and Raw of readoptions.JSON. An invalid value becomes a malformed line.
type valueReader struct {
	readoptions.JSON
	jsonPass
	r       *bufio.Reader
	key     string // the name of the column for a whole value
	inArray bool   // the values are the elements of the outermost arrays
	byLine  bool   // each line has one value
	most    int    // the bytes of the longest value

	opened bool // an outermost array has begun
	value  []byte
	out    bytes.Buffer
	err    error

	read, written int64             // bytes of the text before value, and bytes that were added to out
	breaks        int64             // line breaks so far
	afterReturn   int64             // the offset after the last carriage return, or 0
	start         readoptions.Place // that of value
}

// useValues makes open read a JSON that begins with text through a valueReader.
func (rd *reader) useValues(text []byte) error {
	o := rd.o
	text = trimStart(text)
	first, rest, _ := bytes.Cut(text, []byte{'\n'})
	isLines := json.Valid(first) && len(trimStart(rest)) > 0
	isArray := bytes.HasPrefix(text, []byte{'['})
	v := valueReader{JSON: o.SQL.JSON, key: "json", most: o.MaxRow}
	v.inArray = o.SQL.InArray == readoptions.Default && isArray && !isLines
	v.inArray = v.inArray || o.SQL.InArray == readoptions.Yes || o.Rows != ""
	v.byLine = !v.inArray && isLines && !hasOpenObjects(text, true, len(text) < headBytes)
	if v.Whole && len(o.Columns) > 1 {
		return fmt.Errorf("records = false reads one column, not %d", len(o.Columns))
	} else if len(o.Columns) == 1 {
		v.key = rd.layout.Names[0]
	}
	rd.rewrite = func(r io.Reader) io.Reader {
		own := v
		own.jsonPass = rd.newJSONPass(r)
		own.r = bufio.NewReaderSize(own.text, objectReadBytes)
		return &own
	}
	rd.layout.Stream = true
	rd.toStream()
	if o.SQL.InArray == readoptions.Yes {
		return checkJSONForm(text, readoptions.Yes)
	}
	return nil
}

func (v *valueReader) Read(p []byte) (int, error) {
	for v.out.Len() < min(len(p), objectReadBytes) && v.err == nil {
		v.err = v.next()
		isWhole := v.err == nil || errors.Is(v.err, io.EOF) && !v.partial
		if value := bytes.TrimSpace(v.value); isWhole && len(value) > 0 {
			v.beginRow(v.start.Line, v.start.Offset, v.written)
			row := append(v.appendObject(v.out.AvailableBuffer(), value), '\n')
			v.out.Write(row)
			v.written += int64(len(row))
		}
		if v.err == io.EOF {
			v.endText(v.opened)
		}
	}
	if v.out.Len() == 0 {
		return 0, v.err
	}
	return v.out.Read(p)
}

// next reads the text of the next value, which is empty between two separators.
func (v *valueReader) next() error {
	v.read, v.value = v.read+int64(len(v.value)), v.value[:0]
	v.start.Line, v.start.Offset = v.breaks+1, v.read
	depth, inString, escaped := 0, false, false
	for len(v.value) <= v.most {
		c, err := v.r.ReadByte()
		if err != nil {
			return err
		}
		if c <= '\r' {
			v.countBreak(c)
		}
		switch {
		case v.byLine && c == '\n':
			v.read++
			return nil
		case v.byLine:
		case inString:
			inString, escaped = escaped || c != '"', !escaped && c == '\\'
		case c == '"':
			inString = true
		case c == '[' && v.inArray && !v.opened, c == ']' && depth == 0 && v.opened:
			v.opened = !v.opened
			v.read++
			return nil
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
			if depth <= 0 {
				v.value = append(v.value, c)
				return nil
			}
		case depth == 0 && (c <= ' ' || c == ','):
			v.read++
			return nil
		}
		v.value = append(v.value, c)
	}
	return errTooLong(v.most)
}

// countBreak counts the byte after value if it begins a line break.
func (v *valueReader) countBreak(c byte) {
	switch at := v.read + int64(len(v.value)); {
	case c == '\r':
		v.breaks, v.afterReturn = v.breaks+1, at+1
	case c == '\n' && (at == 0 || at != v.afterReturn):
		v.breaks++
	}
}

// appendObject appends the object for a value, which it may change.
func (v *valueReader) appendObject(to, value []byte) []byte {
	valid := json.Valid(value)
	for i, c := range value {
		if c == '\n' || c == '\r' {
			value[i] = ' '
		}
	}
	switch {
	case !valid:
		return append(append(to, "invalid JSON: "...), value...)
	case v.Whole:
		to = append(jsontext.AppendString(append(to, '{'), v.key), ':')
		if v.Raw {
			return append(jsontext.AppendString(to, string(value)), '}')
		}
		return append(append(to, value...), '}')
	}
	copied := 0
	_ = members(value, 0, func(m member) error { // the worker reports a value that is no object
		if f := m.value; !f.missing() {
			lo, hi := f.start-oneIf(f.quoted), f.end+oneIf(f.quoted)
			to = jsontext.AppendString(append(to, value[copied:lo]...), string(value[lo:hi]))
			copied = hi
		}
		return nil
	})
	return append(to, value[copied:]...)
}
