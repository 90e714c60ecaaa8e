package sor

import (
	"bytes"
	"context"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/eau2db/eau2/internal/kernel"
)

// isLatin reports whether a text is not UTF-8 but in Windows-1252, which includes Latin-1: whether
// most bytes beyond ASCII are invalid UTF-8. The text may be cut within one.
func isLatin(text []byte) bool {
	if utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0 {
		return false
	}
	whole, others := 0, 0
	for len(text) > 0 && utf8.FullRune(text) {
		c, n := utf8.DecodeRune(text)
		switch {
		case c == utf8.RuneError && n == 1:
			others++
		case n > 1:
			whole++
		}
		text = text[n:]
	}
	return others > whole
}

// decoded returns the head of a CSV in UTF-8, and makes open do the same with the text, if it is in
// another encoding: one that the caller gave, or Windows-1252.
func (rd *reader) decoded(text []byte) ([]byte, error) {
	name := rd.o.CSV.Encoding
	rd.layout.Encoded = name != ""
	if name == "" && rd.in.joined == nil && isLatin(text) {
		name, rd.layout.Latin = "windows-1252", true
	}
	decode, err := encodingOf(name)
	if err != nil || decode == nil || strings.HasPrefix(simpleName(name), "utf16") && bytes.IndexByte(text, 0) < 0 { // the byte order mark has decided
		return text, err
	}
	rd.decode, rd.layout.Stream = decode, true
	rd.toStream()
	text, _ = io.ReadAll(decode(bytes.NewReader(text))) // the text may be cut within a character
	return text, nil
}

// repairs reports whether values that are not UTF-8 are read as Windows-1252. The head cannot rule
// them out: the only accent may be in its last row.
func (l *Layout) repairs() bool { return l.Format == CSV && !l.Encoded && !l.Latin }

// replacement is what a decoder makes of a byte that has no character.
var replacement = []byte(string(utf8.RuneError))

// valid reports whether all bytes of a text were characters of its encoding.
func (w *worker) valid(text []byte) bool {
	if w.rd.decode != nil {
		return !bytes.Contains(text, replacement)
	}
	return kernel.ValidUTF8(text)
}

// checkBytes counts the rows of the vector that are not valid, and reports whether their values
// need a repair.
func (w *worker) checkBytes(v *vector) (repair bool) {
	if !w.checks || w.valid(v.buf[v.at(0):v.lines[v.n-1].hi]) {
		return false
	}
	for row := range v.n {
		if w.valid(v.line(row)) {
			continue
		}
		if w.tally.invalid++; w.tally.invalid == 1 {
			p := w.describe(v.at(row), -1, "")
			w.tally.invalidLine, w.tally.invalidAt = p.Line, p.Offset
		}
	}
	return w.rd.layout.repairs()
}

// repairStrings returns a text with the values at some positions of another, in UTF-8. It sets the
// positions to those in the new text.
func (w *worker) repairStrings(text []byte, starts, ends []uint32) []byte {
	w.decoded = w.decoded[:0]
	for i, s := range starts {
		if int32(ends[i]-s) < 0 { // NULL
			starts[i], ends[i] = 1, 0
			continue
		}
		starts[i] = uint32(len(w.decoded))
		w.decoded = append(w.decoded, repaired(text[s:ends[i]])...)
		ends[i] = uint32(len(w.decoded))
	}
	return w.decoded
}

// repaired returns a value in UTF-8. If it is in UTF-8 for the most part, only the other bytes
// change.
func repaired(value []byte) []byte {
	if utf8.Valid(value) {
		return value
	}
	all := isLatin(slices.Concat(value, []byte("    "))) // the value is not cut within a character
	text := make([]byte, 0, 2*len(value))
	for len(value) > 0 {
		c, n := utf8.DecodeRune(value)
		if all || n == 1 {
			c, n = charmap.Windows1252.DecodeByte(value[0]), 1
			if c == utf8.RuneError {
				c = rune(value[0]) // Latin-1 keeps different values different
			}
		}
		text, value = utf8.AppendRune(text, c), value[n:]
	}
	return text
}

// inWindows1252 returns those of some texts that have other bytes in that encoding.
func inWindows1252(texts []string) (encoded []string) {
	for _, text := range texts {
		if other, err := charmap.Windows1252.NewEncoder().String(text); err == nil && other != text {
			encoded = append(encoded, other)
		}
	}
	return encoded
}

// as returns an Input with another form of the text.
func (in *Input) as(form func(io.Reader) io.Reader) *Input {
	if in.source != nil {
		in = in.streamed()
	}
	return &Input{name: in.name, size: in.size, again: in.again, stream: func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
		text, err := in.stream(ctx, read)
		if err != nil {
			return nil, err
		}
		return readCloser{form(text), text}, nil
	}}
}
