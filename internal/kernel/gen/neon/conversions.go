package main

func conversions() {
	function("affine", "dst, src *byte, by, add uint64)", integers, 2, func(v variant) { affine(v, 4, mul, 1) })
	function("shift", "dst, src *byte, by, add uint64)", integers, 2, func(v variant) { affine(v, 8, ushl, 0) })
	function("narrow", "dst, src *byte)", []int{8 | signed, 4}, 3, func(v variant) { convert(v, 1<<v.option) })
	function("floats", "dst, src *byte)", only, 1, floats)
	function("fill", "dst, src, null, value *byte)", sizes, 1, fill)
	function("expand", "dst, src, spread *byte, flip uint64)", only, 1, expand)
	unpack()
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

// unpack takes a multiple of eight numbers: see Unpack.
func unpack() {
	begin("unpack", "(n int, dst, src, table *byte, size, half int, mask uint64)")
	dst, src, size, fifth := argument("dst"), argument("src"), argument("size"), argument("half")
	both, mask, x := table(4, "table"), all(4, "mask"), vectors(2)
	places, shifts := both[:2], both[2:]
	sub(4, shifts, zeros(1), shifts)
	emit("ADD %s, %s", src, fifth)
	loop(8, func() {
		for k, from := range []scalar{src, fifth} {
			emit("VLD1.P (%s)(%s), %s", from, size, x[k:k+1])
			tbl(x[k:k+1], x[k:k+1], places[k:])
		}
		ushl(4, x, x, shifts)
		and(x, x, mask)
		store(x, dst)
	})
	emit("RET")
}
