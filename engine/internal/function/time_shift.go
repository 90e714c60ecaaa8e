package function

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// shifts returns the overloads of DATE_ADD (sign is 1) or DATE_SUB (sign is -1).
func shifts(sign int64) []Overload {
	byInt := text3(func(dst []byte, s string, n int64, unit string) ([]byte, error) {
		if s != "" && s[0] > '9' {
			if _, err := findUnit(s); err == nil { // DATE_ADD('day', n, date), as in Trino
				s, unit = unit, s
			}
		}
		return shiftInt(dst, s, n, unit, sign)
	})
	byFloat := text3(func(dst []byte, s string, x float64, name string) ([]byte, error) {
		return shift(dst, s, name, sign, func(u unit) (interval, bool) { return u.timesFloat(x) })
	})
	byText := text3(func(dst []byte, s, n, name string) ([]byte, error) {
		return shift(dst, s, name, sign, func(u unit) (interval, bool) { return u.parse(n) })
	})
	byDays := text2(func(dst []byte, s string, n int64) ([]byte, error) { return shiftInt(dst, s, n, "DAY", sign) })
	native := func(amount column.Type) Overload {
		return withConstants(column.Int, []column.Type{column.Int, amount, column.String}, func(texts []string) (Kernel, error) {
			u, err := findUnit(texts[2])
			return shiftKernel(0, 1, u, sign), err
		})
	}
	return allSafeIf(parsesAt(2, findUnit),
		withNative(byInt, native(column.Int)), withNative(byFloat, native(column.Float)),
		withNative(byText, native(column.String)), withNative(byDays, shiftByDays(0, 1, sign)))
}

// timestampAdd is the overload of TIMESTAMPADD.
var timestampAdd = withNative(
	text3(func(dst []byte, u string, n int64, s string) ([]byte, error) { return shiftInt(dst, s, n, u, 1) }),
	withConstants(column.Int, []column.Type{column.String, column.Int, column.Int}, func(texts []string) (Kernel, error) {
		u, err := findUnit(texts[0])
		return shiftKernel(2, 1, u, 1), err
	}))

// The overloads of + and - that move a date by days.
var (
	datePlusDays  = withNative(text2(datePlus), shiftByDays(0, 1, 1))
	daysPlusDate  = withNative(text2(func(dst []byte, n int64, s string) ([]byte, error) { return datePlus(dst, s, n) }), shiftByDays(1, 0, 1))
	dateMinusDays = withNative(text2(func(dst []byte, s string, n int64) ([]byte, error) { return datePlus(dst, s, -n) }), shiftByDays(0, 1, -1))
)

// shiftByDays returns a native form that moves the time in one argument by the days in another.
func shiftByDays(time, amount int, sign int64) Overload {
	return Overload{Args: twoInts, Result: column.Int, Eval: shiftKernel(time, amount, unit{micros: day}, sign)}.safe()
}

// shiftKernel moves the time in one argument by the units that another one counts.
func shiftKernel(time, amount int, u unit, sign int64) Kernel {
	move := func(micros int64, iv interval, ok bool) (int64, bool) {
		if iv.months != 0 {
			m := ofEpoch(micros).addMonths(int(sign * iv.months))
			micros, ok = m.sinceEpoch(), ok && m.inRange()
		}
		return micros + sign*iv.micros, ok
	}
	return func(args []*vector.Vec, out *vector.Vec) error {
		in, by := args[time].Int, args[amount]
		switch {
		case by.Type == column.String:
			iv, ok := u.parse(by.Text(0))
			return eachInstant(out, func(i int) (int64, bool) { return move(in[i], iv, ok) })
		case by.Type == column.Float:
			return eachInstant(out, func(i int) (int64, bool) {
				iv, ok := u.timesFloat(by.Float[i])
				return move(in[i], iv, ok)
			})
		case u.micros > 0:
			most, step := maxMicros/u.micros, sign*u.micros
			if shiftWithinRange(out.Int, in, by.Int, step, most) {
				return nil
			}
			return eachInstant(out, func(i int) (int64, bool) {
				n := by.Int[i]
				return in[i] + n*step, n >= -most && n <= most
			})
		case by.Const && out.Len() > 0:
			iv, ok := u.times(by.Int[0])
			if shiftEachDay(out.Int, in, func(micros int64) (int64, bool) { return move(micros, iv, ok) }) {
				return nil
			}
		}
		if u.months > 0 && shiftByMonths(out.Int, in, by.Int, sign*u.months) {
			return nil
		}
		return eachInstant(out, func(i int) (int64, bool) {
			iv, ok := u.times(by.Int[i])
			return move(in[i], iv, ok)
		})
	}
}

// shiftWithinRange sets dst to src + counts * step. It returns false if some count exceeds most, or
// some result is no time.
func shiftWithinRange(dst, src, counts []int64, step, most int64) bool {
	if len(dst) == 0 {
		return true
	}
	src, counts = src[:len(dst)], counts[:len(dst)]
	if lo, hi := kernel.MinMax(counts); lo < -most || hi > most {
		return false
	}
	for i, micros := range src {
		dst[i] = micros + counts[i]*step
	}
	lo, hi := kernel.MinMax(dst)
	return lo >= firstMicro && hi <= lastMicro
}

// shiftByMonths is shiftWithinRange for a step of months.
func shiftByMonths(dst, src, counts []int64, step int64) bool {
	const shortestMonth = 28
	src, counts = src[:len(dst)], counts[:len(dst)]
	for i, micros := range src {
		days := dayOf(micros)
		month, since := calendar.Month(days)
		month += int(counts[i] * step)
		if uint64(counts[i]+maxMonths) > 2*maxMonths || uint(month) >= maxMonths {
			return false
		}
		moved := calendar.FirstOf(month) + since
		if since >= shortestMonth {
			moved = min(moved, calendar.FirstOf(month+1)-1)
		}
		dst[i] = micros + int64(moved-days)*day
	}
	return true
}

// shiftEachDay sets dst to the moved times of src, and calls move only once for each day. It
// returns false if src spans too many days for that, or some result is no time.
func shiftEachDay(dst, src []int64, move func(micros int64) (int64, bool)) bool {
	var offsets [256]int64
	src = src[:len(dst)]
	lo, hi := kernel.MinMax(src)
	if lo < firstMicro || hi > lastMicro {
		return false
	}
	lo -= (lo - firstMicro) % day
	days := (hi-lo)/day + 1
	if days > int64(min(len(offsets), len(src))) {
		return false
	}
	for d := range days {
		moved, ok := move(lo + d*day)
		if !ok || moved < firstMicro || moved+day-1 > lastMicro {
			return false
		}
		offsets[d] = moved - (lo + d*day)
	}
	for i, micros := range src {
		dst[i] = micros + offsets[uint8(uint64(micros-lo)/day)]
	}
	return true
}

func shiftInt(dst []byte, s string, n int64, name string, sign int64) ([]byte, error) {
	return shift(dst, s, name, sign, func(u unit) (interval, bool) { return u.times(n) })
}

// shift appends the date or time s, moved by the interval that amount returns for the unit.
func shift(dst []byte, s, name string, sign int64, amount func(u unit) (interval, bool)) ([]byte, error) {
	u, err := findUnit(name)
	if err != nil {
		return nil, err
	}
	iv, ok := amount(u)
	if !ok {
		return nil, errNull
	}
	iv.months, iv.micros = sign*iv.months, sign*iv.micros
	m, ok := parseDateTime(s)
	if !ok {
		t, ok := parseTime(strings.Trim(s, " "))
		if t += iv.micros; !ok || iv.months != 0 || t > maxTime || t < -maxTime {
			return nil, errNull
		}
		return appendClock(dst, t), nil
	}
	if m, ok = m.add(iv); !ok {
		return nil, errNull
	}
	return m.append(dst), nil
}

// operand returns the date s, an operand of + or -. Any other string is an error, not NULL: it may
// be a number that somebody wants to add.
func operand(s string) (dateTime, error) {
	m, ok := parseDateTime(s)
	if !ok && times.Infinity(s) != "" {
		return m, errNull
	} else if !ok {
		return m, sqlstate.Errorf(sqlstate.InvalidDatetimeFormat,
			"'%s' is not a date; + and - take numbers or dates: CAST(x AS DOUBLE) makes a number of a text", s)
	}
	return m, nil
}

// datePlus appends the date n days after s.
func datePlus(dst []byte, s string, n int64) ([]byte, error) {
	if _, err := operand(s); err != nil {
		return nil, err
	}
	return shiftInt(dst, s, n, "DAY", 1)
}

// dateMinus returns the days from b to a.
func dateMinus(a, b string) (int64, error) {
	m, err := operand(a)
	if err != nil {
		return 0, err
	}
	n, err := operand(b)
	if err != nil {
		return 0, err
	}
	if m.micros != n.micros {
		return 0, fmt.Errorf("%s - %s is not a number of days: use TIMESTAMPDIFF(SECOND, b, a)", a, b)
	}
	return int64(m.days - n.days), nil
}
