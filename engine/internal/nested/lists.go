package nested

import (
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// Lists has the elements of a vector of lists, or the entries of a vector of maps. Its memory is
// reused, and its strings are substrings of that vector's.
type Lists struct {
	// Offsets has one more entry than there are rows: row i has Parts[Offsets[i]:Offsets[i+1]].
	Offsets []int32
	Parts   []string // the JSON text of each element or value
	Keys    []string // the JSON text of each key; empty for lists
	Wrong   []int32  // rows that are neither NULL nor a list or map, and so have no parts
}

// Split finds the elements of the lists in v, or with maps the entries of its objects.
func (l *Lists) Split(v *vector.Vec, maps bool) {
	l.Offsets, l.Parts, l.Keys, l.Wrong = append(l.Offsets[:0], 0), l.Parts[:0], l.Keys[:0], l.Wrong[:0]
	for i := range v.Len() {
		if !v.IsNull(i) {
			s := v.Text(i)
			if first := jsontext.First(s); maps && first != '{' || !maps && first != '[' {
				l.Wrong, s = append(l.Wrong, int32(i)), ""
			}
			for key, part := range jsontext.Members(s) {
				if l.Parts = append(l.Parts, part); maps {
					l.Keys = append(l.Keys, key)
				}
			}
		}
		l.Offsets = append(l.Offsets, int32(len(l.Parts)))
	}
}

// Row returns the parts of row i.
func (l *Lists) Row(i int) []string { return l.Parts[l.Offsets[i]:l.Offsets[i+1]] }

// Decode makes out the values of parts, which have the type t. Those that do not are in out.Lost.
// A vector for an expression may have up to vector.Size rows.
func Decode(out *vector.Vec, parts []string, t *collate.Type) {
	out.Reset(t.Storage, len(parts))
	for i, part := range parts {
		if !Set(out, i, part, t) {
			out.Lost = append(out.Lost, int32(i))
		}
	}
}

// AppendList appends the rows of v from lo to hi, which have the type t, as a list.
func AppendList(dst []byte, v *vector.Vec, lo, hi int, t *collate.Type) []byte {
	dst = append(dst, '[')
	for i := lo; i < hi; i++ {
		if i > lo {
			dst = append(dst, ',')
		}
		dst = Append(dst, v, i, t)
	}
	return append(dst, ']')
}
