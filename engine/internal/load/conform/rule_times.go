package conform

import (
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/times"
)

// appendTime is the textRule of dates and timestamps. A valid one keeps its spelling unless it must
// change, because the order of day and month may depend on other rows.
func (r *Rule) appendTime(dst []byte, s string) ([]byte, Reason) {
	dst, why := r.appendTimeIn(dst, s, r.from.Order)
	if why != Unreadable {
		return dst, why
	}
	if own := times.OrdersOf(s); own.Known() && r.Dates == 0 {
		return r.appendTimeIn(dst, s, own)
	} else if r.isTimeInSomeOrder(s) {
		return dst, Kept
	}
	return dst, Unreadable
}

// appendTimeIn is appendTime for one order of day and month.
func (r *Rule) appendTimeIn(dst []byte, s string, order times.Order) ([]byte, Reason) {
	k, start, local := r.base.Kind, len(dst), s
	k.Order = order
	if r.texts != nil {
		var dropped, isTime bool
		dst, dropped, isTime = r.texts.AppendRead(dst, s, &k)
		if len(dst) > start {
			local, isTime = view(dst[start:]), true
			if k.IsInstant() && r.isForFile && !times.IsUTC(r.Zone.Name) {
				dst = append(dst, 'Z')
			}
		}
		switch {
		case !isTime:
			return dst, Unreadable
		case dropped:
			return dst, whyDropped(s)
		case k.Of != column.Date:
			return dst, Kept
		}
	}
	t, isTime := r.timeOf(local, order)
	if !isTime {
		return dst, Unreadable
	} else if k.Of == column.Date && t.Clock {
		return r.appendDay(dst[:start], s, t)
	}
	return dst, Kept
}

// keepsTime reports whether a date or timestamp is sure to be valid, and to lose nothing. So it is
// for one that needs another order of day and month: the reader of its file must see that text.
func (r *Rule) keepsTime(s string, order times.Order) bool {
	t, ok := r.reader.Read(bytesOf(s))
	hasOffset := r.reader.Form.Ahead != 0
	if !ok {
		t, hasOffset, ok = times.ParseLocal(s, order)
	}
	switch {
	case !ok:
		return r.isTimeInSomeOrder(s)
	case r.base.Of == column.Date:
		return t.IsMidnight() && !hasOffset
	case r.texts == nil:
		return true
	case t.Nano%1e3 != 0 && r.cutsNanos():
		return false
	}
	return !hasOffset || r.base.IsInstant()
}

func (r *Rule) cutsNanos() bool { return r.Zone.Style&(function.CutNanos|function.RoundNanos) != 0 }

// keepsTimesLike reports whether keepsTime holds for all valid times in the ISO form of a text, if
// it does for that. A DATE takes a time as it is only at midnight, and a timestamp digits beyond
// microseconds only if they are zeros.
func (r *Rule) keepsTimesLike(text []byte) bool {
	t, ok := r.reader.Read(text)
	mayLoseTime := r.base.Of == column.Date && t.Clock
	mayLoseDigits := r.cutsNanos() && r.reader.Form.Digits > 6
	return ok && !mayLoseTime && !mayLoseDigits
}

// timeOf is times.Parse, and faster for a text in the form of the last one.
func (r *Rule) timeOf(s string, order times.Order) (t times.Time, ok bool) {
	if t, ok = r.reader.Read(bytesOf(s)); ok {
		return t, true
	}
	return times.Parse(s, order)
}

func bytesOf(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// appendDay is appendTime for a DATE whose text s has a time of day, and means t.
func (r *Rule) appendDay(dst []byte, s string, t times.Time) ([]byte, Reason) {
	if !t.IsMidnight() {
		return times.Date.Append(dst, t), DroppedTime
	}
	if own, ok := r.timeOf(s, r.base.Order); ok && own.Sec == t.Sec { // midnight is the date
		return dst, Kept
	}
	return times.Date.Append(dst, t), Kept
}

// whyDropped returns the Reason for a text of which function.TimeTexts has dropped something.
func whyDropped(s string) Reason {
	if times.HasNanos(s) {
		return DroppedNanos
	}
	return DroppedOffset
}

// isTimeInSomeOrder reports whether a text may be a time, when its order of day and month is known.
func (r *Rule) isTimeInSomeOrder(s string) bool {
	return isOrderedTime(s, r.Dates) || times.Infinity(s) != ""
}

// isOrderedTime reports whether s is a time in an order of day and month, or in any if that is 0.
func isOrderedTime(s string, given times.Order) bool {
	for _, order := range [...]times.Order{times.MonthFirst, times.DayFirst, times.YearFirst} {
		if given != 0 && given&order == 0 {
			continue
		}
		if _, ok := times.Parse(s, order|times.ShortYears); ok {
			return true
		}
	}
	return false
}

// appendTimeOfDay is the textRule of times of day and intervals.
func (r *Rule) appendTimeOfDay(dst []byte, s string) ([]byte, Reason) {
	start, why := len(dst), Kept
	if r.texts != nil {
		var dropped bool
		if dst, dropped, _ = r.texts.AppendRead(dst, s, &r.base.Kind); dropped {
			why = whyDropped(s)
		}
	}
	if len(dst) > start {
		s = view(dst[start:])
	}
	if r.base.Has(s) {
		return dst, why
	}
	t, isTimestamp := times.Parse(s, 0)
	if !isTimestamp || !t.Clock || r.base.Of != column.Time {
		return dst[:start], Unreadable
	}
	day, _ := times.Day.Number(t)
	micros, _ := times.Micro.Number(t)
	return times.AppendTimeOfDay(dst[:start], micros-day*times.DayMicros), DroppedDay
}
