package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// respell appends the JSON value s, which has the type from, as one of the type to.
type respell func(dst []byte, s string, from, to *sqltype.Tree) []byte

// respelling returns an overload that rewrites the scalar parts of a JSON text. After the text
// come one or two types: its own, and that of the result if it differs. A text that does not have
// its type stays as it is.
func respelling(types int, newRespell func() respell) Overload {
	prepare := WithType(1, func(from sqltype.Type) Kernel {
		return WithType(types, func(to sqltype.Type) Kernel {
			c := &caster{respell: newRespell()}
			return c.respellKernel(sqltype.NewTree(from), sqltype.NewTree(to))
		})()
	})
	return Overload{Args: slices.Repeat([]column.Type{column.String}, 1+types), Result: column.String, Prepare: prepare}
}

func (c *caster) respellKernel(from, to *sqltype.Tree) Kernel {
	return func(args []*vector.Vec, out *vector.Vec) error {
		texts := args[0].Strings()
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			c.lost = !jsontext.IsValue(texts[i])
			if !c.lost {
				respelled := c.value(dst, strings.TrimSpace(texts[i]), from, to)
				if !c.lost {
					return respelled, nil
				}
			}
			return append(dst, texts[i]...), nil
		})
	}
}
