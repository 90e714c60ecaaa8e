package govalue

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// encodeLoop sets the rows of out, which has its length and its NULLs, to some cells. The cell of a
// NULL is zero. It returns false if a value needs the Target.
type encodeLoop func(out *vector.Vec, from cells) bool

// encodeLoopFor returns the loop for a pair of types, or nil.
func (w *writer) encodeLoopFor(g *goType, to sqltype.Type, o Options) encodeLoop {
	within := g
	if g.class == pointerClass && !g.valuer || g.class == nullableClass {
		within = g.elem()
	}
	isFloat := to.Storage == column.Float && !to.IsWide()
	switch c := within.class; {
	case within.isUUID() && to.Sub == sqltype.UUID:
		return encodeWithNulls[[sqltype.UUIDBytes]byte](g, encodeUUIDs)
	case within.valuer:
	case c == boolClass && to.Storage == column.Bool:
		return encodeWithNulls[bool](g, encodeBools)
	case intEncoders[within.Type.Kind()] != nil && to.Storage == column.Int:
		return intEncoders[within.Type.Kind()](g)
	case within.Type.Kind() == reflect.Float64 && isFloat:
		return encodeWithNulls[float64](g, encodeFloats[float64])
	case within.Type.Kind() == reflect.Float32 && isFloat && to.Of != column.Decimal:
		return encodeWithNulls[float32](g, encodeFloats[float32])
	case within.Type.Kind() == reflect.Uint64 && to.Of == column.LongDigits:
		return encodeWithNulls[uint64](g, encodeDigits)
	case c == stringClass && to.Seen().Storage == column.String && to.Sub != sqltype.UUID:
		return encodeWithNulls[string](g, encodeStrings)
	case c == timeClass && to.Of == column.Timestamp && o.TimeNumbers:
		return encodeWithNulls[time.Time](g, encodeTimestamps)
	case c == timeClass && to.Of == column.Date && o.TimeNumbers:
		return encodeWithNulls[time.Time](g, w.encodeDates)
	case c == durationClass && to.Of == column.Interval:
		return encodeWithNulls[time.Duration](g, w.encodeDurations)
	case within.Type.Kind() == reflect.Float64 && to.StoresDigits():
		return encodeWithNulls[float64](g, encodeFloatDigits)
	case g.class == bytesClass && to.Sub == sqltype.Blob:
		return sliceEncoder(o, appendBytes)
	}
	return listLoopFor(g, to, o)
}

// encodeWithNulls returns a loop for g, which is a T, a pointer to one or a nullable T.
func encodeWithNulls[T any](g *goType, loop encodeLoop) encodeLoop {
	var validAt uintptr
	if g.class == nullableClass {
		validAt = g.Type.Field(1).Offset
	} else if g.class != pointerClass {
		return loop
	}
	var values []T
	return func(out *vector.Vec, from cells) bool {
		values = slices.Grow(values[:0], from.n)[:from.n]
		clear(values)
		for i := range values {
			switch {
			case g.class == pointerClass && *cell[*T](from, i) != nil:
				values[i] = **cell[*T](from, i)
			case g.class == nullableClass && *cell[bool](from.shifted(validAt), i):
				values[i] = *cell[T](from, i)
			default:
				out.SetNull(i)
			}
		}
		return loop(out, SliceOf(values).cells)
	}
}

var intEncoders = map[reflect.Kind]func(*goType) encodeLoop{
	reflect.Int: intEncoder[int], reflect.Uint: intEncoder[uint],
	reflect.Int8: intEncoder[int8], reflect.Uint8: intEncoder[uint8],
	reflect.Int16: intEncoder[int16], reflect.Uint16: intEncoder[uint16],
	reflect.Int32: intEncoder[int32], reflect.Uint32: intEncoder[uint32],
	reflect.Int64: intEncoder[int64], reflect.Uint64: intEncoder[uint64],
}

func intEncoder[T integer](g *goType) encodeLoop { return encodeWithNulls[T](g, encodeInts[T]) }

func encodeInts[T integer](out *vector.Vec, from cells) bool {
	ints := out.Int
	for i := range ints {
		n := *cell[T](from, i)
		ints[i] = int64(n)
		if (n < 0) != (int64(n) < 0) {
			return false
		}
	}
	return true
}

func encodeBools(out *vector.Vec, from cells) bool {
	for i := range out.Bool {
		out.Bool[i] = *cell[bool](from, i)
	}
	return true
}

func encodeFloats[T float32 | float64](out *vector.Vec, from cells) bool {
	floats := out.Float
	for i := range floats {
		x := float64(*cell[T](from, i))
		floats[i] = x
		if !(math.Abs(x) <= math.MaxFloat64) {
			return false
		}
	}
	return true
}

func encodeStrings(out *vector.Vec, from cells) bool {
	texts, longest := out.Str, 0
	for i := range texts {
		texts[i] = *cell[string](from, i)
		longest = max(longest, len(texts[i]))
	}
	return column.CheckString(longest) == nil
}

func encodeDigits(out *vector.Vec, from cells) bool {
	for i := range out.Str {
		out.SetTail(i, strconv.AppendUint(out.Tail(), *cell[uint64](from, i), 10))
	}
	vector.ZeroNulls(out.Str, out.Null)
	return true
}

func encodeUUIDs(out *vector.Vec, from cells) bool {
	for i := range out.Str {
		out.SetTail(i, sqltype.AppendUUID(out.Tail(), cell[[sqltype.UUIDBytes]byte](from, i)[:]))
	}
	vector.ZeroNulls(out.Str, out.Null)
	return true
}

// asNumbers makes out a vector of INTs with the same NULLs, and returns these INTs.
func asNumbers(out *vector.Vec) []int64 {
	nulls := out.Null
	out.Reset(column.Int, out.Len())
	out.Null = nulls
	return vector.ZeroNulls(out.Int, nulls)
}

// setScale marks the INTs of out as times, which are between two seconds. It returns false if the
// unit has no numbers for them.
func setScale(out *vector.Vec, first, last int64, u times.Unit, f times.Form) bool {
	lo, hi := times.Time{Sec: first}, times.Time{Sec: last, Nano: 1e9 - 1}
	if !lo.InRange() || !hi.InRange() {
		return false
	}
	out.Times = &vector.Times{Scale: times.Between(lo, hi, u, f)}
	return out.Times.Scale != nil
}

func (w *writer) encodeDates(out *vector.Vec, from cells) bool {
	days := asNumbers(out)
	first, last := int64(math.MaxInt64), int64(math.MinInt64)
	for i := range days {
		if out.IsNull(i) {
			continue
		}
		t := cell[time.Time](from, i)
		_, offset := t.Zone()
		local, isMidnight := w.clockForDate(t.Unix(), t.Nanosecond(), offset)
		if !isMidnight {
			return false
		}
		days[i], first, last = local/daySeconds, min(first, local), max(last, local)
	}
	return setScale(out, first, last, times.Day, times.Date)
}

// encodeTimestamps uses the largest unit that holds the times, as a chunk does.
func encodeTimestamps(out *vector.Vec, from cells) bool {
	numbers, unit := asNumbers(out), times.Second
	first, last := int64(math.MaxInt64), int64(math.MinInt64)
	for i := range numbers {
		if out.IsNull(i) {
			continue
		}
		t := cell[time.Time](from, i)
		numbers[i], first, last = t.Unix(), min(first, t.Unix()), max(last, t.Unix())
		if nanos := uint32(t.Nanosecond()); nanos != 0 && nanos%uint32(unit) != 0 {
			unit = times.UnitOf(int64(nanos))
		}
	}
	if unit == times.Second {
		return setScale(out, first, last, unit, times.Seconds)
	}
	perSecond := int64(times.Second / unit)
	for i := range numbers {
		numbers[i] = numbers[i]*perSecond + int64(uint32(cell[time.Time](from, i).Nanosecond())/uint32(unit))
	}
	return setScale(out, first, last, unit, times.Full)
}
