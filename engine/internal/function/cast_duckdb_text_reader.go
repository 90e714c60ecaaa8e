package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ReadBareText takes a text as BareText writes it, and a nested type. It returns JSON with strings
// for the scalars, which NestedCast converts. JSON and malformed texts stay as they are.
var ReadBareText = strict("READ BARE TEXT",
	Overload{Args: []column.Type{column.String, column.String}, Result: column.String, Prepare: WithType(1, func(t sqltype.Type) Kernel {
		tree := sqltype.NewTree(t)
		var r bareReader
		return func(args []*vector.Vec, out *vector.Vec) error {
			texts := args[0].Strings()
			return eachString(out, func(dst []byte, i int) ([]byte, error) { return r.append(dst, texts[i], tree), nil })
		}
	})})

// BareCast is the NestedCast of ReadBareText in one step. After the text, its arguments are whether
// that is a part of JSON, where null is NULL, the error for a text that is no value, and the type.
// If the error is empty, such a text gives NULL.
var BareCast = partial(strict("BARE CAST", bareCastWith(0)))

func bareCastWith(rules PartRules) Overload {
	return Overload{
		Args: []column.Type{column.String, column.Bool, column.String, column.String}, Result: column.String,
		Nested: true, Prepare: WithType(3, func(t sqltype.Type) Kernel { return newCaster(rules).bareKernel(t) }),
	}
}

func (c *caster) bareKernel(t sqltype.Type) Kernel {
	var json []byte
	from, to := sqltype.NewTree(sqltype.Type{Storage: column.String}), sqltype.NewTree(t)
	cast := c.textKernel(from, to, func(dst []byte, s string) []byte {
		json = c.bare.append(json[:0], s, to)
		return c.text(dst, stringOf(json), to)
	})
	return func(args []*vector.Vec, out *vector.Vec) error {
		texts, isJSON, failure := args[0], args[1].Bool[0], args[2].Text(0)
		if err := cast(args, out); err != nil || failure == "" {
			return err
		}
		for i, null := range out.Null {
			if !null || texts.IsNull(i) {
				continue
			}
			if !isJSON || texts.Text(i) != "null" {
				return sqlstate.Errorf(sqlstate.DataException, "%s", failure)
			}
		}
		return nil
	}
}

type bareReader struct {
	scratch   []byte
	readsJSON bool // a part of the type JSON is no string if it is JSON
}

// append appends the result of ReadBareText.
func (r *bareReader) append(dst []byte, s string, t *sqltype.Tree) []byte {
	if !jsontext.Valid(s) {
		if read, ok := r.nested(dst, strings.TrimSpace(s), t); ok {
			return read
		}
	}
	return append(dst, s...)
}

// nested appends the list, struct, row or map s as JSON.
func (r *bareReader) nested(dst []byte, s string, t *sqltype.Tree) (_ []byte, ok bool) {
	marks := "{}"
	if t.IsList() {
		marks = "[]"
	} else if !t.IsStruct() && !t.IsMap() {
		return nil, false
	}
	row := t.IsStruct() && strings.HasPrefix(s, "(") && strings.HasSuffix(s, ")")
	if !row && (!strings.HasPrefix(s, marks[:1]) || !strings.HasSuffix(s, marks[1:])) {
		return nil, false
	}
	dst = append(dst, marks[0])
	rest := strings.TrimSpace(s[1 : len(s)-1])
	for i, more := 0, rest != ""; more && (!row || rest != ""); i++ {
		if i > 0 {
			dst = append(dst, ',')
		}
		of := t.Inner
		switch {
		case row && i >= len(t.Names):
			return nil, false
		case row:
			dst, of = append(jsontext.AppendString(dst, t.Names[i]), ':'), t.Parts[i]
		case !t.IsList():
			separator := byte(':')
			if t.IsMap() {
				separator = '='
			}
			end := bareEnd(rest, separator)
			if end < 0 || end == len(rest) {
				return nil, false
			}
			key := r.unquote(strings.TrimSpace(rest[:end]))
			if at := t.Find(key); at >= 0 {
				of = t.Parts[at]
			}
			dst, rest = append(jsontext.AppendString(dst, key), ':'), rest[end+1:]
		}
		end := bareEnd(rest, ',')
		if end < 0 {
			return nil, false
		}
		dst = r.value(dst, strings.TrimSpace(rest[:end]), of)
		more, rest = end < len(rest), rest[min(end+1, len(rest)):]
	}
	return append(dst, marks[1]), true
}

func (r *bareReader) value(dst []byte, s string, t *sqltype.Tree) []byte {
	if strings.EqualFold(s, "null") {
		return append(dst, "null"...)
	}
	if read, ok := r.nested(dst, s, t); ok {
		return read
	}
	text := r.unquote(s)
	if r.readsJSON && t.IsAnyJSON() && jsontext.Valid(text) {
		return append(dst, strings.TrimSpace(text)...)
	}
	return jsontext.AppendString(dst, text)
}

// bareScanner follows the quotes and brackets of a text.
type bareScanner struct {
	quote byte
	depth int
}

// escapes reports whether s begins with an escape. Outside of quotes, only a quote has one.
func (b *bareScanner) escapes(s string) bool {
	return len(s) > 1 && s[0] == '\\' && (b.quote != 0 || s[1] == '"' || s[1] == '\'')
}

// step reads c, and reports whether it opens or closes quotes.
func (b *bareScanner) step(c byte) bool {
	switch {
	case (c == '"' || c == '\'') && (b.quote == 0 || b.quote == c):
		b.quote ^= c
		return true
	case b.quote != 0:
	case c == '[' || c == '{' || c == '(':
		b.depth++
	case c == ']' || c == '}' || c == ')':
		b.depth--
	}
	return false
}

// bareEnd returns the index of the first separator outside of quotes and brackets, or len(s). It
// returns -1 if those do not match.
func bareEnd(s string, separator byte) int {
	var b bareScanner
	for i := 0; i < len(s) && b.depth >= 0; i++ {
		switch {
		case b.escapes(s[i:]):
			i++
		case s[i] == separator && b == bareScanner{}:
			return i
		default:
			b.step(s[i])
		}
	}
	if b != (bareScanner{}) {
		return -1
	}
	return len(s)
}

// unquote removes the quotes and escapes outside of brackets. The next call overwrites its result.
func (r *bareReader) unquote(s string) string {
	var b bareScanner
	r.scratch = r.scratch[:0]
	for i := 0; i < len(s); i++ {
		if b.escapes(s[i:]) {
			if b.depth > 0 && b.quote != 0 {
				r.scratch = append(r.scratch, s[i])
			}
			i++
		} else if b.step(s[i]) && b.depth == 0 {
			continue
		}
		r.scratch = append(r.scratch, s[i])
	}
	return stringOf(r.scratch)
}
