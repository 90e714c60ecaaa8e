package main

import (
	"encoding/binary"
	"fmt"
	"math"

	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// The option chooses Fields.ReadFloats. n is a multiple of eight.
func fields() {
	function("numbers", "dst, m, text, bounds *byte, stride int)", only, 2, numbers)
}

// lanes are two registers with 16 bytes for each field: the first has the even fields, and the
// second the odd ones. So an instruction that packs or unpacks both gives a word for each, in
// order.
type lanes [2]vec

func (l lanes) each(f func(x vec, k int) vec) lanes { return lanes{f(l[0], 0), f(l[1], 1)} }

// patterns has the data of the constants that have been written.
var patterns = map[[16]byte]Mem{}

// pattern returns the first operand of an instruction, with the same bytes in each lane. It is in
// memory, since AVX2 has too few registers.
func pattern(at func(i int) byte) Mem {
	var lane [16]byte
	for i := range lane {
		lane[i] = at(i)
	}
	if _, known := patterns[lane]; !known {
		patterns[lane] = GLOBL(fmt.Sprint("pattern", len(patterns)), RODATA|NOPTR)
		for at := 0; at < 64; at += 8 {
			DATA(at, U64(binary.LittleEndian.Uint64(lane[at%16:])))
		}
	}
	return patterns[lane]
}

func inWords(x uint64) Mem { return pattern(func(i int) byte { return byte(x >> (i % 8 * 8)) }) }
func inBytes(x byte) Mem   { return pattern(func(int) byte { return x }) }

// where returns all ones in the bytes or words for which a comparison is true.
func (v *variant) where(size int, instruction func(...Op), a, b Op) vec {
	if !v.wide {
		return v.do(instruction, a, b)
	}
	k, r := K(), ZMM()
	instruction(a, b, k)
	map[int]func(k, r Op){1: VPMOVM2B, 8: VPMOVM2Q}[size](k, r)
	return r
}

// loadFields returns the first 16 bytes of the next fields, and their bounds as words.
func (v *variant) loadFields(text, bounds, stride reg.Register) (texts lanes, pairs vec) {
	var places lanes
	for field := range v.bytes / 8 {
		from := GP64()
		MOVL(Mem{Base: bounds}, from.As32())
		for to, src := range []Mem{{Base: text, Index: from, Scale: 1, Disp: 2}, {Base: bounds}} {
			r := &[]*lanes{&texts, &places}[to][field%2]
			if field < 2 {
				*r = either(v, YMM, ZMM)()
				VMOVUPS(src, (*r).AsX())
			} else if v.wide {
				VINSERTI32X4(U8(field/2), src, *r, *r)
			} else {
				VINSERTI128(U8(1), src, *r, *r)
			}
		}
		ADDQ(stride, bounds)
	}
	return texts, v.do(VPUNPCKLQDQ, places[1], places[0])
}

// join returns the numbers of 16 digits. It makes pairs, then numbers of four and of eight digits.
func (v *variant) join(digits lanes) vec {
	pairs := digits.each(func(x vec, _ int) vec { return v.do(VPMADDUBSW, inWords(0x010a010a010a010a), x) })
	fours := v.do(VPMADDUBSW, inWords(0x0164016401640164), v.do(VPACKUSWB, pairs[1], pairs[0]))
	eights := v.do(VPMADDWD, inWords(0x0001271000012710), fours)
	return v.do(VPADDQ, v.do(VPMULUDQ, inWords(1e8), eights), v.do(VPSRLQ, U8(32), eights))
}

// checkStart returns all ones for the fields with a minus. bad is not 0 for those that are empty or
// too long, or begin with a point or a leading zero.
func (v *variant) checkStart(texts lanes, length vec, longest uint64) (minus, bad vec) {
	head := v.do(VPUNPCKLQDQ, texts[1], texts[0])
	minus = v.where(8, VPCMPEQQ, inWords('-'), v.do(v.and, inWords(0xff), head))
	head = v.do(VPSRLVQ, v.do(v.and, inWords(8), minus), head)

	isEmpty := v.do(VPSUBQ, inWords(1), v.do(VPADDQ, minus, length))
	isLong := v.do(VPADDQ, inWords(1<<63-1-longest), length)
	bad = v.do(VPSRLQ, U8(63), v.do(v.or, isEmpty, isLong))
	aboveZeroAndDigit := v.do(VPSUBUSB, inWords(0xffffffffffff0900), v.do(v.xor, inBytes('0'), head))
	bad = v.do(v.or, bad, v.where(8, VPCMPEQQ, inWords(0), aboveZeroAndDigit))
	if v.option == 1 {
		bad = v.do(v.or, bad, v.where(8, VPCMPEQQ, inWords('.'), v.do(v.and, inWords(0xff), head)))
	}
	return minus, bad
}

// alignRight returns the values of the digits at the ends of their lanes. A minus and the bytes
// before the field are 0.
func (v *variant) alignRight(texts lanes, length vec) lanes {
	signedZero := pattern(func(i int) byte { return "-000000000000000"[i] })
	return texts.each(func(x vec, k int) vec {
		digits := v.do(VPSUBUSB, v.where(1, VPCMPEQB, signedZero, x), v.do(v.xor, inBytes('0'), x))
		from := v.do(VPADDB, pattern(func(i int) byte { return byte(i - 16) }), v.do(VPSHUFB, inBytes(byte(8*k)), length))
		return v.do(VPSHUFB, from, digits)
	})
}

// removePoint moves the digits before a point into its place. The powers have 1 in that place.
func (v *variant) removePoint(digits lanes) (moved, powers lanes) {
	index := pattern(func(i int) byte { return byte(i) })
	moved = digits.each(func(x vec, k int) vec {
		point := v.where(1, VPCMPEQB, inBytes('.'^'0'), x)
		powers[k] = v.do(v.and, inBytes(1), point)
		halves := v.do(three(VPSADBW), inBytes(0), v.do(v.and, pattern(func(i int) byte { return byte(i + 1) }), point))
		through := v.do(VPSHUFB, inBytes(0), v.do(VPADDQ, halves, v.do(VPSHUFD, U8(0x4e), halves)))
		return v.do(VPSHUFB, v.do(VPADDB, index, v.where(1, VPCMPGTB, index, through)), x)
	})
	return moved, powers
}

// readNumbers returns the values of the next fields, and the bits of those that are bad.
func (v *variant) readNumbers(text, bounds, stride reg.Register) (values vec, bits word) {
	texts, pairs := v.loadFields(text, bounds, stride)
	length := v.do(VPSRLQ, U8(32), v.do(VPSUBQ, inWords(2<<32), v.do(VPSUBQ, v.do(VPSLLQ, U8(32), pairs), pairs)))
	minus, bad := v.checkStart(texts, length, uint64(16-v.option))
	digits := v.alignRight(texts, length)
	if v.option == 0 {
		values = v.do(VPSUBQ, minus, v.do(v.xor, minus, v.join(digits)))
	} else {
		var powers lanes
		digits, powers = v.removePoint(digits)
		float := func(x vec) vec { return v.do(VSUBPD, inWords(two52), v.do(v.or, inWords(two52), x)) }
		scale := v.do(VMAXPD, inWords(math.Float64bits(1)), float(v.join(powers)))
		values = v.do(v.or, v.do(VPSLLQ, U8(63), minus), v.do(VDIVPD, scale, float(v.join(digits))))
	}
	others := digits.each(func(x vec, _ int) vec { return v.do(VPSUBUSB, inBytes(9), x) })
	bits = v.equal(8, inWords(0), v.do(v.or, bad, v.do(VPACKSSWB, others[1], others[0])))
	XORQ(U32(1<<(v.bytes/8)-1), bits)
	return values, bits
}

func numbers(v *variant) {
	dst, m := v.values("dst", 8), argument("m")
	text, bounds, stride := argument("text"), argument("bounds"), argument("stride")
	v.loop(8, func() {
		values, bits := v.readNumbers(text, bounds, stride)
		VMOVUPS(values, dst)
		if !v.wide {
			values, upper := v.readNumbers(text, bounds, stride)
			VMOVUPS(values, dst.Offset(32))
			SHLQ(U8(4), upper)
			ORQ(upper, bits)
		}
		MOVB(bits.As8(), Mem{Base: m})
		INCQ(m)
	})
}
