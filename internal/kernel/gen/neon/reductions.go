package main

import "slices"

// The reductions leave their lanes in memory, for the caller to join. Those of FLOATs have as many
// lanes as on amd64, so that both round alike.
func reductions() {
	function("sum", "src, lanes *byte)", integers, 1, sum)
	function("sumFloat", "src, sums, lost *byte)", only, 1, sumFloat)
	function("scatterSums", "dst, off, a, b, c, d *byte)", only, 1, scatterSums)
	function("products", "a, b, sums *byte)", only, 1, products)
	function("minMax", "src, least, most *byte)", append([]int{8}, integers...), 1, minMax)
	function("falls", "src *byte) (found uint64)", only, 1, falls)
}

func storeAll(g group, name string) {
	to := argument(name)
	for four := range slices.Chunk(g, 4) {
		store(four, to)
	}
}

func sum(v variant) {
	total := zeros(4)
	v.each(v.size, func(x group) {
		if v.size == 8 {
			add(8, total, total, x)
			return
		}
		for size := v.size; size < 4; size *= 2 {
			either(v.signed, saddlp, uaddlp)(size, x, x)
		}
		either(v.signed, sadalp, uadalp)(4, total, x)
	})
	storeAll(total, "lanes")
}

// twoSum sets t to s + x, and x to the rounding error.
func twoSum(t, s, x group) {
	b := vectors(len(x))
	defer release(b)
	fadd(t, s, x)
	fsub(b, t, s)
	fsub(x, x, b)
	fsub(b, t, b)
	fsub(b, s, b)
	fadd(x, b, x)
}

func sumFloat(variant) {
	src, sums, next, lost, x := argument("src"), zeros(8), vectors(8), zeros(8), vectors(4)
	loop(64, func() {
		for range 4 { // an even number, so the sums end in their first registers
			for k := 0; k < 8; k += 4 {
				load(x, src)
				twoSum(next[k:k+4], sums[k:k+4], x)
				fadd(lost[k:k+4], lost[k:k+4], x)
			}
			sums, next = next, sums
		}
	})
	storeAll(sums, "sums")
	storeAll(lost, "lost")
}

// scatterSums transposes two rows at a time, so that two registers have the four values of a row.
func scatterSums(variant) {
	dst, off, record := argument("dst"), argument("off"), newScalar()
	columns := []scalar{argument("a"), argument("b"), argument("c"), argument("d")}
	rows, x, old, updated := vectors(4), vectors(2), vectors(4), vectors(4)
	loop(2, func() {
		for k, column := range columns {
			load(rows[k:k+1], column)
		}
		for _, zip := range []binary{zip1, zip2} {
			zip(8, x, rows.even(), rows.odd())
			emit("MOVWU.P 4(%s), %s", off, record)
			emit("ADD %s<<3, %s, %s", record, dst, record)
			peek(old, record)
			twoSum(updated[:2], old[:2], x)
			fadd(updated[2:], old[2:], x)
			store(updated, record)
		}
	})
}

// products takes a multiple of 8 values, and each of its four sums has 8 lanes.
func products(variant) {
	a, b := argument("a"), argument("b")
	sums, x, y, d, product := zeros(16), vectors(4), vectors(4), vectors(4), vectors(4)
	loop(8, func() {
		load(x, a)
		load(y, b)
		fsub(d, x, y)
		for k, pair := range [][2]group{{x, y}, {x, x}, {y, y}, {d, d}} {
			sum := sums[4*k:][:4]
			fmul(product, pair[0], pair[1])
			fadd(sum, sum, product)
		}
	})
	storeAll(sums, "sums")
}

// minMax has 64 bytes of lanes. Eight bytes without a sign are a FLOAT, whose orderKey it takes.
func minMax(v variant) {
	isFloat := v.size == 8 && !v.signed
	if isFloat {
		minMaxWithoutNaN()
	}
	least, most, mask := table(4, "src"), table(4, "src"), vectors(4)
	if isFloat {
		orderKey(least)
		orderKey(most)
	}
	v.each(v.size, func(x group) {
		if v.size < 8 {
			either(v.signed, smin, umin)(v.size, least, least, x)
			either(v.signed, smax, umax)(v.size, most, most, x)
			return
		}
		if isFloat {
			orderKey(x)
		}
		cmgt(8, mask, least, x)
		bit(least, x, mask)
		cmgt(8, mask, x, most)
		bit(most, x, mask)
	})
	storeAll(least, "least")
	storeAll(most, "most")
}

// minMaxWithoutNaN returns from the function unless a value is NaN. FMIN and FMAX order all other
// FLOATs as orderKey does, also the two zeros.
func minMaxWithoutNaN() {
	least, most, isNaN, found := table(4, "src"), table(4, "src"), vectors(4), newLabel("nan")
	defer release(least)
	eachWord(func(x group) {
		fmin(least, least, x)
		fmax(most, most, x)
	})
	fcmeq(isNaN, most, most)
	not(isNaN, isNaN)
	emit("CBNZ %s, %s", nonZero(isNaN), found)
	orderKey(least)
	orderKey(most)
	storeAll(least, "least")
	storeAll(most, "most")
	emit("RET")
	place(found)
}

func orderKey(x group) {
	flip := vectors(4)
	defer release(flip)
	sshr(8, flip, x, 63)
	ushr(8, flip, flip, 1)
	eor(x, x, flip)
}

func falls(variant) {
	second, next, found := argument("src"), vectors(4), zeros(4)
	emit("ADD $4, %s", second)
	variant{size: 4}.each(4, func(x group) {
		load(next, second)
		cmgt(4, x, x, next)
		orr(found, found, x)
	})
	result("found", nonZero(found))
}
