package format

import (
	"encoding/binary"
	"math"
	"math/big"
	"strconv"
	"strings"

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

// convert returns n values of a type that c converts, of the column called name. It avoids
// array.NewBuilder, which links the builders of all types.
func (c *Converter) convert(name string, t collate.Type, n int, value func(row int) column.Value) arrow.ArrayData {
	typ, valid, nulls := c.arrowType(t), make([]byte, (n+7)/8), n
	each := func(add func(row int, v column.Value) bool) {
		for row := range n {
			if v := value(row); v.Valid && add(row, v) {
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
	default:
		width := typ.(arrow.FixedWidthDataType).Bytes()
		values := arrow.GetBytes(make([]int64, (n*width+7)/8+1)) // aligned
		each(func(row int, v column.Value) bool { return c.leaf(values[row*width:], name, t, v) })
		buffers = append(buffers, memory.NewBufferBytes(values[:n*width]))
	}
	return array.NewData(typ, n, buffers, children, nulls, 0)
}

// eachValue calls add for the rows that are not NULL. A row becomes NULL if add returns false.
type eachValue func(add func(row int, v column.Value) bool)

const otherType = "values of another type became NULL"

// members returns the members of n structs.
func (c *Converter) members(name string, members []collate.Member, n int, each eachValue) (children []arrow.ArrayData) {
	parts := make(map[string][]string, len(members))
	for _, m := range members {
		parts[m.Name] = make([]string, n)
	}
	each(func(row int, v column.Value) bool {
		if jsontext.First(v.Str) != '{' {
			c.Lose(name, otherType, v.Str)
			return false
		}
		for key, part := range jsontext.Members(v.Str) {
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
	each(func(row int, v column.Value) bool {
		if first := jsontext.First(v.Str); isMap && first != '{' || !isMap && first != '[' {
			c.Lose(name, otherType, v.Str)
			return false
		}
		for key, part := range jsontext.Members(v.Str) {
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
	return c.convert(name, t, len(parts), v.Value)
}

// leaf writes a value to dst in the layout of Arrow. It returns false if the value becomes NULL.
func (c *Converter) leaf(dst []byte, name string, t collate.Type, v column.Value) (ok bool) {
	var n int64
	switch t.Of {
	case column.Decimal:
		if ok = putDecimal(dst, v.Float, int(min(t.Precision, maxDigits)), int(min(t.Scale, maxDigits))); !ok {
			c.Lose(name, "numbers with more digits than "+t.String()+" has became NULL", v.String())
		}
		return ok
	case column.Interval:
		return c.interval(dst, name, v.Str)
	case column.Time:
		if n, ok = times.ParseTimeOfDay(v.Str); !ok {
			c.Lose(name, "texts that are no times of day became NULL", v.Str)
			return false
		}
	default:
		n, ok = c.instant(name, t.Kind, v.Str)
		if t.Of == column.Date {
			binary.LittleEndian.PutUint32(dst, uint32(n))
			return ok
		}
	}
	binary.LittleEndian.PutUint64(dst, uint64(n))
	return ok
}

// instant returns the days of a date, or the microseconds of a timestamp.
func (c *Converter) instant(name string, k collate.Kind, text string) (n int64, ok bool) {
	unit, lost, infinite := times.Micro, "digits beyond microseconds are", int64(math.MaxInt64)
	if k.Of == column.Date {
		unit, lost, infinite = times.Day, "times of day are", math.MaxInt32
	}
	if name := times.Infinity(text); name == "infinity" { // as DuckDB writes them
		return infinite, true
	} else if name != "" {
		return -infinite, true
	}
	at, ok := k.Time(text)
	if !ok {
		c.Lose(name, "texts that are no times became NULL", text)
		return 0, false
	}
	n, _ = unit.Number(at)
	at.Clock = false
	if unit.Time(n) != at {
		c.Lose(name, lost+" left out", text)
	}
	return n, true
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

// putDecimal writes x in units of its scale as 128 bits. It returns false if it has too many
// digits.
func putDecimal(dst []byte, x float64, precision, scale int) bool {
	if units := math.Round(x * math.Pow10(scale)); math.Abs(units) < 1e15 {
		binary.LittleEndian.PutUint64(dst, uint64(int64(units)))
		binary.LittleEndian.PutUint64(dst[8:], uint64(int64(units)>>63))
		return math.Abs(units) < math.Pow10(precision)
	}
	whole, fraction, _ := strings.Cut(strconv.FormatFloat(x, 'f', -1, 64), ".")
	units, ok := new(big.Int).SetString(whole+(fraction + strings.Repeat("0", scale))[:scale], 10)
	if !ok || len(strings.TrimLeft(whole, "-0"))+scale > precision {
		return false
	}
	var bytes [16]byte
	units.Mod(units, new(big.Int).Lsh(big.NewInt(1), 128)).FillBytes(bytes[:])
	for i, b := range bytes {
		dst[15-i] = b
	}
	return true
}
