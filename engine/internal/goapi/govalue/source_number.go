package govalue

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"reflect"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// hasDigits reports whether v is a number with more digits than its Float or Int holds.
func hasDigits(v column.Value) bool { return v.Type != column.String && v.Str != "" }

// narrow calls Narrow if v hasDigits.
func (s *Source) narrow(v column.Value) error {
	switch {
	case !hasDigits(v):
	case s.Narrow != nil:
		return s.Narrow(v.Type, v.Str)
	case v.Type == column.Int:
		return fmt.Errorf("INT overflow: %s has more than 64 bits", v.Str)
	}
	return nil
}

func misfit(v column.Value, g *goType) error {
	return fmt.Errorf("%s %s does not fit %s", v.Type, v, g)
}

// assignNumber sets d to a number, or to a string whose kind stands for one.
func (s *Source) assignNumber(g *goType, d reflect.Value, v column.Value, k sqltype.Kind) error {
	switch {
	case g.class == bigIntClass, g.class == bigRatClass:
		return assignBig(g, d, v, k)
	case d.CanInt(), d.CanUint():
		return s.assignInteger(g, d, v, k)
	case !d.CanFloat():
		return misfit(v, g)
	}
	if v.Type == column.String && (k.Of.IsNumber() || k.Of == column.Interval) {
		v = numberOf(v, k)
	}
	x := v.Float
	if v.Type != column.Float {
		x = float64(v.Int)
	}
	if v.Type == column.String || d.OverflowFloat(x) {
		return misfit(v, g)
	}
	d.SetFloat(x)
	return s.narrow(v)
}

// assignInteger takes any number that is whole, and fits.
func (s *Source) assignInteger(g *goType, d reflect.Value, v column.Value, k sqltype.Kind) error {
	if v.Type == column.String && !k.Of.IsNumber() {
		return misfit(v, g)
	}
	if k.Of == column.Amount {
		v = numberOf(v, k)
	}
	n, fits := v.Int, true
	if v.Type > column.Int || v.Str != "" {
		n, fits = wholeNumber(v)
	}
	mayBeRounded := v.Type == column.Float && k.Of != column.Decimal && math.Abs(v.Float) >= 1<<53
	switch {
	case mayBeRounded:
	case d.CanInt() && fits && !d.OverflowInt(n):
		d.SetInt(n)
		return nil
	case d.CanUint():
		u, ok := uint64(n), n >= 0
		if !fits {
			u, ok = longUint(v)
		}
		if ok && !d.OverflowUint(u) {
			d.SetUint(u)
			return nil
		}
	}
	if v.Type == column.Int {
		return cmp.Or(s.narrow(v), misfit(v, g))
	}
	if v.Type == column.String {
		v = numberOf(v, k)
	}
	return misfit(v, g)
}

// longUint is wholeNumber for a uint64.
func longUint(v column.Value) (uint64, bool) {
	n, ok := exactNumber(v)
	if !ok || n.Scale() != 0 {
		return 0, false
	}
	hi, lo, ok := n.Units(0)
	return lo, ok && hi == 0
}

// assignBig sets a big.Int or big.Rat. A FLOAT has the digits that it prints.
func assignBig(g *goType, d reflect.Value, v column.Value, k sqltype.Kind) error {
	if k.Of == column.Amount {
		v = numberOf(v, k)
	}
	text := v.String()
	_, _, ok := decimal.Parse(text) // Parse refuses exponents that would take much memory
	if !ok || v.Type == column.String && !k.Of.IsNumber() {
		return misfit(v, g)
	}
	switch x, ok := new(big.Rat).SetString(text); {
	case ok && g.class == bigRatClass:
		pointerTo[big.Rat](d).Set(x)
	case ok && x.IsInt():
		pointerTo[big.Int](d).Set(x.Num())
	default:
		return misfit(v, g)
	}
	return nil
}

// WithNumber returns v with its number in Int or Float, if it is a string of digits or an amount.
func WithNumber(v column.Value, k sqltype.Kind) column.Value {
	if k.Of.IsNumber() && v.Str != "" {
		n := numberOf(v, k)
		v.Int, v.Float = n.Int, n.Float
	}
	return v
}

// numberOf returns the number for a string of digits, or v if it is none.
func numberOf(v column.Value, k sqltype.Kind) column.Value {
	if k.Of == column.Interval {
		if iv, ok := times.ParseInterval(v.Str); ok {
			return column.FloatValue(iv.InDays())
		}
		return v
	}
	if k.Of == column.Amount {
		a, valid := sqltype.ParseAmount(v.Str, k.Point)
		if n, ok := function.ParseInt(string(a.Append(nil))); valid && ok && k.Whole && !a.HasFraction() {
			return column.IntValue(n)
		}
		if x, ok := a.Float(); valid && ok {
			return column.FloatValue(x)
		}
	}
	if n, ok := function.ParseInt(v.Str); ok && k.Of == column.Digits {
		return column.IntValue(n)
	}
	if f, ok := function.ParseFloat(v.Str); ok {
		return column.FloatValue(f)
	}
	return v
}
