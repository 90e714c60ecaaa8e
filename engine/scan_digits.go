package engine

import (
	stdsql "database/sql"
	"fmt"
	"math/big"
	"reflect"
	"strconv"

	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
)

// hasDigits reports whether v is a number with more digits than its Float or Int holds.
func (v Value) hasDigits() bool { return v.Type != String && v.Str != "" }

// narrow reports that the program takes a value of column i as a float64 or an int64, which does
// not hold its digits. That is a warning for a FLOAT, and an error for an INT.
func (r *Rows) narrow(i int, digits string) error {
	if r.narrower == nil {
		r.narrower = new(r.inside().Converter(format.Untyped))
	}
	c := r.Columns()[i]
	return r.narrower.Narrow(c.Name, c.Type, digits)
}

// scanDigits copies v, the value of column i, into dest, if that takes all its digits. If not, it
// calls narrow, and returns false.
func (r *Rows) scanDigits(i int, dest any, v Value) (done bool, _ error) {
	switch d := dest.(type) {
	case *Value:
		return true, assign(dest, v, collate.Kind{})
	case *stdsql.NullFloat64, *stdsql.Null[float64], *stdsql.Null[float32]:
	case stdsql.Scanner:
		if !reflect.ValueOf(d).IsZero() && d.Scan(v.Str) == nil {
			return true, nil
		}
	default:
		if takesDigits(reflect.TypeOf(dest), v) {
			return true, assign(dest, StringValue(v.Str), collate.Kind{Of: LongDigits})
		}
	}
	return false, r.narrow(i, v.Str)
}

// takesDigits reports whether a value of type t, or the one that it points to, can have all digits
// of v.
func takesDigits(t reflect.Type, v Value) bool {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && t.Kind() == reflect.Uint64 && v.Type == Int {
		_, err := strconv.ParseUint(v.Str, 10, 64)
		return err == nil
	}
	return t != nil && (t.Kind() == reflect.String || isBig(t))
}

func isBig(t reflect.Type) bool {
	return t == reflect.TypeFor[big.Int]() || t == reflect.TypeFor[big.Rat]()
}

// assignBig sets dest, a *big.Int or *big.Rat, to a number or a string of digits. A FLOAT has the
// digits that it prints.
func assignBig(dest any, v Value, k collate.Kind) error {
	if k.Of == Amount {
		v = numberOf(v, k)
	}
	text, x := v.String(), new(big.Rat)
	_, _, ok := decimal.Parse(text) // it refuses exponents that would take much memory
	if ok && (v.Type != String || k.Of.IsNumber()) {
		x, ok = x.SetString(text)
		if d, isRat := dest.(*big.Rat); ok && isRat {
			d.Set(x)
			return nil
		}
		if ok && x.IsInt() {
			dest.(*big.Int).Set(x.Num())
			return nil
		}
	}
	return fmt.Errorf("%s %s does not fit %s", v.Type, v, reflect.TypeOf(dest).Elem())
}
