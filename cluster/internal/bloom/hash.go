package bloom

import (
	"math"
	"math/bits"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

const golden = 0x9e3779b97f4a7c15 // 2⁶⁴ divided by the golden ratio

// Add returns the hash h with a further value. An INT is multiplied by unit first, so that times in
// different units agree.
func Add(h uint64, v column.Value, unit int64) uint64 {
	switch v.Type {
	case column.String:
		return AddString(h, v.Str)
	case column.Float:
		return mix(h, floatBits(v.Float))
	}
	return mix(h, uint64(v.Int*unit))
}

// AddArray is Add for each row of a. If a has numbers in place of its strings, they count as INTs.
// A NULL counts as an arbitrary value.
func AddArray(hashes []uint64, a *column.Array, unit int64) {
	switch a.Layout {
	case column.Int8:
		addInts(hashes, a.I8, unit)
	case column.Int16:
		addInts(hashes, a.I16, unit)
	case column.Int32:
		addInts(hashes, a.I32, unit)
	case column.Int64:
		addInts(hashes, a.I64, unit)
	case column.Plain:
		for row, h := range hashes {
			hashes[row] = AddBytes(h, a.Data[a.Off[row]:a.Off[row+1]])
		}
	case column.Code16:
		addCodes(hashes, a, a.C16)
	case column.Code32:
		addCodes(hashes, a, a.C32)
	case column.UUIDs:
		addUUIDs(hashes, a.Data)
	default:
		for row, h := range hashes {
			hashes[row] = Add(h, a.Value(row), unit)
		}
	}
}

// AddBytes is Add for the bytes of a string.
func AddBytes(h uint64, s []byte) uint64 { return mix(h, xxh3.Hash(s)) }

// AddString is Add for a string.
func AddString(h uint64, s string) uint64 { return mix(h, xxh3.HashString(s)) }

// addUUIDs adds the texts of UUIDs. It writes several before it reads one, since a wide load would
// wait for the narrow stores just before it.
func addUUIDs(hashes []uint64, ids []byte) {
	var texts [32][kernel.UUIDText]byte
	for some := range slices.Chunk(hashes, len(texts)) {
		for i := range some {
			kernel.FormatUUID(&texts[i], (*[kernel.UUIDBytes]byte)(ids))
			ids = ids[kernel.UUIDBytes:]
		}
		for i, h := range some {
			some[i] = AddBytes(h, texts[i][:])
		}
	}
}

func addCodes[T kernel.Unsigned](hashes []uint64, a *column.Array, codes []T) {
	// A large dictionary misses the cache for each string, and the rows of an id are often close.
	const slots = 1 << 10
	var recent [slots]struct{ codePlusOne, hash uint64 }
	for row, h := range hashes {
		if a.IsNull(row) { // or a search for the first string would find all NULLs
			continue
		}
		code := uint64(codes[row])
		slot := &recent[code%slots]
		if slot.codePlusOne != code+1 {
			slot.codePlusOne, slot.hash = code+1, xxh3.HashString(a.Dict.Value(uint32(code)))
		}
		hashes[row] = mix(h, slot.hash)
	}
}

func addInts[T kernel.Integer](hashes []uint64, numbers []T, unit int64) {
	for row, h := range hashes {
		hashes[row] = mix(h, uint64(int64(numbers[row])*unit))
	}
}

// floatBits returns the same bits for 0 and -0, and for all NaNs.
func floatBits(x float64) uint64 {
	if x == 0 || math.IsNaN(x) {
		return 0
	}
	return math.Float64bits(x)
}

func mix(h, x uint64) uint64 {
	hi, lo := bits.Mul64(h^x^golden, golden)
	hi, lo = bits.Mul64(hi^lo, golden)
	return hi ^ lo
}
