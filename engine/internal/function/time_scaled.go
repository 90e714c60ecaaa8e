package function

import (
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// These functions work on integer timestamps. A constant argument says what the numbers mean: an
// encoded times.Scale, or the number of a column.TimeForm. The planner puts them into plans. Their
// names have a space, so that no statement can call them.
var (
	// TimeText formats a number as a string. It needs the code of a form if the scale has several.
	TimeText = &Func{Name: "TIME TEXT", Class: classDate, Usage: "TIME TEXT(n, scale[, code])", Overloads: allSafe(
		Overload{Args: twoInts, Result: column.String, Prepare: withScale(timeText)},
		Overload{Args: []column.Type{column.Int, column.String, column.Int}, Optional: 1, Result: column.String, Prepare: withScale(timeText)},
	)}
	// TimeStart returns the start of a unit, such as 'MONTH', in which a time is. The result counts
	// days, or seconds for shorter units.
	TimeStart = &Func{Name: "TIME START", Class: classDate, Usage: "TIME START(n, form, unit)", Overloads: allSafeIf(parsesAt(2, singleUnit),
		Overload{Args: []column.Type{column.Int, column.Int, column.String}, Result: column.Int, Prepare: withScale(timeStart)},
	)}
	// Rescale returns the number that a value has in another scale, rounded down. An unparsable string
	// that the other scale lacks becomes NULL. One of the two units must divide the other.
	Rescale = &Func{Name: "TIME SCALE", Class: classDate, Usage: "TIME SCALE(n, from, to)", Overloads: allSafe(
		Overload{Args: []column.Type{column.Int, column.String, column.String}, Result: column.Int, Prepare: withScale(rescale)},
	)}
)

// ScaleIn returns the scale that a constant argument stands for.
func ScaleIn(v column.Value) (*times.Scale, error) {
	if v.Type == column.String {
		return times.DecodeScale(v.Str)
	}
	if f := column.TimeForm(v.Int); v.Int == int64(f) && f.Valid() {
		return f.Scale(), nil
	}
	return nil, errors.New("unknown form of a time")
}

// withScale returns a Prepare for a function whose second argument is a scale. start makes the
// kernel when the first rows come.
func withScale(start func(s *times.Scale, args []*vector.Vec) (Kernel, error)) func() Kernel {
	return func() Kernel {
		var run Kernel
		return func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			if run == nil {
				s, err := ScaleIn(args[1].Value(0))
				if err == nil {
					run, err = start(s, args)
				}
				if err != nil {
					return err
				}
			}
			return run(args, out)
		}
	}
}

func timeText(s *times.Scale, _ []*vector.Vec) (Kernel, error) {
	var w times.Writer
	var text []byte
	var ends []int
	return func(args []*vector.Vec, out *vector.Vec) error {
		text, ends = text[:0], ends[:0]
		for i, n := range args[0].Int {
			code := 0
			if len(args) > 2 {
				code = int(args[2].Int[i])
			}
			if !out.IsNull(i) && uint(code) < uint(len(s.Forms)) {
				text = s.AppendText(text, &w, n, code)
			}
			ends = append(ends, len(text))
		}
		out.Own()
		if err := out.Take(len(text)); err != nil {
			return err
		}
		all, at := string(text), 0
		for i, end := range ends {
			out.Str[i], at = all[at:end], end
		}
		return nil
	}, nil
}

func timeStart(s *times.Scale, args []*vector.Vec) (Kernel, error) {
	u, err := singleUnit(args[2].Text(0))
	if err != nil {
		return nil, err
	}
	var known [1 << 11]struct{ day, start int32 } // indexed by the last bits of the day; day counts from 1
	return func(args []*vector.Vec, out *vector.Vec) error {
		for i, n := range args[0].Int {
			if s.Unit != times.Day || u.short() {
				m := u.start(dateTimeOf(s.Unit.Time(n)))
				out.Int[i] = int64(m.days)
				if u.short() {
					out.Int[i] = m.sinceEpoch() / second
				}
				continue
			}
			k := &known[n&int64(len(known)-1)]
			if day := int32(n - calendar.First + 1); k.day != day {
				k.day, k.start = day, int32(u.start(dateTime{days: int(n)}).days)
			}
			out.Int[i] = int64(k.start)
		}
		return nil
	}, nil
}

func rescale(from *times.Scale, args []*vector.Vec) (Kernel, error) {
	to, err := times.DecodeScale(args[2].Text(0))
	if err != nil {
		return nil, err
	}
	odd := map[int64]int64{}
	for _, texts := range [][]string{to.Below, to.Above} {
		for _, text := range texts {
			if n, ok := from.Number(text); ok {
				odd[n], _ = to.Number(text)
			}
		}
	}
	return func(args []*vector.Vec, out *vector.Vec) error {
		src := args[0].Int
		if by := int64(to.Unit / from.Unit); by > 1 {
			kernel.DivideDown(out.Int, src, from.Lo, from.Hi, by)
		} else {
			dst, factor := out.Int[:len(src)], max(1, int64(from.Unit/to.Unit))
			for i, n := range src {
				dst[i] = n * factor
			}
		}
		if !from.HasOdd() || len(src) == 0 {
			return nil
		}
		if lo, hi := kernel.MinMax(src); lo >= from.Lo && hi <= from.Hi {
			return nil
		}
		for i, n := range src {
			if n < from.Lo || n > from.Hi {
				var ok bool
				if out.Int[i], ok = odd[n]; !ok {
					out.SetNull(i)
				}
			}
		}
		return nil
	}, nil
}

// FixedUnit returns the length of a unit, such as 'HOUR', that divides every day. It returns 0 for
// other names.
func FixedUnit(name string) times.Unit {
	if u, err := singleUnit(name); err == nil && u.months == 0 && u.micros <= day {
		return times.Unit(u.micros) * times.Micro
	}
	return 0
}

// StartOf returns the start of the unit in which t is. ok is false if there is no such unit.
func StartOf(name string, t times.Time) (start times.Time, ok bool) {
	u, err := singleUnit(name)
	if err != nil {
		return t, false
	}
	return times.Micro.Time(u.start(dateTimeOf(t)).sinceEpoch()), true
}
