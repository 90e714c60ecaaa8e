package function

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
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

// buckets finds the starts of buckets.
type buckets struct{ widths formatCache[interval] }

func newBuckets() *buckets { return &buckets{formatCache[interval]{compile: parseWidth}} }

// append appends the start of the bucket in which s lies.
func (b *buckets) append(dst []byte, width, s, origin string) ([]byte, error) {
	w, err := b.widths.get(width)
	if err != nil {
		return nil, err
	}
	m, ok := parseDateTime(s)
	from, ok2 := parseDateTime(origin)
	m = w.start(m, from)
	if !ok || !ok2 || !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

// start returns the start of the bucket of this width in which m lies. One of the buckets starts at
// origin. Buckets of months use only the month of origin.
func (width interval) start(m, origin dateTime) dateTime {
	if width.months > 0 {
		month := unit{months: 1}
		_, since := calendar.Divide(month.number(m)-month.number(origin), width.months)
		return month.start(m).addMonths(int(-since))
	}
	_, since := calendar.Divide(m.sinceEpoch()-origin.sinceEpoch(), width.micros)
	m = m.addMicros(-since)
	m.hasTime = width.clock || origin.hasTime
	return m
}

// defaultOrigin lets weeks begin on Mondays, and buckets of months in January.
const defaultOrigin = "2000-01-03"

// nativeBucket returns the native form of TIME_BUCKET with some arguments.
func nativeBucket(args ...column.Type) Overload {
	return withConstants(column.Int, args, func(texts []string) (Kernel, error) {
		width, err := parseWidth(texts[0])
		origin, _ := parseDateTime(defaultOrigin)
		return func(args []*vector.Vec, out *vector.Vec) error {
			return eachInstant(out, func(i int) (int64, bool) {
				if len(args) > 2 {
					origin = ofEpoch(args[2].Int[i])
				}
				return width.start(ofEpoch(args[1].Int[i]), origin).sinceEpoch(), true
			})
		}, err
	})
}

// bucket has the overloads of TIME_BUCKET.
var bucket = allSafeIf(parsesAt(0, parseWidth),
	withNative(prepared(func() Overload {
		b := newBuckets()
		return text2(func(dst []byte, width, s string) ([]byte, error) { return b.append(dst, width, s, defaultOrigin) })
	}), nativeBucket(column.String, column.Int)),
	withNative(prepared(func() Overload { return text3(newBuckets().append) }), nativeBucket(column.String, column.Int, column.Int)),
)
