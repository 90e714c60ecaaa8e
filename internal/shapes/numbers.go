package shapes

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// A number leaf is the value leaf of a column that stores digits: see collate.Type.Seen. It has the
// FLOATs or INTs that queries see, and is Unused as soon as one would lose a digit.

const numberPath = valuePrefix + "number"

// IsNumber reports whether l is a number leaf.
func (l Leaf) IsNumber() bool { return l.Path == numberPath }

// IsOfDigits reports whether l is a number leaf or a units leaf.
func (l Leaf) IsOfDigits() bool { return l.IsNumber() || l.IsUnits() }

// NumberLeaf returns the leaf of a column whose kind StoresDigits.
func NumberLeaf(col int, k collate.Kind) Leaf {
	return Leaf{Col: col, Path: numberPath, Type: collate.Type{Storage: k.SeenAs}}
}

// addNumbers is addValues for a number leaf. It returns the new rows if they are FLOATs.
func (b *leafBuilder) addNumbers(a *column.Array) (floats []float64, ok bool) {
	k := collate.Kind{SeenAs: b.Leaf.Type.Storage}
	if k.SeenAs == column.Float {
		return b.addFloats(a, k)
	}
	b.Reserve(a.N)
	for row := range a.N {
		if a.IsNull(row) {
			b.AppendNull()
			continue
		}
		v, fits := k.NumberOf(textOf(a, row))
		if !fits {
			return nil, false
		}
		b.Append(v)
	}
	return nil, true
}

func (b *leafBuilder) addFloats(a *column.Array, k collate.Kind) (floats []float64, ok bool) {
	floats = b.ExtendFloats(a.N)
	for row := range floats {
		if a.IsNull(row) {
			floats[row] = 0
			b.SetNull(row)
			continue
		}
		digits := textOf(a, row)
		if floats[row], ok = collate.ShortFloat(digits); ok {
			continue
		}
		v, fits := k.NumberOf(digits)
		if !fits {
			return nil, false
		}
		floats[row] = v.Float
	}
	return floats, true
}
