package main

import (
	"sync"

	. "github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/gotypes"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// The steps and names are those of Marker.SoR and Marker.CSV, and the results those of a pass.
func marks() {
	const arguments, results = "dst, src *byte, room int, first uint64", ") (length, slots, lines int, bad, special uint64)"
	function("sor", arguments+results, only, 1, markSoR)
	function("csv", arguments+", delimiter uint64"+results, only, 1, markCSV)
}

type word = reg.GPVirtual

// marker has the state of a loop over blocks of 64 bytes. What it rarely needs is in the frame.
type marker struct {
	*variant
	dst, src       reg.Register
	block          []vec
	inside         word
	lines, special Mem
	write          func(marks word) // writes slots from dst on, and may overwrite marks
}

// inFrame returns the place of an argument or a result.
func inFrame(c gotypes.Component) Mem {
	b, err := c.Resolve()
	if err != nil {
		panic(err)
	}
	return b.Addr
}

// newReader returns a marker that writes nothing.
func (v *variant) newReader() *marker {
	k := &marker{variant: v, src: argument("src"), inside: number(0), lines: inFrame(Return("lines"))}
	MOVQ(k.inside, k.lines)
	return k
}

func (v *variant) newMarker() *marker {
	k := v.newReader()
	k.dst, k.special = argument("dst"), inFrame(Return("special"))
	MOVQ(k.inside, k.special)
	k.write = either(v, k.scalarWriter, k.vectorWriter)()
	return k
}

// run repeats body, which returns the marks and the irregular bytes of a block.
func (k *marker) run(body func() (marks, bad word)) {
	last, lastSlot := GP64(), inFrame(Return("slots")) // that result is set at the end
	LEAQ(Mem{Base: k.dst, Index: argument("room"), Scale: 8}, last)
	MOVQ(last, lastSlot)
	Label(k.name + "_loop")
	k.loadBlock(k.src, 0)
	marks, bad := body()
	k.write(marks)
	ADDQ(U8(64), k.i)
	TESTQ(bad, bad)
	JNE(LabelRef(k.name + "_end"))
	CMPQ(k.dst, lastSlot)
	JHI(LabelRef(k.name + "_end"))
	CMPQ(k.i, inFrame(Param("n")))
	JLT(LabelRef(k.name + "_loop"))

	Label(k.name + "_end")
	SUBQ(inFrame(Param("dst")), k.dst)
	SHRQ(U8(3), k.dst)
	Store(k.dst, Return("slots"))
	Store(k.i, Return("length"))
	Store(bad, Return("bad"))
}

// loadBlock loads the current block of a text, from some bytes on.
func (k *marker) loadBlock(text reg.Register, from int) {
	k.block = nil
	for at := 0; at < 64; at += k.bytes {
		k.block = append(k.block, k.load(Mem{Base: text, Index: k.i, Scale: 1, Disp: from + at}))
	}
}

// scalarWriter writes slots one by one. The first eight and each further four need no branch.
func (k *marker) scalarWriter() func(marks word) {
	first, bothHalves := inFrame(Param("first")), inWords(1<<32+1)
	return func(marks word) {
		base, end := GP64(), GP64()
		MOVQ(k.i, base)
		IMULQ(bothHalves, base)
		ADDQ(first, base)
		POPCNTQ(marks, end)
		LEAQ(Mem{Base: k.dst, Index: end, Scale: 8}, end)
		some := func(n int) {
			for i := range n {
				slot := GP64()
				TZCNTQ(marks, slot)
				IMULQ(bothHalves, slot)
				ADDQ(base, slot)
				MOVQ(slot, Mem{Base: k.dst, Disp: 8 * i})
				BLSRQ(marks, marks)
			}
			JEQ(LabelRef(k.name + "_written"))
			ADDQ(U8(8*n), k.dst)
		}
		JEQ(LabelRef(k.name + "_written"))
		some(8)
		Label(k.name + "_more")
		some(4)
		JMP(LabelRef(k.name + "_more"))
		Label(k.name + "_written")
		MOVQ(end, k.dst)
	}
}

// bytePositions returns the bytes from 0 to 63.
var bytePositions = sync.OnceValue(func() Mem {
	data := GLOBL("positions", RODATA|NOPTR)
	for at := 0; at < 64; at += 8 {
		DATA(at, U64(0x0706050403020100+0x0101010101010101*uint64(at)))
	}
	return data
})

// vectorWriter writes 16 slots at a time. It needs VBMI2.
func (k *marker) vectorWriter() func(marks word) {
	base, step := k.all(8, argument("first")), k.constant(4, 64)
	all := k.load(bytePositions())
	lower := k.do(VPMOVZXBD, pattern(func(i int) byte { return byte(i / 2) }))
	twice := [2]vec{lower, k.do(VPADDD, k.constant(4, 8), lower)}
	return func(marks word) {
		positions, isMark, end := k.do(VMOVDQA64, all), K(), GP64()
		KMOVQ(marks, isMark)
		VPCOMPRESSB(all, isMark, positions) // with zeroing, it waits for the old register on AMD
		POPCNTQ(marks, end)
		LEAQ(Mem{Base: k.dst, Index: end, Scale: 8}, end)
		Label(k.name + "_more")
		sixteen := k.do(VPMOVZXBD, positions.AsX())
		for half, indexes := range twice {
			VMOVUPS(k.do(VPADDD, base, k.do(VPERMD, sixteen, indexes)), Mem{Base: k.dst, Disp: 64 * half})
		}
		VALIGNQ(U8(2), positions, positions, positions)
		ADDQ(U32(128), k.dst)
		CMPQ(k.dst, end)
		JCS(LabelRef(k.name + "_more"))
		MOVQ(end, k.dst)
		VPADDD(step, base, base)
	}
}

// bits joins the results of a comparison for the registers of the block.
func (k *marker) bits(compare func(x vec) word) word {
	all := compare(k.block[0])
	if len(k.block) > 1 {
		upper := compare(k.block[1])
		SHLQ(U8(32), upper)
		ORQ(upper, all)
	}
	return all
}

func (k *marker) bitsOf(c vec) word { return k.bits(func(x vec) word { return k.equal(1, c, x) }) }

// atMost returns a bit for each byte of the block that is not above c.
func (k *marker) atMost(c vec) word {
	return k.bits(func(x vec) word { return k.equal(1, k.do(VPMINUB, c, x), x) })
}

// countLines is bitsOf for line breaks, and counts them.
func (k *marker) countLines(lines vec) word {
	line, n := k.bitsOf(lines), GP64()
	POPCNTQ(line, n)
	ADDQ(n, k.lines)
	return line
}

// inQuotes returns the prefix sums of the quotes: their carry-less product with all ones.
func (k *marker) inQuotes(quote word) word {
	x, in := reg.X0, GP64() // with registers from 16 on, the instruction is another extension
	VMOVQ(quote, x)
	VPCLMULQDQ(U8(0), inBytes(0xff), x, x)
	VMOVQ(x, in)
	XORQ(k.inside, in)
	MOVQ(in, k.inside)
	SARQ(U8(63), k.inside)
	return in
}

// after is that of package kernel.
func after(x, carry word) word {
	next := GP64()
	LEAQ(Mem{Base: carry, Index: x, Scale: 2}, next)
	MOVQ(x, carry)
	SHRQ(U8(63), carry)
	return next
}

// without returns a &^ b.
func without(a, b word) word {
	r := GP64()
	ANDNQ(a, b, r)
	return r
}

func markSoR(v *variant) {
	k, space, e := v.newMarker(), v.constant(1, ' '), v.constant(1, 'e')
	quotes, lines, opening, closers := v.constant(1, '"'), v.constant(1, '\n'), v.constant(1, '<'), v.constant(1, '>')
	opened, closed, spaced, ended := number(0), number(0), number(0), number(1)
	k.run(func() (marks, bad word) {
		quote := k.bitsOf(quotes)
		in := k.inQuotes(quote)
		ORQ(without(k.bits(func(x vec) word { return v.equal(1, e, v.do(v.or, space, x)) }), in), k.special)

		open := without(k.bitsOf(opening), in)
		bad = without(quote, after(open, opened))
		ANDQ(in, bad)
		afterClosing := after(without(quote, in), closed)
		marks = without(k.bitsOf(closers), in)
		ORQ(without(afterClosing, marks), bad)

		blank := without(k.atMost(space), in)
		line := k.countLines(lines)
		ORQ(line, marks)
		ORQ(line, blank)
		XORQ(blank, line)
		afterBlank := after(line, spaced)
		ANDQ(open, afterBlank)
		ORQ(afterBlank, bad)

		ORQ(blank, open)
		ORQ(marks, blank)
		XORQ(after(blank, ended), open)
		ORQ(open, bad)
		return marks, bad
	})
}

func markCSV(v *variant) {
	k, delimiters := v.newMarker(), v.all(1, argument("delimiter"))
	quotes, lines, returns := v.constant(1, '"'), v.constant(1, '\n'), v.constant(1, '\r')
	closed, returned, ended := number(0), number(0), number(1)
	k.run(func() (marks, bad word) {
		quote := k.bitsOf(quotes)
		in := k.inQuotes(quote)
		line, ret := k.countLines(lines), without(k.bitsOf(returns), in)
		bad = without(after(ret, returned), line)
		ORQ(k.bitsOf(delimiters), line)
		marks = without(line, in)

		afterClosing := after(without(quote, in), closed)
		ANDQ(quote, in)
		ORQ(marks, quote)
		ORQ(quote, ret)
		ORQ(without(afterClosing, ret), bad)
		ANDQ(in, afterClosing)
		ORQ(afterClosing, k.special)
		ORQ(without(in, after(quote, ended)), bad)
		return marks, bad
	})
}
