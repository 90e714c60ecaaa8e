package shapes

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A number leaf is the value leaf of a column that stores digits: see sqltype.Type.Seen. It has the
// FLOATs or INTs that queries see, and is Unused as soon as one would lose a digit.

const numberPath = valuePrefix + "number"

// IsNumber reports whether l is a number leaf.
func (l Leaf) IsNumber() bool { return l.Path == numberPath }

// IsOfDigits reports whether l is a number leaf or a units leaf.
func (l Leaf) IsOfDigits() bool { return l.IsNumber() || l.IsUnits() }

// NumberLeaf returns the leaf of a column whose kind StoresDigits.
func NumberLeaf(col int, k sqltype.Kind) Leaf {
	return Leaf{Col: col, Path: numberPath, Type: sqltype.Type{Storage: k.SeenAs}}
}

// addNumbers is addValues for a number leaf.
func (b *leafBuilder) addNumbers(a *column.Array) bool {
	k := sqltype.Kind{SeenAs: b.Leaf.Type.Storage}
	b.Reserve(a.N)
	for row := range a.N {
		if a.IsNull(row) {
			b.AppendNull()
			continue
		}
		digits := textOf(a, row)
		if x, ok := sqltype.ShortFloat(digits); ok && k.SeenAs == column.Float {
			b.AppendFloat(x)
			continue
		}
		v, fits := k.NumberOf(digits)
		if !fits {
			return false
		}
		b.Append(v)
	}
	return true
}
