package column

import (
	"slices"

	"github.com/eau2db/eau2/internal/types/times"
)

// TimeForm is one of the usual ways to write a date with its time of day: with a space or T, with
// 0, 3 or 6 digits after the second, with or without Z. If all values of a STRING column in a
// chunk have the same, the Array has numbers in their place: the units since 1970-01-01, such as
// seconds. Stats.Time has the form. The Array then has an INT layout, although its type is STRING.
type TimeForm uint8

// The forms of dates, whose numbers are days: 2024-05-01, 2024-05 and 2024. Stats.Time never has
// them. The number for a month or year is its first day.
const (
	Day TimeForm = 1 + iota
	Month
	Year
)

// timeForms has all times of each form, by number. The first is for columns without times.
var timeForms = func() (all []times.Scale) {
	add := func(u times.Unit, f times.Form) {
		lo, hi := u.Bounds()
		all = append(all, times.Scale{Unit: u, Lo: lo, Hi: hi, Forms: []times.Form{f}})
	}
	for _, f := range []times.Form{{}, times.Date, times.YearMonth, times.YearOnly} {
		add(times.Day, f)
	}
	for i, u := range []times.Unit{times.Second, times.Milli, times.Micro} {
		for _, t := range []bool{false, true} {
			for _, zone := range []string{"", "Z"} {
				add(u, times.Form{Len: times.Seconds.Len, T: t, Digits: uint8(3 * i), Tail: zone})
			}
		}
	}
	return all
}()

// TimeFormOf returns the form for numbers that count perSecond to the second: 1, 1000 or 1000000.
// Its strings have a space after the date, and no zone.
func TimeFormOf(perSecond int64) TimeForm {
	return TimeForm(slices.IndexFunc(timeForms, func(s times.Scale) bool { return int64(times.Second/s.Unit) == perSecond }))
}

// timeFormIn returns the TimeForm of a chunk, or 0 if it has none.
func timeFormIn(n *times.Notes) TimeForm {
	return TimeForm(max(0, slices.IndexFunc(timeForms, func(s times.Scale) bool {
		return s.Unit == n.Unit && s.Unit != times.Day && slices.Equal(s.Forms, n.Forms)
	})))
}

// Valid reports whether f is a form. The zero TimeForm is none.
func (f TimeForm) Valid() bool { return f > 0 && int(f) < len(timeForms) }

// Scale returns the numbering of all times of the form, for the engine.
func (f TimeForm) Scale() *times.Scale { return &timeForms[f] }

// Len returns the length of all strings of the form.
func (f TimeForm) Len() int { return len(f.Append(make([]byte, 0, 32), 0)) }

// PerSecond returns how many units a second has. It returns 0 for dates, whose unit is a day.
func (f TimeForm) PerSecond() int64 { return int64(times.Second / f.Scale().Unit) }

// Parse returns the number for a string. ok is false if Append would not give the same string.
func (f TimeForm) Parse(text string) (n int64, ok bool) {
	if n, ok = f.Scale().Number(text); !ok || f.PerSecond() == 0 || string(f.Append(make([]byte, 0, 32), n)) != text {
		return 0, false
	}
	return n, true
}

// Append appends the string for a number to dst.
func (f TimeForm) Append(dst []byte, n int64) []byte { return f.AppendAll(dst, []int64{n}) }

// AppendAll appends the strings for all numbers to dst.
func (f TimeForm) AppendAll(dst []byte, numbers []int64) []byte {
	var w times.Writer
	for _, n := range numbers {
		dst = f.Scale().AppendText(dst, &w, n, 0)
	}
	return dst
}

// Search returns the least number whose string is not below text, and whether it is text itself.
// If all strings are below, it returns a number above all others.
func (f TimeForm) Search(text string) (n int64, equal bool) { return f.Scale().Search(text) }

// Numbers returns a, a STRING Array whose values have the form f, as an INT Array. It shares the
// memory of a, which may also have no values at all.
func (a *Array) Numbers(f TimeForm) *Array {
	r := *a
	r.Type, r.Stats = Int, a.Stats.Numbers(f)
	if a.Stats.Time == 0 {
		r.Layout, r.I8, r.Off, r.Data = Int8, make([]int8, a.N), nil, nil
	}
	return &r
}

// number returns a minimum or maximum of Stats as an INT.
func (f TimeForm) number(v Value) Value {
	if n, ok := f.Parse(v.Str); v.Valid && ok {
		return IntValue(n)
	}
	return Null(Int)
}

// Numbers returns the statistics of a STRING Array whose values have the form f for its numbers.
func (s Stats) Numbers(f TimeForm) Stats {
	s.Min, s.Max, s.Time, s.Times = f.number(s.Min), f.number(s.Max), 0, nil
	return s
}
