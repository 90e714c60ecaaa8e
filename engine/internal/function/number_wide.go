package function

import (
	"math"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/uninit"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ClassWide has the functions that compute with 38 digits; package lower calls them. An
// operand is an INT, a FLOAT that stands for its shortest digits, or a wide number: a STRING that
// decimal.OfKey reads. Only the results of WideKey can be compared.
const ClassWide = "wide"

// The scales of WideText that are no number of digits.
const (
	AllDigits = -1 // the text of decimal.Number.Append
	AsFloat   = -2 // the text of a FLOAT, if one holds the number
)

var (
	// WideAdd returns a + b * 10^n for a constant n, and WideSub the difference.
	WideAdd = wideOperator("+", func(a, b decimal.Number) (decimal.Number, bool) { return a.Add(b) })
	WideSub = wideOperator("-", func(a, b decimal.Number) (decimal.Number, bool) { return a.Sub(b) })
	// WideMul, WideMod and WideDiv take n, too. The last two are NULL for a divisor of 0.
	WideMul = wideOperator("*", func(a, b decimal.Number) (decimal.Number, bool) { return a.Mul(b) })
	WideMod = wideDivision("%", func(_, remainder decimal.Number) decimal.Number { return remainder })
	WideDiv = wideDivision("DIV", func(quotient, _ decimal.Number) decimal.Number { return quotient })

	// WidePacked returns its operand as a wide number.
	WidePacked = wideFunc("PACKED", column.String, nil, func(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error { return pack(xs, out) })
	// WideAbs returns the absolute value.
	WideAbs = wideFunc("ABS", column.String, nil, func(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
		for i, x := range xs {
			xs[i] = x.Abs()
		}
		return pack(xs, out)
	})
	// WideRound takes the digits after the point that remain, and a constant decimal.Rounding.
	WideRound = wideFunc("ROUND", column.String, twoInts, wideRound)
	// WideInRange returns a number, or an error unless it is below 10^n.
	WideInRange = wideFunc("RANGE", column.String, oneInt, wideInRange)

	// These return x * 10^n, for a constant n, in another form. WideFloat warns of the numbers that
	// a FLOAT does not hold, and WideNearest does not.
	WideKey     = withShortcut(wideFunc("KEY", column.String, oneInt, shifting(wideKey)), keysOfInts)
	WideFloat   = wideFunc("FLOAT", column.Float, oneInt, shifting(wideFloat))
	WideNearest = wideFunc("NEAREST", column.Float, oneInt, shifting(wideNearest))
	WideInt     = wideFunc("INT", column.Int, oneInt, shifting(wideInt))
	// WideText also takes the digits after the point, AllDigits or AsFloat.
	WideText = wideFunc("TEXT", column.String, twoInts, shifting(wideText))

	// WideOfText reads a number as CAST to FLOAT does, with all its digits.
	WideOfText = &Func{Name: "DECIMAL OF TEXT", Class: ClassWide, Usage: "OF TEXT(x, …)",
		Partial: true, strictError: notANumber,
		Overloads: overloads(Overload{Args: str1, Result: column.String, Nested: true, Prepare: wideOfText})}
	// WidePad appends zeros to the digits of a number, up to a display scale.
	WidePad = hiddenWide("PAD", text2(func(dst []byte, digits string, scale int64) ([]byte, error) {
		return decimal.AppendPadded(dst, digits, int(scale)), nil
	}))
	// ScaleOfText returns the display scale of the text of a number.
	ScaleOfText = hiddenWide("SCALE OF TEXT", fn1(func(s string) int64 { return int64(decimal.DisplayScale(s)) }))
	// DisplayScale stands for the display scale of a NUMERIC, until package lower replaces it.
	DisplayScale = hiddenWide("SCALE", fn1(func(float64) int64 { return 0 }))
	// WholeInt returns the result of Units as an INT.
	WholeInt = hiddenWide("WHOLE", Overload{Args: []column.Type{column.Float}, Result: column.Int, Eval: wholeInt})
)

var oneInt = []column.Type{column.Int}

var operandTypes = []column.Type{column.Int, column.Float, column.String}

func hiddenWide(name string, os ...Overload) *Func {
	return &Func{Name: "DECIMAL " + name, Class: ClassWide, Usage: name + "(x, …)", Overloads: os}
}

// wideKernel is a Kernel that gets its first argument as numbers, which it may change.
type wideKernel func(xs []decimal.Number, args []*vector.Vec, out *vector.Vec) error

// wideFunc returns a function of one operand and some other arguments.
func wideFunc(name string, result column.Type, others []column.Type, k wideKernel) *Func {
	var os []Overload
	for _, t := range operandTypes {
		os = append(os, Overload{Args: append([]column.Type{t}, others...), Result: result, Prepare: func() Kernel {
			var xs []decimal.Number
			return func(args []*vector.Vec, out *vector.Vec) error {
				if xs = loadNumbers(xs, args[0], out); len(xs) == 0 {
					return nil
				}
				return k(xs, args, out)
			}
		}})
	}
	return hiddenWide(name, os...)
}

// withShortcut makes f try a faster kernel first, which returns false if it does not apply.
func withShortcut(f *Func, try func(args []*vector.Vec, out *vector.Vec) bool) *Func {
	for i, o := range f.Overloads {
		f.Overloads[i].Prepare = func() Kernel {
			general := o.Prepare()
			return func(args []*vector.Vec, out *vector.Vec) error {
				if out.Len() > 0 && try(args, out) {
					return nil
				}
				return general(args, out)
			}
		}
	}
	return f
}

// keysOfInts is WideKey for INTs, and for wide numbers that are packed INTs.
func keysOfInts(args []*vector.Vec, out *vector.Vec) bool {
	v, shift := args[0], args[1].Int[0]
	if v.Type == column.Float || uint64(-shift) > decimal.MaxDigits {
		return false
	}
	var packed []string
	if v.Type == column.String {
		packed = v.Strings()
	}
	var keys []byte
	for i := range out.Str {
		n, ok := int64(0), true
		if packed == nil {
			n = v.Int[i]
		} else if n, ok = decimal.UnpackInt(packed[i]); !ok && !out.IsNull(i) {
			return false
		}
		if keys == nil {
			keys = uninit.Buffer(len(out.Str) * decimal.KeySize)[:len(out.Str)*decimal.KeySize]
		}
		decimal.KeyOfInt((*[decimal.KeySize]byte)(keys[i*decimal.KeySize:]), n, int(shift))
	}
	setFixed(out, keys, decimal.KeySize)
	return true
}

// wideBinary returns a function of two operands. k leaves its results in as.
func wideBinary(name string, k func(as, bs []decimal.Number, out *vector.Vec)) *Func {
	var os []Overload
	for _, a := range operandTypes {
		for _, b := range operandTypes {
			os = append(os, Overload{Args: []column.Type{a, b, column.Int}, Result: column.String, Prepare: func() Kernel {
				var as, bs []decimal.Number
				return func(args []*vector.Vec, out *vector.Vec) error {
					as, bs = loadNumbers(as, args[0], out), loadNumbers(bs, args[1], out)
					if len(as) == 0 {
						return nil
					}
					shiftAll(bs, args[2])
					k(as, bs[:len(as)], out)
					return pack(as, out)
				}
			}})
		}
	}
	return hiddenWide(name, os...)
}

func wideOperator(name string, op func(a, b decimal.Number) (_ decimal.Number, exact bool)) *Func {
	return wideBinary(name, func(as, bs []decimal.Number, out *vector.Vec) {
		for i, b := range bs {
			var exact bool
			if as[i], exact = op(as[i], b); !exact && !out.IsNull(i) {
				out.Lost = append(out.Lost, int32(i))
			}
		}
	})
}

func wideDivision(name string, choose func(quotient, remainder decimal.Number) decimal.Number) *Func {
	f := wideBinary(name, func(as, bs []decimal.Number, out *vector.Vec) {
		for i, b := range bs {
			if b.Sign() == 0 {
				out.SetNull(i)
			} else {
				as[i] = choose(as[i].QuoRem(b))
			}
		}
	})
	f.Partial, f.strictError = true, divisionByZero
	return f
}

// loadNumbers returns the operand v in the memory of buf, with 0 where out is NULL. It notes the
// rows that have a rounded sum as lost.
func loadNumbers(buf []decimal.Number, v, out *vector.Vec) []decimal.Number {
	rows := out.Len()
	if cap(buf) < rows {
		buf = make([]decimal.Number, rows)
	}
	buf = buf[:rows]
	read := buf
	if v.Const {
		read = buf[:min(1, rows)]
	}
	switch v.Type {
	case column.Int:
		for i := range read {
			read[i] = decimal.OfInt(v.Int[i])
		}
	case column.Float:
		for i := range read {
			read[i] = decimal.OfFloat(v.Float[i])
		}
	default:
		for i, s := range v.Strings()[:len(read)] {
			read[i] = decimal.OfKey(s)
			if aggregate.IsRoundedSum(s) && !out.IsNull(i) {
				out.Lost = append(out.Lost, int32(i))
			}
		}
	}
	for i := len(read); i < rows; i++ {
		buf[i] = buf[0]
	}
	for i, null := range out.Null {
		if null {
			buf[i] = decimal.Number{}
		}
	}
	return buf
}

// maxShift limits the digits that a plan may shift a number by, or write of it.
const maxShift = 1000

func shiftAll(xs []decimal.Number, by *vector.Vec) {
	if n := int(max(-maxShift, min(by.Int[0], maxShift))); n != 0 {
		for i, x := range xs {
			xs[i] = x.Shift(n)
		}
	}
}

// shifting returns k for numbers that are shifted by the second argument.
func shifting(k wideKernel) wideKernel {
	return func(xs []decimal.Number, args []*vector.Vec, out *vector.Vec) error {
		shiftAll(xs, args[1])
		return k(xs, args, out)
	}
}

// setFixed makes the strings of out the parts of b, which have one size.
func setFixed(out *vector.Vec, b []byte, size int) {
	all := unsafe.String(unsafe.SliceData(b), len(b))
	for i := range out.Str {
		out.Str[i] = all[i*size : (i+1)*size]
	}
}

// maxMagnitude limits the exponents of wide numbers, far beyond those of FLOATs.
const maxMagnitude = 5000

func pack(xs []decimal.Number, out *vector.Vec) error {
	b := make([]byte, 0, len(xs)*decimal.PackedSize)
	for _, x := range xs {
		if !x.ExponentWithin(maxMagnitude) {
			return vector.ErrFloatOverflow
		}
		b = x.AppendPacked(b)
	}
	setFixed(out, b, decimal.PackedSize)
	return nil
}

func wideKey(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
	b := make([]byte, 0, len(xs)*decimal.KeySize)
	for _, x := range xs {
		if !x.ExponentWithin(200) && !finite(x.Nearest()) { // a result may have to become a FLOAT
			return vector.ErrFloatOverflow
		}
		b = x.AppendKey(b)
	}
	setFixed(out, b, decimal.KeySize)
	return nil
}

func wideRound(xs []decimal.Number, args []*vector.Vec, out *vector.Vec) error {
	digits, to := args[1].Int[:len(xs)], decimal.Rounding(args[2].Int[0])
	for i, x := range xs {
		xs[i], _ = x.Round(int(max(-maxShift, min(digits[i], maxShift))), to)
	}
	return pack(xs, out)
}

func wideInRange(xs []decimal.Number, args []*vector.Vec, out *vector.Vec) error {
	for _, x := range xs {
		if x.Sign() != 0 && int64(x.Magnitude()) > args[1].Int[0] {
			return sqlstate.Errorf(sqlstate.NumericValueOutOfRange,
				"a number with %d digits before the point is outside the range of its type", x.Magnitude())
		}
	}
	return pack(xs, out)
}

func wideFloat(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
	for i, x := range xs {
		var exact bool
		if out.Float[i], exact = x.Float64(); !exact {
			out.Lost = append(out.Lost, int32(i))
		}
	}
	return checkFinite(out)
}

func wideNearest(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
	for i, x := range xs {
		out.Float[i] = x.Nearest()
	}
	return checkFinite(out)
}

func wideInt(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
	for i, x := range xs {
		var ok bool
		if out.Int[i], ok = x.Int64(); !ok {
			return intOverflow("CAST(%s AS INT)", nested.DecimalValue(x))
		}
	}
	return nil
}

func wideText(xs []decimal.Number, args []*vector.Vec, out *vector.Vec) error {
	scale := int(min(args[2].Int[0], maxShift))
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		if scale >= 0 {
			return xs[i].AppendFixed(dst, scale), nil
		}
		if scale == AsFloat {
			return nested.AppendAsFloat(dst, xs[i]), nil
		}
		return xs[i].Append(dst), nil
	})
}

func wideOfText() Kernel {
	var xs []decimal.Number
	return func(args []*vector.Vec, out *vector.Vec) error {
		if xs = appendStored(xs[:0], args[0]); len(xs) > 0 {
			return pack(xs, out)
		}
		for i, s := range args[0].Strings() {
			x, exact, ok := ParseNumber(s)
			xs = append(xs, x)
			switch {
			case exact || out.IsNull(i):
			case ok:
				out.Lost = append(out.Lost, int32(i))
			default:
				out.Lose(i)
			}
		}
		return pack(xs, out)
	}
}

// ParseNumber is decimal.Parse for all texts that CAST reads as a FLOAT.
func ParseNumber(s string) (n decimal.Number, exact, ok bool) {
	if n, exact, ok = decimal.Parse(s); !ok {
		s = strings.Trim(s, " \t\r\n")
		if n, exact, ok = decimal.Parse(s); !ok {
			a, _ := sqltype.ParseAmount(s, 0)
			n, exact, ok = decimal.Parse(a.Plain())
		}
	}
	if !n.ExponentWithin(200) && math.IsInf(n.Nearest(), 0) {
		return decimal.Number{}, false, false
	}
	return n, exact, ok
}

// NumberOf returns the number that a BOOL, an INT or a FLOAT stands for.
func NumberOf(v column.Value) decimal.Number {
	if v.Type != column.Float {
		return decimal.OfInt(v.Int)
	}
	if n, _, ok := decimal.Parse(v.Str); ok {
		return n
	}
	return decimal.OfFloat(v.Float)
}

func wholeInt(args []*vector.Vec, out *vector.Vec) error {
	r := out.Int
	for i, x := range args[0].Float[:len(r)] {
		r[i] = int64(x)
	}
	return nil
}

// DescribeWide returns the effect and the advice for the values that f, of ClassWide, reports.
func (f *Func) DescribeWide() (effect, advice string) {
	if f == WideFloat {
		return "a FLOAT has too few digits for", "CAST(… AS STRING) keeps all digits, and CAST(… AS DOUBLE) rounds without a warning"
	}
	return "DECIMAL has 38 digits, which is too few for", "ROUND the operands to fewer digits, or CAST one to DOUBLE"
}
