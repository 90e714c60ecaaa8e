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
	order := r.from.Order
	t, isTime := r.timeOf(s, order)
	if !isTime && r.Dates == 0 {
		if own := times.OrdersOf(s); own.Known() {
			order = own
			t, isTime = times.Parse(s, own)
		}
	}
	return r.appendParsedTime(dst, s, order, t, isTime)
}

// appendParsedTime is appendTime for a text that means t in an order, or is no time in it.
func (r *Rule) appendParsedTime(dst []byte, s string, order times.Order, t times.Time, isTime bool) ([]byte, Reason) {
	k, start, why := r.base.Kind, len(dst), Kept
	k.Order = order
	if r.texts != nil {
		var dropped bool
		if dst, dropped = r.texts.AppendRead(dst, s, &k); dropped {
			why = whyDropped(s)
		}
	}
	isRewritten := len(dst) > start
	if isRewritten && k.Of == column.Date {
		t, isTime = times.Parse(view(dst[start:]), 0)
	}
	switch {
	case isRewritten && k.IsInstant() && r.isForFile && !times.IsUTC(r.Zone.Name):
		return append(dst, 'Z'), why
	case isTime && k.Of == column.Date && t.Clock:
		return r.appendDay(dst[:start], s, t)
	case !isTime && !isRewritten && !r.isTimeInSomeOrder(s):
		return dst, Unreadable
	}
	return dst, why
}

// keepsTime reports whether a date or timestamp is valid, and loses nothing. So it is for one that
// needs another order of day and month: the reader of its file must see that text.
func (r *Rule) keepsTime(s string, order times.Order) bool {
	t, ok := r.timeOf(s, order)
	switch {
	case !ok:
		return r.isTimeInSomeOrder(s)
	case !t.Clock, r.base.IsInstant() && t.Nano%1e3 == 0:
		return true
	}
	var why Reason
	r.text, why = r.appendParsedTime(r.text[:0], s, order, t, true)
	return why == Kept && (r.base.Of != column.Date || t.IsMidnight()) // an offset may change the day
}

// keepsTimesLike reports whether keepsTime holds for all valid times in the ISO form of a text, if
// it does for that. A DATE takes a time as it is only at midnight, and a timestamp digits beyond
// microseconds only if they are zeros.
func (r *Rule) keepsTimesLike(text []byte) bool {
	t, ok := r.reader.Read(text)
	mayLoseTime := r.base.Of == column.Date && t.Clock
	mayLoseDigits := r.Zone.Style&(function.CutNanos|function.RoundNanos) != 0 && r.reader.Form.Digits > 6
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
		if dst, dropped = r.texts.AppendRead(dst, s, &r.base.Kind); dropped {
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
