package function

import (
	"math"
	"math/bits"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

const classDate = "date"

var dateFunctions = []*Func{
	{Name: "YEAR", Class: classDate, Usage: "YEAR(date)", Doc: "the year",
		Overloads: ofDate(func(m dateTime) int64 { y, _, _ := calendar.Date(m.days); return int64(y) })},
	{Name: "QUARTER", Class: classDate, Usage: "QUARTER(date)", Doc: "the quarter, 1 to 4",
		Overloads: ofDate(func(m dateTime) int64 { _, mon, _ := calendar.Date(m.days); return int64(mon+2) / 3 })},
	{Name: "MONTH", Class: classDate, Usage: "MONTH(date)", Doc: "the month, 1 to 12",
		Overloads: ofDate(func(m dateTime) int64 { _, mon, _ := calendar.Date(m.days); return int64(mon) })},
	{Name: "DAY", Aliases: []string{"DAYOFMONTH"}, Class: classDate, Usage: "DAY(date)", Doc: "the day of the month, 1 to 31",
		Overloads: ofDate(func(m dateTime) int64 { _, _, d := calendar.Date(m.days); return int64(d) })},
	{Name: "DAYOFWEEK", Class: classDate, Usage: "DAYOFWEEK(date)", Doc: "1 for Sunday to 7 for Saturday",
		Overloads: ofDate(func(m dateTime) int64 { return int64(weekday(m.days)+1)%7 + 1 })},
	{Name: "WEEKDAY", Class: classDate, Usage: "WEEKDAY(date)", Doc: "0 for Monday to 6 for Sunday",
		Overloads: ofDate(func(m dateTime) int64 { return int64(weekday(m.days)) })},
	{Name: "ISODOW", Class: classDate, Usage: "ISODOW(date)", Doc: "1 for Monday to 7 for Sunday",
		Overloads: ofDate(func(m dateTime) int64 { return int64(weekday(m.days)) + 1 })},
	{Name: "DAYOFYEAR", Class: classDate, Usage: "DAYOFYEAR(date)", Doc: "the day of the year, 1 to 366", Overloads: ofDate(dayOfYear)},
	{Name: "WEEK", Class: classDate, Time: TimeTraits{WeekMode: true}, Usage: "WEEK(date[, mode])",
		Doc:       "the number of the ISO week, or with a mode that of MySQL; in its dialect, the mode is 0",
		Overloads: ofDateInMode(week)},
	{Name: "WEEKOFYEAR", Class: classDate, Usage: "WEEKOFYEAR(date)", Doc: "the number of the ISO week, 1 to 53",
		Overloads: ofDate(func(m dateTime) int64 { return week(m, isoWeeks) })},
	{Name: "YEARWEEK", Class: classDate, Time: TimeTraits{WeekMode: true}, Usage: "YEARWEEK(date[, mode])", Doc: "the year and the number of WEEK: 202453",
		Overloads: ofDateInMode(yearWeek)},
	{Name: "HOUR", Class: classDate, Time: TimeTraits{readsClock: true}, Usage: "HOUR(time)",
		Doc: "the hour", Overloads: withLoop(hoursOf, partOfClock(func(t int64) int64 { return t / hour }))},
	{Name: "MINUTE", Class: classDate, Time: TimeTraits{readsClock: true}, Usage: "MINUTE(time)",
		Doc: "the minute, 0 to 59", Overloads: withLoop(minutesOf, partOfClock(func(t int64) int64 { return t / minute % 60 }))},
	{Name: "SECOND", Class: classDate, Time: TimeTraits{readsClock: true}, Usage: "SECOND(time)",
		Doc: "the second, 0 to 59", Overloads: withLoop(secondsOf, partOfClock(func(t int64) int64 { return t / second % 60 }))},
	{Name: "MICROSECOND", Class: classDate, Time: TimeTraits{Zone: OfInstant}, Usage: "MICROSECOND(time)",
		Doc: "the millionths of the second", Overloads: partOfClock(func(t int64) int64 { return t % second })},
	{Name: "DECADE", Class: classDate, Usage: "DECADE(date)", Doc: "the year divided by 10",
		Overloads: ofYear(func(year int64) int64 { return year / 10 })},
	{Name: "CENTURY", Class: classDate, Usage: "CENTURY(date)", Doc: "the century: 21 for the years 2001 to 2100",
		Overloads: ofPeriod(100)},
	{Name: "MILLENNIUM", Class: classDate, Usage: "MILLENNIUM(date)", Doc: "the millennium: 3 for the years 2001 to 3000",
		Overloads: ofPeriod(1000)},
	{Name: "ERA", Class: classDate, Usage: "ERA(date)", Doc: "1 from the year 1 on, and 0 before",
		Overloads: ofYear(func(year int64) int64 { return min(year, 1) })},
	{Name: "JULIAN", Class: classDate, Usage: "JULIAN(date)", Doc: "the Julian day, with the time since midnight as its fraction",
		Overloads: allSafe(julianDays)},
	{Name: "TIMEZONE_HOUR", Class: classDate, Time: TimeTraits{Zone: OfOffset}, Usage: "TIMEZONE_HOUR(time)",
		Doc:       "the hours of the offset that the session's zone has at an instant",
		Overloads: zoneOffsets()},
	{Name: "TIMEZONE_MINUTE", Class: classDate, Time: TimeTraits{Zone: OfOffset}, Usage: "TIMEZONE_MINUTE(time)", Doc: "the minutes of that offset",
		Overloads: zoneOffsets()},
	{Name: "DAYNAME", Class: classDate, Usage: "DAYNAME(date)", Doc: "the name of the weekday",
		Overloads: nameOfDate(func(m dateTime) string { return dayNames[weekday(m.days)] })},
	{Name: "MONTHNAME", Class: classDate, Usage: "MONTHNAME(date)", Doc: "the name of the month",
		Overloads: nameOfDate(func(m dateTime) string {
			_, mon, _ := calendar.Date(m.days)
			return monthNames[mon-1]
		})},

	{Name: "DATE", Class: classDate, Returns: column.Date, strictError: notATime, StrictInCasts: true,
		Time: TimeTraits{KeepsInfinity: true}, Usage: "DATE(date)", Doc: "the date without its time",
		Overloads: dateOfDate(func(m dateTime) dateTime { return dateTime{days: m.days} })},
	{Name: "TIME", Class: classDate, Returns: column.Time, Time: TimeTraits{readsClock: true}, strictError: notATime,
		StrictInCasts: true, Usage: "TIME(time)", Doc: "the time without its date", Overloads: allSafe(text1(clockText))},
	{Name: "TIMESTAMP", Aliases: []string{"DATETIME"}, Class: classDate, Returns: column.Timestamp, strictError: notATime,
		StrictInCasts: true, Time: TimeTraits{KeepsInfinity: true}, Usage: "TIMESTAMP(date)", Doc: "the date with its time",
		Overloads: dateOfDate(func(m dateTime) dateTime { return dateTime{m.days, m.micros, true} })},
	{Name: "LAST_DAY", Class: classDate, Returns: column.Date, Usage: "LAST_DAY(date)",
		Doc: "the last day of the month", Overloads: within(times.Day, dateOfDate(lastDay))},
	{Name: "DATE_TRUNC", Class: classDate,
		Time:   TimeTraits{Truncates: ByUnit, Zone: KeepsZone, KeepsInfinity: true, SampleString: "HOUR"},
		kindOf: kindByUnit, Usage: "DATE_TRUNC(unit, date[, zone])",
		Doc:       "the start of the unit, such as 'MONTH', in which the date is",
		Overloads: allSafeIf(parsesAt(0, singleUnit), withNative(text2(dateTrunc), nativeDateTrunc))},

	{Name: "TIME_BUCKET", Class: classDate, Time: TimeTraits{Truncates: ByWidth, Zone: KeepsZone, KeepsInfinity: true},
		kindOf: kindByWidth, Usage: "TIME_BUCKET(INTERVAL n unit, date[, origin or zone])",
		Doc: "the start of the n units in which the date is, counted from origin or Monday 2000-01-03", Overloads: bucket},
	{Name: "DATE_BIN", Class: classDate, Time: TimeTraits{Truncates: ByWidth, Zone: KeepsZone, KeepsInfinity: true},
		kindOf: kindByWidth, Usage: "DATE_BIN(INTERVAL n unit, date[, origin])", Doc: "the same as TIME_BUCKET", Overloads: bucket},
	{Name: "AGE", Class: classDate, Returns: column.Interval, Usage: "AGE([a, ]b)",
		Doc: "the interval from b to a, or to today, in years, months, days and time", Overloads: allSafe(text2(ageText))},
	{Name: "CONVERT_TZ", Class: classDate, Returns: column.Timestamp,
		Time: TimeTraits{Zone: OfInstant, KeepsInfinity: true, SampleString: "UTC"}, Usage: "CONVERT_TZ(date, from, to)",
		Doc: "the local time in zone to, of a local time in zone from", Overloads: allSafeIf(allOf(zoneAt(1), zoneAt(2)), convertZone)},
	InZone,
	{Name: "ISINF", Class: classDate, Time: TimeTraits{Zone: OfInstant}, Usage: "ISINF(x)",
		Doc: "whether a date or a number is infinity or -infinity", Overloads: isInfinite(true)},
	{Name: "ISFINITE", Class: classDate, Time: TimeTraits{Zone: OfInstant}, Usage: "ISFINITE(x)",
		Doc: "whether a date or a number is neither infinity nor -infinity", Overloads: isInfinite(false)},
	{Name: "DATE_ADD", Aliases: []string{"ADDDATE"}, Class: classDate,
		Time: TimeTraits{LongTime: true, Direction: 1, Zone: KeepsZone, KeepsInfinity: true}, kindOf: kindWhenMoved,
		Slopes: slopesOfMove, Usage: "DATE_ADD(date, INTERVAL n unit)", Doc: "the date n units later",
		Overloads: shifts(1)},
	{Name: "DATE_SUB", Aliases: []string{"SUBDATE"}, Class: classDate,
		Time: TimeTraits{LongTime: true, Direction: -1, Zone: KeepsZone, KeepsInfinity: true}, kindOf: kindWhenMoved,
		Slopes: slopesOfMove, Usage: "DATE_SUB(date, INTERVAL n unit)", Doc: "the date n units earlier",
		Overloads: shifts(-1)},
	{Name: "TIMESTAMPADD", Aliases: []string{"DATEADD"}, Class: classDate, Time: TimeTraits{LongTime: true, Zone: KeepsZone,
		KeepsInfinity: true}, kindOf: kindWhenMoved, Usage: "TIMESTAMPADD(unit, n, date)", Doc: "the date n units later",
		Overloads: allSafeIf(parsesAt(0, findUnit), timestampAdd)},
	{Name: "DATEDIFF", Aliases: []string{"DATE_DIFF"}, Class: classDate, Slopes: slopesOfDateDiff,
		Time: TimeTraits{SampleString: "HOUR"}, Usage: "DATEDIFF(a, b) or DATEDIFF(unit, a, b)",
		Doc:       "the days from b to a, or how many units begin after a and not after b",
		Overloads: overloads(withNative(try2(dateDiff), fn2(daysBetween)).safe(), inUnits(boundariesCrossed))},
	{Name: "TIMESTAMPDIFF", Class: classDate, Slopes: slopesOfWholeUnits, Time: TimeTraits{SampleString: "HOUR"},
		Usage: "TIMESTAMPDIFF(unit, a, b)", Doc: "the whole units from a to b", Overloads: overloads(inUnits(unit.between))},
	{Name: "TIMEDIFF", Class: classDate, Returns: column.Interval, Time: TimeTraits{LongTime: true, Zone: OfInstant},
		Usage: "TIMEDIFF(a, b)", Doc: "the time from b to a", Overloads: allSafe(text2(timeDiff))},

	{Name: "DATE_FORMAT", Class: classDate, Usage: "DATE_FORMAT(date, format)", Doc: "the date in a format with %Y-%m-%d %H:%i:%s and the other codes of MySQL",
		Overloads: mysqlFormats.writing()},
	{Name: "TIME_FORMAT", Class: classDate, Usage: "TIME_FORMAT(time, format)",
		Doc: "the time in a format with the codes of DATE_FORMAT", Overloads: overloads(prepared(timeFormat))},
	{Name: "STR_TO_DATE", Class: classDate, Time: TimeTraits{format: mysqlFormats}, Usage: "STR_TO_DATE(s, format)",
		Doc: "s, a string in this format, as a date; NULL if s has another format", Overloads: overloads(mysqlFormats.reading())},
	{Name: "STRFTIME", Class: classDate, Time: TimeTraits{KeepsInfinity: true}, Usage: "STRFTIME(date, format)",
		Doc:       "the date in a format with %Y-%m-%d %H:%M:%S and other codes of C; the format may come first",
		Overloads: cFormats.writing()},
	{Name: "STRPTIME", Aliases: []string{"TRY_STRPTIME"}, Class: classDate, Time: TimeTraits{format: cFormats},
		Usage: "STRPTIME(s, format)", Doc: "s, a string in a format of STRFTIME, as a date; NULL if s has another format",
		Overloads: overloads(cFormats.reading())},
	{Name: "TO_CHAR", Class: classDate, Usage: "TO_CHAR(x, format)",
		Doc:       "a date, interval or number in a format of PostgreSQL, such as YYYY-MM-DD HH24:MI:SS or FM999,990.00",
		Overloads: patternFormats.writing()},
	{Name: "TO_DATE", Class: classDate, Time: TimeTraits{format: patternFormats}, strictError: notATime,
		Usage: "TO_DATE(s, format)", Doc: "s, a string in a format of TO_CHAR, as a date; NULL if s has another format",
		Overloads: overloads(patternFormats.reading())},
	{Name: "TO_TIMESTAMP", Class: classDate, Time: TimeTraits{format: patternFormats, Zone: MakesInstant},
		Returns: column.Timestamp, Usage: "TO_TIMESTAMP(n) or TO_TIMESTAMP(s, format)",
		Doc:       "the date n seconds after 1970-01-01, in UTC; or the same as TO_DATE",
		Overloads: overloads(fromUnits(second), fromSeconds, patternFormats.reading())},
	{Name: "UNIX_TIMESTAMP", Aliases: []string{"EPOCH"}, Class: classDate, Slopes: slopesOfEpoch, Time: TimeTraits{Zone: OfInstant},
		Usage: "UNIX_TIMESTAMP(date)", Doc: "the seconds since 1970-01-01, of a date in UTC; or those of a time of day",
		Overloads: allSafe(withNative(try1(epoch), loop1(epochsOf)))},
	{Name: "EPOCH_MS", Class: classDate, Returns: column.Timestamp, Time: TimeTraits{LengthUnit: 1e3, Zone: OfInstant},
		Slopes: slopesOfEpoch, Usage: "EPOCH_MS(date) or EPOCH_MS(n)",
		Doc:       "the milliseconds since 1970-01-01, of a date in UTC; or the date after n of them",
		Overloads: append(ofInstant(func(m dateTime) int64 { return m.sinceEpoch() / 1000 }), fromUnits(1000))},
	{Name: "FROM_UNIXTIME", Class: classDate, kindOf: kindUnlessFormatted, Usage: "FROM_UNIXTIME(n[, format])",
		Doc:       "the date n seconds after 1970-01-01, in UTC",
		Overloads: overloads(fromUnits(second), fromSeconds, prepared(fromUnixFormat).safeIf(parsesAt(1, mysqlWriter)))},
	{Name: "MAKEDATE", Class: classDate, Returns: column.Date, Usage: "MAKEDATE(year, n)",
		Doc: "the n-th day of a year", Overloads: overloads(dateOfNumbers(twoInts, makeDate))},
	{Name: "MAKE_DATE", Class: classDate, Returns: column.Date, strictError: noSuchDate,
		Usage: "MAKE_DATE(year, month, day)", Doc: "the date of these parts; NULL if there is none",
		Overloads: overloads(dateOfNumbers([]column.Type{column.Int, column.Int, column.Int}, dateFromParts))},
	{Name: "MAKETIME", Class: classDate, Returns: column.Interval, Time: TimeTraits{LongTime: true},
		Usage: "MAKETIME(hour, minute, second)", Doc: "the time of these parts", Overloads: allSafe(text3(makeTime))},
	{Name: "TO_DAYS", Class: classDate, Usage: "TO_DAYS(date)", Doc: "the days since the year 0",
		Overloads: ofDate(func(m dateTime) int64 { return int64(m.days) - calendar.First })},
	{Name: "FROM_DAYS", Class: classDate, Returns: column.Date, Usage: "FROM_DAYS(n)",
		Doc: "the date n days after the start of the year 0", Overloads: overloads(dateOfNumbers([]column.Type{column.Int}, fromDays))},
	{Name: "TIME_TO_SEC", Class: classDate, Time: TimeTraits{LengthUnit: 1e6}, Usage: "TIME_TO_SEC(time)",
		Doc: "the seconds of a time", Overloads: ofClock(func(t int64) int64 { return t / second })},
	{Name: "SEC_TO_TIME", Class: classDate, Returns: column.Interval, Time: TimeTraits{LongTime: true}, Usage: "SEC_TO_TIME(n)", Doc: "the time of n seconds",
		Overloads: allSafe(text1(func(dst []byte, n int64) ([]byte, error) {
			return appendClock(dst, min(max(n, -maxTime/second), maxTime/second)*second), nil
		}))},

	{Name: "NOW", Aliases: []string{"CURRENT_TIMESTAMP", "UTC_TIMESTAMP", "LOCALTIME", "LOCALTIMESTAMP", "SYSDATE", "GETDATE"},
		Class: classDate, Returns: column.Timestamp, Time: TimeTraits{Zone: MakesInstant}, Usage: "NOW()",
		Doc: "the date and time when the statement started, in UTC", Varies: PerStatement,
		Overloads: overloads(nullary(func() string { return time.Now().UTC().Format(time.DateTime) }))},
	{Name: "CURDATE", Aliases: []string{"CURRENT_DATE", "UTC_DATE", "TODAY"}, Class: classDate, Returns: column.Date,
		Usage: "CURDATE()", Doc: "the date when the statement started, in UTC", Varies: PerStatement,
		Overloads: overloads(nullary(func() string { return time.Now().UTC().Format(time.DateOnly) }))},
	{Name: "CURTIME", Aliases: []string{"CURRENT_TIME", "UTC_TIME"}, Class: classDate, Returns: column.Time,
		Usage: "CURTIME()", Doc: "the time when the statement started, in UTC", Varies: PerStatement,
		Overloads: overloads(nullary(func() string { return time.Now().UTC().Format(time.TimeOnly) }))},
}

var dayNames = [...]string{"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"}

var monthNames = [...]string{"January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November", "December"}

func dayOfYear(m dateTime) int64 {
	y, _, _ := calendar.Date(m.days)
	return int64(m.days-calendar.Day(y, 1, 1)) + 1
}

// isoWeeks is the mode of WEEK that counts as ISO 8601 does.
const isoWeeks = 3

func week(m dateTime, mode int64) int64 {
	w, _ := weekOf(m.days, weekMode(mode))
	return int64(w)
}

func yearWeek(m dateTime, mode int64) int64 {
	w, y := weekOf(m.days, weekMode(mode)|weekYear)
	return int64(y)*100 + int64(w)
}

func clockText(dst []byte, s string) ([]byte, error) {
	t, ok := parseClock(s)
	if !ok {
		return nil, errNull
	}
	return appendClock(dst, t), nil
}

func lastDay(m dateTime) dateTime {
	y, mon, _ := calendar.Date(m.days)
	return dateTime{days: calendar.Day(y, mon, calendar.DaysInMonth(y, mon))}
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

var nativeDateTrunc = withConstants(column.Int, []column.Type{column.String, column.Int}, func(texts []string) (Kernel, error) {
	u, err := singleUnit(texts[0])
	if u.months > 0 {
		return func(args []*vector.Vec, out *vector.Vec) error {
			for i, micros := range args[1].Int[:len(out.Int)] {
				month, _ := calendar.Month(dayOf(micros))
				out.Int[i] = int64(calendar.FirstOf(month-int(uint32(month)%uint32(u.months)))) * day
			}
			return nil
		}, err
	}
	if u.micros > 1 && u.micros <= day {
		return func(args []*vector.Vec, out *vector.Vec) error {
			kernel.DivideDown(out.Int, args[1].Int[:len(out.Int)], firstMicro, lastMicro, u.micros)
			for i := range out.Int {
				out.Int[i] *= u.micros
			}
			return nil
		}, err
	}
	return mapInstants(1, func(micros int64) int64 { return u.start(ofEpoch(micros)).sinceEpoch() }), err
})

// daysBetween is the native form of dateDiff.
func daysBetween(a, b int64) int64 { return int64(ofEpoch(a).days - ofEpoch(b).days) }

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
		known := formatCache[unit]{compile: singleUnit}
		return try3(func(name, a, b string) (int64, error) {
			u, err := known.get(name)
			if err != nil {
				return 0, err
			}
			m, n, err := parsePair(a, b)
			return count(u, m, n), err
		})
	})
	native := withConstants(column.Int, []column.Type{column.String, column.Int, column.Int}, func(texts []string) (Kernel, error) {
		u, err := singleUnit(texts[0])
		between := loop2(func(r, a, b []int64) {
			for i := range r {
				r[i] = count(u, ofEpoch(a[i]), ofEpoch(b[i]))
			}
		}).Eval
		return func(args []*vector.Vec, out *vector.Vec) error { return between(args[1:], out) }, err
	})
	return withNative(texts, native).safeIf(parsesAt(0, singleUnit))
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

// afterUnits returns the time that is n units of some microseconds after 1970-01-01.
func afterUnits(n, unit int64) (m dateTime, ok bool) {
	high, micros := bits.Mul64(uint64(max(n, -n)), uint64(unit))
	m = ofEpoch(n * unit)
	return m, high == 0 && micros <= maxMicros && m.inRange()
}

// fromUnits returns the overload of a function that counts units of some microseconds from
// 1970-01-01.
func fromUnits(unit int64) Overload {
	o := dateOfNumbers([]column.Type{column.Int}, func(args []*vector.Vec, i int) (dateTime, bool) {
		return afterUnits(args[0].Int[i], unit)
	})
	return withNative(o, withFastPath(*o.native, func(args []*vector.Vec, out *vector.Vec) bool {
		r := out.Int
		counts := args[0].Int[:len(r)]
		for i, n := range counts {
			r[i] = n * unit
		}
		lo, hi := kernel.MinMax(counts)
		return lo >= firstMicro/unit && hi <= lastMicro/unit
	}))
}

// fromSeconds is fromUnits for seconds with a fraction.
var fromSeconds = dateOfNumbers([]column.Type{column.Float}, func(args []*vector.Vec, i int) (dateTime, bool) {
	x := args[0].Float[i]
	return ofEpoch(int64(math.Round(x * second))), math.Abs(x) <= maxMicros/second
})

func fromUnixFormat() Overload {
	writers := formatCache[*dateWriter]{compile: mysqlWriter}
	return text2(func(dst []byte, n int64, format string) ([]byte, error) {
		m, ok := afterUnits(n, second)
		if !ok {
			return nil, errNull
		}
		w, err := writers.get(format)
		if err != nil {
			return nil, err
		}
		return w.append(dst, m), nil
	})
}

// makeDate takes a year and the number of a day.
func makeDate(args []*vector.Vec, i int) (m dateTime, ok bool) {
	year, n := args[0].Int[i], args[1].Int[i]
	switch {
	case year < 0 || year > 9999 || n < 1 || n > 10000*366:
		return m, false
	case year < 70:
		year += 2000
	case year < 100:
		year += 1900
	}
	return dateTime{days: calendar.Day(int(year), 1, 1) + int(n) - 1}, true
}

// dateFromParts takes a year, a month and a day.
func dateFromParts(args []*vector.Vec, i int) (_ dateTime, ok bool) {
	y, m, d := args[0].Int[i], args[1].Int[i], args[2].Int[i]
	if y < 0 || y > 9999 || m < 1 || m > 12 || d < 1 || d > int64(calendar.DaysInMonth(int(y), int(m))) {
		return dateTime{}, false
	}
	return dateTime{days: calendar.Day(int(y), int(m), int(d))}, true
}

func makeTime(dst []byte, h, m int64, s float64) ([]byte, error) {
	if m < 0 || m > 59 || s < 0 || s >= 60 || h > 838 || h < -838 {
		return nil, errNull
	}
	t := max(h, -h)*hour + m*minute + int64(Round(s*second))
	if h < 0 {
		t = -t
	}
	return appendClock(dst, t), nil
}

func fromDays(args []*vector.Vec, i int) (_ dateTime, ok bool) {
	n := args[0].Int[i]
	return dateTime{days: int(n) + calendar.First}, n >= 0 && n <= calendar.Last-calendar.First
}
