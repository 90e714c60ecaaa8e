package function

import (
	"strings"

	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const arrayBlanks = " \t\n\r\v\f"

// arrayJSON returns an array as PostgreSQL writes it, such as {1,NULL,"a b"} or {{1},{2}}, as JSON
// for the list type to. Its elements are strings, unless to has JSON in their place. It returns ""
// if s is no such array, or has more dimensions than to.
func arrayJSON(s string, to *sqltype.Tree) string {
	list, rest, ok := appendArray(nil, s, to)
	if !ok || rest != "" {
		return ""
	}
	return string(list)
}

// appendArray appends the array that opens at the first byte of s, and returns the text after it.
func appendArray(dst []byte, s string, to *sqltype.Tree) (_ []byte, rest string, ok bool) {
	if !to.IsList() {
		return nil, "", false
	}
	dst = append(dst, '[')
	s = strings.TrimLeft(s[1:], arrayBlanks)
	for more := !strings.HasPrefix(s, "}"); more; {
		if strings.HasPrefix(s, "{") {
			dst, s, ok = appendArray(dst, s, to.Inner)
		} else {
			dst, s, ok = appendArrayElement(dst, s, to.Inner)
		}
		if !ok {
			return nil, "", false
		}
		s, more = strings.CutPrefix(strings.TrimLeft(s, arrayBlanks), ",")
		if more {
			dst = append(dst, ',')
			s = strings.TrimLeft(s, arrayBlanks)
		}
	}
	rest, ok = strings.CutPrefix(s, "}")
	return append(dst, ']'), rest, ok
}

// appendArrayElement appends the element at the beginning of s, and returns the text after it.
func appendArrayElement(dst []byte, s string, to *sqltype.Tree) (_ []byte, rest string, ok bool) {
	s, quoted := strings.CutPrefix(s, `"`)
	ends := `,{}"`
	if quoted {
		ends = `"`
	}
	var value []byte
	length, escaped := 0, false // blanks after length are no part of the element
	for ; s != "" && strings.IndexByte(ends, s[0]) < 0; s = s[1:] {
		counts := quoted || strings.IndexByte(arrayBlanks, s[0]) < 0
		if s[0] == '\\' && len(s) > 1 {
			s, escaped = s[1:], true
		}
		value = append(value, s[0])
		if counts {
			length = len(value)
		}
	}
	text := string(value[:length])
	ok = text != ""
	if quoted {
		s, ok = strings.CutPrefix(s, `"`)
	}
	switch {
	case !quoted && !escaped && strings.EqualFold(text, "null"):
		return append(dst, "null"...), s, ok
	case to.IsAnyJSON():
		return append(dst, text...), s, ok && jsontext.Valid(text)
	}
	return jsontext.AppendString(dst, text), s, ok
}
