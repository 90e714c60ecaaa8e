package function

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// comparison is one of the six comparison operators. It has a loop for each ordered type, and the
// result for arguments that are less, equal and greater.
type comparison struct {
	ints    func(r []bool, a, b []int64)
	floats  func(r []bool, a, b []float64)
	strings func(r []bool, a, b []string)
	codes   func(r []bool, a, b []uint32)
	result  [3]bool // the results for less, equal and greater
}

func (c comparison) overloads() []Overload {
	return allSafe(
		Overload{Args: twoInts, Result: column.Bool, Eval: func(args []*vector.Vec, out *vector.Vec) error {
			c.ints(out.Bool, args[0].Int, args[1].Int)
			return nil
		}},
		Overload{Args: twoFloats, Result: column.Bool, Eval: func(args []*vector.Vec, out *vector.Vec) error {
			c.floats(out.Bool, args[0].Float, args[1].Float)
			return nil
		}},
		Overload{Args: []column.Type{column.String, column.String}, Result: column.Bool, Eval: func(args []*vector.Vec, out *vector.Vec) error {
			a, b := args[0], args[1]
			if a.Dict != nil && a.Dict == b.Dict && c.result[0] == c.result[2] { // = and <>
				c.codes(out.Bool, a.Code, b.Code)
				return nil
			}
			c.strings(out.Bool, a.Strings(), b.Strings())
			return nil
		}},
		Overload{Args: []column.Type{column.Bool, column.Bool}, Result: column.Bool, Eval: func(args []*vector.Vec, out *vector.Vec) error {
			a, b := args[0].Bool, args[1].Bool
			for i := range out.Bool {
				out.Bool[i] = c.result[1+compareBools(a[i], b[i])]
			}
			return nil
		}},
	)
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

var (
	equals    = comparison{eq[int64], eq[float64], eq[string], eq[uint32], [3]bool{false, true, false}}
	differs   = comparison{ne[int64], ne[float64], ne[string], ne[uint32], [3]bool{true, false, true}}
	less      = comparison{lt[int64], lt[float64], ltStrings, nil, [3]bool{true, false, false}}
	lessEq    = comparison{le[int64], le[float64], leStrings, nil, [3]bool{true, true, false}}
	greater   = comparison{gt[int64], gt[float64], gtStrings, nil, [3]bool{false, false, true}}
	greaterEq = comparison{ge[int64], ge[float64], geStrings, nil, [3]bool{false, true, true}}
)

var comparisons = map[string]*comparison{
	"=": &equals, "<>": &differs, "<": &less, "<=": &lessEq, ">": &greater, ">=": &greaterEq,
}

// ResultsOfComparison returns what f gives if its first argument is less than, equal to and greater
// than its second. ok is false unless f is one of the six comparison operators.
func ResultsOfComparison(f *Func) (results [3]bool, ok bool) {
	if c := comparisons[f.Name]; c != nil {
		return c.result, true
	}
	return results, false
}

func eq[T comparable](r []bool, a, b []T) {
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] == b[i]
	}
}

func ne[T cmp.Ordered](r []bool, a, b []T) {
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] != b[i]
	}
}

func lt[T cmp.Ordered](r []bool, a, b []T) {
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] < b[i]
	}
}

func le[T cmp.Ordered](r []bool, a, b []T) {
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] <= b[i]
	}
}

func gt[T cmp.Ordered](r []bool, a, b []T) { lt(r, b, a) }

func ge[T cmp.Ordered](r []bool, a, b []T) { le(r, b, a) }

func ltStrings(r []bool, a, b []string) { compareBelow(r, a, b, 0) }
func leStrings(r []bool, a, b []string) { compareBelow(r, a, b, 1) }
func gtStrings(r []bool, a, b []string) { compareBelow(r, b, a, 0) }
func geStrings(r []bool, a, b []string) { compareBelow(r, b, a, 1) }

// compareBelow sets r to whether strings.Compare is below a limit. The first bytes often decide.
func compareBelow(r []bool, a, b []string, limit int) {
	a, b = a[:len(r)], b[:len(r)]
	for i, x := range a {
		if p, q := firstBytes(x), firstBytes(b[i]); p != q {
			r[i] = p < q
		} else {
			r[i] = strings.Compare(x, b[i]) < limit
		}
	}
}

// firstBytes returns the first two bytes of s as a number. Missing ones are 0.
func firstBytes(s string) uint16 {
	switch len(s) {
	case 0:
		return 0
	case 1:
		return uint16(s[0]) << 8
	}
	return uint16(s[0])<<8 | uint16(s[1])
}

// nullEqual returns an overload of <=>, the comparison that never returns NULL.
func nullEqual[T value]() Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{t, t}, Result: column.Bool, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		a, b := of[T](args[0]), of[T](args[1])
		if args[0].Null == nil && args[1].Null == nil {
			eq(out.Bool, a, b)
			return nil
		}
		for i := range out.Bool {
			m, n := args[0].IsNull(i), args[1].IsNull(i)
			out.Bool[i] = m == n && (m || a[i] == b[i])
		}
		return nil
	}}
}
