package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
)

// The loops are those of Counter. Each stops before the first block that is irregular.
func counts() {
	const arguments, results = "src, phases *byte", ") (length, lines int)"
	function("countSoR", arguments+results, only, 1, countSoR)
	function("countCSV", arguments+", delimiter, first, last uint64, distance int"+results, only, 1, countCSV)
}

// count repeats body, which returns the marks, the line breaks and the irregular bytes of a block.
func (k *marker) count(body func() (marks, line, bad word)) {
	at := number(0)
	Label(k.name + "_loop")
	marks, line, bad := body()

	phases, ends, wanted := argument("phases"), GP64(), GP64()
	PEXTQ(marks, line, ends)
	POPCNTQ(marks, marks)
	BZHIQ(marks, Mem{Base: phases, Index: at, Scale: 8}, wanted)
	XORQ(ends, wanted)
	ORQ(wanted, bad)
	JNE(LabelRef(k.name + "_end"))
	MOVQ(Mem{Base: phases, Index: at, Scale: 8, Disp: 8}, at)
	LEAQ(Mem{Base: at, Index: marks, Scale: 2}, at)
	POPCNTQ(line, line)
	ADDQ(line, k.lines)
	ADDQ(U8(64), k.i)
	CMPQ(k.i, inFrame(Param("n")))
	JLT(LabelRef(k.name + "_loop"))

	Label(k.name + "_end")
	Store(k.i, Return("length"))
}

func countSoR(v *variant) {
	k, space, e, nine := v.newReader(), v.constant(1, ' '), v.constant(1, 'e'), v.constant(1, '9')
	quotes, lines, returns := v.constant(1, '"'), v.constant(1, '\n'), v.constant(1, '\r')
	opening, closers := v.constant(1, '<'), v.constant(1, '>')
	opened, closed, ended := number(0), number(0), number(1)
	k.count(func() (marks, line, bad word) {
		k.loadBlock(k.src, 1)
		odd := k.bits(func(x vec) word { return v.equal(1, e, v.do(v.or, space, x)) }) // allowed only in quotes
		bad = k.bitsOf(lines)
		k.loadBlock(k.src, 0)
		digit := k.atMost(nine)
		CMPQ(digit, I8(-1))
		JEQ(LabelRef(k.name + "_end"))
		ANDQ(digit, odd)
		ORQ(k.atMost(space), odd)
		ends := k.bitsOf(returns)
		ANDNQ(ends, bad, bad)
		ORQ(k.bitsOf(lines), ends)
		ANDNQ(odd, ends, odd)

		quote := k.bitsOf(quotes)
		in := k.inQuotes(quote)
		ORQ(without(odd, in), bad)
		open := without(k.bitsOf(opening), in)
		misplaced := without(quote, after(open, opened))
		ANDQ(in, misplaced)
		ORQ(misplaced, bad)
		ORQ(ends, open)
		afterClosing := after(without(quote, in), closed)
		marks = without(k.bitsOf(closers), in)
		ORQ(without(afterClosing, marks), bad)
		ORQ(marks, ends)
		XORQ(after(ends, ended), open)
		ORQ(open, bad)

		line = k.bitsOf(lines) // there are too few registers to keep it
		ORQ(line, marks)
		return marks, line, bad
	})
}

func countCSV(v *variant) {
	k, delimiters := v.newReader(), v.all(1, argument("delimiter"))
	quotes, lines, returns := v.constant(1, '"'), v.constant(1, '\n'), v.constant(1, '\r')
	first, last, ahead := v.all(1, argument("first")), v.all(1, argument("last")), argument("distance")
	ADDQ(k.src, ahead)
	closed, ended := number(0), number(1)
	k.count(func() (marks, line, bad word) {
		k.loadBlock(ahead, 1)
		bad = k.bitsOf(last)
		k.loadBlock(k.src, 1)
		ANDQ(k.bitsOf(first), bad)
		beforeLine := k.bitsOf(lines)
		k.loadBlock(k.src, 0)
		line = k.bitsOf(lines)
		ANDQ(line, bad)
		ORQ(without(k.bitsOf(returns), beforeLine), bad) // even in quotes

		quote := k.bitsOf(quotes)
		in := k.inQuotes(quote)
		TESTQ(in, line)
		JNE(LabelRef(k.name + "_end"))
		marks = without(k.bitsOf(delimiters), in)
		ORQ(line, marks)
		ANDQ(quote, in) // the opening quotes
		XORQ(in, quote) // the closing ones
		afterClosing := after(quote, closed)
		ORQ(in, quote)
		ORQ(marks, quote)
		ANDNQ(afterClosing, quote, afterClosing)
		ORQ(without(in, after(quote, ended)), bad)
		ORQ(without(afterClosing, k.bitsOf(returns)), bad)
		return marks, line, bad
	})
}
