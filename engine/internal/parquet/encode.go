package parquet

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/column"
)

// plainValue returns v as the statistics have it, or nil if it is NULL.
func plainValue(v column.Value) []byte {
	switch {
	case !v.Valid:
		return nil
	case v.Type == column.Bool:
		return []byte{byte(v.Int)}
	case v.Type == column.Int:
		return binary.LittleEndian.AppendUint64(nil, uint64(v.Int))
	case v.Type == column.Float:
		return binary.LittleEndian.AppendUint64(nil, math.Float64bits(v.Float))
	}
	return append([]byte{}, v.Str...)
}

// appendLevels appends the definition levels: 1 for each row that is not NULL. The bitmap of an
// Array is a run of them.
func appendLevels(b []byte, a *column.Array) []byte {
	at := len(b)
	b = append(b, 0, 0, 0, 0)
	if a.Valid == nil {
		b = append(binary.AppendUvarint(b, uint64(a.N)<<1), 1)
	} else {
		b = append(binary.AppendUvarint(b, uint64(len(a.Valid))<<1|1), a.Valid...)
	}
	binary.LittleEndian.PutUint32(b[at:], uint32(len(b)-at-4))
	return b
}

// dictionaryOf returns the content of a dictionary page, the code of each value that is not NULL,
// and the number of codes. dict is nil if a dictionary is not worthwhile.
func dictionaryOf(a *column.Array) (dict []byte, codes []uint32, n int) {
	switch a.Layout {
	case column.Code8:
		codes = present(a, a.C8)
	case column.Code16:
		codes = present(a, a.C16)
	case column.Code32:
		codes = present(a, a.C32)
	case column.Int8:
		return numbers(a, a.I8)
	case column.Int16:
		return numbers(a, a.I16)
	default:
		return nil, nil, 0
	}
	for c := range a.Dict.Len() {
		dict = appendString(dict, a.Dict.Value(uint32(c)))
	}
	return dict, codes, a.Dict.Len()
}

func appendString[T string | []byte](b []byte, s T) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

// present returns the codes of the rows that are not NULL.
func present[T uint8 | uint16 | uint32](a *column.Array, all []T) []uint32 {
	codes := make([]uint32, 0, a.N)
	for i, c := range all {
		if !a.IsNull(i) {
			codes = append(codes, uint32(c))
		}
	}
	return codes
}

// numbers is dictionaryOf for integers that have few values.
func numbers[T int8 | int16](a *column.Array, all []T) (dict []byte, codes []uint32, n int) {
	code := make([]uint32, 1<<16) // plus one, by value
	dict, codes = []byte{}, make([]uint32, 0, a.N)
	for i, x := range all {
		if a.IsNull(i) {
			continue
		}
		c := &code[uint16(x)]
		if *c == 0 {
			n++
			*c = uint32(n)
			dict = binary.LittleEndian.AppendUint64(dict, uint64(x))
		}
		codes = append(codes, *c-1)
	}
	if n == 0 || n > a.N/4 {
		return nil, nil, 0
	}
	return dict, codes, n
}

// appendCodes appends the number of bits of a code, and a run of all codes.
func appendCodes(b []byte, codes []uint32, n int) []byte {
	width := max(bitsOf(n-1), 1)
	b = append(b, byte(width))
	b = binary.AppendUvarint(b, uint64(len(codes)+7)/8<<1|1)
	word, bits := uint64(0), uint(0)
	add := func(c uint32) {
		word |= uint64(c) << bits
		for bits += width; bits >= 8; bits -= 8 {
			b = append(b, byte(word))
			word >>= 8
		}
	}
	for _, c := range codes {
		add(c)
	}
	for range -len(codes) & 7 { // pads the last group of eight
		add(0)
	}
	return b
}

// appendPlain appends the values that are not NULL.
func appendPlain(b []byte, a *column.Array) []byte {
	flags, bit := byte(0), 0
	for i := range a.N {
		if a.IsNull(i) {
			continue
		}
		switch a.Layout {
		case column.Bits:
			flags |= a.Bits[i/8] >> (i % 8) & 1 << bit
			if bit++; bit == 8 {
				b, flags, bit = append(b, flags), 0, 0
			}
		case column.Plain:
			b = appendString(b, a.Data[a.Off[i]:a.Off[i+1]])
		case column.Float64:
			b = binary.LittleEndian.AppendUint64(b, math.Float64bits(a.F64[i]))
		case column.Int8:
			b = binary.LittleEndian.AppendUint64(b, uint64(a.I8[i]))
		case column.Int16:
			b = binary.LittleEndian.AppendUint64(b, uint64(a.I16[i]))
		case column.Int32:
			b = binary.LittleEndian.AppendUint64(b, uint64(a.I32[i]))
		case column.Int64:
			b = binary.LittleEndian.AppendUint64(b, uint64(a.I64[i]))
		}
	}
	if bit > 0 {
		b = append(b, flags)
	}
	return b
}
