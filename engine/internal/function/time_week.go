package function

import "github.com/eau2db/eau2/internal/types/calendar"

// weekday returns 0 for Monday to 6 for Sunday.
func weekday(days int) int {
	return ((days+3)%7 + 7) % 7
}

// The modes of week numbers are those of MySQL's WEEK(date, mode).
const (
	weekMonday = 1 << iota // weeks begin on Monday, else on Sunday
	weekYear               // weeks have numbers from 1 to 53, else from 0 to 53
	// Week 1 is the first that begins in the year, else the first with 4 or more days in the year.
	weekFirst
)

// weekMode returns the bits above for a mode as users write it.
func weekMode(mode int64) int {
	m := int(mode & 7)
	if m&weekMonday == 0 {
		m ^= weekFirst
	}
	return m
}

// weekOf returns the number of the week of a day, and the year to which this week belongs.
func weekOf(days, mode int) (week, year int) {
	year, month, day := calendar.Date(days)
	first := calendar.Day(year, 1, 1)
	shift := 1 // Sunday is 0
	if mode&weekMonday != 0 {
		shift = 0
	}
	start := (weekday(first) + shift) % 7
	counted := mode&weekYear != 0
	// late reports whether a year that begins on this weekday has days before its week 1.
	late := func(weekday int) bool {
		if mode&weekFirst != 0 {
			return weekday != 0
		}
		return weekday >= 4
	}
	if month == 1 && day <= 7-start {
		if !counted && late(start) {
			return 0, year
		}
		if late(start) {
			year--
			n := calendar.DaysInYear(year)
			first -= n
			start = (start + 53*7 - n) % 7
		}
	}
	n := days - (first - start)
	if late(start) {
		n -= 7
	}
	if counted && n >= 52*7 {
		next := (start + calendar.DaysInYear(year)) % 7
		if !late(next) {
			return 1, year + 1
		}
	}
	return n/7 + 1, year
}
