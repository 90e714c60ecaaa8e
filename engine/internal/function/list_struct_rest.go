package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// StructRest has the arguments of Key. It tells apart the structs whose members are equal: it is ""
// for an object that has only the members of its type, and the Key of any other text.
var StructRest = withKind("REST OF STRUCT", Overload{
	Args: slices.Repeat(str1, 2), Result: column.String, Nested: true, Prepare: WithType(1, structRest),
})

var noRest = column.NewDict([]string{""})

func structRest(t sqltype.Type) Kernel {
	tree := sqltype.NewTree(t)
	seen := make([]bool, len(tree.Names))
	var last *column.Array
	regular := false // last has only members
	return func(args []*vector.Vec, out *vector.Vec) error {
		v := args[0]
		if a := v.Nested.Array; a != last {
			last, regular = a, a != nil && rowsHaveOnlyMembers(a, tree)
		}
		if regular {
			out.SetDict(noRest, v.Len())
			clear(out.Code)
			out.AddNulls(v.Null)
			return nil
		}
		texts := v.Strings()
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			if hasOnlyMembers(texts[i], tree, seen) {
				return dst, nil
			}
			return tree.AppendKey(dst, texts[i]), nil
		})
	}
}

// rowsHaveOnlyMembers reports whether the layout of a shows that hasOnlyMembers holds for each row.
func rowsHaveOnlyMembers(a *column.Array, t *sqltype.Tree) bool {
	isUnknown := func(name string) bool { return t.Index(name) < 0 }
	if a.Layout != column.Struct || slices.ContainsFunc(a.Names, isUnknown) {
		return false
	}
	isWholeText := func(spelling string) bool { return !strings.Contains(spelling, column.Gap) }
	if s := a.Spelling; s == nil || s.Dict != nil && !slices.ContainsFunc(s.Dict.Strings(), isWholeText) {
		return true
	}
	for row := range a.N {
		if !a.Spelling.IsNull(row) && !a.HasGaps(row) {
			return false
		}
	}
	return true
}

// hasOnlyMembers reports whether s is an object whose unknown and repeated members are all null.
// seen is scratch memory for the members of t.
func hasOnlyMembers(s string, t *sqltype.Tree, seen []bool) bool {
	clear(seen)
	members := jsontext.NewCursor(s)
	for name, value := members.Next(); value != ""; name, value = members.Next() {
		if i := t.Index(jsontext.Text(name)); i >= 0 && !seen[i] {
			seen[i] = true
		} else if value != "null" {
			return false
		}
	}
	return jsontext.First(s) == '{' && members.Complete()
}
