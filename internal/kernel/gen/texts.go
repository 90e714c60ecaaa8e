package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

func texts() {
	function("masks", "m, src *byte, open, closing uint64)", only, 1, masks)
	function("candidates", "m, first, middle, last *byte, a, b, c uint64)", only, 1, candidates)
	function("hex", "dst, src, digits *byte)", only, 1, hex)
	function("utf8", "src, tables *byte) (failed uint64)", only, 1, utf8)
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

func (v *variant) skipIfASCII(x vec) {
	if v.wide {
		high := K()
		VPMOVB2M(x, high)
		KORTESTQ(high, high)
	} else {
		high := GP32()
		VPMOVMSKB(x, high)
		TESTL(high, high)
	}
	JEQ(LabelRef(v.name + "_ascii"))
}

// utf8 checks the bytes from the fourth on, each with the three before it: see ValidUTF8. It skips
// blocks of ASCII.
func utf8(v *variant) {
	src, tables := v.values("src", 1), Mem{Base: argument("tables")}
	firstHigh, firstLow, secondHigh := v.load(tables), v.load(tables.Offset(64)), v.load(tables.Offset(128))
	nibble, top, faults := v.constant(1, 0x0f), v.constant(1, 0x80), v.constant(1, 0)
	three, four := v.constant(1, 0xe0-0x80), v.constant(1, 0xf0-0x80)
	high := func(x vec) vec { return v.do(v.and, nibble, v.do(VPSRLW, U8(4), x)) }
	v.loop(v.bytes, func() {
		second := v.load(src.Offset(3))
		v.skipIfASCII(v.do(v.or, src, second))
		first := v.load(src.Offset(2))
		pair := v.do(v.and, v.do(VPSHUFB, high(first), firstHigh), v.do(VPSHUFB, v.do(v.and, nibble, first), firstLow))
		pair = v.do(v.and, pair, v.do(VPSHUFB, high(second), secondHigh))
		long := v.do(v.or, v.do(VPSUBUSB, three, v.load(src.Offset(1))), v.do(VPSUBUSB, four, v.load(src)))
		v.or(v.do(v.xor, pair, v.do(v.and, top, long)), faults, faults)
		Label(v.name + "_ascii")
	})
	Store(v.nonZero(faults, v.constant(1, 0)), Return("failed"))
}
