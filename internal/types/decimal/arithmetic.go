package decimal

// Neg returns -n.
func (n Number) Neg() Number { return signed(n.coef, n.exp, !n.negative) }

// Abs returns |n|.
func (n Number) Abs() Number { return Number{coef: n.coef, exp: n.exp} }

// Shift returns n * 10^digits.
func (n Number) Shift(digits int) Number { return Number{n.coef, n.exp + int32(digits), n.negative} }

// aligned returns a and b with the same exponent. ok is false if one would get too many digits.
func aligned(a, b Number) (_, _ Number, ok bool) {
	switch {
	case a.exp > b.exp:
		a.coef, ok = a.coef.shifted(int(a.exp - b.exp))
		a.exp = b.exp
	default:
		b.coef, ok = b.coef.shifted(int(b.exp - a.exp))
		b.exp = a.exp
	}
	return a, b, ok
}

// Add returns n + o. exact is false if the sum was rounded to MaxDigits digits.
func (n Number) Add(o Number) (_ Number, exact bool) {
	a, b, ok := n, o, true
	if n.exp != o.exp {
		if a, b, ok = aligned(n, o); !ok {
			a, b, ok = aligned(n.trimmed(), o.trimmed())
		}
	}
	switch {
	case !ok:
	case a.negative != b.negative && a.coef.less(b.coef):
		return Number{b.coef.sub(a.coef), a.exp, b.negative}, true
	case a.negative != b.negative:
		return signed(a.coef.sub(b.coef), a.exp, a.negative), true
	default:
		if sum := a.coef.add(b.coef); sum.fits() {
			return Number{sum, a.exp, a.negative}, true
		}
	}
	exp := min(n.exp, o.exp)
	sum := n.big(exp)
	return ofBig(sum.Add(sum, o.big(exp)), exp)
}

// Sub returns n - o, as Add does.
func (n Number) Sub(o Number) (_ Number, exact bool) { return n.Add(o.Neg()) }

// Mul returns n * o. exact is false if the product was rounded to MaxDigits digits.
func (n Number) Mul(o Number) (_ Number, exact bool) {
	p, ok := n.coef.mul(o.coef)
	if !ok {
		n, o = n.trimmed(), o.trimmed()
		p, ok = n.coef.mul(o.coef)
	}
	if ok {
		return signed(p, n.exp+o.exp, n.negative != o.negative), true
	}
	product := n.big(n.exp)
	return ofBig(product.Mul(product, o.big(o.exp)), n.exp+o.exp)
}

// QuoRem returns the quotient n / o without its fraction, and the remainder, which has the sign of
// n. o must not be 0. The remainder is exact, and a quotient is rounded to MaxDigits digits.
func (n Number) QuoRem(o Number) (quotient, remainder Number) {
	if a, b, ok := aligned(n, o); ok && b.coef.hi == 0 {
		q, r := a.coef.divWord(b.coef.lo)
		return signed(q, 0, n.negative != o.negative), signed(uint128{lo: r}, a.exp, n.negative)
	}
	exp := min(n.exp, o.exp)
	q, r := n.big(exp), o.big(exp)
	q.QuoRem(q, o.big(exp), r)
	quotient, _ = ofBig(q, 0)
	remainder, _ = ofBig(r, exp)
	return quotient, remainder
}

// Rounding is the direction in which Round goes.
type Rounding uint8

// The directions.
const (
	HalfAway Rounding = iota // rounds to the nearest, and a half away from zero
	ToZero
	Floor
	Ceiling
)

// Round returns n with at most scale digits after the point, which may be negative. exact says that
// the value is the same.
func (n Number) Round(scale int, to Rounding) (_ Number, exact bool) {
	drop := min(-scale-int(n.exp), MaxDigits+1)
	if drop <= 0 {
		return n, true
	}
	coef, half := n.coef, false
	for exact = true; drop > 0; drop -= wordDigits {
		unit := powers[min(drop, wordDigits)].lo
		var rest uint64
		coef, rest = coef.divWord(unit)
		half, exact = rest >= unit/2, exact && rest == 0
	}
	if to == HalfAway && half || !exact && (to == Floor && n.negative || to == Ceiling && !n.negative) {
		coef = coef.add(uint128{lo: 1})
	}
	return signed(coef, int32(-scale), n.negative), exact
}
