package format

import (
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// convert returns the values of v, of the column called name, in the type typ that c gives to t.
// They may share its memory.
func (c *Converter) convert(name string, t sqltype.Type, typ arrow.DataType, v *vector.Vec) parquet.Typed {
	switch {
	case t.Sub == sqltype.Blob:
		return parquet.Plain(v)
	case t.Sub == sqltype.UUID:
		return c.uuids(name, v)
	case t.Sub == sqltype.Float32:
		return c.floats32(name, v)
	case t.Of.IsTime():
		return parquet.Plain(c.instants(name, t.Kind, unitOf(typ), v))
	case t.IsHuge():
		return c.hugeIntegers(name, v)
	case isDecimal128(t.Kind):
		return c.decimals(name, t, v)
	case t.IsNested():
		return c.nestedValues(name, t, v)
	case t.Of == column.Interval:
		return wordsOf(v, func(dst *[2]uint64, row int) bool { return c.interval(dst, name, v.Text(row)) })
	case hasUnits(v) && v.Nested.Lengths != nil:
		micros, _ := wordsIn(v)
		if !slices.ContainsFunc(micros, func(n int64) bool { return n < 0 || n >= dayMicros }) {
			return parquet.Plain(&vector.Vec{Type: column.Int, Int: micros, Null: v.Null})
		}
	}
	micros, null := convertRows(v, func(dst *int64, row int) bool { return c.timeOfDay(dst, name, v.Text(row)) })
	return parquet.Plain(&vector.Vec{Type: column.Int, Int: micros, Null: null})
}

// convertRows returns what set makes of the rows of v that are not NULL. Those for which it returns
// false become NULL.
func convertRows[T any](v *vector.Vec, set func(dst *T, row int) bool) (values []T, null []bool) {
	values, null = make([]T, v.Len()), slices.Clone(v.Null)
	for row := range values {
		if v.IsNull(row) || set(&values[row], row) {
			continue
		}
		if null == nil {
			null = make([]bool, len(values))
		}
		null[row] = true
	}
	return values, null
}

// wordsOf is convertRows for values of 16 bytes.
func wordsOf(v *vector.Vec, set func(dst *[2]uint64, row int) bool) parquet.Typed {
	words, null := convertRows(v, set)
	return parquet.Typed{N: len(words), Vec: &vector.Vec{Null: null}, Words: words}
}

// timeOfDay sets the microseconds since midnight. It returns false if the value becomes NULL.
func (c *Converter) timeOfDay(micros *int64, name, text string) (ok bool) {
	if *micros, ok = times.ParseTimeOfDay(text); !ok {
		c.Lose(name, "texts that are no times of day became NULL", text)
	}
	return ok
}

const dayMicros = int64(times.Day / times.Micro)

// interval writes months, days and nanoseconds.
func (c *Converter) interval(dst *[2]uint64, name, text string) bool {
	iv, ok := times.ParseInterval(text)
	if !ok {
		c.Lose(name, "texts that are no intervals became NULL", text)
		return false
	}
	days, micros, most := int64(iv.Days), iv.Micros, int64(math.MaxInt64/1000)
	if c.parquet {
		most = math.MaxInt32 * 1000
	}
	if micros > most || micros < -most || c.parquet && (micros < 0 || days < 0) { // whole days move, so that it fits
		days, micros = days+micros/dayMicros, micros%dayMicros
		if micros < 0 {
			days, micros = days-1, micros+dayMicros
		}
	}
	if days != int64(int32(days)) || c.parquet && (iv.Months < 0 || days < 0) {
		c.Lose(name, "intervals that are negative or too long for this format became NULL", text)
		return false
	}
	if c.parquet && micros%1000 != 0 {
		c.Lose(name, "digits beyond milliseconds are left out", text)
	}
	dst[0], dst[1] = uint64(uint32(iv.Months))|uint64(days)<<32, uint64(micros*1000)
	return true
}
