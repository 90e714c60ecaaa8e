package function

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// These conversions have the texts of DuckDB. Only plans name them.
var (
	// BareText takes a list, struct or map and its type. It returns a text such as [a, 'b,c'], in
	// which strings have quotes only where they need them.
	BareText = strict("BARE TEXT", Overload{Args: []column.Type{column.String, column.String}, Result: column.String, Prepare: WithType(1, func(t collate.Type) Kernel {
		w := newBareWriter(t)
		return func(args []*vector.Vec, out *vector.Vec) error {
			texts := args[0].Strings()
			return eachString(out, func(dst []byte, i int) ([]byte, error) { return w.append(dst, texts[i]), nil })
		}
	})})
	// EscapeBytes writes the bytes that are not plain ASCII as \xFF.
	EscapeBytes = strict("ESCAPED BYTES", text1(escapeBytes))
	// UnescapeBytes is the inverse of EscapeBytes. It returns NULL for a text that this cannot write.
	UnescapeBytes = strict("UNESCAPED BYTES", text1(unescapeBytes))
)

func init() {
	UnescapeBytes.Partial = true
	addFailing(UnescapeBytes, &strictError{"22P02", `is not a BLOB, which has ASCII and escapes such as \xFF`})
}

// bareWriter writes the JSON values of one type for BareText.
type bareWriter struct {
	t       collate.Type
	elem    *bareWriter            // of a list or a map
	members map[string]*bareWriter // of a struct
	unnamed bool                   // the struct is a row
}

func newBareWriter(t collate.Type) *bareWriter {
	w := &bareWriter{t: t}
	switch {
	case t.IsList(), t.IsMap():
		w.elem = newBareWriter(t.Elem())
	case t.IsStruct():
		w.members = map[string]*bareWriter{}
		for i, m := range t.Members() {
			w.members[m.Name] = newBareWriter(m.Type)
			w.unnamed = w.unnamed || i == 0 && m.Name == collate.RowMember(0)
		}
	}
	return w
}

func (w *bareWriter) append(dst []byte, value string) []byte {
	switch first := jsontext.First(value); {
	case value == "null":
		return append(dst, "NULL"...)
	case first == '"':
		return appendBare(dst, jsontext.Text(value), false)
	case w != nil && w.t.Of == column.Decimal && !w.t.AnyScale:
		if x, ok := ParseFloat(value); ok {
			dst, _ = floatToText(dst, x, int64(w.t.Scale))
			return dst
		}
	case w != nil && (w.elem != nil || w.members != nil) && (first == '[' || first == '{'):
		return w.appendParts(dst, value)
	}
	return append(dst, value...)
}

func (w *bareWriter) appendParts(dst []byte, value string) []byte {
	marks, n := "{}", 0
	if w.t.IsList() {
		marks = "[]"
	} else if w.unnamed {
		marks = "()"
	}
	dst = append(dst, marks[0])
	for key, part := range jsontext.Members(value) {
		if n++; n > 1 {
			dst = append(dst, ", "...)
		}
		of := w.elem
		switch {
		case w.members != nil:
			of = w.members[jsontext.Text(key)]
			if !w.unnamed {
				dst = append(appendBare(dst, jsontext.Text(key), true), ": "...)
			}
		case key != "":
			dst = append(appendBare(dst, jsontext.Text(key), false), '=')
		}
		dst = of.append(dst, part)
	}
	if w.unnamed && n == 1 {
		dst = append(dst, ',')
	}
	return append(dst, marks[1])
}

// appendBare appends a string, in quotes if it could be misread without them, or if quoted says so.
func appendBare(dst []byte, s string, quoted bool) []byte {
	if !quoted && s != "" && s == strings.TrimSpace(s) && !strings.EqualFold(s, "null") && !strings.ContainsAny(s, `"'(),:=[]{}`) {
		return append(dst, s...)
	}
	dst = append(dst, '\'')
	for i := range len(s) {
		if s[i] == '\'' || s[i] == '\\' {
			dst = append(dst, '\\')
		}
		dst = append(dst, s[i])
	}
	return append(dst, '\'')
}

func escapeBytes(dst []byte, s string) ([]byte, error) {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '\\' || c == '\'' || c == '"' {
			dst = fmt.Appendf(dst, `\x%02X`, c)
		} else {
			dst = append(dst, c)
		}
	}
	return dst, nil
}

func unescapeBytes(dst []byte, s string) ([]byte, error) {
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c >= 0x80, c == '\\' && (i+4 > len(s) || s[i+1] != 'x'):
			return nil, errNull
		case c == '\\':
			n, err := strconv.ParseUint(s[i+2:i+4], 16, 8)
			if err != nil {
				return nil, errNull
			}
			dst, i = append(dst, byte(n)), i+3
		default:
			dst = append(dst, c)
		}
	}
	return dst, nil
}
