package main

func filters() {
	function("within", "m, src *byte, lo, span, flip uint64)", sizes, 1, within)
	function("withinFloats", "m, src *byte, lo, hi, flip uint64)", only, 1, withinFloats)
	function("lookup", "m, src, set *byte)", only, 1, lookup)
	function("rows", "dst, m, places *byte) (count int)", only, 1, rows)
	function("between", "dst, src, pairs *byte, lo, hi uint64) (kept, below int)", only, 1, between)
}

// bitmap loads 64 values of size bytes, and returns a bit for each. test replaces the values of
// four registers with all ones or zeros. powers has powersOfTwo.
func bitmap(size int, src scalar, powers group, test func(x group)) scalar {
	flags := vectors(4)
	defer release(flags)
	narrow(flags, size, 1, func(x group) {
		load(x, src)
		test(x)
	})
	and(flags, flags, powers)
	fold(addp, flags)
	return lowWord(flags)
}

// filter clears the bits of m whose values fail a test, or pass it if flip has all ones. It skips
// the values of a word that is 0.
func filter(size int, flip scalar, test func(x group)) {
	m, next, src, word, powers := argument("m"), argument("src"), newScalar(), newScalar(), powersOfTwo()
	loop(64, func() {
		skip := newLabel("skip")
		emit("MOVD.P 8(%s), %s", m, word)
		emit("CBZ %s, %s", word, skip)
		emit("MOVD %s, %s", next, src)
		bits := bitmap(size, src, powers, test)
		emit("EOR %s, %s", flip, bits)
		emit("AND %s, %s", bits, word)
		emit("MOVD %s, -8(%s)", word, m)
		place(skip)
		emit("ADD $%d, %s", 64*size, next)
	})
}

func within(v variant) {
	lo, span := all(v.size, "lo"), all(v.size, "span")
	filter(v.size, argument("flip"), func(x group) {
		sub(v.size, x, x, lo)
		cmhs(v.size, x, span, x)
	})
}

func inRange(x, lo, hi group) {
	above := vectors(4)
	defer release(above)
	fcmge(above, x, lo)
	fcmge(x, hi, x)
	and(x, x, above)
}

func withinFloats(variant) {
	lo, hi := all(8, "lo"), all(8, "hi")
	filter(8, argument("flip"), func(x group) { inRange(x, lo, hi) })
}

// lookup tests bytes against a set of 256 bits.
func lookup(variant) {
	set, seven, one, eight := table(2, "set"), constant(1, 7), constant(1, 1), vectors(4)
	filter(1, "ZR", func(x group) {
		ushr(1, eight, x, 3)
		tbl(eight, set, eight)
		and(x, x, seven)
		ushl(1, x, one, x)
		cmtst(1, x, x, eight)
	})
}

// rows looks up the places of the bits of each byte of m.
func rows(variant) {
	dst, m, places, word, counts := argument("dst"), argument("m"), argument("places"), newScalar(), newScalar()
	base, first, eight, step := zeros(1), vectors(1), constant(4, 8), constant(4, 64)
	found, x := vectors(1), vectors(2)
	loop(64, func() {
		skip := newLabel("skip")
		emit("MOVD.P 8(%s), %s", m, word)
		emit("CBZ %s, %s", word, skip)
		emit("FMOVD %s, F%d", word, found[0])
		cnt(found, found)
		emit("FMOVD F%d, %s", found[0], counts)
		row := base
		for k := range 8 {
			if k > 0 {
				add(4, first, row, eight)
				row = first
			}
			emit("UBFX $%d, %s, $8, %s", 8*k, word, scratch)
			emit("FMOVD (%s)(%s<<3), F%d", places, scratch, found[0])
			uxtl(1, found, found)
			emit("VUADDW V%d.H4, V%d.S4, V%d.S4", found[0], row[0], x[0])
			emit("VUADDW2 V%d.H8, V%d.S4, V%d.S4", found[0], row[0], x[1])
			emit("VST1 %s, (%s)", x, dst)
			emit("UBFX $%d, %s, $8, %s", 8*k, counts, scratch)
			emit("ADD %s<<2, %s", scratch, dst)
		}
		place(skip)
		add(4, base, base, step)
	})
	emit("SUB %s, %s", argument("dst"), dst)
	emit("LSR $2, %s", dst)
	result("count", dst)
}

// between compares 64 values, and then copies those in the range one by one. It ignores pairs.
func between(variant) {
	dst, src, block, value := argument("dst"), argument("src"), newScalar(), newScalar()
	lo, hi, powers, below, less := all(8, "lo"), all(8, "hi"), powersOfTwo(), zeros(4), vectors(4)
	loop(64, func() {
		next, done := newLabel("next"), newLabel("done")
		emit("MOVD %s, %s", src, block)
		bits := bitmap(8, src, powers, func(x group) {
			fcmgt(less, lo, x)
			sub(8, below, below, less)
			inRange(x, lo, hi)
		})
		emit("CBZ %s, %s", bits, done)
		place(next)
		emit("RBIT %s, %s", bits, value)
		emit("CLZ %s, %s", value, value)
		emit("MOVD (%s)(%s<<3), %s", block, value, value)
		emit("MOVD.P %s, 8(%s)", value, dst)
		emit("SUB $1, %s, %s", bits, value)
		emit("AND %s, %s", value, bits)
		emit("CBNZ %s, %s", bits, next)
		place(done)
	})
	emit("SUB %s, %s", argument("dst"), dst)
	emit("LSR $3, %s", dst)
	result("kept", dst)
	add(8, below[:2], below[:2], below[2:])
	add(8, below[:1], below[:1], below[1:2])
	addp(8, below[:1], below[:1], below[:1])
	result("below", lowWord(below))
}
