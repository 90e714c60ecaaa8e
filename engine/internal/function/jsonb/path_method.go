package jsonb

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// This file has the methods and the arithmetic of paths. Numbers have 38 digits.

// withMethod returns x.name(), or nil if there is no such method.
func (x expr) withMethod(name string) expr {
	rounded := func(to decimal.Rounding) expr {
		return x.mapNumbers(sqlstate.NonNumericJSONItem, func(n decimal.Number) decimal.Number {
			n, _ = n.Round(0, to)
			return n
		})
	}
	switch name {
	case "type":
		return x.then(func(_ *query, item string) ([]string, error) { return []string{`"` + typeOf(item) + `"`}, nil })
	case "size":
		return x.then(size)
	case "double":
		return x.unwrapped().then(double)
	case "abs":
		return x.mapNumbers(sqlstate.NonNumericJSONItem, decimal.Number.Abs)
	case "floor":
		return rounded(decimal.Floor)
	case "ceiling":
		return rounded(decimal.Ceiling)
	}
	return nil
}

func typeOf(item string) string {
	switch item[0] {
	case '{':
		return "object"
	case '[':
		return "array"
	case '"':
		return "string"
	case 't', 'f':
		return "boolean"
	case 'n':
		return "null"
	}
	return "number"
}

func size(q *query, item string) ([]string, error) {
	elements, err := allElements(q, item)
	if q.strict && !isArray(item) {
		return nil, err
	}
	return []string{strconv.Itoa(len(elements))}, nil
}

func double(_ *query, item string) ([]string, error) {
	n, err := numberOf(strings.TrimSpace(jsontext.Text(item)), sqlstate.NonNumericJSONItem)
	if err != nil {
		return nil, err
	}
	return []string{n.String()}, nil
}

// maxExponent keeps the texts of numbers short, and their quotients finite.
const maxExponent = 100

func numberOf(item, code string) (decimal.Number, error) {
	n, _, ok := decimal.Parse(item)
	if !ok || !n.ExponentWithin(maxExponent) {
		return n, &mismatch{code, "a number", item}
	}
	return n, nil
}

// mapNumbers applies f to the items of x. code is the SQLSTATE for one that is no number.
func (x expr) mapNumbers(code string, f func(decimal.Number) decimal.Number) expr {
	return x.unwrapped().then(func(_ *query, item string) ([]string, error) {
		n, err := numberOf(item, code)
		if err != nil {
			return nil, err
		}
		return []string{f(n).String()}, nil
	})
}

func arithmetic(operator string, left, right expr) expr {
	left, right = left.unwrapped(), right.unwrapped()
	return func(q *query, current string) ([]string, error) {
		a, err := left.number(q, current, sqlstate.SingletonJSONItemRequired)
		if err != nil {
			return nil, err
		}
		b, err := right.number(q, current, sqlstate.SingletonJSONItemRequired)
		switch {
		case err != nil:
			return nil, err
		case operator == "+":
			a, _ = a.Add(b)
		case operator == "-":
			a, _ = a.Sub(b)
		case operator == "*":
			a, _ = a.Mul(b)
		case b.Sign() == 0:
			return nil, &mismatch{sqlstate.DivisionByZero, "a divisor", "0"}
		case operator == "%":
			_, a = a.QuoRem(b)
		default:
			const digits = 16 // the digits after the point
			a, _ = a.Shift(digits + 1).QuoRem(b)
			a, _ = a.Shift(-digits-1).Round(digits, decimal.HalfAway)
		}
		return []string{a.String()}, nil
	}
}
