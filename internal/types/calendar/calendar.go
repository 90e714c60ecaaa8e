package calendar

// The first and the last day.
const (
	First = -719528 // 0000-01-01
	Last  = 2932896 // 9999-12-31
)

// Day and Date count from the 1st of March of a year long before all others, so that they divide no
// negative numbers. The algorithms are from Neri and Schneider, "Euclidean affine functions and
// their application to calendar algorithms", 2022.
const (
	erasBefore  = 1 << 12 // 400-year cycles before the year 0
	yearsBefore = 400 * erasBefore
	daysBefore  = 146097*erasBefore + 719468 // up to 1970-01-01
)

// Day returns the day number of an existing date.
func Day(y, m, d int) int {
	year, month := uint64(y+yearsBefore), uint64(m)
	if m <= 2 {
		year, month = year-1, month+12
	}
	century := year / 100
	return int(1461*year/4-century+century/4+(979*month-2919)/32) + d - 1 - daysBefore
}

// Date returns the date of a day number. It is the inverse of Day.
func Date(days int) (y, m, d int) {
	n := 4*uint64(days+daysBefore) + 3
	century := n / 146097
	product := 2939745 * (n%146097 | 3)
	dayOfYear := uint32(product) / 2939745 / 4
	monthAndDay := 2141*dayOfYear + 197913
	y = int(100*century+product>>32) - yearsBefore
	m, d = int(monthAndDay>>16), int(monthAndDay&0xffff/2141)+1
	if m > 12 {
		return y + 1, m - 12, d
	}
	return y, m, d
}

// Month returns the month of a day number, counted from January of the year 0, and the days since
// its first one. Like FirstOf, it has no branch.
func Month(days int) (month, since int) {
	n := 4*uint64(days+daysBefore) + 3
	product := 2939745 * (n%146097 | 3)
	monthAndDay := 2141*(uint32(product)/(4*2939745)) + 197913
	year := 100*(n/146097) + product>>32
	return int(12*year) + int(monthAndDay>>16) - 1 - 12*yearsBefore, int(monthAndDay & 0xffff / 2141)
}

// FirstOf returns the day number with which such a month begins.
func FirstOf(month int) int {
	sinceMarch := uint32(month - 2 + 12*yearsBefore)
	year, century := uint64(sinceMarch/12), uint64(sinceMarch/1200)
	return int(1461*year/4-century+century/4) + int((979*(sinceMarch%12)+18)/32) - daysBefore
}

// Months is the number of months from First to Last.
const Months = 10000 * 12

// AddMonths returns the day number n months later. If that month does not have the day, it returns
// its last one. ok is false beyond First and Last.
func AddMonths(days, n int) (_ int, ok bool) {
	month, since := Month(days)
	if month += n; month < 0 || month >= Months {
		return 0, false
	}
	return min(FirstOf(month)+since, FirstOf(month+1)-1), true
}

// Append appends the date of a day number from First to Last, as YYYY-MM-DD.
func Append(dst []byte, days int) []byte {
	y, m, d := Date(days)
	digit := func(n int) byte { return byte('0' + n%10) }
	return append(dst, digit(y/1000), digit(y/100), digit(y/10), digit(y), '-', digit(m/10), digit(m), '-', digit(d/10), digit(d))
}

func leap(y int) bool { return y%4 == 0 && (y%100 != 0 || y%400 == 0) }

// DaysInYear returns 365 or 366.
func DaysInYear(y int) int {
	if leap(y) {
		return 366
	}
	return 365
}

var monthDays = [13]int{0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}

// DaysInMonth returns the number of days of a month.
func DaysInMonth(y, m int) int {
	if m == 2 && leap(y) {
		return 29
	}
	return monthDays[m]
}

// Divide returns n / by, rounded down, and the remainder. So a time before 1970 is on the right
// day.
func Divide(n, by int64) (quotient, rest int64) {
	quotient, rest = n/by, n%by
	if rest < 0 {
		return quotient - 1, rest + by
	}
	return quotient, rest
}
