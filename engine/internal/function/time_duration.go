package function

import (
	"fmt"
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

const classInterval = "interval"

// The binder makes calculations with intervals and times of day of these functions: see
// plan/type_intervals.go.
var (
	// LengthText is TimeText for the scale of times.LengthScale.
	LengthText = &Func{Name: "LENGTH TEXT", Class: classDate, Usage: "LENGTH TEXT(n, form)", Overloads: overloads(
		Overload{Args: twoInts, Result: column.String, Eval: lengthText})}
	// ToInterval returns an interval in its usual text: of a text, of a text in a composite unit,
	// or of months, days and microseconds, which may have fractions.
	ToInterval = &Func{Name: "CAST AS INTERVAL", Class: classInterval, Usage: intervalUsage,
		Returns: column.Interval, strictError: notATime, Overloads: overloads(
			text1(func(dst []byte, s string) ([]byte, error) {
				iv, ok := times.ParseInterval(s)
				return intervalText(dst, iv, ok)
			}),
			text2(func(dst []byte, s, name string) ([]byte, error) {
				u, _ := findUnit(name)
				iv, ok := u.parse(s)
				sum := times.Duration(iv.micros)
				sum.Months = int32(iv.months)
				return intervalText(dst, sum, ok)
			}),
			text3(intervalOfParts))}
	// AddIntervals returns the sum of two intervals.
	AddIntervals = ofIntervals("SUM OF INTERVALS", text2(func(dst []byte, a, b string) ([]byte, error) {
		x, ok := times.ParseInterval(a)
		y, ok2 := times.ParseInterval(b)
		sum, fits := x.Plus(y)
		return intervalText(dst, sum, ok && ok2 && fits)
	}))
	// ScaleInterval multiplies an interval by a number.
	ScaleInterval = ofIntervals("MULTIPLE OF INTERVAL", text2(func(dst []byte, s string, x float64) ([]byte, error) {
		iv, ok := times.ParseInterval(s)
		iv, fits := iv.Times(x)
		return intervalText(dst, iv, ok && fits)
	}))
	// TruncateInterval is DATE_TRUNC for an interval.
	TruncateInterval = ofIntervals("DATE_TRUNC OF INTERVAL", text2(truncateInterval))
	// IntervalPart returns one of intervalParts: of a text, or of a number of times.Durations.
	IntervalPart = ofIntervals("PART OF INTERVAL",
		Overload{Args: []column.Type{column.String, column.String}, Result: column.Int, Eval: intervalPart},
		Overload{Args: []column.Type{column.Int, column.String}, Result: column.Int, Eval: intervalPart}.safeIf(constantAt(1, isIntervalPart)))

	// PartOfLeaves is IntervalPart for an interval that is given as its months, days and microseconds.
	PartOfLeaves = ofIntervals("PART OF INTERVAL LEAVES",
		withConstants(column.Int, []column.Type{column.Int, column.Int, column.Int, column.String}, partOfLeaves))
)

const intervalUsage = "a string such as '90 minutes'; INTERVAL (n) MINUTE makes an interval of a number"

func isIntervalPart(k Known) bool { return intervalParts[k.Text] != nil }

func ofIntervals(name string, os ...Overload) *Func {
	return &Func{Name: name, Class: classInterval, Usage: intervalUsage, Overloads: os}
}

func intervalText(dst []byte, iv times.Interval, ok bool) ([]byte, error) {
	if !ok {
		return nil, errNull
	}
	return iv.Append(dst), nil
}

func lengthText(args []*vector.Vec, out *vector.Vec) error {
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		if s := times.LengthScale(args[1].Int[i]); s != nil {
			return s.AppendText(dst, nil, args[0].Int[i], 0), nil
		}
		return nil, errNull
	})
}

// intervalOfParts carries fractions down, and drops that of a microsecond.
func intervalOfParts(dst []byte, months, days, micros float64) ([]byte, error) {
	months, fraction := math.Modf(months)
	iv, ok := times.Interval{Days: 1}.Times(days + float64(fraction*30))
	micros += float64(iv.Micros)
	iv.Months, iv.Micros = int32(months), int64(micros)
	return intervalText(dst, iv, ok && math.Abs(months) <= math.MaxInt32 && math.Abs(micros) < math.MaxInt64)
}

func truncateInterval(dst []byte, name, s string) ([]byte, error) {
	iv, ok := times.ParseInterval(s)
	switch u, err := singleUnit(name); {
	case err != nil:
		return nil, err
	case u.months > 0:
		iv = times.Interval{Months: iv.Months - iv.Months%int32(u.months)}
	case u.short():
		iv.Micros -= iv.Micros % u.micros
	default:
		iv.Days, iv.Micros = iv.Days-iv.Days%int32(u.micros/day), 0
	}
	return intervalText(dst, iv, ok)
}

// The parts of an interval that no function returns. All but two count microseconds.
const (
	MonthsPart = "months"
	DaysPart   = "DAY"
	MicrosPart = "micros"
	FixedPart  = "days and micros"
	ClockPart  = "time of day" // the microseconds as a time from 00:00 on
	LengthPart = "length"      // a month counts as 30 days
	EpochPart  = "epoch"       // the same, with 365.25 days to a year
)

// intervalParts has those parts, and the ones that have the names of their functions.
var intervalParts = map[string]func(iv times.Interval) int64{
	MonthsPart:    func(iv times.Interval) int64 { return int64(iv.Months) },
	DaysPart:      func(iv times.Interval) int64 { return int64(iv.Days) },
	MicrosPart:    func(iv times.Interval) int64 { return iv.Micros },
	FixedPart:     func(iv times.Interval) int64 { return int64(iv.Days)*day + iv.Micros },
	ClockPart:     func(iv times.Interval) int64 { _, clock := calendar.Divide(iv.Micros, day); return clock },
	LengthPart:    lengthOf,
	EpochPart:     func(iv times.Interval) int64 { return lengthOf(iv) + int64(iv.Months/12)*(5*day+6*hour) },
	"YEAR":        func(iv times.Interval) int64 { return int64(iv.Months / 12) },
	"DECADE":      func(iv times.Interval) int64 { return int64(iv.Months / 120) },
	"CENTURY":     func(iv times.Interval) int64 { return int64(iv.Months / 1200) },
	"MILLENNIUM":  func(iv times.Interval) int64 { return int64(iv.Months / 12000) },
	"QUARTER":     func(iv times.Interval) int64 { return int64(iv.Months%12/3 + 1) },
	"MONTH":       func(iv times.Interval) int64 { return int64(iv.Months % 12) },
	"HOUR":        func(iv times.Interval) int64 { return iv.Micros / hour },
	"MINUTE":      func(iv times.Interval) int64 { return iv.Micros / minute % 60 },
	"SECOND":      func(iv times.Interval) int64 { return iv.Micros / second % 60 },
	"MILLISECOND": func(iv times.Interval) int64 { return iv.Micros % minute / 1000 },
	"MICROSECOND": func(iv times.Interval) int64 { return iv.Micros % second },
}

func lengthOf(iv times.Interval) int64 { return (int64(iv.Months)*30+int64(iv.Days))*day + iv.Micros }

// IsIntervalPart reports whether the function with a name returns a part of an interval.
func IsIntervalPart(name string) bool { return intervalParts[name] != nil }

func intervalPart(args []*vector.Vec, out *vector.Vec) error {
	if out.Len() == 0 {
		return nil
	}
	part := intervalParts[args[1].Text(0)]
	if part == nil {
		return fmt.Errorf("an interval has no %s", args[1].Text(0))
	}
	if args[0].Type == column.Int {
		partOfDurations(out.Int, args[0].Int[:len(out.Int)], args[1].Text(0))
		return nil
	}
	texts := args[0].Strings()
	return eachRow(out, func(i int) error {
		iv, ok := times.ParseInterval(texts[i])
		out.Int[i] = part(iv)
		if !ok || !partsFit(iv) {
			return errNull
		}
		return nil
	})
}

func partOfLeaves(texts []string) (Kernel, error) {
	part := intervalParts[texts[3]]
	if part == nil {
		return nil, fmt.Errorf("an interval has no %s", texts[3])
	}
	return func(args []*vector.Vec, out *vector.Vec) error {
		months, days, micros := args[0].Int, args[1].Int, args[2].Int
		if areSmall(months, 16) && areSmall(days, 16) && areSmall(micros, 56) {
			switch texts[3] {
			case MonthsPart:
				copy(out.Int, months)
				return nil
			case FixedPart:
				for i := range out.Int {
					out.Int[i] = days[i]*day + micros[i]
				}
				return nil
			}
		}
		for i := range out.Int {
			iv := times.Interval{Months: int32(months[i]), Days: int32(days[i]), Micros: micros[i]}
			out.Int[i] = part(iv)
			if uint64(months[i]|days[i]|micros[i]>>40) < 1<<16 || out.IsNull(i) {
				continue
			}
			if max(months[i], days[i]) > math.MaxInt32 || !partsFit(iv) {
				out.Lose(i)
			}
		}
		return nil
	}, nil
}

// areSmall reports whether all numbers, at least one, have at most some bits beside their sign.
func areSmall(numbers []int64, bits int) bool {
	lo, hi := kernel.MinMax(numbers)
	return max(^lo, hi)>>bits == 0
}

// partsFit reports whether all intervalParts of iv fit an INT.
func partsFit(iv times.Interval) bool {
	const most = 1 << 61 / day
	return math.Abs(float64(iv.Months)*31)+math.Abs(float64(iv.Days)) <= most && iv.Micros/3/day <= most && iv.Micros/3/day >= -most
}

// PartOfMultiples sets dst to the IntervalPart with a name of some multiples of an interval. It
// returns false if one of them has none.
func PartOfMultiples(dst []int64, unit times.Interval, factors []float64, name string) bool {
	part := intervalParts[name]
	if part == nil || len(factors) == 0 {
		return false
	}
	lo, hi := kernel.MinMax(factors)
	largest, ok := unit.Times(2 * math.Ceil(max(-lo, hi)))
	if !ok || !partsFit(largest) {
		return false
	}
	for i, x := range factors {
		n := int64(x)
		iv := times.Interval{Months: unit.Months * int32(n), Days: unit.Days * int32(n), Micros: unit.Micros * n}
		if float64(n) != x {
			iv, _ = unit.Times(x)
		}
		dst[i] = part(iv)
	}
	return true
}

// partOfDurations is intervalPart for the numbers of times.Durations. The parts that the binder
// adds have loops of their own.
func partOfDurations(dst, micros []int64, name string) {
	switch part := intervalParts[name]; name {
	case MonthsPart:
		clear(dst)
	case DaysPart:
		for i, n := range micros {
			dst[i] = n / day
		}
	case MicrosPart:
		for i, n := range micros {
			dst[i] = n % day
		}
	case ClockPart:
		for i, n := range micros {
			_, dst[i] = calendar.Divide(n, day)
		}
	default:
		for i, n := range micros {
			dst[i] = part(times.Duration(n))
		}
	}
}

// timeFunctions has the functions that make intervals and times of their parts, and that return the
// smallest parts.
func timeFunctions() []*Func {
	all := []*Func{
		{Name: "ISOYEAR", Usage: "ISOYEAR(date)", Doc: "the year to which the ISO week belongs",
			Overloads: ofDate(func(m dateTime) int64 { _, y := weekOf(m.days, weekMode(3)); return int64(y) })},
		{Name: "MILLISECOND", Usage: "MILLISECOND(time)", Doc: "the milliseconds since the start of the minute",
			Overloads: partOfClock(func(t int64) int64 { return t % minute / 1000 })},
		{Name: "EPOCH_US", Time: TimeTraits{LengthUnit: 1, Zone: OfInstant}, Usage: "EPOCH_US(date)",
			Doc: "the microseconds since 1970-01-01, of a date in UTC", Overloads: ofInstant(dateTime.sinceEpoch)},
		{Name: "EPOCH_NS", Time: TimeTraits{Zone: OfInstant}, Usage: "EPOCH_NS(date)",
			Doc: "the nanoseconds since 1970-01-01, of a date in UTC", Overloads: allSafe(try1(func(s string) (int64, error) {
				if t, ok := times.Parse(s, 0); ok && max(t.Sec, -t.Sec) < math.MaxInt64/int64(times.Second) {
					return t.UTC().UnixNano(), nil
				}
				return 0, errNull
			}))},
		{Name: "MAKE_TIME", Returns: column.Time, Usage: "MAKE_TIME(hour, minute, second)",
			Doc: "the time of day of these parts; NULL if there is none", Overloads: allSafe(text3(timeFromParts))},
		{Name: "MAKE_TIMESTAMP", Returns: column.Timestamp,
			Usage: "MAKE_TIMESTAMP(year, month, day, hour, minute, second) or MAKE_TIMESTAMP(n)",
			Doc:   "the timestamp of these parts, or n microseconds after 1970-01-01",
			Overloads: overloads(dateOfNumbers([]column.Type{column.Int, column.Int, column.Int,
				column.Int, column.Int, column.Float}, timestampFromParts), fromUnits(1))},
	}
	for _, units := range strings.Fields("years months weeks hours minutes seconds milliseconds microseconds") {
		name := "TO_" + strings.ToUpper(units)
		u, _ := times.IntervalUnit(units)
		all = append(all, &Func{Name: name, Returns: column.Interval, Time: TimeTraits{Counts: u}, Usage: name + "(n)",
			Doc: "the interval of n " + units, Overloads: allSafe(text1(func(dst []byte, n float64) ([]byte, error) {
				iv, ok := u.Times(n)
				return intervalText(dst, iv, ok)
			}))})
	}
	return inClass(classDate, all)
}

// isTimeOfDay reports whether hours, minutes and seconds are from 00:00 to 24:00.
func isTimeOfDay(h, m int64, s float64) bool {
	return h >= 0 && h < 24 && m >= 0 && m < 60 && s >= 0 && s < 60 || h == 24 && m == 0 && s == 0
}

func timeFromParts(dst []byte, h, m int64, s float64) ([]byte, error) {
	if !isTimeOfDay(h, m, s) {
		return nil, errNull
	}
	return makeTime(dst, h, m, s)
}

func timestampFromParts(args []*vector.Vec, i int) (_ dateTime, ok bool) {
	date, ok := dateFromParts(args, i)
	h, m, s := args[3].Int[i], args[4].Int[i], args[5].Float[i]
	return ofEpoch(date.sinceEpoch() + h*hour + m*minute + int64(math.Round(s*second))), ok && isTimeOfDay(h, m, s)
}

func isInterval(s string) bool {
	_, ok := times.ParseInterval(s)
	return ok
}
