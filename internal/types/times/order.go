package times

import (
	"fmt"
	"math/bits"
	"strings"
)

// Order says how to read a date such as 01/02/2024. With the zero Order and with an unclear one it
// is an odd text.
type Order uint8

// The orders. They are bits, so the orders of two values can be joined by |.
const (
	DayFirst Order = 1 << iota
	MonthFirst
	ShortYears // beside another: a year may have two digits, for 1969 to 2068
	YearFirst

	Unclear  = DayFirst | MonthFirst
	anyOrder = Unclear | YearFirst
)

// Known reports whether o says which part of a date comes first.
func (o Order) Known() bool { return bits.OnesCount8(uint8(o&anyOrder)) == 1 }

// Unclear reports whether o has several orders.
func (o Order) Unclear() bool { return o&anyOrder != 0 && !o.Known() }

// ParseOrder returns the Order for the option dates: dmy, mdy, ymd, or "" if it is not given.
func ParseOrder(name string) (Order, error) {
	switch strings.ToLower(name) {
	case "":
		return 0, nil
	case "dmy":
		return DayFirst | ShortYears, nil
	case "mdy":
		return MonthFirst | ShortYears, nil
	case "ymd":
		return YearFirst | ShortYears, nil
	}
	return 0, fmt.Errorf("dates must be 'dmy', 'mdy' or 'ymd', not '%s'", name)
}

// OrdersOf returns the orders in which s is a time, if it needs one: Unclear for 01/02/2024,
// DayFirst for 31/12/2023, and MonthFirst with ShortYears for 1/15/24. It returns 0 for all other
// strings, and for those that are rather versions or codes, such as 1.2.10.
func OrdersOf(s string) Order {
	if _, ok := Parse(s, 0); ok {
		return 0
	}
	_, o, _, _ := orders(s)
	return o
}

// orders is OrdersOf for a string that is no time without an Order. ok says that one makes it t,
// and zoned that it then has an offset or a zone.
func orders(s string) (t Time, o Order, zoned, ok bool) {
	for _, try := range [...]Order{DayFirst, MonthFirst, YearFirst} {
		p := parser{s: s}
		if at, isTime := p.time(try | ShortYears); isTime {
			t, o, zoned, ok = at, o|try, p.zoned, true
			if p.short {
				o |= ShortYears
			}
		}
	}
	if o&ShortYears == 0 {
		return t, o, zoned, ok
	}
	s = strings.TrimLeft(s, " ")
	padded := len(s) >= len("15.01.24") && s[2] == s[5] && s[2]-'0' > 9
	switch {
	case t.Clock && !strings.Contains(s[:3], "."), strings.Contains(s[:3], "/"), padded && s[2] == '-':
		return t, o, zoned, true
	case o&DayFirst != 0 && (t.Clock || padded && (s[0] == '0' || s[3] == '0' || s[:2] > "12")):
		return t, DayFirst | ShortYears, zoned, true
	}
	return t, 0, zoned, true
}
