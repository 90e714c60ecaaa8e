package function

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/times"
)

const classDate = "date"

// ofDate returns the overload of a function that takes a date and returns an INT.
func ofDate(f func(m dateTime) int64) []Overload {
	return overloads(onTimes(try1(func(s string) (int64, error) {
		m, ok := parseDateTime(s)
		if !ok {
			return 0, errNull
		}
		return f(m), nil
	}), fn1(func(micros int64) int64 { return f(ofEpoch(micros)) })))
}

// ofClock returns the overload of a function that takes a time, with or without a date, and returns
// an INT.
func ofClock(f func(micros int64) int64) []Overload {
	return overloads(onTimes(try1(func(s string) (int64, error) {
		t, ok := parseClock(s)
		if !ok {
			return 0, errNull
		}
		return f(max(t, -t)), nil
	}), fn1(func(micros int64) int64 {
		_, clock := calendar.Divide(micros, day)
		return f(clock)
	})))
}

// dateTimeString returns the overload of a function that takes a date and returns a string.
func dateTimeString(f func(dst []byte, m dateTime) []byte) []Overload {
	return overloads(onTimes(text1(func(dst []byte, s string) ([]byte, error) {
		m, ok := parseDateTime(s)
		if !ok {
			return nil, errNull
		}
		return f(dst, m), nil
	}), text1(func(dst []byte, micros int64) ([]byte, error) { return f(dst, ofEpoch(micros)), nil })))
}

var dateFunctions = []*Func{
	{Name: "YEAR", Class: classDate, Usage: "YEAR(date)", Doc: "the year", Overloads: ofDate(func(m dateTime) int64 { y, _, _ := calendar.Date(m.days); return int64(y) })},
	{Name: "QUARTER", Class: classDate, Usage: "QUARTER(date)", Doc: "the quarter, 1 to 4",
		Overloads: ofDate(func(m dateTime) int64 { _, mon, _ := calendar.Date(m.days); return int64(mon+2) / 3 })},
	{Name: "MONTH", Class: classDate, Usage: "MONTH(date)", Doc: "the month, 1 to 12", Overloads: ofDate(func(m dateTime) int64 { _, mon, _ := calendar.Date(m.days); return int64(mon) })},
	{Name: "DAY", Aliases: []string{"DAYOFMONTH"}, Class: classDate, Usage: "DAY(date)", Doc: "the day of the month, 1 to 31",
		Overloads: ofDate(func(m dateTime) int64 { _, _, d := calendar.Date(m.days); return int64(d) })},
	{Name: "DAYOFWEEK", Class: classDate, Usage: "DAYOFWEEK(date)", Doc: "1 for Sunday to 7 for Saturday", Overloads: ofDate(func(m dateTime) int64 { return int64(weekday(m.days)+1)%7 + 1 })},
	{Name: "WEEKDAY", Class: classDate, Usage: "WEEKDAY(date)", Doc: "0 for Monday to 6 for Sunday", Overloads: ofDate(func(m dateTime) int64 { return int64(weekday(m.days)) })},
	{Name: "ISODOW", Class: classDate, Usage: "ISODOW(date)", Doc: "1 for Monday to 7 for Sunday", Overloads: ofDate(func(m dateTime) int64 { return int64(weekday(m.days)) + 1 })},
	{Name: "DAYOFYEAR", Class: classDate, Usage: "DAYOFYEAR(date)", Doc: "the day of the year, 1 to 366", Overloads: ofDate(dayOfYear)},
	{Name: "WEEK", Class: classDate, WeekMode: true, Usage: "WEEK(date[, mode])", Doc: "the number of the ISO week, or with a mode that of MySQL; in its dialect, the mode is 0",
		Overloads: overloads(try1(func(s string) (int64, error) { return week(s, 3) }), try2(week))},
	{Name: "WEEKOFYEAR", Class: classDate, Usage: "WEEKOFYEAR(date)", Doc: "the number of the ISO week, 1 to 53", Overloads: overloads(try1(func(s string) (int64, error) { return week(s, 3) }))},
	{Name: "YEARWEEK", Class: classDate, WeekMode: true, Usage: "YEARWEEK(date[, mode])", Doc: "the year and the number of WEEK: 202453",
		Overloads: overloads(try1(func(s string) (int64, error) { return yearWeek(s, 3) }), try2(yearWeek))},
	{Name: "HOUR", Class: classDate, readsClock: true, Usage: "HOUR(time)", Doc: "the hour", Overloads: ofClock(func(t int64) int64 { return t / hour })},
	{Name: "MINUTE", Class: classDate, readsClock: true, Usage: "MINUTE(time)", Doc: "the minute, 0 to 59", Overloads: ofClock(func(t int64) int64 { return t / minute % 60 })},
	{Name: "SECOND", Class: classDate, readsClock: true, Usage: "SECOND(time)", Doc: "the second, 0 to 59", Overloads: ofClock(func(t int64) int64 { return t / second % 60 })},
	{Name: "MICROSECOND", Class: classDate, Usage: "MICROSECOND(time)", Doc: "the millionths of the second", Overloads: ofClock(func(t int64) int64 { return t % second })},
	{Name: "DAYNAME", Class: classDate, Usage: "DAYNAME(date)", Doc: "the name of the weekday", Overloads: dateTimeString(func(dst []byte, m dateTime) []byte { return append(dst, dayNames[weekday(m.days)]...) })},
	{Name: "MONTHNAME", Class: classDate, Usage: "MONTHNAME(date)", Doc: "the name of the month",
		Overloads: dateTimeString(func(dst []byte, m dateTime) []byte {
			_, mon, _ := calendar.Date(m.days)
			return append(dst, monthNames[mon-1]...)
		})},

	{Name: "DATE", Class: classDate, Returns: column.Date, strictError: notATime, StrictInCasts: true, Usage: "DATE(date)", Doc: "the date without its time", Overloads: dateTimeString(func(dst []byte, m dateTime) []byte { return calendar.Append(dst, m.days) })},
	{Name: "TIME", Class: classDate, Returns: column.Time, readsClock: true, strictError: notATime, StrictInCasts: true, Usage: "TIME(time)", Doc: "the time without its date", Overloads: overloads(text1(clockText))},
	{Name: "TIMESTAMP", Aliases: []string{"DATETIME"}, Class: classDate, Returns: column.Timestamp, strictError: notATime, StrictInCasts: true, Usage: "TIMESTAMP(date)", Doc: "the date with its time",
		Overloads: dateTimeString(func(dst []byte, m dateTime) []byte { m.hasTime = true; return m.append(dst) })},
	{Name: "LAST_DAY", Class: classDate, Returns: column.Date, Usage: "LAST_DAY(date)", Doc: "the last day of the month", Overloads: dateTimeString(lastDay)},
	{Name: "DATE_TRUNC", Class: classDate, Truncates: ByUnit, kindOf: kindByUnit, Usage: "DATE_TRUNC(unit, date[, zone])", Doc: "the start of the unit, such as 'MONTH', in which the date is", Overloads: overloads(text2(dateTrunc))},

	{Name: "TIME_BUCKET", Class: classDate, Overridable: true, Truncates: ByWidth, kindOf: kindByWidth, Usage: "TIME_BUCKET(INTERVAL n unit, date[, origin or zone])", Doc: "the start of the n units in which the date is, counted from origin or Monday 2000-01-03", Overloads: bucket},
	{Name: "DATE_BIN", Class: classDate, Overridable: true, Truncates: ByWidth, kindOf: kindByWidth, Usage: "DATE_BIN(INTERVAL n unit, date[, origin])", Doc: "the same as TIME_BUCKET", Overloads: bucket},
	{Name: "AGE", Class: classDate, Returns: column.Interval, Overridable: true, Usage: "AGE([a, ]b)", Doc: "the interval from b to a, or to today, in years, months, days and time", Overloads: overloads(text2(ageText))},
	{Name: "CONVERT_TZ", Class: classDate, Returns: column.Timestamp, Overridable: true, Usage: "CONVERT_TZ(date, from, to)", Doc: "the local time in zone to, of a local time in zone from", Overloads: overloads(convertZone)},
	InZone,
	{Name: "ISINF", Class: classDate, Overridable: true, Usage: "ISINF(x)", Doc: "whether a date or a number is infinity or -infinity", Overloads: isInfinite(true)},
	{Name: "ISFINITE", Class: classDate, Overridable: true, Usage: "ISFINITE(x)", Doc: "whether a date or a number is neither infinity nor -infinity", Overloads: isInfinite(false)},
	{Name: "DATE_ADD", Aliases: []string{"ADDDATE"}, Class: classDate, LongTime: true, kindOf: kindWhenMoved, Direction: 1, Slopes: slopesOfMove, Usage: "DATE_ADD(date, INTERVAL n unit)", Doc: "the date n units later",
		Overloads: shifts(1)},
	{Name: "DATE_SUB", Aliases: []string{"SUBDATE"}, Class: classDate, LongTime: true, kindOf: kindWhenMoved, Direction: -1, Slopes: slopesOfMove, Usage: "DATE_SUB(date, INTERVAL n unit)", Doc: "the date n units earlier",
		Overloads: shifts(-1)},
	{Name: "TIMESTAMPADD", Aliases: []string{"DATEADD"}, Class: classDate, LongTime: true, kindOf: kindWhenMoved, Usage: "TIMESTAMPADD(unit, n, date)", Doc: "the date n units later",
		Overloads: overloads(text3(func(dst []byte, u string, n int64, s string) ([]byte, error) { return shiftInt(dst, s, n, u, 1) }))},
	{Name: "DATEDIFF", Aliases: []string{"DATE_DIFF"}, Class: classDate, Slopes: slopesOfDateDiff, Usage: "DATEDIFF(a, b) or DATEDIFF(unit, a, b)", Doc: "the days from b to a, or how many units begin after a and not after b",
		Overloads: overloads(try2(dateDiff), inUnits(boundariesCrossed))},
	{Name: "TIMESTAMPDIFF", Class: classDate, Slopes: slopesOfWholeUnits, Usage: "TIMESTAMPDIFF(unit, a, b)", Doc: "the whole units from a to b", Overloads: overloads(inUnits(unit.between))},
	{Name: "TIMEDIFF", Class: classDate, Returns: column.Interval, LongTime: true, Usage: "TIMEDIFF(a, b)", Doc: "the time from b to a", Overloads: overloads(text2(timeDiff))},

	{Name: "DATE_FORMAT", Class: classDate, Usage: "DATE_FORMAT(date, format)", Doc: "the date in a format with %Y-%m-%d %H:%i:%s and the other codes of MySQL",
		Overloads: overloads(onTimes(text2(dateFormat), text2(func(dst []byte, micros int64, format string) ([]byte, error) {
			return ofEpoch(micros).format(dst, format), nil
		})))},
	{Name: "TIME_FORMAT", Class: classDate, Usage: "TIME_FORMAT(time, format)", Doc: "the time in a format with the codes of DATE_FORMAT", Overloads: overloads(text2(timeFormat))},
	{Name: "STR_TO_DATE", Class: classDate, format: &formatLanguage{strToDate, dateFormat}, Usage: "STR_TO_DATE(s, format)", Doc: "s, a string in this format, as a date; NULL if s has another format", Overloads: overloads(text2(strToDate))},
	{Name: "STRFTIME", Class: classDate, Usage: "STRFTIME(date, format)", Doc: "the date in a format with %Y-%m-%d %H:%M:%S and other codes of C; the format may come first",
		Overloads: overloads(text2(strftime))},
	{Name: "STRPTIME", Aliases: []string{"TRY_STRPTIME"}, Class: classDate, format: &formatLanguage{strptime, strftime}, Usage: "STRPTIME(s, format)", Doc: "s, a string in a format of STRFTIME, as a date; NULL if s has another format", Overloads: overloads(text2(strptime))},
	{Name: "TO_CHAR", Class: classDate, Usage: "TO_CHAR(date, format)", Doc: "the date in a format with YYYY-MM-DD HH24:MI:SS, Mon, Day and other patterns of PostgreSQL", Overloads: overloads(text2(toChar))},
	{Name: "TO_DATE", Class: classDate, format: &formatLanguage{fromPattern, toChar}, strictError: notATime, Usage: "TO_DATE(s, format)", Doc: "s, a string in a format of TO_CHAR, as a date; NULL if s has another format", Overloads: overloads(text2(fromPattern))},
	{Name: "TO_TIMESTAMP", Class: classDate, format: &formatLanguage{fromPattern, toChar}, Returns: column.Timestamp, Usage: "TO_TIMESTAMP(n) or TO_TIMESTAMP(s, format)", Doc: "the date n seconds after 1970-01-01, in UTC; or the same as TO_DATE",
		Overloads: overloads(text1(fromUnixInt), text1(fromUnixFloat), text2(fromPattern))},
	{Name: "UNIX_TIMESTAMP", Aliases: []string{"EPOCH"}, Class: classDate, Slopes: slopesOfEpoch, Usage: "UNIX_TIMESTAMP(date)", Doc: "the seconds since 1970-01-01, of a date in UTC; or those of a time of day",
		Overloads: overloads(onTimes(try1(epoch), fn1(func(micros int64) int64 { n, _ := calendar.Divide(micros, second); return n })))},
	{Name: "EPOCH_MS", Class: classDate, Returns: column.Timestamp, LengthUnit: 1e3, Slopes: slopesOfEpoch, Usage: "EPOCH_MS(date) or EPOCH_MS(n)", Doc: "the milliseconds since 1970-01-01, of a date in UTC; or the date after n of them",
		Overloads: append(ofDate(func(m dateTime) int64 { return m.sinceEpoch() / 1000 }), text1(fromMillis))},
	{Name: "FROM_UNIXTIME", Class: classDate, kindOf: kindUnlessFormatted, Usage: "FROM_UNIXTIME(n[, format])", Doc: "the date n seconds after 1970-01-01, in UTC",
		Overloads: overloads(text1(fromUnixInt), text1(fromUnixFloat), text2(fromUnixFormat))},
	{Name: "MAKEDATE", Class: classDate, Returns: column.Date, Usage: "MAKEDATE(year, n)", Doc: "the n-th day of a year", Overloads: overloads(text2(makeDate))},
	{Name: "MAKE_DATE", Class: classDate, Returns: column.Date, strictError: noSuchDate, Usage: "MAKE_DATE(year, month, day)", Doc: "the date of these parts; NULL if there is none", Overloads: overloads(text3(dateFromParts))},
	{Name: "MAKETIME", Class: classDate, Returns: column.Interval, LongTime: true, Usage: "MAKETIME(hour, minute, second)", Doc: "the time of these parts", Overloads: overloads(text3(makeTime))},
	{Name: "TO_DAYS", Class: classDate, Usage: "TO_DAYS(date)", Doc: "the days since the year 0", Overloads: ofDate(func(m dateTime) int64 { return int64(m.days) - calendar.First })},
	{Name: "FROM_DAYS", Class: classDate, Returns: column.Date, Usage: "FROM_DAYS(n)", Doc: "the date n days after the start of the year 0", Overloads: overloads(text1(fromDays))},
	{Name: "TIME_TO_SEC", Class: classDate, LengthUnit: 1e6, Usage: "TIME_TO_SEC(time)", Doc: "the seconds of a time",
		Overloads: overloads(try1(func(s string) (int64, error) {
			t, ok := parseClock(s)
			if !ok {
				return 0, errNull
			}
			return t / second, nil
		}))},
	{Name: "SEC_TO_TIME", Class: classDate, Returns: column.Interval, LongTime: true, Usage: "SEC_TO_TIME(n)", Doc: "the time of n seconds",
		Overloads: overloads(text1(func(dst []byte, n int64) ([]byte, error) {
			return appendClock(dst, min(max(n, -maxTime/second), maxTime/second)*second), nil
		}))},

	{Name: "NOW", Aliases: []string{"CURRENT_TIMESTAMP", "UTC_TIMESTAMP", "LOCALTIME", "LOCALTIMESTAMP", "SYSDATE", "GETDATE"}, Class: classDate, Returns: column.Timestamp, Usage: "NOW()", Doc: "the date and time when the statement started, in UTC", Varies: PerStatement,
		Overloads: overloads(nullary(func() string { return time.Now().UTC().Format(time.DateTime) }))},
	{Name: "CURDATE", Aliases: []string{"CURRENT_DATE", "UTC_DATE", "TODAY"}, Class: classDate, Returns: column.Date, Usage: "CURDATE()", Doc: "the date when the statement started, in UTC", Varies: PerStatement,
		Overloads: overloads(nullary(func() string { return time.Now().UTC().Format(time.DateOnly) }))},
	{Name: "CURTIME", Aliases: []string{"CURRENT_TIME", "UTC_TIME"}, Class: classDate, Returns: column.Time, Usage: "CURTIME()", Doc: "the time when the statement started, in UTC", Varies: PerStatement,
		Overloads: overloads(nullary(func() string { return time.Now().UTC().Format(time.TimeOnly) }))},
}

var dayNames = [...]string{"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"}

var monthNames = [...]string{"January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November", "December"}

func dayOfYear(m dateTime) int64 {
	y, _, _ := calendar.Date(m.days)
	return int64(m.days-calendar.Day(y, 1, 1)) + 1
}

func week(s string, mode int64) (int64, error) {
	m, ok := parseDateTime(s)
	if !ok {
		return 0, errNull
	}
	w, _ := weekOf(m.days, weekMode(mode))
	return int64(w), nil
}

func yearWeek(s string, mode int64) (int64, error) {
	m, ok := parseDateTime(s)
	if !ok {
		return 0, errNull
	}
	w, y := weekOf(m.days, weekMode(mode)|weekYear)
	return int64(y)*100 + int64(w), nil
}

func clockText(dst []byte, s string) ([]byte, error) {
	t, ok := parseClock(s)
	if !ok {
		return nil, errNull
	}
	return appendClock(dst, t), nil
}

func lastDay(dst []byte, m dateTime) []byte {
	y, mon, _ := calendar.Date(m.days)
	return calendar.Append(dst, calendar.Day(y, mon, calendar.DaysInMonth(y, mon)))
}

func dateTrunc(dst []byte, name, s string) ([]byte, error) {
	u, err := singleUnit(name)
	if err != nil {
		return nil, err
	}
	m, ok := parseDateTime(s)
	if !ok {
		return nil, errNull
	}
	if m = u.start(m); !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

// shifts returns the overloads of DATE_ADD (sign is 1) or DATE_SUB (sign is -1).
func shifts(sign int64) []Overload {
	return overloads(
		text3(func(dst []byte, s string, n int64, unit string) ([]byte, error) {
			if s != "" && s[0] > '9' {
				if _, err := findUnit(s); err == nil { // DATE_ADD('day', n, date), as in Trino
					s, unit = unit, s
				}
			}
			return shiftInt(dst, s, n, unit, sign)
		}),
		text3(func(dst []byte, s string, x float64, name string) ([]byte, error) {
			return shift(dst, s, name, sign, func(u unit) (interval, bool) { return u.timesFloat(x) })
		}),
		text3(func(dst []byte, s, n, name string) ([]byte, error) {
			return shift(dst, s, name, sign, func(u unit) (interval, bool) { return u.parse(n) })
		}),
		text2(func(dst []byte, s string, n int64) ([]byte, error) { return shiftInt(dst, s, n, "DAY", sign) }),
	)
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
		return m, sqlstate.Errorf(sqlstate.InvalidDatetimeFormat, "'%s' is not a date; + and - take numbers or dates: CAST(x AS FLOAT) makes a number of a text", s)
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

func dateDiff(a, b string) (int64, error) {
	m, ok := parseDateTime(a)
	n, ok2 := parseDateTime(b)
	if !ok || !ok2 {
		return 0, errNull
	}
	return int64(m.days - n.days), nil
}

// boundariesCrossed returns the number of unit boundaries after a, up to b.
func boundariesCrossed(u unit, a, b dateTime) int64 { return u.number(b) - u.number(a) }

// inUnits returns the overload of a function that counts units from one time to another.
func inUnits(count func(u unit, a, b dateTime) int64) Overload {
	texts := prepared(func() Overload {
		find := lastUnit()
		return try3(func(name, a, b string) (int64, error) {
			u, err := find(name)
			if err != nil {
				return 0, err
			}
			m, n, err := parsePair(a, b)
			return count(u, m, n), err
		})
	})
	return onTimes(texts, prepared(func() Overload {
		find := lastUnit()
		return try3(func(name string, a, b int64) (int64, error) {
			u, err := find(name)
			if err != nil {
				return 0, err
			}
			return count(u, ofEpoch(a), ofEpoch(b)), nil
		})
	}))
}

// lastUnit returns a singleUnit that caches its last result.
func lastUnit() func(name string) (unit, error) {
	var last string
	var u unit
	var err error
	return func(name string) (unit, error) {
		if name != last || name == "" {
			last = strings.Clone(name)
			u, err = singleUnit(name)
		}
		return u, err
	}
}

// epoch returns the seconds of a date since 1970-01-01, or those of a time of day since midnight.
func epoch(s string) (int64, error) {
	if t, ok := times.Parse(s, 0); ok {
		return t.Sec, nil
	}
	if t, ok := parseClock(s); ok {
		return t / second, nil
	}
	return 0, errNull
}

// parsePair reads two dates, or two times. It returns times of day as dateTimes on the same day.
func parsePair(a, b string) (m, n dateTime, err error) {
	m, ok := parseDateTime(a)
	n, ok2 := parseDateTime(b)
	if !ok && !ok2 {
		var x, y int64
		x, ok = parseTime(strings.Trim(a, " "))
		y, ok2 = parseTime(strings.Trim(b, " "))
		m, n = ofEpoch(x), ofEpoch(y)
	}
	if !ok || !ok2 {
		return m, n, errNull
	}
	return m, n, nil
}

func timeDiff(dst []byte, a, b string) ([]byte, error) {
	m, n, err := parsePair(a, b)
	if err != nil {
		return nil, err
	}
	t := m.sinceEpoch() - n.sinceEpoch()
	return appendClock(dst, min(max(t, -maxTime), maxTime)), nil
}

func fromUnix(micros int64) (dateTime, error) {
	if m := ofEpoch(micros); m.inRange() {
		return m, nil
	}
	return dateTime{}, errNull
}

func fromUnixInt(dst []byte, n int64) ([]byte, error) {
	if n > math.MaxInt64/second || n < math.MinInt64/second {
		return nil, errNull
	}
	m, err := fromUnix(n * second)
	if err != nil {
		return nil, err
	}
	return m.append(dst), nil
}

func fromMillis(dst []byte, n int64) ([]byte, error) {
	if n > math.MaxInt64/1000 || n < math.MinInt64/1000 {
		return nil, errNull
	}
	m, err := fromUnix(n * 1000)
	if err != nil {
		return nil, err
	}
	return m.append(dst), nil
}

func fromUnixFloat(dst []byte, x float64) ([]byte, error) {
	if math.Abs(x) > maxMicros/second {
		return nil, errNull
	}
	m, err := fromUnix(int64(math.Round(x * second)))
	if err != nil {
		return nil, err
	}
	return m.append(dst), nil
}

func fromUnixFormat(dst []byte, n int64, format string) ([]byte, error) {
	if n > math.MaxInt64/second || n < math.MinInt64/second {
		return nil, errNull
	}
	m, err := fromUnix(n * second)
	if err != nil {
		return nil, err
	}
	return m.format(dst, format), nil
}

func makeDate(dst []byte, year, n int64) ([]byte, error) {
	if year < 0 || year > 9999 || n < 1 || n > 10000*366 {
		return nil, errNull
	}
	switch {
	case year < 70:
		year += 2000
	case year < 100:
		year += 1900
	}
	m := dateTime{days: calendar.Day(int(year), 1, 1) + int(n) - 1}
	if !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

func dateFromParts(dst []byte, y, m, d int64) ([]byte, error) {
	if y < 0 || y > 9999 || m < 1 || m > 12 || d < 1 || d > int64(calendar.DaysInMonth(int(y), int(m))) {
		return nil, errNull
	}
	return calendar.Append(dst, calendar.Day(int(y), int(m), int(d))), nil
}

func makeTime(dst []byte, h, m int64, s float64) ([]byte, error) {
	if m < 0 || m > 59 || s < 0 || s >= 60 || h > 838 || h < -838 {
		return nil, errNull
	}
	t := max(h, -h)*hour + m*minute + int64(math.Round(s*second))
	if h < 0 {
		t = -t
	}
	return appendClock(dst, t), nil
}

func fromDays(dst []byte, n int64) ([]byte, error) {
	if n < 0 || n > calendar.Last-calendar.First {
		return nil, errNull
	}
	return calendar.Append(dst, int(n)+calendar.First), nil
}
