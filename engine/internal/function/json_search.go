package function

import (
	"bytes"
	"errors"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The binder writes these for constant paths that JSON_EXTRACT does not read.
var (
	// AllMatches returns the list of the parts at a path with [*] or .*.
	AllMatches = withKind("ALL MATCHES", Overload{Args: []column.Type{column.String, column.String}, Result: column.String, Eval: allMatches})
	// Pointer returns the part at a path such as /a/0 (RFC 6901), unless a member has that name.
	Pointer = withKind("JSON POINTER", try2(followPointer).safe())
)

// CutWildcard returns the parts of a path before and after its first [*] or .*, and the byte that
// the values begin with which this matches. That is 0 if there is no wildcard.
func CutWildcard(path string) (before, after string, of byte) {
	quoted := false
	for i := 1; i < len(path) && path[0] == '$'; i++ {
		switch rest := path[i:]; {
		case quoted && rest[0] == '\\':
			i++
		case rest[0] == '"':
			quoted = !quoted && path[i-1] == '.'
		case quoted:
		case strings.HasPrefix(rest, "[*]"):
			return path[:i], rest[3:], '['
		case rest == ".*" || strings.HasPrefix(rest, ".*.") || strings.HasPrefix(rest, ".*["):
			return path[:i], rest[2:], '{'
		}
	}
	return path, "", 0
}

// pathToWildcard is a part of a path, with the last result of CutWildcard.
type pathToWildcard struct {
	jsontext.Path
	of byte
}

func allMatches(args []*vector.Vec, out *vector.Vec) error {
	var paths []pathToWildcard
	for rest, of := "", byte(1); of != 0 && out.Len() > 0; {
		text := "$" + rest
		if paths == nil {
			text = args[1].Text(0)
		}
		text, rest, of = CutWildcard(text)
		path, err := jsontext.ParsePath(text)
		paths = append(paths, pathToWildcard{path, of})
		if err != nil {
			return err
		} else if len(paths) > sqltype.MaxDepth {
			return errManyWildcards
		}
	}
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		part, ok, broken := paths[0].Search(args[0].Text(i))
		if broken {
			return nil, errNull
		}
		dst = append(dst, '[')
		if ok {
			dst = appendMatches(dst, part, paths)
		}
		return append(dst, ']'), nil
	})
}

var errManyWildcards = errors.New("a path has too many wildcards")

// appendMatches appends the matches within a part that is at the end of the first of paths.
func appendMatches(dst []byte, part string, paths []pathToWildcard) []byte {
	switch {
	case len(paths) == 1:
		if len(dst) > 1 {
			dst = append(dst, ',')
		}
		dst = append(dst, part...)
	case part[0] == paths[0].of:
		for _, value := range jsontext.Members(part) {
			if found, ok := paths[1].Find(value); ok {
				dst = appendMatches(dst, found, paths[1:])
			}
		}
	}
	return dst
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

func followPointer(s, pointer string) (string, error) {
	part, ok, broken := jsontext.Path{{Key: pointer}}.Search(s)
	if broken {
		return "", errNull
	} else if ok {
		return part, nil
	}
	for name := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		n, err := strconv.ParseUint(name, 10, 63)
		step := jsontext.Step{Key: pointerEscapes.Replace(name), Index: int64(n), Array: err == nil && jsontext.First(s) == '['}
		if s, ok = (jsontext.Path{step}).Find(s); !ok {
			return "", errAbsent
		}
	}
	return s, nil
}

func compactJSON(dst []byte, s string) ([]byte, error) {
	if !jsontext.Valid(s) {
		return nil, errNull
	}
	return jsontext.AppendCompact(dst, s), nil
}

// jsonStructure is JSON_STRUCTURE. Most rows have the structure of the row before.
func jsonStructure() Overload {
	var last *shapes.Tree
	var text []byte // the text of last
	return text1(func(dst []byte, s string) ([]byte, error) {
		tree := new(shapes.Tree)
		if !tree.Add(s) {
			return nil, errNull
		}
		if last == nil || !tree.Equal(last) {
			last, text = tree, appendStructure(text[:0], tree.Type())
		}
		return append(dst, text...), nil
	})
}

// appendStructure appends t as FROM_JSON takes it.
func appendStructure(dst []byte, t sqltype.Type) []byte {
	switch {
	case t.IsList():
		return append(appendStructure(append(dst, '['), t.Elem()), ']')
	case !t.IsStruct():
		return jsontext.AppendString(dst, t.String())
	}
	dst = append(dst, '{')
	for i, m := range t.Members() {
		dst = appendStructure(append(jsontext.AppendString(append(dst, ","[:min(i, 1)]...), m.Name), ':'), m.Type)
	}
	return append(dst, '}')
}

func jsonContains(args []*vector.Vec, out *vector.Vec) error {
	c := containment{stop: out.Stop}
	valid := "null" // the last part that was
	return eachRow(out, func(i int) error {
		s, part := strings.TrimSpace(args[0].Text(i)), strings.TrimSpace(args[1].Text(i))
		if !jsontext.Valid(s) || part != valid && !jsontext.Valid(part) {
			return errNull
		}
		valid = part
		out.Bool[i] = c.mayContain(s, part) && c.anywhere(s, part, sqltype.MaxDepth)
		return c.err
	})
}

// containment compares each element of one array with those of another, so it can be stopped.
type containment struct {
	stop func() error // may be nil
	err  error
	a, b []byte // memory for keys
}

// equalScalars reports whether two values, which are no arrays or objects, are equal.
func (c *containment) equalScalars(a, b string) bool {
	if a == b || (a[0] == '"') != (b[0] == '"') {
		return a == b
	}
	if x, ok := parseWhole(a); ok && len(a) < 16 {
		if y, ok := parseWhole(b); ok {
			return x == y
		}
	}
	c.a = sqltype.AnyTree.AppendKey(c.a[:0], a)
	c.b = sqltype.AnyTree.AppendKey(c.b[:0], b)
	return bytes.Equal(c.a, c.b)
}

// mayContain returns false if part is an object whose first member is plainly nowhere in s.
func (c *containment) mayContain(s, part string) bool {
	members := jsontext.NewCursor(part)
	key, wanted := members.Next()
	if key == "" || jsontext.BeginsNested(wanted) || strings.Contains(key, `\`) || strings.Contains(s, `\`) {
		return true
	}
	name := key[1:] // quotes are too common to look for
	for i := strings.Index(s, name); i >= 0; i = strings.Index(s, name) {
		if rest, ok := strings.CutPrefix(strings.TrimSpace(s[i+len(name):]), ":"); ok {
			rest = strings.TrimSpace(rest)
			if jsontext.BeginsNested(rest) {
				return true
			}
			if end := jsontext.End(rest, 0); end > 0 && c.equalScalars(rest[:end], wanted) {
				return true
			}
		}
		s = s[i+1:]
	}
	return false
}

// anywhere reports whether s or a value within it covers part.
func (c *containment) anywhere(s, part string, depth int) bool {
	if c.covers(s, part, depth) {
		return true
	}
	for _, value := range jsontext.Members(s) {
		if depth > 0 && (jsontext.BeginsNested(value) || !jsontext.BeginsNested(part)) && c.anywhere(value, part, depth-1) {
			return true
		}
	}
	return false
}

// covers reports whether s equals part, or has members or elements that cover each of its own.
func (c *containment) covers(s, part string, depth int) bool {
	if !jsontext.BeginsNested(part) || s[0] != part[0] || depth == 0 {
		return s == part || !jsontext.BeginsNested(s) && !jsontext.BeginsNested(part) && c.equalScalars(s, part)
	}
next:
	for key, wanted := range jsontext.Members(part) {
		if c.stop != nil && c.err == nil {
			c.err = c.stop()
		}
		for own, value := range jsontext.Members(s) {
			if c.err == nil && jsontext.Text(own) == jsontext.Text(key) && c.covers(value, wanted, depth-1) {
				continue next
			}
		}
		return false
	}
	return true
}
