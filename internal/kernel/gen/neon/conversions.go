package main

func conversions() {
	function("affine", "dst, src *byte, by, add uint64)", integers, 2, func(v variant) { affine(v, 4, mul, 1) })
	function("shift", "dst, src *byte, by, add uint64)", integers, 2, func(v variant) { affine(v, 8, ushl, 0) })
	function("narrow", "dst, src *byte)", []int{8 | signed, 4}, 3, func(v variant) { convert(v, 1<<v.option) })
	function("floats", "dst, src *byte)", only, 1, floats)
	function("fill", "dst, src, null, value *byte)", sizes, 1, fill)
	function("expand", "dst, src, spread *byte, flip uint64)", only, 1, expand)
	function("unpack", "dst, src, table *byte, size int, mask, base uint64)", sizes, 1, unpack)
	function("unpackScaled", "dst, src, table *byte, size int, mask, base uint64, scale *byte)", only, 1, unpackScaled)
	function("runs", "dst, src, begins, ranks *byte)", only, 1, runs)
	function("prefixSums", "dst *byte)", only, 1, prefixSums)
}

func convert(v variant, size int) {
	dst := argument("dst")
	v.each(size, func(x group) { store(x, dst) })
}

// affine adds to dst with option 1. If by is neutral and nothing is added, it only converts.
func affine(v variant, size int, scale binary, neutral int) {
	if v.option == 0 {
		general := newLabel("general")
		emit("CBNZ %s, %s", argument("add"), general)
		emit("CMP $%d, %s", neutral, argument("by"))
		emit("BNE %s", general)
		convert(v, size)
		emit("RET")
		place(general)
	}
	dst, by, plus, old := argument("dst"), all(size, "by"), all(size, "add"), vectors(4)
	v.each(size, func(x group) {
		scale(size, x, x, by)
		add(size, x, x, plus)
		if v.option == 1 {
			peek(old, dst)
			add(size, x, x, old)
		}
		store(x, dst)
	})
}

func floats(variant) {
	dst := argument("dst")
	eachWord(func(x group) {
		scvtf(x, x)
		store(x, dst)
	})
}

func fill(v variant) {
	dst, src, null := argument("dst"), argument("src"), argument("null")
	value, flags, x := vectors(1), vectors(4), vectors(4)
	emit("VLD1R (%s), [%s]", argument("value"), value.arranged(v.size))
	loop(64, func() {
		load(flags, null)
		cmtst(1, flags, flags, flags)
		widen(flags, 1, v.size, true, func(mask group) {
			load(x, src)
			bit(x, value, mask)
			store(x, dst)
		})
	})
}

// expand copies each byte of a bitmap to eight bytes, of which each tests one bit.
func expand(variant) {
	dst, src, word, x := argument("dst"), argument("src"), vectors(1), vectors(4)
	places := append(table(2, "spread"), vectors(2)...)
	add(1, places[2:], places[:2], constant(1, 4))
	powers, one, flip := powersOfTwo(), constant(1, 1), all(1, "flip")
	cmtst(1, flip, flip, flip)
	loop(64, func() {
		emit("FMOVD.P 8(%s), F%d", src, word[0])
		eor(word, word, flip)
		tbl(x, word, places)
		and(x, x, powers)
		umin(1, x, x, one)
		store(x, dst)
	})
}

// unpacker returns a function that fills pairs of registers with the next numbers, in lanes of 32
// bits: see unpackTables.
func unpacker() func(x group) {
	src, size, fifth := argument("src"), argument("size"), newScalar()
	both, mask := table(4, "table"), all(4, "mask")
	places, shifts := both[:2], both[2:]
	sub(4, shifts, zeros(1), shifts)
	emit("ADD %s>>1, %s, %s", size, src, fifth)
	return func(x group) {
		for k := range x {
			one := x[k : k+1]
			emit("VLD1.P (%s)(%s), %s", either(k%2 == 0, src, fifth), size, one)
			tbl(one, one, places[k%2:])
			ushl(4, one, one, shifts[k%2:])
		}
		and(x, x, mask)
	}
}

// unpack takes any multiple of eight numbers if they get four bytes.
func unpack(v variant) {
	if v.size == 8 {
		unpack64(func(group) {})
		return
	}
	dst, next, base, x := argument("dst"), unpacker(), all(v.size, "base"), vectors(either(v.size == 4, 2, 4))
	loop(16*len(x)/v.size, func() {
		narrow(x, 4, v.size, next)
		add(v.size, x, x, base)
		store(x, dst)
	})
}

// unpack64 is unpack for lanes of 64 bits, which convert may change.
func unpack64(convert func(x group)) {
	dst, next, base, x := argument("dst"), unpacker(), all(8, "base"), vectors(4)
	loop(16, func() {
		next(x)
		widen(x, 4, 8, false, func(wide group) {
			add(8, wide, wide, base)
			convert(wide)
			store(wide, dst)
		})
	})
}

func unpackScaled(variant) {
	scale := vectors(1)
	emit("VLD1R (%s), [%s]", argument("scale"), scale.arranged(8))
	unpack64(func(x group) {
		scvtf(x, x)
		fdiv(x, x, scale)
	})
}

// runs expands eight rows at a time: see runRanks. src follows the run of the last row.
func runs(variant) {
	dst, src, begins, ranks, entry := argument("dst"), argument("src"), argument("begins"), argument("ranks"), newScalar()
	values, x := vectors(2), vectors(2)
	emit("SUB $4, %s", src)
	loop(8, func() {
		emit("MOVBU.P 1(%s), %s", begins, scratch)
		emit("ADD %s<<5, %s, %s", scratch, ranks, entry)
		emit("AND $1, %s", scratch)
		emit("ADD %s<<2, %s", scratch, src)
		peek(values, src)
		peek(x, entry)
		tbl(x, values, x)
		store(x, dst)
		emit("MOVBU 28(%s), %s", entry, scratch)
		emit("ADD %s, %s", scratch, src)
	})
}

func prefixSums(variant) {
	dst, sum, zero, x, other := argument("dst"), zeros(1), zeros(1), vectors(4), vectors(4)
	sixteen := func() {
		peek(x, dst)
		for _, lanes := range []int{1, 2} {
			for k := range x {
				emit("VEXT $%d, V%d.B16, V%d.B16, V%d.B16", 16-4*lanes, x[k], zero[0], other[k])
			}
			add(4, x, x, other)
		}
		for k := range x {
			emit("VDUP V%d.S[3], V%d.S4", x[k], other[k])
			add(4, x[k:k+1], x[k:], sum)
			add(4, sum, sum, other[k:])
		}
		store(x, dst)
	}
	loop(32, func() {
		sixteen()
		sixteen()
	})
}
