package function

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// maxPatchDepth limits the time of a merge, which reads a text again for each object around it.
const maxPatchDepth = 100

var errDeepPatch = sqlstate.New(sqlstate.ProgramLimitExceeded, "a patch can have up to 100 levels of objects")

var mergePatches = Overload{Args: []column.Type{column.String, column.String}, Variadic: true, NullSafe: true, Result: column.String, Prepare: func() Kernel {
	var p patcher
	return func(args []*vector.Vec, out *vector.Vec) error {
		out.AddNulls(args[len(args)-1].Null)
		return eachString(out, func(dst []byte, i int) ([]byte, error) { return p.appendRow(dst, args, i) })
	}
}}

// patcher has the memory for JSON_MERGE_PATCH, which follows RFC 7396.
type patcher struct {
	members []patchMember // a stack with those of the objects that are being merged
	texts   [2][]byte     // the last result, and room for the next
}

// patchMember is a member of an object, at a position among the others.
type patchMember struct {
	name, value string
	position    int
}

// appendRow appends row i of the first argument, patched with the others. A NULL discards all
// before it. The last argument is not NULL.
func (p *patcher) appendRow(dst []byte, args []*vector.Vec, i int) (_ []byte, err error) {
	if cap(p.members) > 1<<12 || cap(p.texts[0])+cap(p.texts[1]) > 1<<20 { // large buffers are not kept
		*p = patcher{}
	}
	merged := ""
	for _, v := range args {
		if v.IsNull(i) {
			merged = ""
			continue
		}
		text := v.Text(i)
		if !jsontext.Valid(text) {
			return nil, errNull
		}
		text = jsontext.Trim(text)
		if merged == "" {
			merged = text
			continue
		}
		p.members, p.texts[0], p.texts[1] = p.members[:0], p.texts[1], p.texts[0]
		if p.texts[0], err = p.merge(p.texts[0][:0], merged, text, 1); err != nil {
			return nil, err
		}
		merged = stringOf(p.texts[0])
	}
	return jsontext.AppendCompact(dst, merged), nil
}

// merge appends a value with a patch. The value may be "". As in DuckDB, the members that the patch
// lacks come first.
func (p *patcher) merge(dst []byte, value, patch string, depth int) (_ []byte, err error) {
	if patch[0] != '{' {
		return append(dst, patch...), nil
	}
	if depth > maxPatchDepth {
		return nil, errDeepPatch
	}
	if !strings.HasPrefix(value, "{") {
		value = "{}"
	}
	below := len(p.members)
	olds, news := p.push(value), p.push(patch)
	dst = append(dst, '{')
	for key, member := range jsontext.Members(value) {
		if findMember(news, key).value == "" {
			dst = append(append(append(append(dst, key...), ':'), member...), ',')
		}
	}
	c := jsontext.NewCursor(patch)
	for position := 0; ; position++ {
		key, member := c.Next()
		if member == "" {
			break
		}
		if member == "null" || findMember(news, key).position != position { // the first of equal names counts
			continue
		}
		if dst, err = p.merge(append(append(dst, key...), ':'), findMember(olds, key).value, member, depth+1); err != nil {
			return nil, err
		}
		dst = append(dst, ',')
	}
	p.members = p.members[:below]
	if len(dst) > vector.MaxString {
		return nil, vector.ErrTooLong
	}
	if dst[len(dst)-1] == ',' {
		dst = dst[:len(dst)-1]
	}
	return append(dst, '}'), nil
}

// push puts the members of an object on the stack, and returns them, sorted by name.
func (p *patcher) push(object string) []patchMember {
	first := len(p.members)
	for key, value := range jsontext.Members(object) {
		p.members = append(p.members, patchMember{jsontext.Text(key), value, len(p.members) - first})
	}
	slices.SortFunc(p.members[first:], func(a, b patchMember) int { return cmp.Or(strings.Compare(a.name, b.name), a.position-b.position) })
	return p.members[first:]
}

// findMember returns the first of some sorted members that has a key, or one without a value.
func findMember(sorted []patchMember, key string) patchMember {
	at, ok := slices.BinarySearchFunc(sorted, jsontext.Text(key), func(m patchMember, name string) int { return strings.Compare(m.name, name) })
	if !ok {
		return patchMember{}
	}
	return sorted[at]
}
