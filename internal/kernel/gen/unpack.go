package main

import (
	"math"

	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

func unpacking() {
	function("concat", "dst, off, src, start, end *byte, at int)", only, 2, concat)
	function("unpack", "dst, src, table *byte, size int, mask, base uint64)", []int{1, 2, 4, 8, 8 | signed}, 1, unpack)
	function("unpackScaled", "dst, src, table *byte, size int, mask, base uint64, scale *byte)", only, 1, unpackScaled)
	function("runs", "dst, src, begins, ranks *byte)", []int{0, 8}, 1, runs)
	function("prefixSums", "dst *byte)", only, 1, prefixSums)
}

// concat copies strings in steps of 64<<option bytes.
func concat(v *variant) {
	dst, src, at := argument("dst"), argument("src"), argument("at")
	off, start, end := v.values("off", 4), v.values("start", 4), v.values("end", 4)
	v.loop(1, func() {
		from, last, to := GP64(), GP64(), GP64()
		MOVL(start, from.As32())
		MOVL(end, last.As32())
		LEAQ(Mem{Base: dst, Index: at, Scale: 1}, to)
		SUBQ(from, at)
		ADDQ(last, at)
		MOVL(at.(reg.GPVirtual).As32(), off)
		Label(v.name + "_step")
		for i := 0; i < 64<<v.option; i += v.bytes {
			VMOVUPS(v.load(Mem{Base: src, Index: from, Scale: 1, Disp: i}), Mem{Base: to, Disp: i})
		}
		ADDQ(U32(64<<v.option), to)
		ADDQ(U32(64<<v.option), from)
		CMPQ(from, last)
		JLT(LabelRef(v.name + "_step"))
	})
}

// prefetchDistance reaches into the next page, at whose start the processor's own prefetcher stops.
const prefetchDistance = 2048

// unpack joins each number from the two words that have its bits: see unpackTables. With AVX2 it
// takes any multiple of eight numbers.
func unpack(v *variant) {
	if v.signed {
		unpackLong(v)
		return
	}
	if v.size == 8 {
		v.unpack64(v.all(8, argument("base")), func(x vec) vec { return x })
		return
	}
	dst, src, table := v.values("dst", v.size), argument("src"), Mem{Base: argument("table")}
	size, mask, base := argument("size"), v.all(4, argument("mask")), v.all(4, argument("base"))
	words, shifts, store := v.load(table), v.load(table.Offset(64)), v.narrowStore(v.size)
	nextWords, rests := v.do(VPADDD, v.constant(4, 1), words), v.do(VPSUBD, shifts, v.constant(4, 32))
	v.loop(v.bytes/4, func() {
		PREFETCHT0(Mem{Base: src, Disp: prefetchDistance})
		x := v.load(Mem{Base: src})
		low, high := v.do(VPSRLVD, shifts, v.do(VPERMD, x, words)), v.do(VPSLLVD, rests, v.do(VPERMD, x, nextWords))
		store(v.do(VPADDD, base, v.do(v.and, mask, v.do(v.or, low, high))), dst)
		LEAQ(Mem{Base: src, Index: size, Scale: uint8(v.bytes / 32)}, src)
	})
}

// unpack64 is unpack for lanes of 64 bits, of which it stores what convert makes.
func (v *variant) unpack64(base vec, convert func(vec) vec) {
	dst, src, table := v.values("dst", 8), argument("src"), Mem{Base: argument("table")}
	size, mask := argument("size"), v.all(8, argument("mask"))
	var pairs, shifts []vec
	for at := 0; at < 64; at += v.bytes {
		pairs, shifts = append(pairs, v.load(table.Offset(128+at))), append(shifts, v.load(table.Offset(192+at)))
	}
	v.loop(8, func() {
		PREFETCHT0(Mem{Base: src, Disp: prefetchDistance})
		x := either(v, YMM, ZMM)()
		VMOVUPS(Mem{Base: src}, x.AsY())
		for k := range pairs {
			numbers := v.do(v.and, mask, v.do(VPSRLVQ, shifts[k], v.do(VPERMD, x, pairs[k])))
			VMOVUPS(convert(v.do(VPADDQ, base, numbers)), dst.Offset(k*v.bytes))
		}
		ADDQ(size, src)
	})
}

// unpackLong is unpack for numbers of more than 32 bits: see longTables. It has one width.
func unpackLong(v *variant) {
	v.wide = false
	dst, src, table := v.values("dst", 8), argument("src"), Mem{Base: argument("table")}
	size, mask, base, half := argument("size"), v.all(8, argument("mask")), v.all(8, argument("base")), argument("size")
	SHRQ(U8(1), half)
	var words, nextWords, shifts, rests [2]vec
	for k := range 2 {
		words[k], shifts[k] = v.load(table.Offset(32*k)), v.load(table.Offset(64+32*k))
		nextWords[k], rests[k] = v.do(VPADDD, v.constant(4, 2), words[k]), v.do(VPSUBQ, shifts[k], v.constant(8, 64))
	}
	v.loop(8, func() {
		PREFETCHT0(Mem{Base: src, Disp: prefetchDistance})
		for k, from := range []Mem{{Base: src}, {Base: src, Index: half, Scale: 1}} {
			x := v.load(from)
			low := v.do(VPSRLVQ, shifts[k], v.do(VPERMD, x, words[k]))
			high := v.do(VPSLLVQ, rests[k], v.do(VPERMD, x, nextWords[k]))
			VMOVUPS(v.do(VPADDQ, base, v.do(v.and, mask, v.do(v.or, low, high))), dst.Offset(32*k))
		}
		ADDQ(size, src)
	})
}

// unpackScaled divides by multiplying with both parts of the reciprocal: see Divisor.
func unpackScaled(v *variant) {
	scale, magic := Mem{Base: argument("scale")}, v.constant(8, math.Float64bits(3<<51))
	high, low := v.do(VPBROADCASTQ, scale.Offset(8)), v.do(VPBROADCASTQ, scale.Offset(16))
	v.unpack64(v.do(VPADDQ, magic, v.all(8, argument("base"))), func(x vec) vec {
		whole := v.do(VSUBPD, magic, x)
		quotient := v.do(VMULPD, low, whole)
		VFMADD231PD(high, whole, quotient)
		return quotient
	})
}

// runs expands a register of rows at a time: see runRanks and longRunRanks. It has one width.
func runs(v *variant) {
	v.wide = false
	size, begun := max(v.size, 4), number(0)
	dst, src, begins, ranks := v.values("dst", size), argument("src"), argument("begins"), argument("ranks")
	v.loop(64, func() {
		for k := range 2 * size {
			bits, first, entry := GP64(), GP64(), GP64()
			MOVBQZX(Mem{Base: begins, Disp: k * 4 / size}, bits)
			switch {
			case size == 8 && k%2 == 0:
				ANDQ(U8(15), bits)
			case size == 8:
				SHRQ(U8(4), bits)
			}
			MOVQ(bits, first)
			ANDQ(U8(1), first)
			ADDQ(begun, first)
			IMUL3Q(U8(32), bits, entry)
			lanes := v.load(Mem{Base: ranks, Index: entry, Scale: 1})
			values := Mem{Base: src, Index: first, Scale: uint8(size), Disp: -size}
			VMOVUPS(v.do(VPERMD, values, lanes), dst.Offset(32*k))
			countBits(bits, begun)
		}
		ADDQ(U8(8), begins)
	})
}

// prefixSums adds up the lanes within each half of a register, then the halves. It has one width.
func prefixSums(v *variant) {
	v.wide = false
	dst, sum, last := v.values("dst", 4), v.constant(4, 0), v.constant(4, 7)
	v.loop(8, func() {
		x := v.load(dst)
		VPADDD(v.do(three(VPSLLDQ), U8(4), x), x, x)
		VPADDD(v.do(three(VPSLLDQ), U8(8), x), x, x)
		lower := v.do(VPSHUFD, U8(0xff), x)
		VPERM2I128(U8(0x08), lower, lower, lower)
		VPADDD(lower, x, x)
		VMOVUPS(v.do(VPADDD, sum, x), dst)
		VPADDD(v.do(VPERMD, x, last), sum, sum)
	})
}
