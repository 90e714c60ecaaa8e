package function

import (
	"bytes"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/shapes"
)

// The binder writes these for constant paths that JSON_EXTRACT does not read.
var (
	// AllMatches returns the list of the parts at a path with [*] or .*.
	AllMatches = withKind("ALL MATCHES", Overload{Args: []column.Type{column.String, column.String}, Result: column.String, Eval: allMatches})
	// Pointer returns the part at a path such as /a/0 (RFC 6901), unless a member has that name.
	Pointer = withKind("JSON POINTER", try2(followPointer))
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
		} else if len(paths) > collate.MaxDepth {
			return errManyWildcards
		}
	}
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		if _, _, broken := paths[0].Search(args[0].Text(i)); broken {
			return nil, errNull
		}
		return append(appendMatches(append(dst, '['), args[0].Text(i), paths), ']'), nil
	})
}

var errManyWildcards = errors.New("a path has too many wildcards")

func appendMatches(dst []byte, s string, paths []pathToWildcard) []byte {
	switch part, ok := paths[0].Find(s); {
	case !ok:
	case len(paths) == 1:
		if len(dst) > 1 {
			dst = append(dst, ',')
		}
		dst = append(dst, part...)
	case part[0] == paths[0].of:
		for _, value := range jsontext.Members(part) {
			dst = appendMatches(dst, value, paths[1:])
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
	b := bytes.NewBuffer(dst)
	if json.Compact(b, []byte(s)) != nil {
		return nil, errNull
	}
	return b.Bytes(), nil
}

func jsonStructure(dst []byte, s string) ([]byte, error) {
	var tree shapes.Tree
	if !tree.Add(s) {
		return nil, errNull
	}
	return appendStructure(dst, tree.Type()), nil
}

// appendStructure appends t as FROM_JSON takes it.
func appendStructure(dst []byte, t collate.Type) []byte {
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
	return eachRow(out, func(i int) error {
		s, part := strings.TrimSpace(args[0].Text(i)), strings.TrimSpace(args[1].Text(i))
		if !isJSON(s) || !isJSON(part) {
			return errNull
		}
		c := containment{stop: out.Stop}
		out.Bool[i] = c.anywhere(s, part, collate.MaxDepth)
		return c.err
	})
}

// containment compares each element of one array with those of another, so it can be stopped.
type containment struct {
	stop func() error // may be nil
	err  error
}

// anywhere reports whether s or a value within it covers part.
func (c *containment) anywhere(s, part string, depth int) bool {
	if c.covers(s, part, depth) {
		return true
	}
	for _, value := range jsontext.Members(s) {
		if depth > 0 && c.anywhere(value, part, depth-1) {
			return true
		}
	}
	return false
}

// covers reports whether s equals part, or has members or elements that cover each of its own.
func (c *containment) covers(s, part string, depth int) bool {
	if !jsontext.BeginsNested(part) || s[0] != part[0] || depth == 0 {
		return s == part || !jsontext.BeginsNested(s) && bytes.Equal(collate.AnyTree.AppendKey(nil, s), collate.AnyTree.AppendKey(nil, part))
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
