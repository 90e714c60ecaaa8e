package times

import (
	"slices"
	"strings"
)

// Class is what a string is, as far as the type of its column depends on it.
type Class uint8

// The classes.
const (
	NoValue    Class = iota // empty, missing or infinite; it does not count
	NoTime                  // any other text
	ClearTime               // a time by itself
	NeedsOrder              // a time with an Order
	ShortYear               // a time with ShortYears
	TimeOfDay               // such as 9:30
	Elapsed                 // a duration such as 25:10
)

// ClassOf returns the class of a string.
func ClassOf(s string) Class {
	isBlank := s == "" || s[0] <= ' ' && strings.TrimLeft(s, " \t") == ""
	isPlaceholder := isBlank || IsMissing(s) || Infinity(s) != ""
	if isPlaceholder || strings.HasPrefix(s, "0000-00-00") {
		return NoValue
	}
	if beginsWithClock(s) {
		if _, ok := ParseTimeOfDay(s); ok {
			return TimeOfDay
		} else if _, ok := ParseInterval(s); ok {
			return Elapsed
		}
		return NoTime
	}
	if _, ok := inAnyOrder(s); !ok {
		return NoTime
	} else if _, ok := Parse(s, 0); ok {
		return ClearTime
	} else if _, o, _, _ := orders(s); o != 0 && o&ShortYears == 0 {
		return NeedsOrder
	}
	return ShortYear
}

// beginsWithClock reports whether s begins as a time of day does.
func beginsWithClock(s string) bool {
	if s[0]-'0' > 9 {
		return false
	}
	minutes, ok := strings.CutPrefix(strings.TrimLeft(s, "0123456789"), ":")
	return ok && len(minutes) >= 2 && minutes[1]-'0' <= 9
}

// Run is a number of consecutive values of one class.
type Run struct {
	Class  Class
	Values int
}

// Sample has the classes of the first values of some rows, up to SampleSize.
type Sample []Run

// With returns s with further values, as far as it has room. It may change the last run of s.
func (s Sample) With(later ...Run) Sample {
	room := SampleSize - s.Len()
	for _, r := range later {
		r.Values = min(r.Values, room)
		if r.Class != NoValue && r.Values > 0 {
			s, room = s.Append(r), room-r.Values
		}
	}
	return s
}

// Append is With for a caller who counts the values.
func (s Sample) Append(r Run) Sample {
	if len(s) == 0 || s[len(s)-1].Class != r.Class {
		return append(s, r)
	}
	s[len(s)-1].Values += r.Values
	return s
}

// Len returns the number of values.
func (s Sample) Len() (n int) {
	for _, r := range s {
		n += r.Values
	}
	return n
}

// Count returns the number of values of a class.
func (s Sample) Count(c Class) (n int) {
	for _, r := range s {
		if r.Class == c {
			n += r.Values
		}
	}
	return n
}

// IsSettled reports whether no later value can change what most of the first ones are.
func (s Sample) IsSettled() bool { return s.Len() == SampleSize || 2*s.Count(NoTime) >= SampleSize }

// Profile has all that decides whether a column of strings has times, and of which type. Unlike
// Notes, the profiles of consecutive rows add up to the same one wherever the rows are cut.
type Profile struct {
	First Sample `json:",omitempty"`

	// These are about all values. See Notes.
	Clock  bool  `json:",omitempty"`
	Zone   bool  `json:",omitempty"`
	Orders Order `json:",omitempty"`
	// IsPartial says that they miss a chunk, which was taken for text by its first values.
	IsPartial bool `json:",omitempty"`
}

// Add adds the profile of the next rows. It leaves copies of p as they are.
func (p *Profile) Add(later Profile) {
	if len(later.First) > 0 && p.First.Len() < SampleSize {
		p.First = slices.Clone(p.First).With(later.First...)
	}
	p.Clock, p.Zone, p.Orders = p.Clock || later.Clock, p.Zone || later.Zone, p.Orders|later.Orders
	p.IsPartial = p.IsPartial || later.IsPartial
}

// ProfileOf returns the profile of a chunk with some first values, and a number of values in all. n
// may be nil.
func ProfileOf(first Sample, n *Notes, values int64) Profile {
	if n == nil || n.OfDay > 0 && n.Odd == "" { // Look would have found a time of day odd
		return Profile{First: first, IsPartial: values > SampleSize}
	}
	zone := n.Zone || slices.ContainsFunc(n.Forms, Form.HasZone)
	return Profile{First: first, Clock: n.Clock, Zone: zone, Orders: n.Orders}
}
