package pgtype

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

const epochDay = 10957 // binary times count from 2000-01-01

// isPlain reports whether s is a time that is written as PostgreSQL writes it. It is much faster
// than reading s, and leaves February 29 to that.
func isPlain(s string, oid OID) bool {
	if len(s) < 10 || !between(s, "0000-00-", "9999-19-") || !between(s[2:], "00-00-00", "99-19-39") || s[:4] == "0000" {
		return false
	}
	if exists := byte(two(s, 8)-1) < monthDays[two(s, 5)]; !exists || oid == Date {
		return exists && len(s) == 10
	}
	return len(s) >= 19 && s[10] == ' ' && between(s[11:], "00:00:00", "29:59:59") && two(s, 11) < 24 &&
		(len(s) == 19 || s[19] == '.' && len(s) <= 26 && s[len(s)-1] > '0' && strings.Trim(s[20:], "0123456789") == "")
}

// two returns the number of the two digits at i.
func two(s string, i int) int { return int((s[i]-'0')*10 + s[i+1] - '0') }

var monthDays = [20]byte{0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}

// between reports whether each of the first 8 bytes of s is from that of lo to that of hi.
func between(s, lo, hi string) bool {
	x := word(s)
	return (x|(x-word(lo))|(word(hi)-x))&highBits == 0
}

// instant appends a date or timestamp.
func (w *writer) instant(dst []byte, s string) ([]byte, bool) {
	if plain := isPlain(s, w.oid); plain && !w.binary && w.oid != Timestamptz {
		return append(dst, s...), true
	} else if plain && !w.binary && w.zone == nil {
		return append(append(dst, s...), w.zoned.Tail...), true
	} else if plain && w.binary && len(s) <= 19 {
		day := calendar.Day(100*two(s, 0)+two(s, 2), two(s, 5), two(s, 8)) - epochDay
		if w.oid == Date {
			return be.AppendUint32(dst, uint32(day)), true
		}
		return be.AppendUint64(dst, uint64(int64(day)*times.DayMicros+int64(3600*two(s, 11)+60*two(s, 14)+two(s, 17))*1e6)), true
	}
	t, ok := w.reader.Read(bytesOf(s))
	if !ok {
		t, ok = w.typ.Time(s)
	}
	if ok {
		if w.cuts(t) {
			w.lose("the end of the time was left out in", s, asText)
		}
		return w.appendInstant(dst, t), true
	}
	name := times.Infinity(s)
	switch {
	case name == "":
		return w.null(dst, s)
	case !w.binary:
		return append(dst, name...), true
	}
	days, micros := int32(math.MaxInt32), int64(math.MaxInt64)
	if name == "-infinity" {
		days, micros = math.MinInt32, math.MinInt64
	}
	if w.oid == Date {
		return be.AppendUint32(dst, uint32(days)), true
	}
	return be.AppendUint64(dst, uint64(micros)), true
}

// scaledInstant is instant for a row of a vector with Times.
func (w *writer) scaledInstant(dst []byte, v *vector.Vec, row int) ([]byte, bool) {
	if t := v.Times.Unit.Time(v.Int[row]); v.IsInstant(row) && !w.cuts(t) {
		return w.appendInstant(dst, t), true
	}
	return w.instant(dst, v.TimeText(row))
}

// cuts reports whether t is finer than the type of the column.
func (w *writer) cuts(t times.Time) bool {
	return t.Nano%1e3 != 0 || w.oid == Date && (t.Sec%86400 != 0 || t.Nano != 0)
}

// appendInstant appends the day or the microsecond in which t lies.
func (w *writer) appendInstant(dst []byte, t times.Time) []byte {
	switch {
	case w.binary && w.oid == Date:
		day, _ := times.Day.Number(t)
		return be.AppendUint32(dst, uint32(day-epochDay))
	case w.binary:
		micros, _ := times.Micro.Number(t)
		return be.AppendUint64(dst, uint64(micros-epochDay*times.DayMicros))
	}
	form, at := &times.Full, len(dst)
	if w.oid == Date {
		form = &times.Date
	} else if w.oid == Timestamptz {
		form = &w.zoned
		if w.zone != nil {
			w.zone.SetOffset(form, t)
		}
	}
	t.Nano -= t.Nano % 1e3
	if dst = w.clock.Append(dst, form, t); string(dst[at:at+4]) == "0000" { // the year before 1
		dst[at+3] = '1'
		dst = append(dst, " BC"...)
	}
	return dst
}

func (w *writer) timeOfDay(dst []byte, s string) ([]byte, bool) {
	micros, ok := times.ParseTimeOfDay(s)
	switch {
	case !ok:
		return w.null(dst, s)
	case w.binary:
		return be.AppendUint64(dst, uint64(micros)), true
	}
	return times.AppendTimeOfDay(dst, micros), true
}

// interval appends an interval; as text in the IntervalStyle postgres.
func (w *writer) interval(dst []byte, s string) ([]byte, bool) {
	iv, ok := times.ParseInterval(s)
	switch {
	case !ok:
		return w.null(dst, s)
	case w.binary:
		return be.AppendUint32(be.AppendUint32(be.AppendUint64(dst, uint64(iv.Micros)), uint32(iv.Days)), uint32(iv.Months)), true
	}
	before := int64(0) // the last part that was written
	for i, n := range [...]int64{int64(iv.Months / 12), int64(iv.Months % 12), int64(iv.Days), iv.Micros} {
		if n == 0 && (i < 3 || before != 0) {
			continue
		}
		if before != 0 {
			dst = append(dst, ' ')
		}
		if before < 0 && n > 0 {
			dst = append(dst, '+')
		}
		before = n
		if i == 3 {
			dst = times.AppendTimeOfDay(dst, n)
		} else {
			dst = append(strconv.AppendInt(dst, n, 10), [...]string{" year", " mon", " day"}[i]...)
			if n != 1 {
				dst = append(dst, 's')
			}
		}
	}
	return dst, true
}

// instant reads the text of a date or timestamp. A timestamptz is converted to UTC, and the others
// ignore an offset.
func (d *Decoder) instant(s string) (column.Value, error) {
	if d.zone == nil && isPlain(s, d.typ.OID) {
		return column.StringValue(s), nil
	}
	if name := times.Infinity(s); name != "" {
		return column.StringValue(name), nil
	}
	text := s
	if rest, first := strings.CutPrefix(s, "0001-"); first && strings.HasSuffix(s, " BC") {
		text = "0000-" + strings.TrimSuffix(rest, " BC")
	}
	if n := int(times.Date.Len); len(text) > n && text[4] == '-' && text[7] == '-' {
		if zone := strings.TrimLeft(text[n:], " "); zone != "" && strings.IndexByte("+-Z", zone[0]) >= 0 { // JDBC's dates
			text = text[:n] + " 00:00" + zone
		}
	}
	const order = times.MonthFirst | times.ShortYears
	t, zoned, ok := times.ParseLocal(text, order)
	if zoned && d.typ.OID == Timestamptz {
		t, ok = times.Parse(text, order)
	} else if ok && d.zone != nil {
		t, ok = d.zone.FromLocal(t)
	} else if ok && zoned && d.typ.OID == Timestamp {
		instant, _ := times.Parse(text, order)
		d.checkOffset(s, instant, t.Sec-instant.Sec)
	}
	if !ok && !strings.EqualFold(s, "epoch") {
		return d.invalid(s)
	}
	return d.time(t)
}

// timeOfDay reads the text of a time, and ignores an offset.
func (d *Decoder) timeOfDay(text string) (column.Value, error) {
	s := trim(text)
	micros, zoned, ok := times.ParseLocalTimeOfDay(s)
	if !ok { // 24:00
		micros, ok = times.ParseTimeOfDay(s)
	} else if zoned {
		inUTC, _ := times.ParseTimeOfDay(s)
		const halfDay = times.DayMicros / 2
		ahead := (micros-inUTC+3*halfDay)%times.DayMicros - halfDay
		d.checkOffset(s, times.Time{Sec: time.Now().Unix()}, ahead/1e6)
	}
	if !ok {
		return d.invalid(text)
	}
	d.HasExcess = d.KeepsExcess && !zoned && times.HasNanos(s)
	if d.HasExcess {
		return column.StringValue(s), nil
	}
	return d.made(times.AppendTimeOfDay(d.buf[:0], micros))
}

// checkOffset reports the offset of a local time, unless it is 0 or that of the session's zone,
// which JDBC adds to each local time.
func (d *Decoder) checkOffset(s string, instant times.Time, ahead int64) {
	isOwn := d.own != nil && d.own.Ahead(instant.Sec*1e6) == ahead*1e6
	if ahead != 0 && !isOwn {
		d.lose(loss.OffsetIgnored, s, loss.OffsetAdvice)
	}
}

func (d *Decoder) time(t times.Time) (column.Value, error) {
	d.HasExcess = d.KeepsExcess && (t.Nano%1e3 != 0 || d.typ.OID == Date && !t.IsMidnight())
	if d.typ.OID == Date && !d.HasExcess {
		return d.made(d.clock.Append(d.buf[:0], &times.Date, t))
	}
	return d.made(d.clock.Append(d.buf[:0], &times.Full, t))
}

// binaryInstant reads a date or timestamp, whose largest value stands for infinity.
func (d *Decoder) binaryInstant(n, infinite int64) (column.Value, error) {
	switch s, ok := d.finiteInstant(n); {
	case ok:
		return column.StringValue(s), nil
	case n == infinite:
		return column.StringValue("infinity"), nil
	case n == -infinite-1:
		return column.StringValue("-infinity"), nil
	}
	return column.Value{}, sqlstate.New(sqlstate.DatetimeFieldOverflow,
		d.typ.Name+" out of range: the years are from 1 BC to 9999")
}

// finiteInstant returns the text of a binary date or timestamp, if the engine has its year.
func (d *Decoder) finiteInstant(n int64) (_ string, ok bool) {
	perDay, unit, form := int64(times.DayMicros), times.Micro, &times.Full
	if d.typ.OID == Date {
		perDay, unit, form = 1, times.Day, &times.Date
	}
	if n < (calendar.First-epochDay)*perDay || n >= (calendar.Last+1-epochDay)*perDay {
		return "", false
	}
	d.buf = d.clock.Append(d.buf[:0], form, unit.Time(n+epochDay*perDay))
	return view(d.buf), true
}
