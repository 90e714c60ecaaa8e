package format

import (
	"encoding/binary"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/times"
)

// convert returns the values of v, of the column called name, in the type typ that c gives to t. It
// avoids array.NewBuilder, which links the builders of all types.
func (c *Converter) convert(name string, t collate.Type, typ arrow.DataType, v *vector.Vec) arrow.ArrayData {
	if subtypesInArrow[t.Sub] != nil {
		return c.subtypeArray(name, typ, v)
	}
	if t.Of.IsTime() {
		return instantsArray(typ, c.instants(name, t.Kind, unitOf(typ), v))
	}
	if isDecimal128(t.Kind) {
		return c.decimals(name, t, typ, v)
	}
	if t.IsNested() {
		return c.nestedArray(name, t, typ, v)
	}
	n := v.Len()
	valid, nulls := make([]byte, (n+7)/8), n
	each := func(add func(row int, text string) bool) {
		for row := range n {
			if !v.IsNull(row) && add(row, v.Text(row)) {
				valid[row>>3] |= 1 << (row & 7)
				nulls--
			}
		}
	}
	buffers := []*memory.Buffer{memory.NewBufferBytes(valid)}
	switch t.Of {
	case column.Interval:
		values := arrow.GetBytes(make([]int64, 2*n)) // aligned
		each(func(row int, text string) bool { return c.interval(values[16*row:], name, text) })
		buffers = append(buffers, memory.NewBufferBytes(values))
	default:
		micros := make([]int64, n)
		each(func(row int, text string) bool { return c.timeOfDay(&micros[row], name, text) })
		buffers = append(buffers, memory.NewBufferBytes(arrow.GetBytes(micros)))
	}
	return array.NewData(typ, n, buffers, nil, nulls, 0)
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
func (c *Converter) interval(dst []byte, name, text string) bool {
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
	binary.LittleEndian.PutUint32(dst, uint32(iv.Months))
	binary.LittleEndian.PutUint32(dst[4:], uint32(days))
	binary.LittleEndian.PutUint64(dst[8:], uint64(micros*1000))
	return true
}
