package collate

import (
	"encoding/binary"

	"github.com/eau2db/eau2/internal/times"
)

// appendTimeOfDayKey appends a time of day as 09:30:00, and any other text as it is.
func appendTimeOfDayKey(dst []byte, s string) []byte {
	if micros, ok := times.ParseTimeOfDay(s); ok {
		return times.AppendTimeOfDay(dst, micros)
	}
	return append(dst, s...)
}

// appendIntervalKey appends the length of an interval. Other texts come after all intervals.
func appendIntervalKey(dst []byte, s string) []byte {
	iv, ok := times.ParseInterval(s)
	if !ok {
		return append(append(dst, 't'), s...)
	}
	days, micros := iv.Length()
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(append(dst, 'p'), uint64(days)^1<<63), uint64(micros))
}
