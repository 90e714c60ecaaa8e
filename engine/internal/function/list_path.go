package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The binder writes these for nested values, and a scan may read their results as columns.
var (
	// Path returns the part of a nested value at a constant path. Its arguments are the value, the
	// jsontext.Path, and the type of the part. A part that is missing or null is NULL.
	Path = withKind("PATH OF", ofEachType(pathOf)...)
	// Cardinality returns the number of elements of a list, or of the entries of a map.
	Cardinality = withKind("CARDINALITY OF", Overload{Args: str1, Result: column.Int, Nested: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		nested.Lengths(out, args[0])
		return nil
	}}.safe())
)

func pathOf(result column.Type) Overload {
	return Overload{Args: []column.Type{column.String, column.String, column.String}, Result: result,
		Nested: true, Prepare: WithType(2, func(t sqltype.Type) Kernel {
			var path jsontext.Path
			var finder nested.Finder
			t.Storage = result // a plan from another node may claim anything
			return func(args []*vector.Vec, out *vector.Vec) (err error) {
				if path == nil {
					if path, err = jsontext.ParsePath(strings.Clone(args[1].Text(0))); err != nil {
						return err
					}
				}
				if v := args[0]; v.IsNested() {
					finder.Begin(v.Nested.Array, v.Nested.Rows, out.Null)
					finder.Follow(path)
					finder.Load(out, &t)
					return nil
				}
				return eachRow(out, func(i int) error {
					if part, _, broken := path.Search(args[0].Text(i)); !nested.Set(out, i, part, &t) || broken {
						return errNull
					}
					return nil
				})
			}
		})}.safeIf(pathAt(1))
}
