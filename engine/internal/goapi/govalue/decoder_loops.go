package govalue

import (
	"math"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// decodeLoop sets some cells to the rows of v, and to zero for a NULL. It returns false if a value
// needs the Source.
type decodeLoop func(to cells, v *vector.Vec) bool

// decodeLoopFor returns the loop for a pair of types, or nil.
func decodeLoopFor(g *goType, from sqltype.Type) decodeLoop {
	if g.class != pointerClass && g.class != nullableClass {
		return scalarDecodeLoop(g, from)
	}
	switch loop := scalarDecodeLoop(g.elem(), from); {
	case loop == nil:
		return nil
	case g.class == pointerClass:
		return pointerDecodeLoop(g.Type.Elem(), loop)
	default:
		return nullableDecodeLoop(g.Type.Field(1).Offset, loop)
	}
}

func scalarDecodeLoop(g *goType, from sqltype.Type) decodeLoop {
	switch {
	case g.isUUID() && from.Sub == sqltype.UUID:
		return decodeUUIDs
	case g.scanner:
	case from.Storage == column.Bool && g.class == boolClass:
		return decodeBools
	case from.Storage == column.Int:
		return intDecoders[g.Type.Kind()]
	case from.Storage == column.Float && g.Type.Kind() == reflect.Float64:
		return decodeFloats[float64]
	case from.Storage == column.Float && g.Type.Kind() == reflect.Float32:
		return decodeFloats[float32]
	case from.Storage != column.String:
	case g.class == stringClass:
		return decodeStrings
	case g.class == bytesClass && !g.unmarshaler, g.class == jsonClass:
		return decodeBytes
	case g.class == timeClass:
		return decodeTimes
	}
	return nil
}

// pointerDecodeLoop allocates the values of all rows at once.
func pointerDecodeLoop(elem reflect.Type, loop decodeLoop) decodeLoop {
	return func(to cells, v *vector.Vec) bool {
		values := newCells(elem, to.n)
		for i := range to.n {
			*cell[*byte](to, i) = cell[byte](values, i)
		}
		clearNulls[*byte](to, v)
		return loop(values, v)
	}
}

func nullableDecodeLoop(validAt uintptr, loop decodeLoop) decodeLoop {
	return func(to cells, v *vector.Vec) bool {
		valid := to.shifted(validAt)
		for i := range to.n {
			*cell[bool](valid, i) = !v.IsNull(i)
		}
		return loop(to, v)
	}
}

func clearNulls[T any](to cells, v *vector.Vec) {
	var zero T
	for i, null := range v.Null[:min(len(v.Null), to.n)] {
		if null {
			*cell[T](to, i) = zero
		}
	}
}

var intDecoders = map[reflect.Kind]decodeLoop{
	reflect.Int: decodeInts[int], reflect.Uint: decodeInts[uint],
	reflect.Int8: decodeInts[int8], reflect.Uint8: decodeInts[uint8],
	reflect.Int16: decodeInts[int16], reflect.Uint16: decodeInts[uint16],
	reflect.Int32: decodeInts[int32], reflect.Uint32: decodeInts[uint32],
	reflect.Int64: decodeInts[int64], reflect.Uint64: decodeInts[uint64],
}

func decodeInts[T integer](to cells, v *vector.Vec) bool {
	for i, n := range v.Int[:to.n] {
		*cell[T](to, i) = T(n)
		overflows := int64(T(n)) != n || (T(n) < 0) != (n < 0)
		if overflows && !v.IsNull(i) {
			return false
		}
	}
	clearNulls[T](to, v)
	return true
}

func decodeBools(to cells, v *vector.Vec) bool {
	for i, b := range v.Bool[:to.n] {
		*cell[bool](to, i) = b
	}
	clearNulls[bool](to, v)
	return true
}

func decodeFloats[T float32 | float64](to cells, v *vector.Vec) bool {
	for i, x := range v.Float[:to.n] {
		*cell[T](to, i) = T(x)
		if unsafe.Sizeof(T(0)) == 4 && math.Abs(x) > math.MaxFloat32 {
			return false
		}
	}
	clearNulls[T](to, v)
	return true
}

// blockSize is the most memory that short strings share, and so the most that one of them keeps
// from being freed.
const blockSize = 1024

// block is memory for copies of strings.
type block struct {
	bytes []byte
	used  int
	time  []byte // the text of the last time
}

// copyRow returns a copy of row i of v, which has n rows.
func (b *block) copyRow(v *vector.Vec, i, n int) []byte {
	var s string
	switch {
	case v.IsNull(i):
		return nil
	case v.Times != nil:
		b.time = v.AppendTime(b.time[:0], i)
		s = view(b.time)
	default:
		s = v.Text(i)
	}
	if len(s) > blockSize/8 || s == "" {
		return []byte(s)
	}
	if len(s) > len(b.bytes)-b.used {
		b.bytes, b.used = make([]byte, min(len(s)*(n-i), blockSize)), 0
	}
	start := b.used
	b.used += copy(b.bytes[start:], s)
	return b.bytes[start:b.used:b.used]
}

// fewStrings is the size of a dictionary up to which the rows share a copy of each string.
const fewStrings = 1024

func decodeStrings(to cells, v *vector.Vec) bool {
	var b block
	if v.Dict == nil || v.Dict.Len() > min(fewStrings, to.n) {
		for i := range to.n {
			*cell[string](to, i) = view(b.copyRow(v, i, to.n))
		}
		return true
	}
	var copies [fewStrings]string
	for i, code := range v.Code[:to.n] {
		if v.IsNull(i) {
			continue
		}
		if copies[code] == "" {
			copies[code] = view(b.copyRow(v, i, to.n))
		}
		*cell[string](to, i) = copies[code]
	}
	clearNulls[string](to, v)
	return true
}

func decodeBytes(to cells, v *vector.Vec) bool {
	var b block
	for i := range to.n {
		*cell[[]byte](to, i) = b.copyRow(v, i, to.n)
	}
	return true
}

func decodeUUIDs(to cells, v *vector.Vec) bool {
	ok := v.Times == nil
	for i := 0; i < to.n && ok; i++ {
		if !v.IsNull(i) {
			*cell[[sqltype.UUIDBytes]byte](to, i), ok = sqltype.ParseUUID(v.Text(i))
		}
	}
	clearNulls[[sqltype.UUIDBytes]byte](to, v)
	return ok
}

func decodeTimes(to cells, v *vector.Vec) bool {
	if v.Times == nil {
		return parseTimes(to, v)
	}
	scale := v.Times.Scale
	if slices.ContainsFunc(scale.Forms, func(f times.Form) bool { return f.Verbatim() || keepsOffset(&f) }) {
		return false
	}
	for i, n := range v.Int[:to.n] {
		if (n < scale.Lo || n > scale.Hi) && !v.IsNull(i) {
			return false
		}
		*cell[time.Time](to, i) = scale.Unit.Time(n).UTC()
	}
	clearNulls[time.Time](to, v)
	return true
}

// parseTimes is decodeTimes for ISO strings.
func parseTimes(to cells, v *vector.Vec) bool {
	var r times.Reader
	for i := range to.n {
		if v.IsNull(i) {
			continue
		}
		s := v.Text(i)
		t, ok := r.Read(unsafe.Slice(unsafe.StringData(s), len(s)))
		if !ok || keepsOffset(&r.Form) {
			return false
		}
		*cell[time.Time](to, i) = t.UTC()
	}
	clearNulls[time.Time](to, v)
	return true
}
