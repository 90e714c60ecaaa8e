package jsonb

import (
	"strings"

	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// truth is the value of a predicate. && is the least of two, and || the greatest.
type truth int8

const (
	no truth = iota - 1
	unknown
	yes
)

func truthOf(b bool) truth {
	if b {
		return yes
	}
	return no
}

// predicate is a condition of a path. A mismatch makes it unknown.
type predicate func(q *query, current string) (truth, error)

func unlessMismatch(err error) (truth, error) {
	if IsMismatch(err) {
		return unknown, nil
	}
	return unknown, err
}

// item is p as an expr.
func (p predicate) item(q *query, current string) ([]string, error) {
	t, err := p(q, current)
	return []string{[...]string{"false", "null", "true"}[t-no]}, err
}

// filter is the accessor ? (p).
func (p predicate) filter(q *query, item string) ([]string, error) {
	if t, err := p(q, item); t != yes || err != nil {
		return nil, err
	}
	return []string{item}, nil
}

func (p predicate) not(q *query, current string) (truth, error) {
	t, err := p(q, current)
	return -t, err
}

func (p predicate) isUnknown(q *query, current string) (truth, error) {
	t, err := p(q, current)
	return truthOf(t == unknown), err
}

// joined is left || right if decisive is yes, and else left && right.
func joined(decisive truth, left, right predicate) predicate {
	return func(q *query, current string) (truth, error) {
		a, err := left(q, current)
		if a == decisive || err != nil {
			return a, err
		}
		b, err := right(q, current)
		if decisive == yes {
			return max(a, b), err
		}
		return min(a, b), err
	}
}

func (x expr) exists(q *query, current string) (truth, error) {
	items, err := x(q, current)
	if err != nil {
		return unlessMismatch(err)
	}
	return truthOf(len(items) > 0), nil
}

// anyPair is true if test is for some items of both sides. In a strict path, it must be known for
// all.
func anyPair(left, right expr, test func(a, b string) truth) predicate {
	left, right = left.unwrapped(), right.unwrapped()
	return func(q *query, current string) (truth, error) {
		as, err := left(q, current)
		if err != nil {
			return unlessMismatch(err)
		}
		bs, err := right(q, current)
		if err != nil {
			return unlessMismatch(err)
		}
		result := no
		for i := 0; i < len(as) && err == nil; i++ {
			for _, b := range bs {
				t := test(as[i], b)
				if t == unknown && q.strict {
					return unknown, nil
				}
				result = max(result, t)
			}
			err = q.count(0)
		}
		return result, err
	}
}

// comparisons has the results of each operator for less, equal and greater.
var comparisons = map[string][3]truth{
	"==": {no, yes, no}, "!=": {yes, no, yes}, "<>": {yes, no, yes},
	"<": {yes, no, no}, "<=": {yes, yes, no}, ">": {no, no, yes}, ">=": {no, yes, yes},
}

func comparing(results [3]truth) func(a, b string) truth {
	return func(a, b string) truth {
		switch {
		case (a == "null") != (b == "null"): // the values differ, but have no order
			return min(results[0], results[2])
		case typeOf(a) != typeOf(b) || !isScalar(a):
			return unknown
		case !isNumber(a):
			return results[1+strings.Compare(jsontext.Text(a), jsontext.Text(b))]
		}
		x, _, okX := decimal.Parse(a)
		y, _, okY := decimal.Parse(b)
		if !okX || !okY {
			return unknown
		}
		return results[1+x.Cmp(y)]
	}
}

// ofStrings returns a test that is unknown for other items than strings.
func ofStrings(test func(a, b string) bool) func(a, b string) truth {
	return func(a, b string) truth {
		if a[0] != '"' || b[0] != '"' {
			return unknown
		}
		return truthOf(test(jsontext.Text(a), jsontext.Text(b)))
	}
}
