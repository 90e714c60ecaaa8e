package main

import (
	"math"

	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

func texts() {
	function("masks", "m, src *byte, open, closing uint64)", only, 1, masks)
	function("candidates", "m, first, middle, last *byte, a, b, c uint64)", only, 1, candidates)
	function("hex", "dst, src, digits *byte)", only, 1, hex)
	function("utf8", "src, tables *byte) (failed uint64)", only, 1, utf8)
	function("digits", "dst, m, low, high, length *byte)", only, 1, digits)
	function("decimals", "dst, m, whole, fraction, wholeDigits, fractDigits, scale *byte)", only, 1, decimals)
}

func masks(v *variant) {
	m, src, blank := argument("m"), v.values("src", 1), v.constant(1, ' ')
	open, closing, quote, line := v.all(1, argument("open")), v.all(1, argument("closing")), v.constant(1, '"'), v.constant(1, '\n')
	v.loop(64, func() {
		for half := range 64 / v.bytes {
			x := v.load(src.Offset(32 * half))
			for k, c := range []vec{open, closing, quote, line, v.do(VPMINUB, blank, x)} {
				bits := v.equal(1, c, x)
				either(v, MOVL, MOVQ)(either(v, bits.As32(), bits.As64()), Mem{Base: m, Disp: 8*k + 4*half})
			}
		}
		ADDQ(U8(40), m)
	})
}

func candidates(v *variant) {
	first, middle, last := v.values("first", 1), v.values("middle", 1), v.values("last", 1)
	a, b, c, zero := v.all(1, argument("a")), v.all(1, argument("b")), v.all(1, argument("c")), v.constant(1, 0)
	v.wordLoop(v.bytes, func() reg.Register {
		differ := v.do(v.or, v.do(v.xor, first, a), v.do(v.xor, middle, b))
		return v.equal(1, v.do(v.or, differ, v.do(v.xor, last, c)), zero)
	}, MOVQ)
}

func hex(v *variant) {
	dst, src := v.values("dst", 2), v.values("src", 1)
	digits, nibble := v.load(Mem{Base: argument("digits")}), v.constant(1, 0x0f)
	v.loop(v.bytes/2, func() {
		x := v.do(VPMOVZXBW, src)
		halves := v.do(v.or, v.do(VPSRLW, U8(4), x), v.do(VPSLLW, U8(8), x))
		VMOVUPS(v.do(VPSHUFB, v.do(v.and, nibble, halves), digits), dst)
	})
}

// utf8 checks the bytes from the fourth on, each with the three before it: see ValidUTF8.
func utf8(v *variant) {
	src, tables := v.values("src", 1), Mem{Base: argument("tables")}
	firstHigh, firstLow, secondHigh := v.load(tables), v.load(tables.Offset(64)), v.load(tables.Offset(128))
	nibble, top, faults := v.constant(1, 0x0f), v.constant(1, 0x80), v.constant(1, 0)
	three, four := v.constant(1, 0xe0-0x80), v.constant(1, 0xf0-0x80)
	high := func(x vec) vec { return v.do(v.and, nibble, v.do(VPSRLW, U8(4), x)) }
	v.loop(v.bytes, func() {
		first, second := v.load(src.Offset(2)), v.load(src.Offset(3))
		pair := v.do(v.and, v.do(VPSHUFB, high(first), firstHigh), v.do(VPSHUFB, v.do(v.and, nibble, first), firstLow))
		pair = v.do(v.and, pair, v.do(VPSHUFB, high(second), secondHigh))
		long := v.do(v.or, v.do(VPSUBUSB, three, v.load(src.Offset(1))), v.do(VPSUBUSB, four, v.load(src)))
		v.or(v.do(v.xor, pair, v.do(v.and, top, long)), faults, faults)
	})
	Store(v.nonZero(faults, v.constant(1, 0)), Return("failed"))
}

// eightDigits returns a function that reads the last n digits of each word, at most eight. It joins
// them to numbers below 100, 10,000 and 100,000,000. bad is not 0 for words with other bytes.
func (v *variant) eightDigits(eight vec) func(words, n Op) (x, bad vec) {
	zeros, nines := v.constant(1, '0'), v.constant(1, 9)
	tens, hundreds, myriads := v.constant(2, 10|1<<8), v.constant(4, 100|1<<16), v.constant(8, 10000)
	return func(words, n Op) (x, bad vec) {
		before := v.do(VPSLLQ, U8(3), v.do(VPSUBQ, n, eight))
		b := v.do(VPSLLVQ, before, v.do(VPSRLVQ, before, v.do(v.xor, words, zeros)))
		x = v.do(VPMADDWD, hundreds, v.do(VPMADDUBSW, tens, b))
		return v.do(VPADDQ, v.do(VPMULUDQ, myriads, x), v.do(VPSRLQ, U8(32), x)), v.do(VPSUBUSB, nines, b)
	}
}

func digits(v *variant) {
	dst, low, high, length := v.values("dst", 8), v.values("low", 8), v.values("high", 8), v.values("length", 8)
	eight, e8, zero := v.constant(8, 8), v.constant(8, 1e8), v.constant(8, 0)
	read := v.eightDigits(eight)
	v.wordLoop(v.bytes/8, func() reg.Register {
		x, bad := read(low, v.do(VPMINUD, length, eight))
		y, worse := read(high, v.do(VPMINUD, eight, v.do(VPSUBQ, eight, v.do(VPMAXUD, length, eight))))
		VMOVUPS(v.do(VPADDQ, x, v.do(VPMULUDQ, e8, y)), dst)
		return v.nonZero(v.do(v.or, bad, worse), zero)
	}, ORQ)
}

func decimals(v *variant) {
	dst, scale := v.values("dst", 8), v.values("scale", 8)
	whole, wholeDigits := v.values("whole", 8), v.values("wholeDigits", 8)
	fraction, fractDigits := v.values("fraction", 8), v.values("fractDigits", 8)
	magic, size, zero := v.constant(8, two52), v.constant(8, math.MaxInt64), v.constant(8, 0)
	read := v.eightDigits(v.constant(8, 8))
	v.wordLoop(v.bytes/8, func() reg.Register {
		x, bad := read(whole, wholeDigits)
		y, worse := read(fraction, fractDigits)
		bits := v.nonZero(v.do(v.or, bad, worse), zero)
		all := v.do(VADDPD, v.smallFloats(y, magic), v.do(VMULPD, v.smallFloats(x, magic), v.do(v.and, scale, size)))
		VMOVUPS(v.do(VDIVPD, scale, all), dst)
		ORQ(v.compare(8, VCMPPD, atLeast, v.do(VADDPD, magic, magic), all), bits)
		return bits
	}, ORQ)
}
