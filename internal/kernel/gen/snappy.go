package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
)

// snappy decodes the elements that begin before both ends, up to a long literal or a wrong one: see Snappy.
func snappy() {
	TEXT("snappyBlocks", NOSPLIT, "func(first, dst, dstEnd, src, srcEnd, tables *byte) (written, read int)")
	Pragma("noescape")
	v := &variant{bytes: 32}
	first, dst, src, tables := argument("first"), argument("dst"), argument("src"), argument("tables")
	dstEnd, srcEnd := argument("dstEnd"), argument("srcEnd")
	tag, length, from, kind, skip, next := GP64(), GP64(), GP64(), GP64(), GP64(), GP64()
	entry := func(table int) Mem { return Mem{Base: tables, Index: tag, Scale: 4, Disp: 1024 * table} }
	Label("start")
	MOVBLZX(Mem{Base: src}, tag.As32())
	Label("element")
	CMPQ(src, srcEnd)
	JCC(LabelRef("end"))
	CMPQ(dst, dstEnd)
	JCC(LabelRef("end"))
	offset := next
	MOVL(Mem{Base: src, Disp: 1}, offset.As32())
	ANDL(entry(1), offset.As32())
	ADDL(entry(2), offset.As32())
	MOVLQSX(entry(0), length)
	MOVQ(dst, from)
	SUBQ(offset, from)
	CMPQ(from, first)
	JLT(LabelRef("end"))
	CMPQ(offset, length)
	JCS(LabelRef("overlap"))
	// The next tag is loaded for both kinds of elements, since all else waits for it.
	MOVL(tag.As32(), skip.As32())
	SHRL(U8(2), skip.As32())
	MOVL(tag.As32(), kind.As32())
	INCQ(src)
	ANDL(U8(3), kind.As32())
	MOVBLZX(Mem{Base: src, Index: skip, Scale: 1, Disp: 1}, next.As32())
	MOVBLZX(Mem{Base: src, Index: kind, Scale: 1}, tag.As32())
	CMOVQEQ(next, tag)
	CMOVQEQ(src, from)
	CMOVQEQ(length, kind)
	ADDQ(kind, src)
	VMOVUPS(v.load(Mem{Base: from}), Mem{Base: dst})
	ADDQ(length, dst)
	CMPQ(length, U8(32))
	JLS(LabelRef("element"))
	SUBQ(length, dst)
	VMOVUPS(v.load(Mem{Base: from, Disp: 32}), Mem{Base: dst, Disp: 32})
	ADDQ(length, dst)
	JMP(LabelRef("element"))

	Label("overlap") // or an offset of four bytes, or a long literal
	MOVL(tag.As32(), kind.As32())
	ANDL(U8(3), kind.As32())
	JEQ(LabelRef("end"))
	CMPQ(kind, U8(3))
	SBBQ(I8(-1), kind) // 4 in place of 3
	MOVBLZX(length.As8(), length.As32())
	TESTQ(offset, offset)
	JEQ(LabelRef("end"))
	CMPQ(offset, U8(16))
	JHI(LabelRef("far"))
	SHLQ(U8(6), offset)
	x := YMM()
	VBROADCASTI128(Mem{Base: from}, x)
	for i := 0; i < 64; i += 32 {
		VMOVUPS(v.do(VPSHUFB, Mem{Base: tables, Index: offset, Scale: 1, Disp: 3*1024 + i}, x), Mem{Base: dst, Disp: i})
	}
	JMP(LabelRef("copied"))
	Label("far")
	for i := 0; i < 64; i += 16 {
		x := XMM()
		VMOVUPS(Mem{Base: from, Disp: i}, x)
		VMOVUPS(x, Mem{Base: dst, Disp: i})
	}
	Label("copied")
	LEAQ(Mem{Base: src, Index: kind, Scale: 1, Disp: 1}, src)
	ADDQ(length, dst)
	JMP(LabelRef("start"))

	Label("end")
	SUBQ(argument("dst"), dst)
	SUBQ(argument("src"), src)
	Store(dst, Return("written"))
	Store(src, Return("read"))
	VZEROUPPER()
	RET()
}
