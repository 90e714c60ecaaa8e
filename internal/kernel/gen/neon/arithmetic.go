package main

func arithmetic() {
	function("operator", "dst, a, b *byte) (failed uint64)", only, 7, operator)
	function("spread", "dst, steps *byte)", only, 1, spread)
	function("mulInt8", "dst, a, b *byte)", only, 1, mulInt8)
	function("units", "dst, src *byte, by, limit uint64) (failed uint64)", only, 1, units)
	function("round", "dst, src *byte, by uint64)", only, 1, round)
	function("divide", "dst, src *byte, base, first int64, inverse uint64)", only, 1, divide)
}

// operator has the options + - * of INTs and + - * / of FLOATs.
func operator(v variant) {
	const plus, minus, times, firstFloat = 0, 1, 2, 3
	dst, a, b := argument("dst"), argument("a"), argument("b")
	x, y, r, low, failed, half := vectors(4), vectors(4), vectors(4), vectors(4), zeros(4), constant(8, 1<<31)
	loop(32, func() {
		for range 4 {
			load(x, a)
			load(y, b)
			switch v.option {
			case plus, minus: // the saturated result differs after an overflow
				either(v.option == plus, add, sub)(8, r, x, y)
				either(v.option == plus, sqadd, sqsub)(8, x, x, y)
				eor(x, x, r)
			case times:
				uzp1(4, low[:2], x.even(), x.odd())
				uzp1(4, low[2:], y.even(), y.odd())
				smull(4, r, low[:2], low[2:])
				add(8, x, x, half)
				add(8, y, y, half)
				orr(x, x, y)
			default:
				[]func(d, a, b group){fadd, fsub, fmul, fdiv}[v.option-firstFloat](r, x, y)
				fsub(x, r, r) // 0 if r is finite
			}
			orr(failed, failed, x)
			store(r, dst)
		}
	})
	if v.option == times {
		ushr(8, failed, failed, 32)
	}
	result("failed", nonZero(failed))
}

func spread(variant) {
	dst, steps, x := argument("dst"), table(1, "steps"), vectors(4)
	loop(16, func() {
		peek(x, dst)
		add(4, x, x, steps)
		store(x, dst)
	})
}

func mulInt8(variant) {
	dst, a, b := argument("dst"), argument("a"), argument("b")
	x, y, r := vectors(2), vectors(2), vectors(4)
	loop(32, func() {
		load(x, a)
		load(y, b)
		smull(1, r, x, y)
		store(r, dst)
	})
}

func units(variant) {
	dst, by, rounder, most := argument("dst"), all(8, "by"), float(3<<51), zeros(4)
	eachWord(func(x group) {
		fmul(x, x, by)
		fadd(x, x, rounder)
		fsub(x, x, rounder)
		store(x, dst)
		fabs(x, x)
		fmax(most, most, x) // a NaN stays
	})
	fcmge(most, all(8, "limit"), most)
	not(most, most)
	result("failed", nonZero(most))
}

// round follows RoundOne.
func round(variant) {
	dst, by, half, one, zero, sign := argument("dst"), all(8, "by"), float(0.5), float(1), zeros(1), constant(8, 1<<63)
	size, r, up := vectors(4), vectors(4), vectors(4)
	eachWord(func(x group) {
		fabs(size, x)
		fmul(r, size, by)
		frintm(r, r)
		fadd(up, r, half)
		fdiv(up, up, by)
		fcmge(up, size, up)
		and(up, up, one)
		fadd(r, r, up)
		fdiv(r, r, by)
		bit(r, x, sign)
		fadd(r, r, zero)
		store(r, dst)
	})
}

// divide computes first + floor((src-base+0.5) * inverse). An integer that is added to the bits of
// 2^52 is added to its value.
func divide(variant) {
	dst, base, first, inverse := argument("dst"), all(8, "base"), all(8, "first"), all(8, "inverse")
	below := float(1<<52 - 0.5)
	sub(8, base, float(1<<52), base)
	eachWord(func(x group) {
		add(8, x, x, base)
		fsub(x, x, below)
		fmul(x, x, inverse)
		fcvtms(x, x)
		add(8, x, x, first)
		store(x, dst)
	})
}
