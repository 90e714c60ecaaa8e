package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/uninit"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// These functions take the units of a wide number as two INTs: the low and the high word of a
// decimal.Split. The optimizer calls them where it has the words.
var (
	// WideOfUnits also takes the constant scale, and returns a wide number.
	WideOfUnits = ofWords("OF WORDS", 3, column.String, wideOfUnits)
	// OfWords has, for some conversions of wide numbers, one with the arguments of WideOfUnits.
	OfWords = map[*Func]*Func{
		WideKey:     ofWords("KEY OF WORDS", 3, column.String, keyOfWords),
		WideNearest: ofWords("NEAREST OF WORDS", 3, column.Float, nearestOfWords),
		WideInt:     ofWords("INT OF WORDS", 3, column.Int, intOfWords),
	}
	// ClampWords returns the INT that is nearest to the units.
	ClampWords = ofWords("CLAMP", 2, column.Int, clampWords)
	// CompareWords takes the words of two numbers, and returns -1, 0 or 1.
	CompareWords = ofWords("COMPARE", 4, column.Int, compareWords)
	// MulAddHigh takes the words of a and b, and an INT m. It returns the high word of a + b * m.
	MulAddHigh = ofWords("MULADD_HIGH", 5, column.Int, mulAddHigh)
	// MulAddLow returns the low word of the same. It takes only the low words, and m.
	MulAddLow = ofWords("MULADD_LOW", 3, column.Int, mulAddLow)
)

func ofWords(name string, args int, result column.Type, k Kernel) *Func {
	o := Overload{Result: result, Eval: k}
	for range args {
		o.Args = append(o.Args, column.Int)
	}
	f := hiddenWide(name, o)
	f.takesWords = true
	return f
}

// unitsIn returns the arguments of WideOfUnits.
func unitsIn(args []*vector.Vec) (low, high []int64, scale int) {
	if low = args[0].Int; len(low) > 0 {
		scale = int(uint8(args[2].Int[0]))
	}
	return low, args[1].Int[:len(low)], scale
}

// numberOfWords returns row i of the arguments of WideOfUnits, or 0 where out is NULL. Only a file
// can have units that are too long.
func numberOfWords(args []*vector.Vec, i, scale int, out *vector.Vec) (decimal.Number, error) {
	if out.IsNull(i) {
		return decimal.Number{}, nil
	}
	x, exact := decimal.Split{High: args[1].Int[i], Low: args[0].Int[i]}.Number(scale)
	if !exact {
		return x, sqlstate.Errorf(sqlstate.NumericValueOutOfRange,
			"a DECIMAL has more than %d digits: %s", decimal.MaxDigits, x)
	}
	return x, nil
}

func wideOfUnits(args []*vector.Vec, out *vector.Vec) error {
	low, _, scale := unitsIn(args)
	packed := uninit.Buffer(len(low) * decimal.PackedSize)[:0]
	for i := range low {
		x, err := numberOfWords(args, i, scale, out)
		if err != nil {
			return err
		}
		packed = x.AppendPacked(packed)
	}
	setFixed(out, packed, decimal.PackedSize)
	return nil
}

func keyOfWords(args []*vector.Vec, out *vector.Vec) error {
	low, high, scale := unitsIn(args)
	keys := uninit.Buffer(len(low) * decimal.KeySize)[:len(low)*decimal.KeySize]
	for i, units := range low {
		key := (*[decimal.KeySize]byte)(keys[i*decimal.KeySize:])
		if high[i] == 0 {
			decimal.KeyOfInt(key, units, -scale)
			continue
		}
		x, err := numberOfWords(args, i, scale, out)
		if err != nil {
			return err
		}
		x.AppendKey(key[:0])
	}
	setFixed(out, keys, decimal.KeySize)
	return nil
}

func nearestOfWords(args []*vector.Vec, out *vector.Vec) error {
	low, high, scale := unitsIn(args)
	for i, units := range low {
		if high[i] == 0 && scale == 0 {
			out.Float[i] = float64(units)
			continue
		}
		x, err := numberOfWords(args, i, scale, out)
		if err != nil {
			return err
		}
		out.Float[i] = x.Nearest()
	}
	return nil
}

func intOfWords(args []*vector.Vec, out *vector.Vec) error {
	low, high, scale := unitsIn(args)
	for i, units := range low {
		if high[i] == 0 && scale == 0 {
			out.Int[i] = units
			continue
		}
		x, err := numberOfWords(args, i, scale, out)
		if err != nil {
			return err
		}
		var fits bool
		if out.Int[i], fits = x.Int64(); !fits {
			return intOverflow("CAST(%s AS INT)", nested.DecimalValue(x))
		}
	}
	return nil
}

func clampWords(args []*vector.Vec, out *vector.Vec) error {
	low, high := args[0].Int, args[1].Int
	for i := range out.Int {
		out.Int[i] = decimal.Split{High: high[i], Low: low[i]}.Clamped()
	}
	return nil
}

func compareWords(args []*vector.Vec, out *vector.Vec) error {
	r := out.Int
	aLow, aHigh, bLow, bHigh := args[0].Int[:len(r)], args[1].Int[:len(r)], args[2].Int[:len(r)], args[3].Int[:len(r)]
	for i := range r {
		a, b := decimal.Split{High: aHigh[i], Low: aLow[i]}, decimal.Split{High: bHigh[i], Low: bLow[i]}
		r[i] = b.Below(a) - a.Below(b)
	}
	return nil
}

func mulAddLow(args []*vector.Vec, out *vector.Vec) error {
	r := out.Int
	a, b, m := args[0].Int[:len(r)], args[1].Int[:len(r)], args[2].Int[:len(r)]
	for i := range r {
		r[i] = a[i] + b[i]*m[i]
	}
	return nil
}

func mulAddHigh(args []*vector.Vec, out *vector.Vec) error {
	r := out.Int
	aLow, aHigh, bLow, bHigh := args[0].Int[:len(r)], args[1].Int[:len(r)], args[2].Int[:len(r)], args[3].Int[:len(r)]
	for i, m := range args[4].Int[:len(r)] {
		a, b := decimal.Split{High: aHigh[i], Low: aLow[i]}, decimal.Split{High: bHigh[i], Low: bLow[i]}
		r[i] = a.Plus(b.Times(m)).High
	}
	return nil
}
