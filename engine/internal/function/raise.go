package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Raise is ERROR(message). It has an overload for each result, since it stands in for any value.
// It varies, so that it is evaluated for just the rows for which it is written.
var Raise = &Func{Name: "RAISE ERROR", Class: ClassStrict, Usage: "ERROR(message)", Varies: PerRow, Overloads: ofEachType(func(result column.Type) Overload {
	return Overload{Args: str1, AsText: true, Result: result, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		return eachRow(out, func(i int) error {
			return sqlstate.New(sqlstate.RaiseException,
				strings.Clone(args[0].Text(i)))
		})
	}}
})}
