package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// textReader casts texts to lists or structs in one pass, straight into their children. It reads
// only what means the same in all syntaxes: words, and strings without escapes. Any other text is
// converted to JSON first.
type textReader struct {
	*caster
	root      *childBuilder
	keepsJSON bool // the type is JSON[]
	converted bool // the text is JSON whose parts have their types already
	parts     int  // the count in the current row
	text      []byte
}

// unread is the position after a value that a textReader cannot read.
const unread = -1

// newTextReader returns nil for a type with parts that have no childBuilder.
func newTextReader(c *caster, to *sqltype.Tree) *textReader {
	if to.IsList() && to.Inner.IsAnyJSON() {
		elements := &childBuilder{t: to.Inner, off: []int32{0}}
		return &textReader{caster: c, root: &childBuilder{t: to, elements: elements, off: []int32{0}}, keepsJSON: true}
	}
	if root := newChildBuilder(to); root != nil && to.IsNested() {
		return &textReader{caster: c, root: root}
	}
	return nil
}

// readAll makes out the values of some texts. convert appends the JSON for one of them.
func (r *textReader) readAll(texts []string, out *vector.Vec, convert func(dst []byte, s string) []byte) error {
	out.Own()
	r.root.truncate(0)
	err := eachRow(out, func(row int) error {
		r.root.padTo(row)
		r.lost, r.rounded, r.converted = false, false, false
		if !r.read(texts[row]) {
			r.root.truncate(row)
			r.lost, r.rounded, r.converted = false, false, true
			r.text = convert(r.text[:0], texts[row])
			if len(r.text) > vector.MaxString || !r.read(stringOf(r.text)) {
				return vector.ErrTooLong
			}
		}
		r.report(out, row)
		return out.TakeElements(int64(len(texts[row]) + 8*r.parts))
	})
	if err == nil {
		r.root.padTo(len(texts))
		out.ReplaceByNested(r.root.finish(), nil)
	}
	return err
}

// read adds a row. If it returns false, it may have added parts of one.
func (r *textReader) read(s string) bool {
	r.parts = 0
	if r.keepsJSON && jsontext.First(s) == '[' {
		return r.jsonElements(s)
	}
	if r.root.elements != nil && hasAt(s, 0, '[') {
		return r.list(r.root, s, 0) == len(s)
	}
	return (r.converted || jsontext.BeginsNested(s)) && r.value(r.root, s, 0) == len(s)
}

// jsonElements is read for an array whose elements stay as they are written.
func (r *textReader) jsonElements(s string) bool {
	c, b := jsontext.NewCursor(s), r.root
	next := c.NextValid
	if r.converted {
		next = c.Next
	}
	for _, element := next(); element != ""; _, element = next() {
		r.parts++
		if element == "null" {
			b.elements.addNull()
		} else {
			b.elements.add(element)
		}
	}
	b.endList()
	return c.Complete()
}

// value adds the value at position i to b. It returns the position of the next token, or unread.
func (r *textReader) value(b *childBuilder, s string, i int) int {
	i = skipSpaces(s, i)
	r.parts += b.width
	if i == len(s) || r.parts > vector.MaxString {
		return unread
	}
	if b.plain {
		if end := b.addUsual(s, i); end != unread {
			return end
		}
	}
	switch {
	case s[i] == '[' && b.elements != nil:
		return r.list(b, s, i)
	case s[i] == '{' && b.members != nil:
		return r.members(b, s, i)
	case r.converted:
		end := jsontext.End(s, i)
		if end >= 0 {
			b.addJSON(s[i:end])
		}
		return end
	}
	text, end := scalarAt(s, i, endsWord)
	switch {
	case end == unread:
	case len(text) == len("null") && s[i]|' ' == 'n' && strings.EqualFold(text, "null"):
		b.addNull()
	case b.elements != nil || b.members != nil:
		return unread
	default:
		b.addCast(r.caster, text, sqltype.AnyTree)
	}
	return end
}

// addUsual is textReader.value for the commonest scalars of a plain type: a string in double
// quotes, and a few digits. It adds nothing for others.
func (b *childBuilder) addUsual(s string, i int) (end int) {
	switch {
	case s[i] == '"' && b.t.Storage == column.String:
		text := b.text
		for end = i + 1; end < len(s) && s[end] != '\\'; end++ {
			if s[end] == '"' {
				b.text, b.off = text, append(b.off, int32(len(text)))
				b.n++
				return skipSpaces(s, end+1)
			}
			text = append(text, s[end])
		}
	case s[i]-'0' <= 9 && b.t.Storage == column.Int:
		const safeDigits = 18
		n, end := readDigits(s, i, 0)
		if fits := end-i <= safeDigits && n <= b.greatest; fits && end < len(s) && endsWord[s[end]] {
			b.ints = append(b.ints, n)
			b.n++
			return skipSpaces(s, end)
		}
	}
	return unread
}

func (r *textReader) list(b *childBuilder, s string, i int) int {
	if next := skipSpaces(s, i+1); hasAt(s, next, ']') {
		i = next
	} else {
		for more := true; more; more = hasAt(s, i, ',') {
			i = r.value(b.elements, s, i+1)
		}
	}
	if !hasAt(s, i, ']') {
		return unread
	}
	b.endList()
	return skipSpaces(s, i+1)
}

// members is value for a struct.
func (r *textReader) members(b *childBuilder, s string, i int) int {
	for k := 0; k == 0 || hasAt(s, i, ','); k++ {
		member, colon := r.name(b, s, skipSpaces(s, i+1), k)
		switch {
		case !hasAt(s, colon, ':'):
			return unread
		case member < 0:
			i = skipValue(s, skipSpaces(s, colon+1))
		case b.members[member].n > b.n: // the member comes twice
			return unread
		default:
			b.members[member].padTo(b.n)
			i = r.value(b.members[member], s, colon+1)
		}
	}
	if !hasAt(s, i, '}') {
		return unread
	}
	b.n++
	return skipSpaces(s, i+1)
}

// name reads name k of an object. It returns the member of b with that name, or -1.
func (r *textReader) name(b *childBuilder, s string, i, k int) (member, end int) {
	if r.converted {
		return k, jsontext.End(s, i)
	}
	name, end := scalarAt(s, i, endsName)
	if k < len(b.t.Names) && name == b.t.Names[k] {
		return k, end
	}
	return b.t.Find(name), end
}

// skipValue is value for a member that the type lacks.
func skipValue(s string, i int) int {
	if _, end := scalarAt(s, i, endsWord); end != unread {
		return end
	}
	if end := jsontext.End(s, i); end >= 0 && jsontext.Valid(s[i:end]) {
		return skipSpaces(s, end)
	}
	return unread
}

// The bytes that end a value without quotes, and such a name.
var endsWord, endsName = controlsAnd(`,"'\[]{}()`), controlsAnd(`,"'\[]{}():=`)

func controlsAnd(marks string) *[256]bool {
	var set [256]bool
	for c := range set {
		set[c] = c < ' ' || slices.Contains([]byte(marks), byte(c))
	}
	return &set
}

// scalarAt returns the text of the word or string at position i, and the position of the next
// token, or unread.
func scalarAt(s string, i int, ends *[256]bool) (text string, end int) {
	if hasAt(s, i, '"') || hasAt(s, i, '\'') {
		end = i + 1
		for end < len(s) && s[end] != s[i] && s[end] != '\\' {
			end++
		}
		if !hasAt(s, end, s[i]) {
			return "", unread
		}
		return s[i+1 : end], skipSpaces(s, end+1)
	}
	for end = i; end < len(s) && !ends[s[end]]; {
		end++
	}
	if text = strings.TrimSpace(s[i:end]); text == "" {
		return "", unread
	}
	return text, skipSpaces(s, end)
}

func hasAt(s string, i int, c byte) bool { return uint(i) < uint(len(s)) && s[i] == c }

func skipSpaces(s string, i int) int {
	for i < len(s) && (s[i] == ' ' || s[i] == '\n') {
		i++
	}
	return i
}
