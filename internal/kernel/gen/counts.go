package main

import (
	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
)

// The loops are those of Counter. Each stops before the first block that is irregular. With wide
// registers, they look up the pairs of bytes in the tables of the Counter. AVX2 has no instruction
// for that.
func counts() {
	const arguments, results = "src, phases, pairs *byte", ") (length, lines int)"
	function("countSoR", arguments+results, only, 1, func(v *variant) {
		either(v, countNarrowSoR, countWideSoR)(v)
	})
	function("countCSV", arguments+", delimiter, first, last uint64, distance int"+results, only, 1, func(v *variant) {
		either(v, countNarrowCSV, countWideCSV)(v)
	})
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

// countByPairs is count for wide registers. A separator outside of quotes is a mark. check gets a
// block, the same a byte further, and its line breaks, and may add to the irregular bytes.
func (k *marker) countByPairs(separators vec, check func(x, next vec, line, bad Op)) {
	quotes, lines, greatest := k.constant(1, '"'), k.constant(1, '\n'), k.constant(1, 127)
	pairs := argument("pairs")
	var tables [4]vec
	for i := range tables {
		tables[i] = k.load(Mem{Base: pairs, Disp: 64 * i})
	}
	lookUp := func(table []vec, x vec) vec {
		x = k.do(VPMINUB, greatest, x)
		VPERMI2B(table[1], table[0], x)
		return x
	}
	k.count(func() (marks, line, bad word) {
		k.loadBlock(k.src, 1)
		next := k.block[0]
		k.loadBlock(k.src, 0)
		x, isLine, isBad := k.block[0], K(), K()
		VPTESTMB(lookUp(tables[:2], x), lookUp(tables[2:], next), isBad)
		VPCMPEQB(lines, x, isLine)
		check(x, next, isLine, isBad)
		line, bad = GP64(), GP64()
		KMOVQ(isLine, line)
		KMOVQ(isBad, bad)

		in := k.inQuotes(k.bitsOf(quotes))
		TESTQ(in, line)
		JNE(LabelRef(k.name + "_end"))
		marks = without(k.bitsOf(separators), in)
		ORQ(line, marks)
		return marks, line, without(bad, in)
	})
}

func countWideSoR(v *variant) {
	k, nine := v.newReader(), v.constant(1, '9')
	k.countByPairs(v.constant(1, '>'), func(x, _ vec, _, _ Op) {
		const above = 6
		noDigit := K()
		VPCMPUB(U8(above), nine, x, noDigit)
		KORTESTQ(noDigit, noDigit)
		JEQ(LabelRef(k.name + "_end"))
	})
}

func countWideCSV(v *variant) {
	k, ahead := v.newReader(), argument("distance")
	first, last := v.all(1, argument("first")), v.all(1, argument("last"))
	ADDQ(k.src, ahead)
	k.countByPairs(v.all(1, argument("delimiter")), func(_, next vec, line, bad Op) {
		begins, isHeader := K(), K()
		VPCMPEQB(first, next, line, begins)
		VPCMPEQB(Mem{Base: ahead, Index: k.i, Scale: 1, Disp: 1}, last, begins, isHeader)
		KORQ(isHeader, bad, bad)
	})
}

func countNarrowSoR(v *variant) {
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

func countNarrowCSV(v *variant) {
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
