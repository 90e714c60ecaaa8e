package main

// The option chooses Fields.ReadFloats. n is a multiple of eight.
func fields() {
	function("numbers", "dst, m, text, bounds *byte, stride int)", only, 2, numbers)
}

// fieldReader reads four fields at a time. Each has a register of x, and a lane of 32 bits in
// length, minus and bad.
type fieldReader struct {
	text, bounds, stride, from, to scalar
	x, y, length, minus, bad       group
	index, signedZero, zeros, tens group
	factors                        map[int][2]group // keyed by lane size: see join
}

func twoWords(low, high uint64) group {
	g := constant(8, low)
	emit("MOVD $%#x, %s", high, scratch)
	emit("VMOV %s, V%d.D[1]", scratch, g[0])
	return g
}

func newFieldReader() *fieldReader {
	factors := func(size int, base uint64) [2]group {
		return [2]group{constant(size, base), constant(size, 1-base<<(4*size))}
	}
	return &fieldReader{
		text: argument("text"), bounds: argument("bounds"), stride: argument("stride"), from: newScalar(), to: newScalar(),
		x: vectors(4), y: vectors(4), length: vectors(1), minus: vectors(1), bad: vectors(1),
		index: twoWords(0x0706050403020100, 0x0f0e0d0c0b0a0908), signedZero: twoWords(0x303030303030302d, 0x3030303030303030),
		zeros: constant(1, '0'), tens: constant(2, 10<<8|1),
		factors: map[int][2]group{2: factors(2, 100), 4: factors(4, 10000)},
	}
}

// load loads the first 16 bytes of the next fields, and their lengths.
func (r *fieldReader) load() {
	for k, x := range r.x {
		emit("LDPW (%s), (%s, %s)", r.bounds, r.from, r.to)
		emit("ADD %s, %s", r.stride, r.bounds)
		emit("ADD $2, %s", r.from)
		emit("SUB %s, %s", r.from, r.to)
		emit("ADD %s, %s", r.text, r.from)
		emit("FMOVQ (%s), F%d", r.from, x)
		emit("VMOV %s, V%d.S[%d]", r.to, r.length[0], k)
	}
}

// checkStart sets minus to all ones for the fields that have one. bad is not 0 for those that are
// empty or too long, or begin with a point or a leading zero.
func (r *fieldReader) checkStart(longest uint64) {
	head, test, lowest := r.y[:1], r.y[1:2], constant(4, 0xff)
	defer release(lowest)
	uzp1(4, r.y[:2], r.x.even(), r.x.odd())
	uzp1(4, head, head, test)
	and(test, head, lowest)
	cmeq(4, r.minus, test, constant(4, '-'))
	and(test, r.minus, constant(4, 0xf8))
	ushl(4, head, head, test)

	cmhi(4, r.bad, r.length, constant(4, longest))
	add(4, test, r.length, r.minus)
	cmgt(4, test, constant(4, 1), test)
	orr(r.bad, r.bad, test)
	eor(test, head, r.zeros)
	uqsub(1, test, test, constant(4, 0xffff0900))
	cmeq(4, test, test, zeros(1))
	orr(r.bad, r.bad, test)
	and(test, head, lowest)
	cmeq(4, test, test, constant(4, '.'))
	orr(r.bad, r.bad, test)
}

// lookUp moves the bytes of each register of x to the places that the same one of from says.
func lookUp(x, from group) {
	for k := range x {
		tbl(x[k:k+1], x[k:k+1], from[k:k+1])
	}
}

// alignRight puts the values of the digits at the ends of their registers. A minus and the bytes
// before the field are 0.
func (r *fieldReader) alignRight() {
	back := constant(1, 16)
	defer release(back)
	cmeq(1, r.y, r.x, r.signedZero)
	eor(r.x, r.x, r.zeros)
	uqsub(1, r.x, r.x, r.y)
	sub(1, back, r.index, back)
	for k, y := range r.y {
		emit("VDUP V%d.B[%d], V%d.B16", r.length[0], 4*k, y)
	}
	add(1, r.y, r.y, back)
	lookUp(r.x, r.y)
}

// removePoint moves the digits before a point into its place. y gets 1 in that place.
func (r *fieldReader) removePoint() {
	from, one := vectors(4), constant(1, 1)
	defer release(from)
	cmeq(1, r.y, r.x, constant(1, '.'^'0'))
	add(1, from[3:], r.index, one)
	and(from, r.y, from[3:])
	for _, f := range from {
		emit("VADDV V%d.B16, V%d", f, f)
		emit("VDUP V%d.B[0], V%d.B16", f, f)
	}
	cmhi(1, from, from, r.index)
	add(1, from, from, r.index)
	lookUp(r.x, from)
	and(r.y, r.y, one)
}

// badBits returns scratch, with a bit for each field that is bad or has more than digits.
func (r *fieldReader) badBits() scalar {
	most := vectors(2)
	defer release(most)
	umaxp(1, most, r.x.even(), r.x.odd())
	umaxp(1, most[:1], most[:1], most[1:])
	uqsub(1, most[:1], most[:1], constant(1, 9))
	orr(r.bad, r.bad, most[:1])
	cmtst(4, r.bad, r.bad, r.bad)
	and(r.bad, r.bad, twoWords(2<<32|1, 8<<32|4))
	emit("VADDV V%d.S4, V%d", r.bad[0], r.bad[0])
	return lowWord(r.bad)
}

// join returns the numbers of the digits of x, in its first two registers. A lane with the halves a
// and b becomes base*a + b: the product of the whole lane, corrected by a multiple of b.
func (r *fieldReader) join(x group) group {
	numbers, upper, e8 := x[:2], x[2:], constant(4, 1e8)
	defer release(e8)
	mul(2, x, x, r.tens)
	uzp2(1, numbers, x.even(), x.odd())
	for _, size := range []int{2, 4} {
		ushr(size, upper, numbers, 4*size)
		mul(size, numbers, numbers, r.factors[size][0])
		mla(size, numbers, upper, r.factors[size][1])
	}
	uzp1(4, upper[:1], x[:1], x[1:2])
	uzp2(4, upper[1:], x[:1], x[1:2])
	uxtl(4, numbers, upper[1:])
	umlal(4, numbers, upper[:1], e8)
	return numbers
}

// values returns the numbers of the digits, with their signs.
func (r *fieldReader) values(areFloats bool) group {
	values, minus := r.join(r.x), r.x[2:]
	sxtl(4, minus, r.minus)
	if !areFloats {
		eor(values, values, minus)
		sub(8, values, values, minus)
		return values
	}
	scale, one := r.join(r.y), float(1)
	defer release(one)
	scvtf(values, values)
	scvtf(scale, scale)
	fmax(scale, scale, one)
	fdiv(values, values, scale)
	and(minus, minus, constant(8, 1<<63))
	orr(values, values, minus)
	return values
}

func numbers(v variant) {
	dst, m, bits, r := argument("dst"), argument("m"), newScalar(), newFieldReader()
	loop(8, func() {
		emit("MOVD ZR, %s", bits)
		for half := range 2 {
			r.load()
			r.checkStart(uint64(16 - v.option))
			r.alignRight()
			if v.option == 1 {
				r.removePoint()
			}
			emit("ORR %s<<%d, %s", r.badBits(), 4*half, bits)
			store(r.values(v.option == 1), dst)
		}
		emit("MOVB.P %s, 1(%s)", bits, m)
	})
}
