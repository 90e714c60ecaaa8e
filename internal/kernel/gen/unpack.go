package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

func unpacking() {
	function("concat", "dst, off, src, start, end *byte, at int)", only, 2, concat)
	unpack()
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

// unpack takes a multiple of eight numbers: see Unpack.
func unpack() {
	TEXT("unpackBlocks", NOSPLIT, "func(n int, dst, src, table *byte, size, half int, mask uint64)")
	Pragma("noescape")
	v := &variant{name: "unpack", bytes: 32, i: GP64()}
	dst, src, table := v.values("dst", 4), argument("src"), Mem{Base: argument("table")}
	size, half, mask := argument("size"), argument("half"), v.all(4, argument("mask"))
	places, shifts := v.load(table), v.load(table.Offset(32))
	XORQ(v.i, v.i)
	v.loop(8, func() {
		x := YMM()
		VMOVUPS(Mem{Base: src}, x.AsX())
		VINSERTI128(U8(1), Mem{Base: src, Index: half, Scale: 1}, x, x)
		VMOVUPS(v.do(v.and, mask, v.do(VPSRLVD, shifts, v.do(VPSHUFB, places, x))), dst)
		ADDQ(size, src)
	})
	VZEROUPPER()
	RET()
}
