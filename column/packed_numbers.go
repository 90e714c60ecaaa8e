package column

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// Numbers are bit-packed in blocks, with frame-of-reference, delta or run-length encoding. A block
// has as many bits for each value as its range needs:
//
//	width    a byte; plus deltaBlock if the values are the differences between neighbours
//	first    with deltaBlock: the first value, as a varint
//	least    a varint, which is subtracted from each value
//	bits     their length in bytes, and then width bits for each value, the lowest first
//
// If most values repeat the one before, a block is the byte runsBlock, the length and the bytes of
// a bitmap with the rows that begin a run, and a block as above with the values of these rows.
const (
	runsBlock   = 0x7f
	packedBlock = 1024
	deltaBlock  = 0x80
)

// numberBlock has the values of a block.
type numberBlock [packedBlock]int64

// appendBlock appends the values v, which it overwrites.
func appendBlock(dst []byte, v []int64) []byte {
	lo, hi := kernel.MinMax(v)
	if width := kernel.PackedSize(lo, hi); width < 3 || !hasRuns(v[:min(len(v), 32)]) || !hasRuns(v) {
		return appendBits(dst, v, lo, hi)
	}
	var begins [packedBlock / 8]byte
	runs := 0
	for i, x := range v {
		if i == 0 || x != v[runs-1] {
			begins[i/8] |= 1 << (i % 8)
			v[runs], runs = x, runs+1
		}
	}
	size := (len(v) + 7) / 8
	dst = append(binary.AppendUvarint(append(dst, runsBlock), uint64(size)), begins[:size]...)
	return appendBits(dst, v[:runs], lo, hi)
}

// hasRuns reports whether more than half of the values repeat the one before.
func hasRuns(v []int64) bool {
	same := 0
	for i, x := range v[1:] {
		if x == v[i] {
			same++
		}
	}
	return 2*same > len(v)
}

// appendBits is appendBlock without runs. The values are from lo to hi.
func appendBits(dst []byte, v []int64, lo, hi int64) []byte {
	width := kernel.PackedSize(lo, hi)
	if n := len(v); n > 16 && deltaWidth(v[:16]) < width-1 && deltaWidth(v) < width {
		first := v[0]
		for i := n - 1; i > 0; i-- {
			v[i] -= v[i-1]
		}
		v[0] = v[1]
		lo, hi = kernel.MinMax(v)
		width = kernel.PackedSize(lo, hi)
		dst = binary.AppendVarint(append(dst, byte(width)|deltaBlock), first)
	} else {
		dst = append(dst, byte(width))
	}
	return codec.AppendText(binary.AppendVarint(dst, lo), kernel.PackInts(v, lo, width))
}

// deltaWidth returns the width of the differences between neighbours.
func deltaWidth(v []int64) int {
	lo, hi := int64(math.MaxInt64), int64(math.MinInt64)
	for i, x := range v[1:] {
		lo, hi = min(lo, x-v[i]), max(hi, x-v[i])
	}
	return kernel.PackedSize(lo, hi)
}

// appendIntegers appends numbers in blocks. The values of NULL rows get lost.
func appendIntegers[T kernel.Integer](dst []byte, numbers []T, valid []byte) []byte {
	var block numberBlock
	for lo := 0; lo < len(numbers); lo += packedBlock {
		v := block[:min(packedBlock, len(numbers)-lo)]
		kernel.Convert(v, numbers[lo:lo+len(v)])
		dst = appendBlock(dst, fillNullSlots(v, valid, lo))
	}
	return dst
}

// fillNullSlots gives the NULL rows of v, which are those from lo on, the values of their
// neighbours. Their zeros would make the range wider.
func fillNullSlots(v []int64, valid []byte, lo int) []int64 {
	leading := 0
	eachNull(valid, lo, len(v), func(i int) {
		if i == leading {
			leading++
		} else {
			v[i] = v[i-1]
		}
	})
	for i := 0; i < leading && leading < len(v); i++ {
		v[i] = v[leading]
	}
	return v
}

// eachNull calls f for the NULLs among n rows from lo on, a multiple of 8, counted from there.
func eachNull(valid []byte, lo, n int, f func(i int)) {
	for k := 0; k < n && valid != nil; k += 8 {
		for nulls := ^valid[(lo+k)/8]; nulls != 0; nulls &= nulls - 1 {
			if i := k + bits.TrailingZeros8(nulls); i < n {
				f(i)
			}
		}
	}
}

// A FLOAT such as a price is an integer divided by a power of ten. A column of these is packed as
// its number of digits, the integers, and the rows and bits of the values that are exceptions.

var powersOfTen = [...]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12}

// scaled returns the whole number that gives x when it is divided by scale, if there is one.
func scaled(x, scale float64) (n int64, ok bool) {
	const rounds = 3 << 51 // a sum with it has no fraction
	whole := float64(x*scale) + rounds - rounds
	if !(math.Abs(whole) < 1<<51) {
		return 0, false
	}
	n = int64(whole)
	return n, math.Float64bits(float64(n)/scale) == math.Float64bits(x)
}

// scaleAll is scaled for a block, with the same scale for each of its rows.
func scaleAll(dst []int64, v, scales []float64) (ok bool) {
	var block [packedBlock]float64
	whole := block[:len(v)]
	if !kernel.Units(whole, v, scales[0], 1<<50) {
		return false
	}
	for i, x := range whole {
		dst[i] = int64(x)
	}
	return kernel.DivFloats(whole, whole, scales[:len(v)]) && string(bytesOf(whole)) == string(bytesOf(v))
}

// digitsOf returns the fewest digits after the point that nearly all of a sample of v have, or -1.
func digitsOf(v []float64) int {
	const sample = 256
	for digits, scale := range powersOfTen {
		odd := 0
		for i := 0; i < sample && odd <= sample/64; i++ {
			if _, ok := scaled(v[(i*len(v)/sample+i%7)%len(v)], scale); !ok {
				odd++
			}
		}
		if odd <= sample/64 {
			return digits
		}
	}
	return -1
}

// appendDecimals appends floats as decimals. ok is false if too many of them are exceptions.
func appendDecimals(dst []byte, floats []float64, valid []byte) (_ []byte, ok bool) {
	digits := digitsOf(floats)
	if digits < 0 {
		return dst, false
	}
	dst = append(dst, byte(digits))
	var block numberBlock
	var odd []int
	scale := powersOfTen[digits]
	scales := slices.Repeat([]float64{scale}, packedBlock)
	for lo := 0; lo < len(floats); lo += packedBlock {
		v, last := block[:min(packedBlock, len(floats)-lo)], int64(0)
		hasOdd := !scaleAll(v, floats[lo:lo+len(v)], scales)
		for i := 0; hasOdd && i < len(v); i++ {
			if n, ok := scaled(floats[lo+i], scale); ok {
				last = n
			} else {
				odd = append(odd, lo+i)
			}
			v[i] = last
		}
		dst = appendBlock(dst, fillNullSlots(v, valid, lo))
		if len(odd) > len(floats)/8 {
			return dst, false
		}
	}
	dst = binary.AppendUvarint(dst, uint64(len(odd)))
	for _, row := range odd {
		dst = binary.LittleEndian.AppendUint64(binary.AppendUvarint(dst, uint64(row)), math.Float64bits(floats[row]))
	}
	return dst, true
}
