package main

func texts() {
	function("masks", "m, src *byte, open, closing uint64)", only, 1, masks)
	function("candidates", "m, first, middle, last *byte, a, b, c uint64)", only, 1, candidates)
	function("hex", "dst, src, digits *byte)", only, 1, hex)
	function("utf8", "src, tables *byte) (failed uint64)", only, 1, utf8)
	function("concat", "dst, off, src, start, end *byte, at int)", only, 2, concat)
}

// joinFlags returns the register whose first word has a bit for each byte of flags. Byte i must be
// in register i%4, so that shifts join four neighbors in one lane.
func joinFlags(flags group) int {
	joined := flags[3:]
	sri(1, flags.odd(), flags.even(), 1)
	sri(1, joined, flags[1:2], 2)
	sri(1, joined, joined, 4)
	shrn(joined, joined, 4)
	return joined[0]
}

func masks(variant) {
	m, src, x, flags := argument("m"), argument("src"), vectors(4), vectors(4)
	wanted := []group{all(1, "open"), all(1, "closing"), constant(1, '"'), constant(1, '\n'), constant(1, ' ')}
	loop(64, func() {
		emit("VLD4.P 64(%s), %s", src, x)
		for k, compare := range []binary{cmeq, cmeq, cmeq, cmeq, cmhs} {
			compare(1, flags, wanted[k], x)
			emit("FMOVD.P F%d, 8(%s)", joinFlags(flags), m)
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
