package kernel

import (
	"encoding/binary"
	"math"
	"math/bits"
	"unsafe"
)

// BitPacked is a sequence of numbers in frame-of-reference encoding. Each is Base plus Size bits,
// of which the least significant comes first.
type BitPacked struct {
	Bits []byte // must be followed by Padding
	Size int    // up to 56, or 64
	Base int64
}

func (p BitPacked) mask() uint64 { return 1<<p.Size - 1 }

// first returns the address of the bits, after checking that n numbers may be loaded from there.
func (p BitPacked) first(n int) *byte { return start(p.Bits[:n*p.Size/8+Padding]) }

// bitsAt returns at least 57 bits from a position on.
func bitsAt(src *byte, at uint) uint64 {
	return binary.LittleEndian.Uint64((*[8]byte)(unsafe.Add(unsafe.Pointer(src), at/8))[:]) >> (at % 8)
}

// unpackTables says where assembly finds the numbers of each size that it takes.
//
// For amd64 there are the first words of sixteen numbers and their shifts, and then, in lanes of 64
// bits, both words of eight numbers and their shifts. For NEON there are the bytes of eight numbers
// and their shifts. Its second register is loaded from the byte of the fifth number.
var unpackTables = func() [][64]uint32 {
	if neon {
		all := make([][64]uint32, 26)
		for size := range all {
			for i := range 8 {
				bit := uint32(i*size - i/4*(4*size&^7))
				all[size][i], all[size][8+i] = laneOfBytes(bit/8), bit%8
			}
		}
		return all
	}
	all := make([][64]uint32, 33)
	for size := range all {
		t := &all[size]
		for i := range 16 {
			t[i], t[16+i] = uint32(i*size/32), uint32(i*size%32)
		}
		for i := range 8 {
			t[32+2*i], t[33+2*i], t[48+2*i] = t[i], t[i]+1, t[16+i]
		}
	}
	return all
}()

// longTables is unpackTables for the sizes from 33 on, and only for amd64. It has the first two
// words of eight numbers, and their shifts. The last four are loaded from the byte of the fifth.
var longTables = func() (all [24][32]uint32) {
	for k := range all {
		for i := range 8 {
			size := 33 + k
			bit := uint32(i*size - i/4*(4*size&^7))
			all[k][2*i], all[k][2*i+1], all[k][16+2*i] = bit/32, bit/32+1, bit%32
		}
	}
	return all
}()

// laneOfBytes returns the indexes of four consecutive bytes, for a table look-up of NEON.
func laneOfBytes(first uint32) uint32 { return first*0x01010101 + 0x03020100 }

// UnpackInts sets dst to the first numbers of p, cut to the size of T.
func UnpackInts[T Integer](dst []T, p BitPacked) {
	src, mask, n, variant := p.first(len(dst)), p.mask(), blocks(len(dst)), width|sizeOf[T]()
	if fast && sizeOf[T]() == 4 && len(dst)%64 >= 8 { // Parquet has many such short runs
		n, variant = min(len(dst)&^7, longest), 4
	}
	switch {
	case n > 0 && p.Size < len(unpackTables):
		unpackBlocks(variant, n, start(dst), src, start(unpackTables[p.Size][:]), p.Size, mask, uint64(p.Base))
	case n > 0 && sizeOf[T]() == 8 && (p.Size == 32 || p.Size == 64):
		shiftBlocks(width|p.Size/8|p.Size/64*signed, n, start(dst), src, 0, uint64(p.Base))
	case n > 0 && sizeOf[T]() == 8 && !neon:
		unpackBlocks(8|signed, n, start(dst), src, start(longTables[p.Size-33][:]), p.Size, mask, uint64(p.Base))
	default:
		n = 0
	}
	rest, size, base := dst[n:], uint(p.Size), p.Base
	for i := range rest {
		rest[i] = T(base + int64(bitsAt(src, uint(n+i)*size)&mask))
	}
}

// PickInts is UnpackInts for the numbers at the positions rows[i]-first, which must be below n.
func PickInts[T Integer](dst []T, p BitPacked, n int, rows []int32, first int32) {
	src, mask, size, base, last := p.first(n), p.mask(), uint(p.Size), p.Base, uint(n-1)
	dst = dst[:len(rows)]
	for i, row := range rows {
		at := uint(row - first)
		if at > last {
			panic("kernel: a position is out of range")
		}
		dst[i] = T(base + int64(bitsAt(src, at*size)&mask))
	}
}

// Divisor is a power of ten, and its reciprocal as the sum of two FLOATs. A fused multiply-add with
// these is off by 2^-104 of the quotient at most. The quotient of a whole number below 2^51 is much
// further from the middle between two FLOATs, so it is rounded as by a division. See Brisebarre,
// Muller and Raina, "Accelerating correctly rounded floating-point division when the divisor is
// known in advance" (2004).
type Divisor [3]float64

// NewDivisor returns the Divisor for a power of ten from 1 to 1e12.
func NewDivisor(scale float64) Divisor {
	high := 1 / scale
	fraction, exponent := math.Frexp(high)
	// high*scale-1 is so small that the lowest 64 bits of the product tell it.
	excess := int64(uint64(math.Ldexp(fraction, 53))*uint64(scale) - 1<<uint(53-exponent))
	return Divisor{scale, high, math.Ldexp(float64(-excess), exponent-53) / scale}
}

// UnpackScaled sets dst to the first numbers of p, each divided by d.
func UnpackScaled(dst []float64, p BitPacked, d *Divisor) {
	src, mask, n := p.first(len(dst)), p.mask(), blocks(len(dst))
	if n > 0 && p.Size < len(unpackTables) && -1<<50 < p.Base && p.Base < 1<<50 {
		unpackScaledBlocks(width, n, start(dst), src, start(unpackTables[p.Size][:]), p.Size, mask, uint64(p.Base), start(d[:]))
	} else {
		n = 0
	}
	rest, size, base, scale := dst[n:], uint(p.Size), p.Base, d[0]
	for i := range rest {
		rest[i] = float64(base+int64(bitsAt(src, uint(n+i)*size)&mask)) / scale
	}
}

// Unpack sets dst to the numbers of size bits each, at most 32, that begin at a bit of src. The
// least significant bit comes first. src must have Padding.
func Unpack(dst []uint32, src []byte, bit, size int) {
	src = src[:(bit+len(dst)*size)/8+Padding]
	for ; bit%8 != 0 && len(dst) > 0; dst, bit = dst[1:], bit+size {
		dst[0] = uint32(bitsAt(start(src), uint(bit)) & (1<<size - 1))
	}
	UnpackInts(dst, BitPacked{Bits: src[bit/8:], Size: size})
}

// PrefixSums adds to each value all that come before it.
func PrefixSums[T int32 | uint32 | int64](v []T) {
	var sum T
	if n := blocks(len(v)); n > 0 && sizeOf[T]() == 4 {
		prefixSumsBlocks(width, n, start(v))
		sum, v = v[n-1], v[n:]
	}
	for i, x := range v {
		sum += x
		v[i] = sum
	}
}

// runRanks has, for each byte of a bitmap of the rows that begin runs, the run of each of its rows,
// counted from that of the first.
var runRanks = func() (all [256][8]uint32) {
	for b := range all {
		for i := range 8 {
			all[b][i] = uint32(bits.OnesCount(uint(b) & (2<<i - 2)))
			if neon {
				all[b][i] = laneOfBytes(4 * all[b][i])
			}
		}
	}
	return all
}()

// longRunRanks is runRanks for both words of four rows of 64 bits, and only for amd64.
var longRunRanks = func() (all [16][8]uint32) {
	for b := range all {
		for i := range all[b] {
			all[b][i] = 2*runRanks[b][i/2] + uint32(i%2)
		}
	}
	return all
}()

// ExpandRuns gives each row of dst the value of its run. begins is a bitmap of the rows that begin
// one, among which is the first. dst and values must have the capacity for eight more than the
// rows, and those of dst may be overwritten.
func ExpandRuns[T uint32 | int64](dst, values []T, begins []byte) {
	values, begins = values[:len(dst)+8], begins[:(len(dst)+7)/8]
	n, at, run := len(dst), 0, 0
	switch {
	case n == 0 || blocks(n) < n || begins[0]&1 == 0:
	case sizeOf[T]() == 4:
		runsBlocks(width, n, start(dst), start(values), start(begins), start(runRanks[:]))
		return
	case !neon:
		runsBlocks(8, n, start(dst), start(values), start(begins), start(longRunRanks[:]))
		return
	}
	dst = dst[:n+8]
	for lo := 0; lo <= n; lo += 64 {
		var word [8]byte
		copy(word[:], begins[lo/8:])
		ends := binary.LittleEndian.Uint64(word[:]) &^ bit64(lo == 0)
		if n-lo < 64 {
			ends = ends&(1<<(n-lo)-1) | 1<<(n-lo)
		}
		for ; ends != 0; ends, run = ends&(ends-1), run+1 {
			x, end := values[run], lo+bits.TrailingZeros64(ends)
			for ; at < end; at += 8 { // the next run overwrites those that are too many
				to := (*[8]T)(dst[at : at+8])
				to[0], to[1], to[2], to[3], to[4], to[5], to[6], to[7] = x, x, x, x, x, x, x, x
			}
			at = end
		}
	}
}

// Concat copies the strings src[starts[i]:ends[i]] to dst, from at to its end, and sets off to
// their ends there. dst must have Padding. src may overlap it if each string moves back by Padding
// or more.
func Concat(dst []byte, at int, off []int32, src []byte, starts, ends []uint32) {
	long := option * int(bit64(len(dst)-at > 40*len(off)))
	for lo := 0; lo < len(off); lo += 1024 {
		hi := min(lo+1024, len(off))
		if _, last := MinMax(ends[lo:hi]); fast && int(last)+Padding <= cap(src) {
			concatBlocks(width|long, hi-lo, start(dst[:len(dst)+Padding]), start(off[lo:hi]), start(src), start(starts[lo:hi]), start(ends[lo:hi]), at)
			at = int(off[hi-1])
			continue
		}
		for i := lo; i < hi; i++ {
			at += copy(dst[at:], src[starts[i]:ends[i]])
			off[i] = int32(at)
		}
	}
}
