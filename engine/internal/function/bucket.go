package function

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/times"
)

// parseWidth reads the width of a bucket, such as '15 minutes' or '1h 30m'.
func parseWidth(s string) (width interval, err error) {
	wrong := fmt.Errorf("'%.64s' is no width; write months or shorter units, such as INTERVAL '15 minutes'", s)
	for rest := strings.TrimSpace(s); rest != ""; {
		name := strings.TrimLeft(rest, "0123456789. ")
		n, err := strconv.ParseFloat(strings.TrimSpace(rest[:len(rest)-len(name)]), 64)
		rest = strings.TrimLeftFunc(name, unicode.IsLetter)
		u, unknown := singleUnit(name[:len(name)-len(rest)])
		months, micros := n*float64(u.months), n*float64(u.micros)
		if err != nil || unknown != nil || months != float64(int64(months)) || months > float64(maxMonths-width.months) || micros > float64(maxMicros-width.micros) {
			return width, wrong
		}
		width.months, width.micros = width.months+int64(months), width.micros+int64(micros+0.5)
	}
	if width.clock = width.micros%day != 0; (width.months > 0) == (width.micros > 0) {
		return width, wrong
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
	if month := units["MONTH"]; b.width.months > 0 {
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
