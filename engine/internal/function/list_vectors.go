package function

import (
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// numberLists is an argument of a function of two lists of numbers.
type numberLists struct {
	nested.Lists
	loaded vector.Vec // the elements, unless their array has them as they are
	floats []float64
	null   []bool
}

func (l *numberLists) open(v, out *vector.Vec) error {
	if err := l.Open(v, out); err != nil {
		return err
	}
	l.LoseWrong(out)
	if a := l.Elements; a.Layout == column.Float64 && a.Valid == nil {
		l.floats, l.null = a.F64, nil
		return nil
	}
	if err := l.Compact(out); err != nil {
		return err
	}
	nested.Load(&l.loaded, l.Elements, 0, l.Elements.N, nil, &sqltype.Type{Storage: column.Float})
	l.floats, l.null = l.loaded.Float, l.loaded.Null
	return nil
}

// numbers returns those of a row. ok is false if an element is no number.
func (l *numberLists) numbers(row int) (_ []float64, ok bool) {
	lo, hi := l.Start[row], l.End[row]
	if lo == hi {
		return nil, true
	}
	return l.floats[lo:hi], l.null == nil || !slices.Contains(l.null[lo:hi], true)
}

// ofVectors returns an overload for two lists of numbers.
func ofVectors(f func(s kernel.Products) float64) []Overload {
	return overloads(Overload{Args: []column.Type{column.String, column.String}, Result: column.Float, Nested: true, Prepare: func() Kernel {
		var as, bs numberLists
		return func(args []*vector.Vec, out *vector.Vec) error {
			if err := as.open(args[0], out); err != nil {
				return err
			}
			if err := bs.open(args[1], out); err != nil {
				return err
			}
			return eachRow(out, func(row int) error {
				a, okA := as.numbers(row)
				b, okB := bs.numbers(row)
				if !okA || !okB {
					return errNull
				}
				if len(a) != len(b) {
					return fmt.Errorf("the lists must have the same length, not %d and %d", len(a), len(b))
				}
				sums := kernel.SumProducts(a, b)
				x := f(sums)
				if math.IsNaN(x) && sums.AA*sums.BB == 0 {
					return errAbsent // a division by zero is NULL, too
				}
				return aggregate.SetFinite(out, row, x)
			})
		}
	}})
}

func cosine(s kernel.Products) float64 { return max(-1, min(1, s.AB/math.Sqrt(s.AA*s.BB))) }
