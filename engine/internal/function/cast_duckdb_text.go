package function

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// These conversions have the texts of DuckDB. Only plans name them.
var (
	// BareText takes a list, struct or map and its type. It returns a text such as [a, 'b,c'], in
	// which strings have quotes only where they need them.
	BareText = strict("NESTED TEXT", bareText())
	// FloatText writes a FLOAT with an exponent if it is below 1e-4, or at least 1e16.
	FloatText = strict("FLOAT TEXT", text1(func(dst []byte, x float64) ([]byte, error) {
		return appendBareFloat(dst, x), nil
	}).safe())
	// EscapeBytes writes the bytes that are not plain ASCII as \xFF.
	EscapeBytes = strict("ESCAPED BYTES", text1(escapeBytes).safe())
	// UnescapeBytes is the inverse of EscapeBytes. It returns NULL for a text that this cannot write.
	UnescapeBytes = &Func{Name: "STRICT UNESCAPED BYTES", Class: ClassStrict, Usage: "UNESCAPED BYTES(x, …)",
		Partial: true, strictError: notABlob, Overloads: overloads(text1(unescapeBytes))}
)

func bareText() Overload {
	prepare := WithType(1, func(t sqltype.Type) Kernel {
		w := newBareWriter(t)
		return func(args []*vector.Vec, out *vector.Vec) error {
			if v := args[0]; v.IsNested() {
				write := w.rowWriter(v.Nested.Array)
				return eachString(out, func(dst []byte, i int) ([]byte, error) {
					return write(dst, int(v.Nested.Rows[i])), nil
				})
			}
			texts := args[0].Strings()
			return eachString(out, func(dst []byte, i int) ([]byte, error) { return w.append(dst, texts[i]), nil })
		}
	})
	return Overload{Args: slices.Repeat(str1, 2), Result: column.String, Nested: true, Prepare: prepare}
}

// bareWriter writes the JSON values of one type for BareText.
type bareWriter struct {
	t         sqltype.Type
	key, elem *bareWriter // only a map has key; a list or a map has elem
	names     []string    // the names of a struct's members
	labels    []string    // the text before each member
	members   []*bareWriter
	values    []string // the members of the struct that is being written
	unnamed   bool     // the struct is a row
}

func newBareWriter(t sqltype.Type) *bareWriter {
	w := &bareWriter{t: t}
	if t.IsList() || t.IsMap() {
		w.key, w.elem = newBareWriter(t.KeyType()), newBareWriter(t.Elem())
	}
	for _, m := range t.Members() {
		w.labels = append(w.labels, string(appendBare(nil, m.Name, true))+": ")
		w.names, w.members = append(w.names, m.Name), append(w.members, newBareWriter(m.Type))
	}
	w.values = make([]string, len(w.names))
	w.unnamed = len(w.names) > 0 && w.names[0] == sqltype.RowMember(0)
	return w
}

func (w *bareWriter) append(dst []byte, value string) []byte {
	switch first := jsontext.First(value); {
	case value == "null" || value == "":
		return append(dst, "NULL"...)
	case w.t.IsAnyJSON():
		return appendBare(dst, value, false)
	case first == '"':
		return w.appendString(dst, w.text(jsontext.Text(value)))
	case w.t.Sub == sqltype.Float32:
		if x, ok := ParseFloat(value); ok {
			return appendBareFloat(dst, shortDigits(x))
		}
	case w.t.Of == column.Decimal && !w.t.AnyScale:
		if n, _, ok := decimal.Parse(value); ok {
			return n.AppendFixed(dst, int(w.t.Scale))
		}
	case w.t.Storage == column.Float && w.t.Of == column.NoKind:
		if x, ok := ParseFloat(value); ok {
			return appendBareFloat(dst, x)
		}
	case w.members != nil && first == '{':
		return w.appendStruct(dst, value)
	case w.elem != nil && (first == '[' || first == '{'):
		return w.appendElements(dst, value, first)
	}
	return append(dst, value...)
}

func appendBareFloat(dst []byte, x float64) []byte {
	if size := math.Abs(x); size != 0 && (size < 1e-4 || size >= 1e16) {
		return strconv.AppendFloat(dst, x, 'e', -1, 64)
	}
	return column.AppendFloat(dst, x)
}

// text returns the text for a string of JSON.
func (w *bareWriter) text(s string) string {
	if (w.t.Of == column.Time || w.t.Of == column.Timestamp) && len(s) > 9 && s[len(s)-7] == '.' && s[len(s)-10] == ':' {
		s = strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
	}
	switch {
	case w.t.Sub == sqltype.Blob:
		escaped, _ := escapeBytes(nil, sqltype.BlobOfText(s))
		return stringOf(escaped)
	case w.t.Sub == sqltype.WithZone && len(s) > 10 && !strings.ContainsAny(s[10:], "+-Z"):
		return s + "+00"
	}
	return s
}

// appendElements appends a list or a map, which begins with mark.
func (w *bareWriter) appendElements(dst []byte, value string, mark byte) []byte {
	dst = append(dst, mark)
	start := len(dst)
	for key, part := range jsontext.Members(value) {
		if len(dst) > start {
			dst = append(dst, ", "...)
		}
		if key != "" {
			if w.key.t.Storage != column.String || w.key.elem != nil || w.key.members != nil {
				key = jsontext.Text(key)
			}
			dst = append(w.key.append(dst, key), '=')
		}
		if mark == '[' && w.elem.t.IsAnyJSON() && part != "null" { // only lists have JSON without quotes
			dst = append(dst, part...)
		} else {
			dst = w.elem.append(dst, part)
		}
	}
	return append(dst, mark+2) // ] or }
}

// appendStruct appends the members in the order of the type. One that the value lacks is NULL.
func (w *bareWriter) appendStruct(dst []byte, value string) []byte {
	clear(w.values)
	for key, part := range jsontext.Members(value) {
		if i := slices.Index(w.names, jsontext.Text(key)); i >= 0 {
			w.values[i] = part
		}
	}
	return w.appendMembers(dst, func(dst []byte, i int) []byte { return w.members[i].append(dst, w.values[i]) })
}

// appendMembers appends a struct, and calls appendValue with the index of each member.
func (w *bareWriter) appendMembers(dst []byte, appendValue func(dst []byte, i int) []byte) []byte {
	marks := "{}"
	if w.unnamed {
		marks = "()"
	}
	dst = append(dst, marks[0])
	for i := range w.members {
		if i > 0 {
			dst = append(dst, ", "...)
		}
		if !w.unnamed {
			dst = append(dst, w.labels[i]...)
		}
		dst = appendValue(dst, i)
	}
	if w.unnamed && len(w.members) == 1 {
		dst = append(dst, ',')
	}
	return append(dst, marks[1])
}

// appendBare appends a string, in quotes if it could be misread without them, or if quoted says so.
func appendBare(dst []byte, s string, quoted bool) []byte {
	if !quoted && !needsQuotes(s) {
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

// isPunctuation has the bytes that mean something in the text of a nested value.
var isPunctuation = [256]bool{
	'"': true, '\'': true, '(': true, ')': true, ',': true, ':': true, '=': true,
	'[': true, ']': true, '{': true, '}': true,
}

func needsQuotes(s string) bool {
	for i := range len(s) {
		if isPunctuation[s[i]] {
			return true
		}
	}
	return s == "" || len(s) != len(strings.TrimSpace(s)) || strings.EqualFold(s, "null")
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
