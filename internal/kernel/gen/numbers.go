package main

import (
	"math"

	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
)

// two52 is the FLOAT 2^52, whose lower bits are those of a whole number that is added to it.
const two52 = 0x4330000000000000

// load64 returns values in lanes of 64 bits.
func (v *variant) load64(m Mem) vec {
	if v.signed {
		return v.do(sized(v.size, VPMOVSXBQ, VPMOVSXWQ, VPMOVSXDQ, VMOVUPS), m)
	}
	return v.do(sized(v.size, VPMOVZXBQ, VPMOVZXWQ, VPMOVZXDQ, VMOVUPS), m)
}

// load32 returns values in lanes of 32 bits. Wider ones are cut.
func (v *variant) load32(m Mem) vec {
	switch {
	case v.size == 8 && v.wide:
		low, high := ZMM(), YMM()
		VMOVUPS(m, low)
		VPMOVQD(low, low.AsY())
		VPMOVQD(v.load(m.Offset(64)), high)
		return v.do(VINSERTI64X4, U8(1), high, low)
	case v.size == 8:
		return v.do(VPERMQ, U8(0xd8), v.do(VSHUFPS, U8(0x88), m.Offset(32), v.load(m)))
	case v.signed:
		return v.do(sized(v.size, VPMOVSXBD, VPMOVSXWD, VMOVUPS, nil), m)
	}
	return v.do(sized(v.size, VPMOVZXBD, VPMOVZXWD, VMOVUPS, nil), m)
}

// smallFloats converts numbers below 2^52. magic has two52.
func (v *variant) smallFloats(x, magic vec) vec { return v.do(VSUBPD, magic, v.do(v.or, magic, x)) }

func conversions() {
	affine := func(size int, load func(*variant, Mem) vec, scale, plus func(...Op)) func(*variant) {
		return func(v *variant) {
			dst, src := v.values("dst", size), v.values("src", v.size)
			by, add := v.all(size, argument("by")), v.all(size, argument("add"))
			v.loop(v.bytes/size, func() {
				x := v.do(plus, add, v.do(scale, by, load(v, src)))
				if v.option == 1 { // add to dst
					plus(dst, x, x)
				}
				VMOVUPS(x, dst)
			})
		}
	}
	function("affine", "dst, src *byte, by, add uint64)", integers, 2, affine(4, (*variant).load32, VPMULLD, VPADDD))
	function("shift", "dst, src *byte, by, add uint64)", integers, 2, affine(8, (*variant).load64, VPSLLVQ, VPADDQ))
	function("narrow", "dst, src *byte)", []int{8 | signed, 4}, 3, narrow)
	function("floats", "dst, src *byte)", only, 1, floats)
	function("fill", "dst, src, null, value *byte)", []int{1, 2, 4, 8}, 1, func(v *variant) {
		dst, src, null, minusOne := v.values("dst", v.size), v.values("src", v.size), v.values("null", 1), v.constant(1, 255)
		value := v.do(sized(v.size, VPBROADCASTB, VPBROADCASTW, VPBROADCASTD, VPBROADCASTQ), Mem{Base: argument("value")})
		v.loop(v.bytes/v.size, func() {
			keep := v.do(sized(v.size, VMOVUPS, VPMOVZXBW, VPMOVZXBD, VPMOVZXBQ), null)
			sized(v.size, VPADDB, VPADDW, VPADDD, VPADDQ)(minusOne, keep, keep)
			VMOVUPS(v.do(v.xor, value, v.do(v.and, keep, v.do(v.xor, src, value))), dst)
		})
	})
	function("expand", "dst, src, spread *byte, flip uint64)", only, 1, expand)
}

// expand copies each byte of a bitmap to eight bytes, of which each tests one bit.
func expand(v *variant) {
	v.wide = false
	dst, src, spread := v.values("dst", 1), argument("src"), v.load(Mem{Base: argument("spread")})
	bits, one, flip := v.constant(8, 0x8040201008040201), v.constant(1, 1), v.all(1, argument("flip"))
	v.loop(64, func() {
		for k := range 2 {
			x := v.do(VPSHUFB, spread, v.do(VPBROADCASTD, Mem{Base: src, Disp: 4 * k}))
			VMOVUPS(v.do(v.xor, flip, v.do(VPMINUB, one, v.do(v.and, bits, x))), dst.Offset(32*k))
		}
		ADDQ(U8(8), src)
	})
}

// narrow cuts values to 2^option bytes.
func narrow(v *variant) {
	size := 1 << v.option
	dst, src, store := v.values("dst", size), v.values("src", v.size), v.narrowStore(size)
	v.loop(v.bytes/4, func() { store(v.load32(src), dst) })
}

// narrowStore returns a function that stores the lowest size bytes of lanes of 32 bits.
func (v *variant) narrowStore(size int) func(x vec, dst Mem) {
	mask := v.constant(4, 1<<(8*size)-1)
	return func(x vec, dst Mem) {
		if v.wide || size == 4 {
			sized(size, VPMOVDB, VPMOVDW, VMOVUPS, nil)(x, dst)
			return
		}
		packed := XMM()
		v.and(mask, x, x)
		VEXTRACTI128(U8(1), x, packed)
		VPACKUSDW(packed, x.AsX(), packed)
		if size == 2 {
			VMOVUPS(packed, dst)
			return
		}
		VPACKUSWB(packed, packed, packed)
		VMOVQ(packed, dst)
	}
}

// floats converts INTs. AVX2 converts their halves exactly, and rounds once when it adds them.
func floats(v *variant) {
	dst, src := v.values("dst", 8), v.values("src", 8)
	if v.wide {
		v.loop(8, func() { VMOVUPS(v.do(VCVTQQ2PD, src), dst) })
		return
	}
	low, high := v.constant(8, two52), v.constant(8, math.Float64bits(1<<84+1<<63))
	both := v.constant(8, math.Float64bits(1<<84+1<<63+1<<52))
	v.loop(4, func() {
		x := v.load(src)
		upper := v.do(VSUBPD, both, v.do(v.xor, high, v.do(VPSRLQ, U8(32), x)))
		VPBLENDD(U8(0xaa), low, x, x)
		VMOVUPS(v.do(VADDPD, x, upper), dst)
	})
}

func arithmetic() {
	function("operator", "dst, a, b *byte) (failed uint64)", only, 7, operator)
	function("spread", "dst, steps *byte)", only, 1, func(v *variant) {
		dst, steps := v.values("dst", 4), v.load(v.values("steps", 4))
		v.loop(v.bytes/4, func() { VMOVUPS(v.do(VPADDD, dst, steps), dst) })
	})
	function("mulInt8", "dst, a, b *byte)", only, 1, func(v *variant) {
		dst, a, b := v.values("dst", 2), v.values("a", 1), v.values("b", 1)
		v.loop(v.bytes/2, func() { VMOVUPS(v.do(VPMULLW, v.do(VPMOVSXBW, a), v.do(VPMOVSXBW, b)), dst) })
	})
	function("units", "dst, src *byte, by, limit uint64) (failed uint64)", only, 1, func(v *variant) {
		dst, src, by := v.values("dst", 8), v.values("src", 8), v.all(8, argument("by"))
		limit, magic, abs, failed := v.all(8, argument("limit")), v.constant(8, math.Float64bits(3<<51)), v.constant(8, math.MaxInt64), v.constant(8, 0)
		v.loop(v.bytes/8, func() {
			x := v.do(VSUBPD, magic, v.do(VADDPD, magic, v.do(VMULPD, src, by)))
			VMOVUPS(x, dst)
			v.or(v.do(VPSUBQ, v.do(v.and, abs, x), limit), failed, failed)
		})
		Store(v.nonZero(v.do(VPSRLQ, U8(63), failed), v.constant(8, 0)), ReturnIndex(0))
	})
	// n is a multiple of 8, and each of the four sums has 8 lanes.
	function("products", "a, b, sums *byte)", only, 1, func(v *variant) {
		a, b, out := v.values("a", 8), v.values("b", 8), Mem{Base: argument("sums")}
		sums := make([]vec, 4*64/v.bytes)
		for i := range sums {
			sums[i] = v.constant(8, 0)
		}
		v.loop(8, func() {
			for half := range 64 / v.bytes {
				x, y := v.load(a.Offset(half*v.bytes)), v.load(b.Offset(half*v.bytes))
				d := v.do(VSUBPD, y, x)
				for k, pair := range [][2]vec{{x, y}, {x, x}, {y, y}, {d, d}} {
					sum := sums[k*64/v.bytes+half]
					VADDPD(v.do(VMULPD, pair[0], pair[1]), sum, sum)
				}
			}
		})
		for i, sum := range sums {
			VMOVUPS(sum, out.Offset(i*v.bytes))
		}
	})
	function("round", "dst, src *byte, by uint64)", only, 1, func(v *variant) {
		dst, src, by := v.values("dst", 8), v.values("src", 8), v.all(8, argument("by"))
		abs, zero, half := v.constant(8, math.MaxInt64), v.constant(8, 0), v.constant(8, math.Float64bits(0.5))
		one, magic := v.constant(8, math.Float64bits(1)), v.constant(8, two52)
		v.loop(v.bytes/8, func() {
			x := v.load(src)
			size := v.do(v.and, abs, x)
			units := v.do(either(v, three(VROUNDPD), VRNDSCALEPD), U8(9), v.do(VMULPD, by, size))
			above := v.do(VSUBPD, v.do(VDIVPD, by, v.do(VADDPD, half, units)), size)
			below := v.do(VSUBPD, magic, v.do(v.or, magic, v.do(VPSRLQ, U8(63), above))) // 1 or 0
			r := v.do(VDIVPD, by, v.do(VSUBPD, below, v.do(VADDPD, one, units)))
			VMOVUPS(v.do(VADDPD, zero, v.do(v.or, v.do(v.xor, size, x), r)), dst)
		})
	})
	// first + floor((src-base+0.5) * inverse)
	function("divide", "dst, src *byte, base, first int64, inverse uint64)", only, 1, func(v *variant) {
		dst, src, magic := v.values("dst", 8), v.values("src", 8), v.constant(8, two52)
		base, first := v.do(VPSUBQ, v.all(8, argument("base")), magic), v.do(VPSUBQ, magic, v.all(8, argument("first")))
		inverse, below := v.all(8, argument("inverse")), v.constant(8, math.Float64bits(1<<52-0.5))
		v.loop(v.bytes/8, func() {
			q := v.do(VMULPD, inverse, v.do(VSUBPD, below, v.do(VPADDQ, src, base)))
			q = v.do(either(v, three(VROUNDPD), VRNDSCALEPD), U8(9), q)
			VMOVUPS(v.do(VPADDQ, first, v.do(VADDPD, magic, q)), dst)
		})
	})
}

// operator has the options + - * of INTs and + - * / of FLOATs.
func operator(v *variant) {
	dst, a, b := v.values("dst", 8), v.values("a", 8), v.values("b", 8)
	failed, half, ignored := v.constant(8, 0), v.constant(8, 1<<31), 0
	v.loop(v.bytes/8, func() {
		x, y := v.load(a), v.load(b)
		r := v.do([]func(...Op){VPADDQ, VPSUBQ, VPMULDQ, VADDPD, VSUBPD, VMULPD, VDIVPD}[v.option], y, x)
		VMOVUPS(r, dst)
		switch v.option {
		case 0:
			r, ignored = v.do(v.and, v.do(v.xor, x, r), v.do(v.xor, y, r)), 63
		case 1:
			r, ignored = v.do(v.and, v.do(v.xor, x, y), v.do(v.xor, x, r)), 63
		case 2:
			r, ignored = v.do(v.or, v.do(VPADDQ, half, x), v.do(VPADDQ, half, y)), 32
		default:
			VSUBPD(r, r, r) // 0 if r is finite
		}
		v.or(r, failed, failed)
	})
	Store(v.nonZero(v.do(VPSRLQ, U8(ignored), failed), v.constant(8, 0)), ReturnIndex(0))
}

// The reductions leave their lanes in memory, for the caller to join.
func reductions() {
	function("scatterSums", "dst, off, a, b, c, d *byte)", only, 1, scatterSums)
	function("sum", "src, lanes *byte)", integers, 1, sum)
	function("sumFloat", "src, sums, lost *byte)", only, 1, sumFloat)
	function("minMax", "src, least, most *byte)", append([]int{8}, integers...), 1, minMax)
	function("falls", "src *byte) (found uint64)", only, 1, func(v *variant) {
		src, bad := v.values("src", 4), v.constant(8, 0)
		v.loop(v.bytes/4, func() {
			next := v.load(src.Offset(4))
			v.or(v.do(v.or, next, v.do(VPSUBD, src, next)), bad, bad)
		})
		Store(v.nonZero(v.do(VPSRLD, U8(31), bad), v.constant(8, 0)), ReturnIndex(0))
	})
}

func sum(v *variant) {
	src, total := v.values("src", v.size), v.constant(8, 0)
	if v.size == 1 {
		zero, sign, bias := v.constant(8, 0), v.constant(1, 128), v.constant(8, 8*128)
		v.loop(v.bytes, func() {
			if v.signed {
				VPADDQ(v.do(VPSUBQ, bias, v.do(three(VPSADBW), zero, v.do(v.xor, src, sign))), total, total)
			} else {
				VPADDQ(v.do(three(VPSADBW), src, zero), total, total)
			}
		})
	} else {
		v.loop(v.bytes/4, func() {
			VPADDQ(v.do(VPADDQ, v.load64(src), v.load64(src.Offset(v.bytes/8*v.size))), total, total)
		})
	}
	VMOVUPS(total, Mem{Base: argument("lanes")})
}

// sumFloat has 16 lanes in both widths, so that both round alike.
func sumFloat(v *variant) {
	src := v.values("src", 8)
	var sums, lost []vec
	for range 128 / v.bytes {
		sums, lost = append(sums, v.constant(8, 0)), append(lost, v.constant(8, 0))
	}
	v.loop(16, func() {
		for k, s := range sums {
			x := v.load(src.Offset(k * v.bytes))
			t := v.do(VADDPD, x, s)
			b := v.do(VSUBPD, s, t)
			VADDPD(v.do(VADDPD, v.do(VSUBPD, v.do(VSUBPD, b, t), s), v.do(VSUBPD, b, x)), lost[k], lost[k])
			VMOVUPS(t, s)
		}
	})
	for k := range sums {
		VMOVUPS(sums[k], Mem{Base: argument("sums"), Disp: k * v.bytes})
		VMOVUPS(lost[k], Mem{Base: argument("lost"), Disp: k * v.bytes})
	}
}

// scatterSums transposes four rows at a time, so that a register has the four values of a row.
func scatterSums(v *variant) {
	v.wide = false
	dst, off := argument("dst"), v.values("off", 4)
	a, b, c, d := v.values("a", 8), v.values("b", 8), v.values("c", 8), v.values("d", 8)
	v.loop(4, func() {
		a, c := v.load(a), v.load(c)
		low := []vec{v.do(VUNPCKLPD, b, a), v.do(VUNPCKHPD, b, a)}
		high := []vec{v.do(VUNPCKLPD, d, c), v.do(VUNPCKHPD, d, c)}
		for k := range 4 {
			x, at := YMM(), GP64()
			VPERM2F128(U8(0x20+0x11*(k/2)), high[k%2], low[k%2], x)
			MOVL(off.Offset(4*k), at.As32())
			sums := Mem{Base: dst, Index: at, Scale: 8}
			s := v.load(sums)
			t := v.do(VADDPD, x, s)
			VMOVUPS(t, sums)
			b := v.do(VSUBPD, s, t)
			lost := v.do(VADDPD, v.do(VSUBPD, v.do(VSUBPD, b, t), s), v.do(VSUBPD, b, x))
			VMOVUPS(v.do(VADDPD, sums.Offset(32), lost), sums.Offset(32))
		}
	})
}

// minMax has 64 bytes of lanes. Eight bytes without a sign are a FLOAT, whose orderKey it takes.
func minMax(v *variant) {
	src, zero := v.values("src", v.size), v.constant(8, 0)
	load := func(k int) vec {
		x := v.load(src.Offset(k * v.bytes))
		if v.size == 8 && !v.signed {
			negative := v.do(either(v, VPCMPGTQ, VPSRAQ), either(v, []Op{x, zero}, []Op{U8(63), x})...)
			v.xor(v.do(VPSRLQ, U8(1), negative), x, x)
		}
		return x
	}
	var least, most []vec
	for k := range 64 / v.bytes {
		least, most = append(least, load(k)), append(most, load(k))
	}
	v.loop(64/v.size, func() {
		for k := range least {
			switch x, lo, hi := load(k), least[k], most[k]; {
			case v.size == 8 && !v.wide:
				VBLENDVPD(v.do(VPCMPGTQ, x, lo), x, lo, lo)
				VBLENDVPD(v.do(VPCMPGTQ, hi, x), x, hi, hi)
			case v.size == 8 || v.signed:
				sized(v.size, VPMINSB, VPMINSW, VPMINSD, VPMINSQ)(x, lo, lo)
				sized(v.size, VPMAXSB, VPMAXSW, VPMAXSD, VPMAXSQ)(x, hi, hi)
			default:
				sized(v.size, VPMINUB, VPMINUW, VPMINUD, nil)(x, lo, lo)
				sized(v.size, VPMAXUB, VPMAXUW, VPMAXUD, nil)(x, hi, hi)
			}
		}
	})
	for k := range least {
		VMOVUPS(least[k], Mem{Base: argument("least"), Disp: k * v.bytes})
		VMOVUPS(most[k], Mem{Base: argument("most"), Disp: k * v.bytes})
	}
}
