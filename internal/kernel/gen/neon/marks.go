package main

// The steps and names are those of Marker.SoR and Marker.CSV, and the results those of a pass.
func marks() {
	const arguments, results = "dst, src *byte, room int, first uint64", ") (length, slots, lines int, bad, special uint64)"
	function("sor", arguments+results, only, 1, markSoR)
	function("csv", arguments+", delimiter uint64"+results, only, 1, markCSV)
}

// marker has the state of a loop over blocks of 64 bytes.
type marker struct {
	dst, src, lastSlot, base     scalar
	block, flags, quotes, breaks group
	quote, in, inside, closed    scalar
	marks, lines, special, bad   scalar
}

func newMarker() *marker {
	k := &marker{
		dst: argument("dst"), src: argument("src"), lastSlot: argument("room"), base: argument("first"),
		block: vectors(4), flags: vectors(4), quotes: constant(1, '"'), breaks: constant(1, '\n'),
		quote: newScalar(), in: newScalar(), inside: number(0), closed: number(0),
		marks: newScalar(), lines: number(0), special: number(0), bad: newScalar(),
	}
	emit("ADD %s<<3, %s, %s", k.lastSlot, k.dst, k.lastSlot)
	return k
}

func number(x int) scalar {
	r := newScalar()
	emit("MOVD $%d, %s", x, r)
	return r
}

// run finds the quotes of each block, and then calls body, which sets marks and bad.
func (k *marker) run(body func()) {
	end := newLabel("end")
	loop(64, func() {
		emit("VLD4.P 64(%s), %s", k.src, k.block)
		k.bits(k.quote, cmeq, k.quotes)
		emit("EOR %s<<1, %s, %s", k.quote, k.quote, k.in)
		for by := 2; by < 64; by *= 2 { // ARMv8.0 need not have a carry-less multiplication
			emit("EOR %s<<%d, %s", k.in, by, k.in)
		}
		emit("EOR %s, %s", k.inside, k.in)
		emit("ASR $63, %s, %s", k.in, k.inside)
		body()
		k.write()
		emit("CBNZ %s, %s", k.bad, end)
		emit("CMP %s, %s", k.lastSlot, k.dst)
		emit("BHI %s", end)
	})
	place(end)
	for _, r := range []scalar{k.src, k.dst} {
		emit("MOVD %s, %s", slot(either(r == k.src, "src", "dst")), scratch)
		emit("SUB %s, %s", scratch, r)
	}
	emit("LSR $3, %s", k.dst)
	result("length", k.src)
	result("slots", k.dst)
	result("lines", k.lines)
	result("bad", k.bad)
	result("special", k.special)
}

// write writes the slots of the marks.
func (k *marker) write() {
	next, done, at := newLabel("next"), newLabel("done"), k.quote
	emit("CBZ %s, %s", k.marks, done)
	place(next)
	emit("RBIT %s, %s", k.marks, at)
	emit("CLZ %s, %s", at, at)
	emit("SUB $1, %s, %s", k.marks, scratch)
	emit("ANDS %s, %s", scratch, k.marks)
	emit("ADD %s, %s, %s", at, k.base, scratch)
	emit("ADD %s<<32, %s", at, scratch)
	emit("MOVD.P %s, 8(%s)", scratch, k.dst)
	emit("BNE %s", next)
	place(done)
	emit("ADD $%#x, %s", 64*(1<<32+1), k.base)
}

// countLines sets d to the line breaks, and counts them.
func (k *marker) countLines(d scalar) {
	k.bits(d, cmeq, k.breaks)
	joined := k.flags[3:]
	cnt(joined, joined)
	emit("VADDV V%d.B8, V%d", joined[0], joined[0])
	emit("ADD %s, %s", lowWord(joined), k.lines)
}

// bits sets d to the results of a comparison of wanted with the block.
func (k *marker) bits(d scalar, compare binary, wanted group) {
	compare(1, k.flags, wanted, k.block)
	emit("FMOVD F%d, %s", joinFlags(k.flags), d)
}

// outside is bits for the bytes outside of quotes.
func (k *marker) outside(d scalar, compare binary, wanted group) {
	k.bits(d, compare, wanted)
	emit("BIC %s, %s", k.in, d)
}

// after sets scratch to the result of that of package kernel.
func after(x, carry scalar) {
	emit("ORR %s<<1, %s, %s", x, carry, scratch)
	emit("LSR $63, %s, %s", x, carry)
}

// refuse adds to bad the result of an instruction for scratch and x.
func (k *marker) refuse(instruction string, x scalar) {
	emit("%s %s, %s", instruction, x, scratch)
	emit("ORR %s, %s", scratch, k.bad)
}

func markSoR(variant) {
	k, space := newMarker(), constant(1, ' ')
	opening, closers, e := constant(1, '<'), constant(1, '>'), constant(1, 'e')
	opened, spaced, ended, open := number(0), number(0), number(1), newScalar()
	k.run(func() {
		k.outside(open, cmeq, opening)
		after(open, opened)
		emit("AND %s, %s, %s", k.in, k.quote, k.bad)
		emit("BIC %s, %s", scratch, k.bad)
		emit("BIC %s, %s", k.in, k.quote)
		k.outside(k.marks, cmeq, closers)
		after(k.quote, k.closed)
		k.refuse("BIC", k.marks)

		orr(k.flags, k.block, space)
		cmeq(1, k.flags, k.flags, e)
		emit("FMOVD F%d, %s", joinFlags(k.flags), scratch)
		emit("BIC %s, %s", k.in, scratch)
		emit("ORR %s, %s", scratch, k.special)

		blank, line := k.quote, k.in // these are no longer needed
		k.outside(blank, cmhs, space)
		k.countLines(line)
		emit("ORR %s, %s", line, k.marks)
		emit("ORR %s, %s", line, blank)
		emit("EOR %s, %s", blank, line)
		after(line, spaced)
		k.refuse("AND", open)

		emit("ORR %s, %s", blank, open)
		emit("ORR %s, %s", k.marks, blank)
		after(blank, ended)
		k.refuse("EOR", open)
	})
}

func markCSV(variant) {
	k, delimiters, returns := newMarker(), all(1, "delimiter"), constant(1, '\r')
	returned, ended, line, ret := number(0), number(1), newScalar(), newScalar()
	k.run(func() {
		k.countLines(line)
		k.outside(ret, cmeq, returns)
		after(ret, returned)
		emit("BIC %s, %s, %s", line, scratch, k.bad)
		k.bits(k.marks, cmeq, delimiters)
		emit("ORR %s, %s", line, k.marks)
		emit("BIC %s, %s", k.in, k.marks)

		opening, markOrQuote := k.in, line // these are no longer needed
		emit("ORR %s, %s, %s", k.quote, k.marks, markOrQuote)
		emit("AND %s, %s", k.quote, opening)
		emit("EOR %s, %s", opening, k.quote)
		after(markOrQuote, ended)
		emit("MVN %s, %s", scratch, scratch)
		k.refuse("AND", opening)
		after(k.quote, k.closed)
		emit("AND %s, %s", scratch, opening)
		emit("ORR %s, %s", opening, k.special)
		emit("ORR %s, %s", markOrQuote, ret)
		k.refuse("BIC", ret)
	})
}
