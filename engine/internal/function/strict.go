package function

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

// ClassStrict has the functions that compute as PostgreSQL does. Only plans name them.
const ClassStrict = "strict"

func strict(name string, os ...Overload) *Func {
	return &Func{Name: "STRICT " + name, Class: ClassStrict, Usage: name + "(x, …)", Overloads: os}
}

var (
	// FromText reads a BOOL, an INT or a FLOAT. It has an overload for each result.
	FromText = strict("CAST", textReading(readBool, notABool), textReading(readPlainInt, notAnInt), textReading(readFloat, notAFloat))
	// ToText writes a FLOAT with a scale, or a timestamp without zeros at its end.
	ToText = strict("TEXT", text2(floatToText).safe(), fn1(withoutFinalZeros))
	// InRange returns its first argument, or an error unless that is from the second to the third.
	InRange = strict("RANGE", try3(inRange[int64]), try3(inRange[float64]))
)

// strictError is the error of a strict variant, for the arguments of which the function itself
// returns NULL.
type strictError struct {
	code, message string
	unless        safety // nil, or the calls in which that does not happen
}

var (
	divisionByZero = &strictError{code: sqlstate.DivisionByZero, message: "division by zero", unless: divisorIsNotZero}
	notReal        = &strictError{code: sqlstate.InvalidPowerArgument, message: "the result is not a real number"}
	noLogarithm    = &strictError{code: sqlstate.InvalidLogarithmArgument,
		message: "there is no logarithm of this number"}
	beyondOne  = &strictError{code: sqlstate.NumericValueOutOfRange, message: "the argument is not from -1 to 1"}
	noSuchDate = &strictError{code: sqlstate.DatetimeFieldOverflow, message: "there is no such date"}
	notATime   = &strictError{code: sqlstate.InvalidDatetimeFormat, message: "is not a date, time or interval"}
	notANumber = &strictError{code: sqlstate.InvalidTextRepresentation, message: "is not a number"}
	notAUUID   = &strictError{code: sqlstate.InvalidTextRepresentation, message: "is not a UUID"}
	notABlob   = &strictError{code: sqlstate.InvalidTextRepresentation,
		message: `is not a BLOB, which has ASCII and escapes such as \xFF`}
	beyondFloat32 = &strictError{code: sqlstate.NumericValueOutOfRange,
		message: "a number is too large for a FLOAT of 32 bits"}
)

// StrictFails reports whether the strict variant of f differs only by its errors.
func (f *Func) StrictFails() bool { return f.strictError != nil }

// failingVariant returns the strict variant of f, which has a strictError.
func failingVariant(f *Func) *Func {
	var os []Overload
	for _, o := range f.Overloads {
		variant := failing(o, f.strictError.code, f.strictError.message)
		if f.strictError.unless != nil && o.safety != nil {
			variant.safety = allOf(f.strictError.unless, o.safety)
		}
		os = append(os, variant)
	}
	if f.Class == ClassWide {
		return hiddenWide("STRICT "+strings.TrimPrefix(f.Name, "DECIMAL "), os...)
	}
	variant := strict(f.Name, os...)
	if f.StrictInCasts {
		variant.Lenient = f
	}
	return variant
}

// failing returns o with an error in place of each NULL that no argument has.
func failing(o Overload, code, msg string) Overload {
	return Overload{Args: o.Args, Optional: o.Optional, Result: o.Result, Prepare: func() Kernel {
		kernel := o.Kernel()
		return func(args []*vector.Vec, out *vector.Vec) error {
			err := kernel(args, out)
			for i := 0; i < len(out.Null) && err == nil && !out.Tolerant; i++ {
				switch {
				case !out.Null[i] || slices.ContainsFunc(args, func(v *vector.Vec) bool { return v.IsNull(i) }):
				case args[0].Type == column.String:
					err = sqlstate.Errorf(code, "%s %s", times.Quote(args[0].Text(i)), msg)
				default:
					err = sqlstate.Errorf(code, "%s", msg)
				}
			}
			return err
		}
	}}
}

// bestOfEachType returns the overloads of best.
func bestOfEachType(sign int) []Overload {
	return overloads(best(sign, cmp.Compare[int64]), best(sign, cmp.Compare[float64]),
		best(sign, strings.Compare), best(sign, compareBools))
}

// best returns an overload of GREATEST, or with a negative sign of LEAST, that skips NULLs.
func best[T value](sign int, compare func(a, b T) int) Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{t}, Variadic: true, Result: t, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[T](out)
		copy(r, of[T](args[0]))
		out.AddNulls(args[0].Null)
		null := out.Nulls()
		for _, a := range args[1:] {
			for i, x := range of[T](a)[:len(r)] {
				if !a.IsNull(i) && (null[i] || compare(x, r[i]) == sign) {
					r[i], null[i] = x, false
				}
			}
		}
		return nil
	}}.safe()
}

func strictTail(s string, from int64) string { return skip(s, max(from, 1)-1) }

func strictSubstring(s string, from, n int64) (string, error) {
	if n < 0 {
		return "", sqlstate.New(sqlstate.SubstringError, "the length of a substring is negative")
	}
	return take(strictTail(s, from), max(n+min(from, 1), 1)-1), nil
}

// fromEnd returns n, or if that is negative, the number of characters of s without -n of them.
func fromEnd(s string, n int64) int64 {
	if n < 0 {
		return length(s) + n
	}
	return n
}

func inRange[T int64 | float64](x, least, greatest T) (T, error) {
	if x < least || x > greatest {
		return 0, sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "%v is outside the range of its type", x)
	}
	return x, nil
}

func notABool(s string) error {
	return sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%s is not a BOOL", times.Quote(s))
}

// beginsAsNumber spares most words the errors of package strconv, which allocate.
func beginsAsNumber(s string) bool { return s != "" && s[0] <= '9' }

func readPlainInt(s string) (int64, bool) {
	s = strings.TrimSpace(s)
	if !beginsAsNumber(s) {
		return 0, false
	}
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil
}

func notAnInt(s string) error {
	if n, _ := strconv.ParseInt(strings.TrimSpace(s), 10, 64); n != 0 {
		return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "%s is outside the range of INT", times.Quote(s))
	}
	return sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%s is not an INT", times.Quote(s))
}

func notAFloat(s string) error {
	if x, _ := strconv.ParseFloat(strings.TrimSpace(s), 64); !finite(x) {
		return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "%s is outside the range of FLOAT", times.Quote(s))
	}
	return sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%s is not a number", times.Quote(s))
}

// floatToText appends the digits of a DECIMAL, or of a FLOAT if the scale is negative.
func floatToText(dst []byte, x float64, scale int64) ([]byte, error) {
	if a := math.Abs(x); scale < 0 && a != 0 && (a < 1e-4 || a >= 1e15) {
		return strconv.AppendFloat(dst, x, 'e', -1, 64), nil
	} else if scale < 0 {
		return strconv.AppendFloat(dst, x, 'f', -1, 64), nil
	}
	if y, p, ok := scaled(x, scale); ok && Round(y)/p == x { // no digit is rounded away
		return appendFloat(dst, x+0, 'f', int(scale)), nil
	}
	return append(dst, roundText(x, "", int(min(scale, 100)))...), nil
}

func withoutFinalZeros(timestamp string) string {
	if strings.Contains(timestamp, ".") {
		return strings.TrimSuffix(strings.TrimRight(timestamp, "0"), ".")
	}
	return timestamp
}
