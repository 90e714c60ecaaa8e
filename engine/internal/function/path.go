package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// The binder writes these for nested values, and a scan may read their results as columns.
var (
	// Path returns the part of a nested value at a constant path. Its arguments are the value, the
	// jsontext.Path, and the type of the part. A part that is missing or null is NULL.
	Path = withKind("PATH OF", pathOf(column.Bool), pathOf(column.Int), pathOf(column.Float), pathOf(column.String))
	// Cardinality returns the number of elements of a list, or of the entries of a map.
	Cardinality = withKind("CARDINALITY OF", try1(func(s string) (int64, error) {
		if !jsontext.BeginsNested(s) {
			return 0, errNull
		}
		return jsontext.Len(s), nil
	}))
)

func pathOf(result column.Type) Overload {
	return Overload{Args: []column.Type{column.String, column.String, column.String}, Result: result, Prepare: WithType(2, func(t collate.Type) Kernel {
		var path jsontext.Path
		return func(args []*vector.Vec, out *vector.Vec) (err error) {
			if path == nil {
				if path, err = jsontext.ParsePath(strings.Clone(args[1].Text(0))); err != nil {
					return err
				}
			}
			t.Storage = result // a plan from another node may claim anything
			return eachRow(out, func(i int) error {
				if part, _, broken := path.Search(args[0].Text(i)); !nested.Set(out, i, part, &t) || broken {
					return errNull
				}
				return nil
			})
		}
	})}
}
