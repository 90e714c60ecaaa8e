package function

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// AppendSortKey makes one string of several sort keys, whose bytes have the order of the keys. Its
// arguments are the string for the keys before, the value of the next, and whether that descends.
// As in a sort, NULL is less than all values.
var AppendSortKey = &Func{Name: "APPEND SORT KEY", Class: "kind", Usage: "APPEND SORT KEY(before, x, descends)",
	Overloads: overloads(sortKeyOf(column.Bool), sortKeyOf(column.Int), sortKeyOf(column.Float), sortKeyOf(column.String))}

func sortKeyOf(t column.Type) Overload {
	return Overload{Args: []column.Type{column.String, t, column.Bool}, Result: column.String, NullSafe: true, Eval: appendSortKeys}
}

func appendSortKeys(args []*vector.Vec, out *vector.Vec) error {
	before := args[0].Strings()
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		return AppendKey(append(dst, before[i]...), args[1].Value(i), args[2].Value(i).Int != 0), nil
	})
}

// AppendKey appends what AppendSortKey appends for v.
func AppendKey(dst []byte, v column.Value, descends bool) []byte {
	start := len(dst)
	dst = appendSortKey(dst, v)
	for k := start; descends && k < len(dst); k++ {
		dst[k] = ^dst[k]
	}
	return dst
}

// CutKey is the inverse of AppendKey. It returns the value of type t with which s begins, and the
// rest. ok is false if s ends too early.
func CutKey(s string, t column.Type, descends bool) (v column.Value, rest string, ok bool) {
	flip, at := byte(0), 0
	if descends {
		flip = 0xff
	}
	next := func() byte {
		at++
		if at > len(s) {
			return 0
		}
		return s[at-1] ^ flip
	}
	v = column.Value{Type: t, Valid: next() != 0}
	switch {
	case !v.Valid:
	case t == column.String:
		var text []byte
		for c := next(); c != 0 || next() == 1; c = next() {
			text = append(text, c)
		}
		v.Str = string(text)
	default:
		word := int64(0)
		for range 8 {
			word = word<<8 | int64(next())
		}
		v = aggregate.ValueOfWord(t, word^math.MinInt64)
	}
	return v, s[min(at, len(s)):], at <= len(s)
}

// appendSortKey appends bytes that have the order of v. Those of one value never begin those of
// another, so more keys can follow, and inverting them reverses the order.
func appendSortKey(dst []byte, v column.Value) []byte {
	const sign = 1 << 63
	if !v.Valid {
		return append(dst, 0)
	}
	dst = append(dst, 1)
	switch v.Type {
	case column.String:
		for i := range len(v.Str) {
			dst = append(dst, v.Str[i])
			if v.Str[i] == 0 {
				dst = append(dst, 1)
			}
		}
		return append(dst, keyEnd...)
	case column.Float:
		if v.Float < 0 {
			return binary.BigEndian.AppendUint64(dst, ^math.Float64bits(v.Float))
		}
		return binary.BigEndian.AppendUint64(dst, math.Float64bits(v.Float)|sign) // -0 equals 0
	}
	return binary.BigEndian.AppendUint64(dst, uint64(v.Int)^sign)
}
