package xlsx

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// The limits of the XML in a workbook.
const (
	maxToken = 16 << 20 // bytes of a tag with the text before it, of a string, and of a row
	maxDepth = 100
	maxAttrs = 1000
)

var errToken = fmt.Errorf("it has a tag, a string or a row of more than %d MiB", maxToken>>20)

// scanner reads XML a tag at a time. Unlike encoding/xml it allocates nothing for a tag. It drops
// the prefixes of names, and so reads transitional and strict files alike. The slices that it
// returns are valid until the next tag.
type scanner struct {
	ctx  context.Context
	r    io.Reader
	buf  []byte
	rest []byte // the part of buf after the current tag
	eof  bool
	err  error // ends the scan

	depth int    // elements that are open
	text  []byte // the text before the tag, with its entities undecoded
	cdata []byte // the content, if the tag is a CDATA section
	name  []byte // nil unless the tag begins an element
	attrs []attr
	empty bool // the tag also ends its element
}

type attr struct{ name, value []byte }

// fail ends the scan.
func (x *scanner) fail(err error) {
	if x.err == nil {
		x.err = err
	}
}

func (x *scanner) damaged(format string, args ...any) {
	x.fail(fmt.Errorf("it is damaged: "+format, args...))
}

// elements yields the name of each element within the current one, at any depth, except those that
// the caller reads or skips in between. Of an mc:AlternateContent (ECMA-376, part 3) it yields only
// what the Fallback has, since each Choice needs some extension of the format.
func (x *scanner) elements(yield func(name []byte) bool) {
	if x.empty {
		return
	}
	for depth := x.depth; x.next() && x.depth >= depth; {
		if x.name != nil && (len(x.name) < len("Choice") || !x.passAlternative()) && !yield(x.name) {
			return
		}
	}
}

// passAlternative reports whether the current element is markup of alternatives. It skips a Choice.
func (x *scanner) passAlternative() bool {
	if string(x.name) == "Choice" {
		x.skip()
		return true
	}
	return string(x.name) == "AlternateContent" || string(x.name) == "Fallback"
}

// allElements is elements, with the markup of alternatives and all that they have.
func (x *scanner) allElements(yield func(name []byte) bool) {
	if x.empty {
		return
	}
	for depth := x.depth; x.next() && x.depth >= depth; {
		if x.name != nil && !yield(x.name) {
			return
		}
	}
}

// skip skips the content of the current element.
func (x *scanner) skip() {
	for range x.allElements {
	}
}

// content appends the text within the current element to b.
func (x *scanner) content(b []byte) []byte {
	for depth, more := x.depth, !x.empty; more && x.next(); more = x.depth >= depth {
		if b = append(appendText(b, x.text), x.cdata...); len(b) > maxToken {
			x.fail(errToken)
		}
	}
	return b
}

// raw returns the value of an attribute of the current element, with its references, or nil.
func (x *scanner) raw(name string) []byte {
	for i := range x.attrs {
		if string(x.attrs[i].name) == name {
			return x.attrs[i].value
		}
	}
	return nil
}

// attr returns the value of an attribute of the current element, or "".
func (x *scanner) attr(name string) string { return string(appendText(nil, x.raw(name))) }

// flag reports whether a boolean attribute is set.
func (x *scanner) flag(name string) bool { return x.attr(name) == "1" || x.attr(name) == "true" }

// next moves to the next tag. It returns false at the end, and after an error.
func (x *scanner) next() bool {
	for x.err == nil {
		if at := bytes.IndexByte(x.rest, '<'); at >= 0 {
			if n := x.tag(x.rest[at:]); n > 0 {
				x.text, x.rest = x.rest[:at], x.rest[at+n:]
				return x.err == nil
			}
		}
		if x.eof {
			if x.depth > 0 {
				x.damaged("its XML is cut short")
			}
			break
		}
		x.fill()
	}
	return false
}

// fill reads more text, into a larger buffer if a single token has half of it.
func (x *scanner) fill() {
	if len(x.rest) >= maxToken {
		x.fail(errToken)
		return
	}
	if 2*len(x.rest) >= len(x.buf) && len(x.buf) < maxToken {
		x.buf = make([]byte, max(2*len(x.buf), 16<<10))
	}
	n := copy(x.buf, x.rest)
	for err := x.ctx.Err(); n < len(x.buf) && !x.eof && x.err == nil; {
		more := 0
		if err == nil {
			more, err = x.r.Read(x.buf[n:])
		}
		n, x.eof = n+more, errors.Is(err, io.EOF)
		if !x.eof {
			x.fail(explain(err))
		}
	}
	x.rest = x.buf[:n]
}

// tag parses the tag at the beginning of b, and returns its length, or 0 if it does not end in b.
func (x *scanner) tag(b []byte) int {
	x.name, x.cdata, x.attrs, x.empty = nil, nil, x.attrs[:0], false
	if len(b) < 3 {
		return 0
	}
	switch b[1] {
	case '/':
		for i := 2; i < len(b); i++ {
			if b[i] == '>' {
				x.depth--
				return i + 1
			}
		}
		return 0
	case '?':
		return through(b, "?>")
	case '!':
		return x.declaration(b)
	}
	start := 1 // the offset of the current name, after its prefix
	for i := 1; i < len(b); i++ {
		c := b[i]
		if c > '>' {
			continue
		}
		if x.name == nil && (c <= ' ' || c == '/' || c == '>') {
			x.name = b[start:i]
		}
		switch {
		case c == '>':
			if x.empty = b[i-1] == '/'; !x.empty {
				if x.depth++; x.depth > maxDepth {
					x.fail(fmt.Errorf("its XML is more than %d levels deep", maxDepth))
				}
			}
			return i + 1
		case c == ':' || c <= ' ':
			start = i + 1
		case c == '=':
			name := b[start:i]
			if start == i { // blanks stand before the sign
				name = bytes.TrimSpace(b[:i])
				name = name[bytes.LastIndexAny(name, ": \t\r\n")+1:]
			}
			for i < len(b) && b[i] != '"' && b[i] != '\'' {
				i++
			}
			from := i + 1
			for i = from; i < len(b) && b[i] != b[from-1]; {
				i++
			}
			if i >= len(b) {
				return 0
			}
			if x.attrs = append(x.attrs, attr{name, b[from:i]}); len(x.attrs) > maxAttrs {
				x.damaged("a tag has more than %d attributes", maxAttrs)
				return i
			}
		}
	}
	return 0
}

// declaration is tag for one that begins with <!.
func (x *scanner) declaration(b []byte) (n int) {
	const cdata = "<![CDATA["
	switch {
	case bytes.HasPrefix(b, []byte("<!--")):
		return through(b, "-->")
	case bytes.HasPrefix(b, []byte(cdata)):
		if n = through(b, "]]>"); n > 0 {
			x.cdata = b[len(cdata) : n-len("]]>")]
		}
	case len(b) >= len(cdata):
		x.damaged("its XML declares a document type")
	}
	return n
}

// through returns the length of b up to the end of a mark, or 0 if it has none.
func through(b []byte, mark string) int {
	if at := bytes.Index(b, []byte(mark)); at >= 0 {
		return at + len(mark)
	}
	return 0
}

var entities = map[string]rune{"amp": '&', "lt": '<', "gt": '>', "quot": '"', "apos": '\''}

// appendText appends text of XML with its references resolved, and \n for each line break.
func appendText(b, text []byte) []byte {
	from := 0
	for i := 0; i < len(text); i++ {
		c, n := rune(text[i]), 1
		switch c {
		default:
			continue
		case '\r':
			c = '\n'
			if i+1 < len(text) && text[i+1] == '\n' {
				n = 2
			}
		case '&':
			c, n = reference(text[i:])
		}
		b = utf8.AppendRune(append(b, text[from:i]...), c)
		from, i = i+n, i+n-1
	}
	return append(b, text[from:]...)
}

// reference returns the character for the reference at the beginning of text, and its length. An
// unknown one stays as it is.
func reference(text []byte) (c rune, n int) {
	name, _, ok := bytes.Cut(text[1:min(len(text), 16)], []byte(";"))
	code, err := uint64(entities[string(name)]), error(nil)
	if digits, hex := bytes.CutPrefix(name, []byte("#x")); hex {
		code, err = strconv.ParseUint(string(digits), 16, 21)
	} else if digits, decimal := bytes.CutPrefix(name, []byte("#")); decimal {
		code, err = strconv.ParseUint(string(digits), 10, 21)
	}
	if !ok || err != nil || code == 0 {
		return '&', 1
	}
	return rune(code), len(name) + 2
}

const escapeBytes = len("_x000D_")

// escaped returns the UTF-16 unit of an escape such as _x000D_ at the beginning of s. Workbooks
// write so what XML cannot have.
func escaped[T string | []byte](s T) (c rune, ok bool) {
	if len(s) < escapeBytes || s[0] != '_' || s[1] != 'x' || s[6] != '_' {
		return 0, false
	}
	code, err := strconv.ParseUint(string(s[2:6]), 16, 16)
	return rune(code), err == nil
}

// unescape resolves the escapes in b from an offset on, in place.
func unescape(b []byte, from int) []byte {
	if bytes.IndexByte(b[from:], '_') < 0 {
		return b
	}
	rest := b[from:]
	for b = b[:from]; len(rest) > 0; {
		c, ok := escaped(rest)
		if !ok {
			b, rest = append(b, rest[0]), rest[1:]
			continue
		}
		rest = rest[escapeBytes:]
		if low, ok := escaped(rest); ok && utf16.DecodeRune(c, low) != utf8.RuneError {
			c, rest = utf16.DecodeRune(c, low), rest[escapeBytes:]
		}
		b = utf8.AppendRune(b, c)
	}
	return b
}

// richText appends a shared or inline string to b: all of its runs, without their pronunciation.
func (x *scanner) richText(b []byte) []byte {
	for name := range x.elements {
		switch from := len(b); string(name) {
		case "t":
			b = unescape(x.content(b), from)
		case "rPh":
			x.skip()
		}
	}
	return b
}
