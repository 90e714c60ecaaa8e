package function

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/times"
)

// parseWidth reads the width of a bucket, such as '15 minutes' or '1h 30m'.
func parseWidth(s string) (width interval, err error) {
	iv, ok := times.ParseInterval(s)
	days, _ := iv.Length()
	width = interval{int64(iv.Months), int64(iv.Days)*day + iv.Micros, iv.Micros%day != 0}
	if _, number := ParseFloat(s); !ok || number || days > maxMicros/day || min(width.months, width.micros) != 0 || width.months == width.micros {
		return width, fmt.Errorf("'%.64s' is no width; write months or shorter units, such as INTERVAL '15 minutes'", s)
	}
	return width, nil
}

// FixedWidth is FixedUnit for the width of a bucket.
func FixedWidth(s string) times.Unit {
	w, err := parseWidth(s)
	if u := times.Unit(w.micros) * times.Micro; err == nil && w.months == 0 && day%w.micros == 0 && u.Valid() {
		return u
	}
	return 0
}

// buckets finds the starts of buckets that mostly have the same width.
type buckets struct {
	text  string
	width interval
}

// append appends the start of the bucket in which s lies. One of the buckets starts at origin.
// Buckets of months use only the month of origin.
func (b *buckets) append(dst []byte, width, s, origin string) ([]byte, error) {
	if width != b.text || width == "" {
		w, err := parseWidth(width)
		if err != nil {
			return nil, err
		}
		b.text, b.width = strings.Clone(width), w
	}
	m, ok := parseDateTime(s)
	from, ok2 := parseDateTime(origin)
	month := units["MONTH"]
	if b.width.months > 0 {
		_, since := calendar.Divide(month.number(m)-month.number(from), b.width.months)
		m = month.start(m).addMonths(int(-since))
	} else {
		_, since := calendar.Divide(m.sinceEpoch()-from.sinceEpoch(), b.width.micros)
		m = m.addMicros(-since)
		m.hasTime = b.width.clock || from.hasTime
	}
	if !ok || !ok2 || !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

// bucket has the overloads of TIME_BUCKET. Without an origin, weeks begin on Mondays.
var bucket = overloads(
	prepared(func() Overload {
		var b buckets
		return text2(func(dst []byte, width, s string) ([]byte, error) { return b.append(dst, width, s, "2000-01-03") })
	}),
	prepared(func() Overload { return text3(new(buckets).append) }),
)
