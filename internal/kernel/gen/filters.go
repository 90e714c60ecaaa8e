package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

func filters() {
	function("member", "m, src, set *byte, base, last uint64)", []int{2 | signed, 4 | signed}, 1, member)
	function("within", "m, src *byte, lo, span, flip uint64)", []int{1, 2, 4, 8}, 1, within)
	function("withinFloats", "m, src *byte, lo, hi, flip uint64)", only, 1, func(v *variant) {
		src, lo, hi := v.values("src", 8), v.all(8, argument("lo")), v.all(8, argument("hi"))
		v.wordLoop(v.bytes/8, func() reg.Register { return v.inRange(v.load(src), lo, hi) }, flipped(argument("flip")))
	})
	function("lookup", "m, src, set *byte)", only, 1, lookup)
	function("rows", "dst, m, places *byte) (count int)", only, 1, rows)
	function("between", "dst, src, pairs *byte, lo, hi uint64) (kept, below int)", only, 1, between)
}

func flipped(flip reg.Register) func(bits, word Op) {
	return func(bits, word Op) {
		XORQ(flip, bits)
		ANDQ(bits, word)
	}
}

func (v *variant) inRange(x, lo, hi vec) reg.GPVirtual {
	bits := v.compare(8, VCMPPD, atLeast, lo, x)
	ANDQ(v.compare(8, VCMPPD, atMost, hi, x), bits)
	return bits
}

// within finds the values outside, with their highest bits inverted: AVX2 compares only with signs.
func within(v *variant) {
	src, sign, flip := v.values("src", v.size), v.constant(v.size, 1<<(8*v.size-1)), argument("flip")
	lo, span := v.do(v.xor, sign, v.all(v.size, argument("lo"))), v.do(v.xor, sign, v.all(v.size, argument("span")))
	NOTQ(flip)
	v.wordLoop(v.bytes/v.size, func() reg.Register {
		x := v.do(sized(v.size, VPSUBB, VPSUBW, VPSUBD, VPSUBQ), lo, v.load(src))
		return v.compare(v.size, sized(v.size, VPCMPGTB, VPCMPGTW, VPCMPGTD, VPCMPGTQ), span, x)
	}, flipped(flip))
}

// lookup tests bytes against a set of 256 bits. It has one width.
func lookup(v *variant) {
	v.wide = false
	src, set, low, high := v.values("src", 1), Mem{Base: argument("set")}, YMM(), YMM()
	VBROADCASTI128(set, low)
	VBROADCASTI128(set.Offset(16), high)
	nibble, powers := v.constant(1, 15), v.constant(8, 0x8040201008040201)
	v.wordLoop(32, func() reg.Register {
		x, eight := v.load(src), YMM()
		place := v.do(v.and, nibble, v.do(VPSRLW, U8(3), x))
		VPBLENDVB(x, v.do(VPSHUFB, place, high), v.do(VPSHUFB, place, low), eight)
		bit := v.do(VPSHUFB, v.do(v.and, nibble, x), powers)
		return v.equal(1, bit, v.do(v.and, bit, eight))
	}, ANDQ)
}

// rows looks up the places of the bits of each byte of m. It has one width.
func rows(v *variant) {
	v.wide = false
	dst, m, places, count := argument("dst"), argument("m"), argument("places"), number(0)
	eight := v.constant(4, 8)
	v.loop(64, func() {
		CMPQ(Mem{Base: m}, U8(0))
		JEQ(LabelRef(v.name + "_next"))
		first := v.all(4, v.i)
		for k := range 8 {
			bits := GP64()
			MOVBQZX(Mem{Base: m, Disp: k}, bits)
			found := v.do(VPMOVZXBD, Mem{Base: places, Index: bits, Scale: 8})
			VMOVUPS(v.do(VPADDD, first, found), Mem{Base: dst, Index: count, Scale: 4})
			VPADDD(eight, first, first)
			countBits(bits, count)
		}
		Label(v.name + "_next")
		ADDQ(U8(8), m)
	})
	Store(count, ReturnIndex(0))
}

func countBits(bits, count reg.Register) {
	POPCNTQ(bits, bits)
	ADDQ(bits, count)
}

func between(v *variant) {
	dst, src, pairs, kept, below := argument("dst"), v.values("src", 8), argument("pairs"), number(0), number(0)
	lo, hi := v.all(8, argument("lo")), v.all(8, argument("hi"))
	v.loop(v.bytes/8, func() {
		x := v.load(src)
		countBits(v.compare(8, VCMPPD, less, lo, x), below)
		bits := v.inRange(x, lo, hi)
		if v.wide {
			k := K()
			KMOVQ(bits, k)
			VCOMPRESSPD(x, k, x)
		} else {
			VPERMD(x, v.do(VPMOVZXBD, Mem{Base: pairs, Index: bits, Scale: 8}), x)
		}
		VMOVUPS(x, Mem{Base: dst, Index: kept, Scale: 8})
		countBits(bits, kept)
	})
	Store(kept, ReturnIndex(0))
	Store(below, ReturnIndex(1))
}

// member has the same code for both widths, because a gather reads one value at a time anyway.
// Sorted values often lie within 256 bits of the set, which need no gather. The set has that many.
func member(v *variant) {
	v.wide, v.bytes = false, 32
	src, set := v.values("src", v.size), argument("set")
	base, last, low := v.all(4, argument("base")), v.all(4, argument("last")), v.constant(4, 31)
	top, beyond := v.do(VPSUBD, v.constant(4, 7), v.do(VPSRLD, U8(5), last)), v.constant(4, ^uint64(7))
	v.wordLoop(8, func() reg.Register {
		at := v.do(VPSUBD, base, v.load32(src))
		index, words, r := v.do(VPSRLD, U8(5), at), YMM(), GP64()
		first := v.do(VPMINUD, top, index).AsX()
		near := v.do(VPSUBD, v.do(VPBROADCASTD, first), index)
		VPTEST(beyond, near)
		JNE(LabelRef(v.name + "_far"))
		VMOVD(first, r.As32())
		VPERMD(Mem{Base: set, Index: r, Scale: 4}, near, words)
		JMP(LabelRef(v.name + "_found"))
		Label(v.name + "_far")
		clamped := v.do(VPMINUD, last, at)
		VPAND(v.do(VPCMPEQD, at, clamped), v.gather(set, v.do(VPSRLD, U8(5), clamped)), words)
		Label(v.name + "_found")
		VMOVMSKPS(v.do(VPSLLVD, v.do(three(VPANDN), low, at), words), r.As32())
		return r
	}, func(bits, word Op) { ANDQ(bits, word) })
}

// gather returns eight words of 32 bits. VPGATHERDD takes twice as long on some processors.
func (v *variant) gather(words reg.Register, indexes vec) (all vec) {
	upper := XMM()
	VEXTRACTI128(U8(1), indexes, upper)
	for pair := range 4 {
		first, second := GP64(), GP64()
		VPEXTRQ(U8(pair%2), []Op{indexes.AsX(), upper}[pair/2], second)
		MOVL(second.As32(), first.As32())
		SHRQ(U8(32), second)
		for k, index := range []reg.Register{first, second} {
			word := v.do(VPBROADCASTD, Mem{Base: words, Index: index, Scale: 4})
			if all == nil {
				all = word
			} else {
				VPBLENDD(U8(1<<(2*pair+k)), word, all, all)
			}
		}
	}
	return all
}
