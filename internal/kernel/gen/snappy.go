package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// The notes on an element, each in an array by its place in the input: its bytes there, those of it
// and the next one, its length, and the offset of a copy in two bytes. See Snappy.
const (
	noteSize = iota * (1024 + 64)
	noteSizeOfTwo
	noteLength // may have the bit rare set
	noteOffset

	rare = 128
)

// snappyNotes makes the notes for an element at each of the next 32 bytes. An element is rare if it
// is a copy whose source overlaps it or may lie before the output, or if its end is far away.
func snappyNotes(v *variant, src, notes Mem, tables, reach reg.Register) {
	all := func(c int) Mem { return Mem{Base: tables, Disp: 32 * c} }
	bits := func(x vec, from uint8, mask int) vec { return v.do(v.and, all(mask), v.do(VPSRLW, U8(from), x)) }
	blend := func(mask, yes, no Op) vec {
		return v.do(func(o ...Op) { VPBLENDVB(o[0], o[1], o[2], o[3]) }, mask, yes, no)
	}
	parse := func(tag vec) (kind, literal, length, size vec) {
		kind, length = v.do(v.and, all(3), tag), v.do(VPADDB, all(1), bits(tag, 2, 63))
		literal = v.do(VPCMPEQB, all(0), kind)
		return kind, literal, length, v.do(VPADDB, v.do(VPADDB, all(1), kind), v.do(v.and, literal, length))
	}
	_, _, _, later := parse(v.load(src.Offset(16)))
	tag := v.load(src)
	kind, literal, length, size := parse(tag)
	next := v.do(VPADDB, all(128+2*16), size) // counted from the first byte of the half
	second := v.do(v.or, v.do(VPSHUFB, v.do(VPADDB, all(128-16), next), size), v.do(VPSHUFB, v.do(VPSUBB, all(16), next), later))
	VMOVUPS(size, notes.Offset(noteSize))
	VMOVUPS(v.do(VPADDB, second, size), notes.Offset(noteSizeOfTwo))

	short := v.do(VPCMPEQB, all(1), kind)
	length = blend(short, v.do(VPADDB, all(4), bits(tag, 2, 7)), length)
	low, high := v.load(src.Offset(1)), blend(short, bits(tag, 5, 7), v.load(src.Offset(2)))
	near := v.do(VPCMPEQB, all(0), v.do(v.or, high, v.do(VPSUBUSB, v.do(VPSUBB, all(1), length), low)))
	far := v.do(v.or, v.do(VPCMPEQB, high, v.do(VPMAXUB, reach, high)), v.do(VPCMPEQB, all(3), kind))
	odd := v.do(v.or, v.do(three(VPANDN), v.do(v.or, near, far), literal), v.do(VPCMPGTB, all(31), next))
	VMOVUPS(v.do(v.or, length, v.do(three(VPANDN), odd, v.load(all(rare-1)))), notes.Offset(noteLength))
	ofCopy := func(x vec) vec { return v.do(VPERMQ, U8(0xd8), v.do(three(VPANDN), x, literal)) }
	low, high, notes.Scale = ofCopy(low), ofCopy(high), 2
	VMOVUPS(v.do(VPUNPCKLBW, high, low), notes.Offset(noteOffset))
	VMOVUPS(v.do(VPUNPCKHBW, high, low), notes.Offset(noteOffset+32))
}

// snappy decodes the elements that begin in the first n bytes of src. It stops early at a wrong
// one.
func snappy() {
	TEXT("snappyBlocks", NOSPLIT, "func(n int, first, dst, dstEnd, src, tables, notes *byte, left, reach int) (written, read int)")
	Pragma("noescape")
	v, at, second := &variant{bytes: 32}, GP64(), GP64()
	n, dst, dstEnd, src, tables, notes := argument("n"), argument("dst"), argument("dstEnd"), argument("src"), argument("tables"), argument("notes")
	place := func(base, i reg.Register, disp int) Mem { return Mem{Base: base, Index: i, Scale: 1, Disp: disp} }
	when := func(a, b Op, jump func(Op), label string) {
		CMPQ(a, b)
		jump(LabelRef(label))
	}
	reach := v.all(1, argument("reach"))
	XORQ(at, at)
	LEAQ(Mem{Base: n, Disp: 32}, second)
	Label("notes")
	snappyNotes(v, place(src, at, 0), place(notes, at, 0), tables, reach)
	ADDQ(U8(32), at)
	when(at, second, JLT, "notes")
	MOVB(U8(rare), place(notes, n, noteLength)) // the second of a pair must not begin at the end
	XORQ(at, at)

	length, offset, from := GP64(), GP64(), GP64()
	element := func(at reg.Register, otherwise string) {
		MOVBLZX(place(notes, at, noteLength), length.As32())
		MOVWLZX(Mem{Base: notes, Index: at, Scale: 2, Disp: noteOffset}, offset.As32())
		when(length, U8(32), JHI, otherwise)
		NEGQ(offset)
		LEAQ(place(dst, offset, 0), from)
		LEAQ(place(src, at, 1), offset)
		CMOVQEQ(offset, from)
		VMOVUPS(v.load(Mem{Base: from}), Mem{Base: dst})
		ADDQ(length, dst)
	}
	JMP(LabelRef("next"))
	Label("pair")
	element(at, "any")
	MOVBLZX(place(notes, at, noteSize), second.As32())
	MOVBLZX(place(notes, at, noteSizeOfTwo), length.As32())
	ADDQ(at, second)
	ADDQ(length, at)
	element(second, "second")
	Label("next")
	when(dst, dstEnd, JCC, "end")
	when(at, n, JLT, "pair")
	JMP(LabelRef("end"))

	Label("second")
	MOVQ(second, at)
	when(at, n, JGE, "end")
	Label("any")
	kind := second
	ANDL(U8(rare-1), length.As32())
	MOVBLZX(place(src, at, 0), kind.As32())
	ANDL(U8(3), kind.As32())
	JEQ(LabelRef("literal"))
	CMPQ(kind, U8(3))
	CMOVLEQ(place(src, at, 1), offset.As32())
	SBBQ(I8(-1), kind) // the bytes of the offset
	MOVQ(dst, from)
	SUBQ(offset, from)
	when(from, argument("first"), JLT, "end")
	when(from, dst, JEQ, "end")
	LEAQ(place(at, kind, 1), at)
	when(offset, U8(16), JHI, "copy")
	SHLQ(U8(6), offset)
	x := YMM()
	VBROADCASTI128(Mem{Base: from}, x)
	for i := 0; i < 64; i += 32 {
		VMOVUPS(v.do(VPSHUFB, place(tables, offset, 128*32+i), x), Mem{Base: dst, Disp: i})
	}
	ADDQ(length, dst)
	JMP(LabelRef("next"))
	Label("copy")
	for i := 0; i < 64; i += 16 {
		VMOVUPS(Mem{Base: from, Disp: i}, x.AsX())
		VMOVUPS(x.AsX(), Mem{Base: dst, Disp: i})
	}
	ADDQ(length, dst)
	JMP(LabelRef("next"))

	Label("literal")
	LEAQ(Mem{Base: at, Disp: 1}, from)
	when(length, U8(60), JLS, "sized")
	LEAQ(Mem{Base: length, Disp: -60}, kind)
	SHLQ(U8(3), length) // the next line makes this 8*(length-60) bits, modulo 256
	ADDQ(U8(32), length)
	BZHIQ(length, place(src, from, 0), length)
	INCQ(length)
	ADDQ(kind, from)
	Label("sized")
	LEAQ(place(from, length, 0), kind)
	when(kind, argument("left"), JGT, "end")
	LEAQ(place(dst, length, 0), length)
	when(length, dstEnd, JHI, "end")
	Label("bytes")
	VMOVUPS(v.load(place(src, from, 0)), Mem{Base: dst})
	ADDQ(U8(32), from)
	ADDQ(U8(32), dst)
	when(dst, length, JCS, "bytes")
	MOVQ(length, dst)
	MOVQ(kind, at)
	JMP(LabelRef("next"))

	Label("end")
	SUBQ(argument("dst"), dst)
	Store(dst, Return("written"))
	Store(at, Return("read"))
	VZEROUPPER()
	RET()
}
