package govalue

import (
	"math"
	"reflect"
	"strconv"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The loops of this file are for Go values that are no strings, but whose columns store them so.

func (w *writer) encodeDurations(out *vector.Vec, from cells) bool {
	for i := range out.Str {
		out.SetTail(i, w.appendDuration(out.Tail(), *cell[time.Duration](from, i)))
	}
	vector.ZeroNulls(out.Str, out.Null)
	return true
}

func encodeFloatDigits(out *vector.Vec, from cells) bool {
	for i := range out.Str {
		x := *cell[float64](from, i)
		if !(math.Abs(x) <= math.MaxFloat64) {
			return false
		}
		out.SetTail(i, decimal.OfFloat(x).Append(out.Tail()))
	}
	vector.ZeroNulls(out.Str, out.Null)
	return true
}

// sliceEncoder returns the loop for slices, whose text write appends.
func sliceEncoder[T any](o Options, write func([]byte, []T) []byte) encodeLoop {
	return func(out *vector.Vec, from cells) bool {
		for i := range out.Str {
			values := *cell[[]T](from, i)
			if values == nil && o.NilAsNull {
				out.SetNull(i)
				continue
			}
			text := write(out.Tail(), values)
			if column.CheckString(len(text)) != nil {
				return false
			}
			out.SetTail(i, text)
		}
		vector.ZeroNulls(out.Str, out.Null)
		return true
	}
}

func appendBytes(text, b []byte) []byte { return append(text, b...) }

// listLoopFor returns the loop for a slice of plain strings or integers, or nil.
func listLoopFor(g *goType, to sqltype.Type, o Options) encodeLoop {
	hasMethods := g.valuer || g.marshaler
	if g.Type.Kind() != reflect.Slice || hasMethods || !to.IsList() {
		return nil
	}
	inner := sqltype.NewTree(to).Inner
	switch elem := g.Type.Elem(); {
	case elem == reflect.TypeFor[string]() && inner.IsOnly(column.String):
		return listEncoder(o, jsontext.AppendBytes)
	case !inner.IsOnly(column.Int):
	case elem == reflect.TypeFor[int]():
		return listEncoder(o, appendInt[int])
	case elem == reflect.TypeFor[int32]():
		return listEncoder(o, appendInt[int32])
	case elem == reflect.TypeFor[int64]():
		return listEncoder(o, appendInt[int64])
	}
	return nil
}

func listEncoder[T any](o Options, write func([]byte, T) []byte) encodeLoop {
	return sliceEncoder(o, func(text []byte, list []T) []byte {
		text = append(text, '[')
		for i, x := range list {
			if i > 0 {
				text = append(text, ',')
			}
			text = write(text, x)
		}
		return append(text, ']')
	})
}

func appendInt[T int | int32 | int64](text []byte, n T) []byte {
	return strconv.AppendInt(text, int64(n), 10)
}

// Conforms reports whether an Encoder writes each value of f exactly as a column of the type to
// stores it, so that the table need not parse it again.
func (f Field) Conforms(to sqltype.Type) bool {
	g := f.goType()
	isInterval := g.pointee().class == durationClass && to.Of == column.Interval
	return isInterval || listLoopFor(g, to, Options{}) != nil
}
