package function

import (
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A FLOAT32 is a FLOAT with the exact value of its 32 bits, so 0.1 is 0.10000000149011612.
var (
	// ToFloat32 rounds to 32 bits. It returns NULL beyond their range.
	ToFloat32 = &Func{Name: "CAST AS FLOAT32", Class: "kind", Usage: "CAST AS FLOAT32(s, kind)",
		Partial: true, strictError: beyondFloat32, Overloads: allSafe(try1(func(x float64) (float64, error) {
			if short, ok := RoundFloat32(x); ok {
				return short, nil
			}
			return 0, errNull
		}))}
	// ShortDigits returns the FLOAT with the fewest digits that rounds to a FLOAT32, for output. It
	// also takes a nested value and its type, and does so for its parts.
	ShortDigits = withKind("SHORT DIGITS", fn1(shortDigits), respelling(1, func() respell { return appendShortDigits }))
)

// RoundFloat32 returns x rounded to 32 bits. ok is false beyond their range. The greatest FLOAT
// stands for infinity, and stays.
func RoundFloat32(x float64) (_ float64, ok bool) {
	if short := float64(float32(x)); !math.IsInf(short, 0) {
		return short, true
	}
	return x, math.Abs(x) == math.MaxFloat64
}

func shortDigits(x float64) float64 {
	if float64(float32(x)) != x {
		return x
	}
	short, _ := strconv.ParseFloat(stringOf(strconv.AppendFloat(make([]byte, 0, 24), x, 'e', -1, 32)), 64)
	return short
}

func appendShortDigits(dst []byte, s string, t, _ *sqltype.Tree) []byte {
	if t.Sub == sqltype.Float32 {
		if x, ok := ParseFloat(jsontext.Text(s)); ok { // a key has quotes
			return column.AppendFloat(dst, shortDigits(x))
		}
	}
	return append(dst, s...)
}
