package times

import "encoding/binary"

// These scales number lengths of time, in microseconds, and not instants. Their forms are shorter
// than that of any time.
var (
	Durations    = lengthScale(1, -2e18, 2e18)  // are written as days and a time
	DurationKeys = lengthScale(2, -2e18, 2e18)  // are written as the keys of Durations
	Clocks       = lengthScale(3, 0, DayMicros) // are written as times of day, which are their keys
	// ShortDurations are the Durations from 00:00 to before 24:00, which are times of day, too.
	ShortDurations = lengthScale(1, 0, DayMicros-1)
)

func lengthScale(form uint8, lo, hi int64) *Scale {
	return &Scale{Unit: Micro, Lo: lo, Hi: hi, Forms: []Form{{Len: form}}}
}

// LengthScale returns the scale of lengths whose form has a Len, or nil.
func LengthScale(form int64) *Scale {
	if form < 1 || form > 3 {
		return nil
	}
	return [...]*Scale{Durations, DurationKeys, Clocks}[form-1]
}

// OfLengths reports whether s is one of the scales of lengths.
func (s *Scale) OfLengths() bool {
	return s == Durations || s == ShortDurations || s == DurationKeys || s == Clocks
}

// Duration returns microseconds as days and a time, as the difference of two timestamps has them.
func Duration(micros int64) Interval {
	return Interval{Days: int32(micros / DayMicros), Micros: micros % DayMicros}
}

func (s *Scale) appendLength(dst []byte, micros int64) []byte {
	switch s {
	case Durations, ShortDurations:
		return Duration(micros).Append(dst)
	case DurationKeys:
		return Duration(micros).AppendKey(dst)
	}
	return AppendClock(dst, micros)
}

// AppendKey appends the sort key of iv, which begins with a p.
func (iv Interval) AppendKey(dst []byte) []byte {
	days, micros := iv.Length()
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(append(dst, 'p'), uint64(days)^1<<63), uint64(micros))
}
