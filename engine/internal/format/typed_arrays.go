package format

import (
	"encoding/binary"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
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
	buffers, children := []*memory.Buffer{memory.NewBufferBytes(valid)}, []arrow.ArrayData(nil)
	switch {
	case t.IsStruct():
		children = c.members(name, t.Members(), n, each)
	case t.IsNested():
		offsets, child := c.elements(name, t, n, each)
		buffers, children = append(buffers, memory.NewBufferBytes(arrow.GetBytes(offsets))), append(children, child)
	case t.Of == column.Interval:
		values := arrow.GetBytes(make([]int64, 2*n)) // aligned
		each(func(row int, text string) bool { return c.interval(values[16*row:], name, text) })
		buffers = append(buffers, memory.NewBufferBytes(values))
	default:
		micros := make([]int64, n)
		each(func(row int, text string) bool { return c.timeOfDay(&micros[row], name, text) })
		buffers = append(buffers, memory.NewBufferBytes(arrow.GetBytes(micros)))
	}
	return array.NewData(typ, n, buffers, children, nulls, 0)
}

// eachValue calls add for the rows that are not NULL. A row becomes NULL if add returns false.
type eachValue func(add func(row int, text string) bool)

const otherType = "values of another type became NULL"

// members returns the members of n structs.
func (c *Converter) members(name string, members []collate.Member, n int, each eachValue) (children []arrow.ArrayData) {
	parts := make(map[string][]string, len(members))
	for _, m := range members {
		parts[m.Name] = make([]string, n)
	}
	each(func(row int, text string) bool {
		if jsontext.First(text) != '{' {
			c.Lose(name, otherType, text)
			return false
		}
		for key, part := range jsontext.Members(text) {
			if all := parts[jsontext.Text(key)]; all == nil {
				c.Lose(name, "members that its type does not have are left out", jsontext.Text(key))
			} else if all[row] == "" {
				all[row] = part
			}
		}
		return true
	})
	for _, m := range members {
		children = append(children, c.parts(name+"."+m.Name, m.Type, parts[m.Name]))
	}
	return children
}

// elements returns the offsets and the elements of n lists, or the entries of n maps.
func (c *Converter) elements(name string, t collate.Type, n int, each eachValue) (offsets []int32, _ arrow.ArrayData) {
	var keys, parts []string
	isMap, keyType := t.IsMap(), t.KeyType()
	offsets = make([]int32, n+1)
	each(func(row int, text string) bool {
		if first := jsontext.First(text); isMap && first != '{' || !isMap && first != '[' {
			c.Lose(name, otherType, text)
			return false
		}
		for key, part := range jsontext.Members(text) {
			if keyType.Storage != column.String || keyType.IsNested() {
				key = jsontext.Text(key)
			}
			parts = append(parts, part)
			if isMap {
				keys = append(keys, key)
			}
		}
		offsets[row+1] = int32(len(parts))
		return true
	})
	for row := range n {
		offsets[row+1] = max(offsets[row+1], offsets[row])
	}
	values := c.parts(name, t.Elem(), parts)
	if !isMap {
		return offsets, values
	}
	k := c.parts(name, keyType, keys)
	k = array.NewData(k.DataType(), k.Len(), append([]*memory.Buffer{nil}, k.Buffers()[1:]...), k.Children(), 0, 0) // a key is never NULL
	return offsets, array.NewData(c.arrowType(t).(*arrow.MapType).Elem(), len(parts), []*memory.Buffer{nil}, []arrow.ArrayData{k, values}, 0, 0)
}

// parts returns the values of parts of JSON texts.
func (c *Converter) parts(name string, t collate.Type, parts []string) arrow.ArrayData {
	var v vector.Vec
	nested.Decode(&v, parts, &t)
	if len(v.Lost) > 0 {
		c.Lose(name, otherType, parts[v.Lost[0]])
	}
	if !c.Converts(t.Kind) {
		return arrowArray(&v).Data()
	}
	return c.convert(name, t, c.arrowType(t), &v)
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
