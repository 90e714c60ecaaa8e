package parquet

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// convert turns the stored values of a column into those of its type in eau2.
func (n *node) convert(v *values) error {
	for i := 0; n.promoted && n.logical == timestamp && i < len(v.ints); i++ {
		v.ints[i] *= int64(times.Day / times.Milli)
	}
	switch {
	case n.temporal():
		t := typetext.Times{Digits: n.unit}
		switch n.logical {
		case date:
			v.format(t.Date)
		case timeOfDay:
			v.format(t.Clock)
		default:
			v.format(t.Timestamp)
		}
	case n.logical == timeOfDay:
		v.clockMicros(n.unit)
	case n.isIntervalPart():
		v.extractIntervalPart(n.intervalPart)
	case n.kind == int96s && n.numbers != 0:
		return v.countInt96s(n.numbers)
	case n.kind == int96s:
		v.formatInt96s()
	case n.logical == decimal:
		return v.convertDecimals(n)
	case n.logical == float16:
		v.floats = v.floats[:0]
		for _, at := range v.start {
			v.floats = append(v.floats, half(binary.LittleEndian.Uint16(v.text[at:])))
		}
	case n.logical == uuid:
		v.formatBytes(36, sqltype.AppendUUID)
	case n.logical == interval:
		v.formatIntervals()
	case n.unsigned && n.kind == int32s:
		for i, x := range v.ints {
			v.ints[i] = int64(uint32(x))
		}
	case n.unsigned && n.kind == int64s:
		return v.uint64s(n.width)
	}
	return nil
}

// format makes strings of the numbers.
func (v *values) format(f func(b []byte, x int64) []byte) {
	v.start, v.end = v.start[:0], v.end[:0]
	text := make([]byte, 0, 20*len(v.ints))
	for _, x := range v.ints {
		at := len(text)
		text = f(text, x)
		v.add(at, len(text))
	}
	v.text = text
}

// formatBytes makes strings of values that are stored as bytes. Each string has about size bytes.
func (v *values) formatBytes(size int, f func(b, value []byte) []byte) {
	text := make([]byte, 0, size*len(v.start))
	for i, at := range v.start {
		lo := len(text)
		text = f(text, v.text[at:v.end[i]])
		v.start[i], v.end[i] = uint32(lo), uint32(len(text))
	}
	v.text = text
}

// formatInt96s makes strings of the timestamps that int96 reads.
func (v *values) formatInt96s() {
	v.ints = v.ints[:0]
	t := typetext.Times{Digits: 9}
	v.formatBytes(30, func(b, value []byte) []byte {
		day, nanos := int96(value)
		return t.TimestampOn(b, day, nanos)
	})
}

// formatIntervals makes strings of numbers of months, days and milliseconds.
func (v *values) formatIntervals() {
	t := typetext.Times{Digits: 3}
	v.formatBytes(32, func(b, value []byte) []byte {
		part := func(i int) int64 { return int64(binary.LittleEndian.Uint32(value[4*i:])) }
		return t.Interval(b, part(0), part(1), part(2))
	})
}

// half returns the value of a half-precision float.
func half(h uint16) float64 {
	sign, exp, frac := 1-float64(2*float64(h>>15)), int(h>>10&31), float64(h&1023)
	switch exp {
	case 0:
		return sign * math.Ldexp(frac, -24)
	case 31:
		if frac == 0 {
			return math.Inf(int(sign))
		}
		return math.NaN()
	}
	return sign * math.Ldexp(1024+frac, exp-25)
}
