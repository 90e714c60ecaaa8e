package function

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/times"
)

// CanFail reports whether a call of o may return an error for some row. args has an element for
// each argument. That is so unless the overload declares otherwise, with safe or safeIf.
//
// These errors do not count: those of a lambda's body, a cancellation, and the limits of memory and
// of a string's length, unless a number among the arguments decides the size of the result. A call
// that cannot fail may still lose values: see MayLose.
func (o *Overload) CanFail(args []Known) bool { return o.safety == nil || !o.safety(args) }

// safety reports whether a call returns no error, whatever the values of its columns are.
type safety func(args []Known) bool

// safeIf returns o with the declaration that some calls never fail. A test tries awkward values. A
// native form has the declaration of its overload, unless it has its own.
func (o Overload) safeIf(s safety) Overload {
	o.safety = s
	return o
}

// safe returns o with the declaration that no call fails.
func (o Overload) safe() Overload { return o.safeIf(anyArguments) }

// allSafeIf is overloads, with safeIf for each.
func allSafeIf(s safety, os ...Overload) []Overload {
	declared := make([]Overload, len(os))
	for i, o := range os {
		declared[i] = o.safeIf(s)
	}
	return declared
}

// allSafe is overloads, with safe for each.
func allSafe(os ...Overload) []Overload { return allSafeIf(anyArguments, os...) }

func anyArguments([]Known) bool { return true }

// allOf returns the safety of the calls that have all of some safeties.
func allOf(all ...safety) safety {
	return func(args []Known) bool {
		return !slices.ContainsFunc(all, func(s safety) bool { return !s(args) })
	}
}

// constantAt holds if an argument is left out, or is a constant that is valid.
func constantAt(at int, valid func(k Known) bool) safety {
	return func(args []Known) bool { return at >= len(args) || args[at].IsConst && valid(args[at]) }
}

// parsesAt is constantAt for a string that parse accepts.
func parsesAt[T any](at int, parse func(string) (T, error)) safety {
	return constantAt(at, func(k Known) bool {
		_, err := parse(k.Text)
		return err == nil
	})
}

func zoneAt(at int) safety {
	return constantAt(at, func(k Known) bool { return new(times.Zone).Choose(k.Text) == nil })
}

func pathAt(at int) safety { return parsesAt(at, jsontext.ParsePath) }

func isNotZero(k Known) bool     { return k.Number != 0 }
func isNotNegative(k Known) bool { return k.Number >= 0 }

// smallCountAt is for a number that decides the size of a string.
func smallCountAt(at int) safety {
	const most = 1 << 10
	return constantAt(at, func(k Known) bool { return k.Number <= most })
}

var (
	// validEscape is for LIKE, of which every pattern is valid.
	validEscape = constantAt(2, func(k Known) bool { return new(match.Pattern).Set("", k.Text) == nil })
	// Rounding to tens or more may leave the range of a type.
	noNegativeDigits = constantAt(1, isNotNegative)
	divisorIsNotZero = constantAt(1, isNotZero)
	// The smallest INT has no opposite.
	divisorIsNotMinusOne = constantAt(1, func(k Known) bool { return k.Number != -1 })
)

// validRegexp is for the arguments (s, pattern, ...). flags is the index of the flags, or -1.
func validRegexp(flags int) safety {
	return func(args []Known) bool {
		letters := Known{IsConst: true}
		if flags >= 0 && flags < len(args) {
			letters = args[flags]
		}
		if !args[1].IsConst || !letters.IsConst {
			return false
		}
		_, err := regexpCache{}.compile(args[1].Text, letters.Text, true)
		return err == nil
	}
}

// validGroup is validRegexp for (s, pattern[, group[, flags]]).
func validGroup(args []Known) bool {
	if !validRegexp(3)(args) {
		return false
	}
	return constantAt(2, func(group Known) bool {
		e, err := regexpCache{}.compile(args[1].Text, "", true)
		return err == nil && group.Number >= 0 && group.Number <= float64(e.Groups())
	})(args)
}

// Arithmetic on FLOATs fails if its result is infinite. Their arguments never are.

func finiteSum(args []Known) bool      { return finite(args[0].greatest() + args[1].greatest()) }
func finiteProduct(args []Known) bool  { return finite(args[0].greatest() * args[1].greatest()) }
func finiteQuotient(args []Known) bool { return finite(args[0].greatest() / args[1].leastDivisor()) }

// greatest returns a bound of the absolute values of a FLOAT.
func (k Known) greatest() float64 {
	switch {
	case k.IsConst:
		return math.Abs(k.Number)
	case k.IsFromInt:
		return 1 << 63
	}
	return math.MaxFloat64
}

// leastDivisor returns a lower bound of the absolute values of a FLOAT, other than 0.
func (k Known) leastDivisor() float64 {
	switch {
	case k.IsConst:
		return math.Abs(k.Number)
	case k.IsFromInt:
		return 1
	}
	return math.SmallestNonzeroFloat64
}
