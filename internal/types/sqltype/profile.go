package sqltype

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// KindOfProfile returns the kind of a column of strings in a text file. given is the order of day
// and month that an option names, or 0. If the values must show it, the Order is times.Unclear.
//
// The kind is meant to be declared. [Declaration.Decide] estimates it from the statistics of
// chunks, and must go on doing so in the same way, since stored tables get their kinds from it.
func KindOfProfile(p times.Profile, given times.Order) Kind {
	first := p.First
	values, clear, needOrder := first.Len(), first.Count(times.ClearTime), first.Count(times.NeedsOrder)
	// Some codes look like dates with short years, so nearly all values must be such.
	short := first.Count(times.ShortYear)
	if given&times.ShortYears != 0 || p.Orders&times.ShortYears != 0 && 10*(clear+needOrder+short) >= 9*values {
		needOrder += short
	}
	k := Kind{Of: column.Date, Order: given}
	switch {
	case 2*first.Count(times.TimeOfDay) > values && first.Count(times.Elapsed) == 0:
		return TimeOfDay
	case 2*(clear+needOrder) <= values:
		return Kind{}
	case p.Zone:
		k.Of, k.Sub = column.Timestamp, WithZone
	case p.Clock:
		k.Of = column.Timestamp
	}
	if given == 0 && needOrder > clear {
		k.Order = times.Unclear
	}
	return k
}
