package function

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

var postgresIntervals = []*Func{
	postgresFunc("MAKE_INTERVAL", Overload{Result: column.String, Eval: makeInterval,
		Args: append(slices.Repeat(oneInt, len(wholeUnits)), column.Float)}),
	postgresFunc("JUSTIFY_HOURS", justifying(func(months, days, micros int64) (_, _, _ int64) {
		days, micros = carry(days, micros, day)
		return months, days, micros
	})),
	postgresFunc("JUSTIFY_DAYS", justifying(func(months, days, micros int64) (_, _, _ int64) {
		months, days = carry(months, days, 30)
		return months, days, micros
	})),
	postgresFunc("JUSTIFY_INTERVAL", justifying(func(months, days, micros int64) (_, _, _ int64) {
		days, micros = carry(30*months+days, micros, day)
		return days / 30, days % 30, micros
	})),
}

var errLongInterval = sqlstate.New(sqlstate.DatetimeFieldOverflow, "the interval is too long")

// wholeUnits has the units of the arguments of MAKE_INTERVAL before the seconds.
var wholeUnits = [...]times.Interval{{Months: 12}, {Months: 1}, {Days: 7}, {Days: 1}, {Micros: hour}, {Micros: minute}}

func makeInterval(args []*vector.Vec, out *vector.Vec) error {
	return eachString(out, func(dst []byte, row int) ([]byte, error) {
		sum, ok := times.Interval{Micros: second}.Times(args[len(wholeUnits)].Float[row])
		for i, unit := range wholeUnits {
			if n := args[i].Int[row]; n != 0 && ok {
				part, fits := unit.Times(float64(n))
				sum, ok = sum.Plus(part)
				ok = ok && fits
			}
		}
		if !ok {
			return nil, errLongInterval
		}
		return sum.Append(dst), nil
	})
}

func justifying(f func(months, days, micros int64) (_, _, _ int64)) Overload {
	return text1(func(dst []byte, s string) ([]byte, error) {
		iv, ok := times.ParseInterval(s)
		months, days, micros := f(int64(iv.Months), int64(iv.Days), iv.Micros)
		if max(months, -months, days, -days) > math.MaxInt32 {
			return nil, errLongInterval
		}
		return intervalText(dst, times.Interval{Months: int32(months), Days: int32(days), Micros: micros}, ok)
	})
}

// carry moves whole units from small to large, and gives both the same sign.
func carry(large, small, unit int64) (_, _ int64) {
	large, small = large+small/unit, small%unit
	switch {
	case large > 0 && small < 0:
		return large - 1, small + unit
	case large < 0 && small > 0:
		return large + 1, small - unit
	}
	return large, small
}
