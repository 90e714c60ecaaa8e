package function

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// Skip is a function that returns its argument, a time, or NULL for some strings that are none.
type Skip struct {
	*Func
	Check Check // reports them
	Drops func(s string) bool
}

var (
	// SkipUnplaced is for comparisons, MIN and MAX: n/a is before and after no time.
	SkipUnplaced = newSkip("PLACED TIME", CheckPlaced, func(s string) bool { return !times.HasPlace(s) })
	// SkipMissing is for COUNT.
	SkipMissing = newSkip("PRESENT TIME", CheckPresent, func(s string) bool { return times.IsMissing(s) || IsBlank(s) })
)

func newSkip(name string, check Check, drops func(string) bool) *Skip {
	return &Skip{withKind(name, try1(func(s string) (string, error) {
		if drops(s) {
			return "", errNull
		}
		return s, nil
	}).safe()), check, drops}
}

// SkipOf returns the Skip that f is, or nil.
func SkipOf(f *Func) *Skip {
	for _, s := range [...]*Skip{SkipUnplaced, SkipMissing} {
		if s.Func == f {
			return s
		}
	}
	return nil
}

// keepInfinity makes f, which has no result for an infinite time, return that.
func keepInfinity(f *Func) {
	for i, o := range f.Overloads {
		if o.Result != column.String {
			continue
		}
		f.Overloads[i].Eval, f.Overloads[i].Prepare = nil, func() Kernel {
			kernel := o.Kernel()
			return func(args []*vector.Vec, out *vector.Vec) error {
				err := kernel(args, out)
				out.Lost = slices.DeleteFunc(out.Lost, func(row int32) bool {
					for _, a := range args {
						if name := times.Infinity(a.Value(int(row)).Str); name != "" {
							out.Str[row], out.Null[row] = name, false
							return true
						}
					}
					return false
				})
				return err
			}
		}
	}
}

// isInfinite returns the overloads of ISINF, or of ISFINITE if want is false. No FLOAT is infinite:
// the greatest stands for that.
func isInfinite(want bool) []Overload {
	return allSafe(
		fn1(func(x float64) bool { return (math.Abs(x) == math.MaxFloat64) == want }),
		try1(func(s string) (bool, error) {
			infinite := times.Infinity(s) != ""
			if !infinite && !IsTime(s) {
				return false, errNull
			}
			return infinite == want, nil
		}))
}
