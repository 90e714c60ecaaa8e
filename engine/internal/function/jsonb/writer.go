package jsonb

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// maxDepth limits the time for a value, whose text is read again for each level around it.
const maxDepth = 100

var errTooDeep = sqlstate.New(sqlstate.ProgramLimitExceeded, "only 100 levels of a JSON value can be changed")

// Writer writes values. It keeps memory between them, and so is for one goroutine.
type Writer struct {
	members []member // a stack with those of the objects that are being written
	edited  []byte
}

type member struct{ name, value string }

// Append appends the normal form of a value: a blank follows each comma and colon, members are
// sorted by the length and then the bytes of their names, and the last of equal names counts. Parts
// below 100 levels stay as they are.
func (w *Writer) Append(dst []byte, value string) []byte {
	dst = w.appendValue(dst, value, 0)
	if cap(w.members) > 1<<12 || cap(w.edited) > 1<<20 { // large buffers are not kept
		*w = Writer{}
	}
	return dst
}

func (w *Writer) appendValue(dst []byte, value string, depth int) []byte {
	switch {
	case depth > maxDepth:
	case isObject(value):
		return w.appendObject(dst, value, depth)
	case isArray(value):
		dst = append(dst, '[')
		for _, element := range jsontext.Members(value) {
			dst = w.appendValue(separate(dst), element, depth+1)
		}
		return append(dst, ']')
	case value[0] == '"' && strings.Contains(value, `\`):
		return jsontext.AppendBytes(dst, jsontext.Text(value))
	case isNumber(value) && strings.ContainsAny(value, "eE"):
		if n, exact, _ := decimal.Parse(value); exact && n.ExponentWithin(decimal.MaxDigits) {
			return decimal.Pad(n.Append(dst), len(dst), decimal.DisplayScale(value))
		}
	}
	return append(dst, value...)
}

func (w *Writer) appendObject(dst []byte, object string, depth int) []byte {
	below := len(w.members)
	for key, value := range jsontext.Members(object) {
		w.members = append(w.members, member{jsontext.Text(key), value})
	}
	own := w.members[below:]
	slices.SortStableFunc(own, func(a, b member) int {
		return cmp.Or(len(a.name)-len(b.name), strings.Compare(a.name, b.name))
	})
	dst = append(dst, '{')
	for i, m := range own {
		if i+1 == len(own) || own[i+1].name != m.name {
			dst = w.appendValue(appendName(dst, m.name), m.value, depth+1)
		}
	}
	w.members = w.members[:below]
	return append(dst, '}')
}

// separate appends a comma, unless dst ends with the start of an array or object.
func separate(dst []byte) []byte {
	if last := dst[len(dst)-1]; last == '[' || last == '{' {
		return dst
	}
	return append(dst, ", "...)
}

// appendName begins a further member of an object.
func appendName(dst []byte, name string) []byte {
	return append(jsontext.AppendBytes(separate(dst), name), ": "...)
}

// appendKey begins a further member or element of a container, as jsontext.Members has yielded it.
func appendKey(dst []byte, container, key string) []byte {
	if isArray(container) {
		return separate(dst)
	}
	return append(append(separate(dst), key...), ": "...)
}

func isObject(value string) bool { return value[0] == '{' }
func isArray(value string) bool  { return value[0] == '[' }
func isScalar(value string) bool { return !isObject(value) && !isArray(value) }
func isNumber(value string) bool { return value[0] == '-' || '0' <= value[0] && value[0] <= '9' }
