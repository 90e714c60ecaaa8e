package main

func texts() {
	function("masks", "m, src *byte, open, closing uint64)", only, 1, masks)
	function("candidates", "m, first, middle, last *byte, a, b, c uint64)", only, 1, candidates)
	function("hex", "dst, src, digits *byte)", only, 1, hex)
	function("utf8", "src, tables *byte) (failed uint64)", only, 1, utf8)
	function("digits", "dst, m, low, high, length *byte)", only, 1, digits)
	function("decimals", "dst, m, whole, fraction, wholeDigits, fractDigits, scale *byte)", only, 1, decimals)
	function("concat", "dst, off, src, start, end *byte, at int)", only, 2, concat)
}

// masks loads byte i into register i%4. Shifts then join the flags of four neighbors in one lane.
func masks(variant) {
	m, src, x, flags := argument("m"), argument("src"), vectors(4), vectors(4)
	wanted := []group{all(1, "open"), all(1, "closing"), constant(1, '"'), constant(1, '\n'), constant(1, ' ')}
	loop(64, func() {
		emit("VLD4.P 64(%s), %s", src, x)
		for k, compare := range []binary{cmeq, cmeq, cmeq, cmeq, cmhs} {
			joined := flags[3:]
			compare(1, flags, wanted[k], x)
			sri(1, flags.odd(), flags.even(), 1)
			sri(1, joined, flags[1:2], 2)
			sri(1, joined, joined, 4)
			shrn(joined, joined, 4)
			emit("FMOVD.P F%d, 8(%s)", joined[0], m)
		}
	})
}

func candidates(variant) {
	m, first, others := argument("m"), argument("first"), []scalar{argument("middle"), argument("last")}
	a, wanted, powers, y := all(1, "a"), []group{all(1, "b"), all(1, "c")}, powersOfTwo(), vectors(4)
	loop(64, func() {
		bits := bitmap(1, first, powers, func(x group) {
			cmeq(1, x, x, a)
			for k, src := range others {
				load(y, src)
				cmeq(1, y, y, wanted[k])
				and(x, x, y)
			}
		})
		emit("MOVD.P %s, 8(%s)", bits, m)
	})
}

func hex(variant) {
	dst, src, digits, nibble, x := argument("dst"), argument("src"), table(1, "digits"), constant(1, 15), vectors(2)
	loop(16, func() {
		high, low := x[:1], x[1:]
		load(low, src)
		ushr(1, high, low, 4)
		and(low, low, nibble)
		tbl(x, digits, x)
		emit("VST2.P %s, 32(%s)", x, dst)
	})
}

// utf8 checks the bytes from the fourth on, each with the three before it: see ValidUTF8. It skips
// blocks of ASCII.
func utf8(variant) {
	src, from, before, tables := argument("src"), argument("tables"), newScalar(), vectors(3)
	for k, r := range tables {
		emit("FMOVQ %d(%s), F%d", 64*k, from, r)
	}
	firstHigh, firstLow, secondHigh := tables[:1], tables[1:2], tables[2:]
	nibble, top, three, four := constant(1, 15), constant(1, 0x80), constant(1, 0xe0-0x80), constant(1, 0xf0-0x80)
	x, y, pair, faults := vectors(4), vectors(4), vectors(4), zeros(4)
	behind := func(g group, distance int) {
		emit("SUB $%d, %s, %s", 64+distance, src, scratch)
		peek(g, scratch)
	}
	emit("ADD $3, %s", src)
	loop(64, func() {
		ascii := newLabel("ascii")
		emit("MOVWU -3(%s), %s", src, before)
		load(x, src)
		orr(y[:2], x[:2], x[2:])
		orr(y[:1], y[:1], y[1:2])
		umaxp(1, y[:1], y[:1], y[:1])
		emit("ORR %s, %s", lowWord(y), before)
		emit("TST $0x8080808080808080, %s", before)
		emit("BEQ %s", ascii)

		ushr(1, x, x, 4)
		tbl(pair, secondHigh, x)
		behind(x, 1)
		ushr(1, y, x, 4)
		tbl(y, firstHigh, y)
		and(pair, pair, y)
		and(x, x, nibble)
		tbl(x, firstLow, x)
		and(pair, pair, x)

		behind(x, 2)
		behind(y, 3)
		uqsub(1, x, x, three)
		uqsub(1, y, y, four)
		orr(x, x, y)
		and(x, x, top)
		eor(x, x, pair)
		orr(faults, faults, x)
		place(ascii)
	})
	result("failed", nonZero(faults))
}

// digitReader has the constants for reading eight strings at a time.
type digitReader struct {
	ones, zeros, nines, tens, powers group
	factors                          map[int][2]group // keyed by lane size: see join
}

func newDigitReader() digitReader {
	factors := func(size int, base uint64) [2]group {
		return [2]group{constant(size, base), constant(size, 1-base<<(4*size))}
	}
	return digitReader{
		constant(1, 255), constant(1, '0'), constant(1, 9), constant(2, 10<<8|1), powersOfTwo(),
		map[int][2]group{2: factors(2, 100), 4: factors(4, 10000)},
	}
}

// loadBits loads lengths in bytes, and converts them to bits.
func loadBits(length group, src scalar) {
	load(length, src)
	for _, r := range length {
		emit("VSHL $3, V%d.D2, V%d.D2", r, r)
	}
}

// load sets x to the digits of words that begin distance bits before the ends of their strings.
// The bytes before a string become 0.
func (r digitReader) load(x group, src scalar, distance, length group) {
	keep := vectors(4)
	defer release(keep)
	uqsub(8, keep, distance, length)
	ushl(8, keep, r.ones, keep)
	load(x, src)
	eor(x, x, r.zeros)
	and(x, x, keep)
}

// join turns the digits of x into numbers of 32 bits, in its first two registers. A lane with the
// halves a and b becomes base*a + b: the product of the whole lane, corrected by a multiple of b.
func (r digitReader) join(x group) group {
	numbers, upper := x[:2], x[2:]
	mul(2, x, x, r.tens)
	uzp2(1, numbers, x.even(), x.odd())
	for _, size := range []int{2, 4} {
		ushr(size, upper, numbers, 4*size)
		mul(size, numbers, numbers, r.factors[size][0])
		mla(size, numbers, upper, r.factors[size][1])
	}
	return numbers
}

// markBad sets the bits in the next byte of m for the words of x with a byte above 9.
func (r digitReader) markBad(m scalar, x group) {
	bad, old := x[:1], newScalar()
	fold(umaxp, x)
	cmhi(1, bad, bad, r.nines)
	and(bad, bad, r.powers)
	emit("VADDV V%d.B8, V%d", bad[0], bad[0])
	emit("MOVBU (%s), %s", m, old)
	emit("ORR %s, %s", lowWord(bad), old)
	emit("MOVB.P %s, 1(%s)", old, m)
}

func digits(variant) {
	dst, m, low, high, lengths := argument("dst"), argument("m"), argument("low"), argument("high"), argument("length")
	r, oneWord, twoWords, e8 := newDigitReader(), constant(8, 64), constant(8, 128), constant(4, 1e8)
	x, y, length, out := vectors(4), vectors(4), vectors(4), vectors(4)
	loop(8, func() {
		loadBits(length, lengths)
		r.load(x, low, oneWord, length)
		r.load(y, high, twoWords, length)
		umax(1, out, x, y)
		r.markBad(m, out)
		uxtl(4, out, r.join(x))
		umlal(4, out, r.join(y), e8)
		store(out, dst)
	})
}

func decimals(variant) {
	dst, m, scales := argument("dst"), argument("m"), argument("scale")
	whole, wholeDigits := argument("whole"), argument("wholeDigits")
	fraction, fractDigits := argument("fraction"), argument("fractDigits")
	r, oneWord, inexact := newDigitReader(), constant(8, 64), float(1<<53)
	x, y, length := vectors(4), vectors(4), vectors(4)
	loop(8, func() {
		loadBits(length, wholeDigits)
		r.load(x, whole, oneWord, length)
		loadBits(length, fractDigits)
		r.load(y, fraction, oneWord, length)

		bad, sum, scale := length, vectors(4), vectors(4)
		umax(1, bad, x, y)
		uxtl(4, sum, r.join(x))
		scvtf(sum, sum)
		load(scale, scales)
		fabs(x, scale)
		fmul(sum, sum, x)
		uxtl(4, x, r.join(y))
		scvtf(x, x)
		fadd(sum, sum, x)
		fdiv(x, sum, scale)
		store(x, dst)

		fcmge(sum, sum, inexact)
		orr(bad, bad, sum)
		r.markBad(m, bad)
	})
}

// concat copies any number of strings, in steps of 32<<option bytes.
func concat(v variant) {
	dst, src, at := argument("dst"), argument("src"), argument("at")
	off, start, end := argument("off"), argument("start"), argument("end")
	from, to, left, x := newScalar(), newScalar(), newScalar(), vectors(2<<v.option)
	loop(1, func() {
		step := newLabel("step")
		emit("MOVWU.P 4(%s), %s", start, from)
		emit("MOVWU.P 4(%s), %s", end, left)
		emit("SUB %s, %s", from, left)
		emit("ADD %s, %s", src, from)
		emit("ADD %s, %s, %s", at, dst, to)
		emit("ADD %s, %s", left, at)
		emit("MOVW.P %s, 4(%s)", at, off)
		place(step)
		load(x, from)
		store(x, to)
		emit("SUBS $%d, %s", 16*len(x), left)
		emit("BGT %s", step)
	})
}
