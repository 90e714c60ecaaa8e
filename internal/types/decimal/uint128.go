package decimal

import (
	"math/big"
	"math/bits"
)

// uint128 is the magnitude of a coefficient.
type uint128 struct{ hi, lo uint64 }

// wordDigits is the number of digits that always fit in a uint64.
const wordDigits = 19

// powers has the powers of ten up to 10^MaxDigits.
var powers = func() (p [MaxDigits + 1]uint128) {
	p[0].lo = 1
	for i := 1; i < len(p); i++ {
		p[i], _ = p[i-1].mulWord(10)
	}
	return p
}()

func (u uint128) isZero() bool { return u.hi|u.lo == 0 }

func (u uint128) less(v uint128) bool { return u.hi < v.hi || u.hi == v.hi && u.lo < v.lo }

// fits reports whether u has at most MaxDigits digits.
func (u uint128) fits() bool { return u.less(powers[MaxDigits]) }

func (u uint128) add(v uint128) uint128 {
	lo, carry := bits.Add64(u.lo, v.lo, 0)
	return uint128{u.hi + v.hi + carry, lo}
}

func (u uint128) sub(v uint128) uint128 {
	lo, borrow := bits.Sub64(u.lo, v.lo, 0)
	return uint128{u.hi - v.hi - borrow, lo}
}

// lsh returns u * 2^n, modulo 2^128.
func (u uint128) lsh(n int) uint128 {
	if n >= 64 {
		return uint128{hi: u.lo << (n - 64)}
	}
	return uint128{u.hi<<n | u.lo>>(64-n), u.lo << n}
}

// mulWord returns u * w, modulo 2^128. ok is false if the product exceeds 128 bits.
func (u uint128) mulWord(w uint64) (_ uint128, ok bool) {
	carry, lo := bits.Mul64(u.lo, w)
	over, hi := bits.Mul64(u.hi, w)
	hi, c := bits.Add64(hi, carry, 0)
	return uint128{hi, lo}, over|c == 0
}

// mul returns u * v. ok is false if that has more than MaxDigits digits.
func (u uint128) mul(v uint128) (p uint128, ok bool) {
	switch {
	case v.hi == 0:
		p, ok = u.mulWord(v.lo)
	case u.hi == 0:
		p, ok = v.mulWord(u.lo)
	}
	return p, ok && p.fits()
}

// shifted returns u * 10^n. ok is false if that has more than MaxDigits digits.
func (u uint128) shifted(n int) (_ uint128, ok bool) {
	if n > MaxDigits {
		return u, u.isZero()
	}
	return u.mul(powers[n])
}

func (u uint128) divWord(w uint64) (q uint128, r uint64) {
	if u.hi >= w {
		q.hi, u.hi = u.hi/w, u.hi%w
	}
	q.lo, r = bits.Div64(u.hi, u.lo, w)
	return q, r
}

// digits returns the number of digits of u, which is 0 for 0.
func (u uint128) digits() int {
	size := bits.Len64(u.lo)
	if u.hi != 0 {
		size = 64 + bits.Len64(u.hi)
	}
	n := size * 1233 >> 12 // log10(2)
	if !u.less(powers[n]) {
		n++
	}
	return n
}

// trimmed returns u, which is not 0, without the zeros at its end, and their number.
func (u uint128) trimmed() (_ uint128, zeros int) {
	for _, n := range [...]int{16, 4, 1} {
		for u.hi != 0 && bits.TrailingZeros64(u.lo) >= n {
			q, r := u.divWord(powers[n].lo)
			if r != 0 {
				break
			}
			u, zeros = q, zeros+n
		}
	}
	if u.hi != 0 {
		return u, zeros
	}
	lo, more := trimWord(u.lo)
	return uint128{lo: lo}, zeros + more
}

// trimWord is trimmed for one word.
func trimWord(w uint64) (_ uint64, zeros int) {
	for w%1e8 == 0 {
		w, zeros = w/1e8, zeros+8
	}
	if w%1e4 == 0 {
		w, zeros = w/1e4, zeros+4
	}
	if w%100 == 0 {
		w, zeros = w/100, zeros+2
	}
	if w%10 == 0 {
		w, zeros = w/10, zeros+1
	}
	return w, zeros
}

func (u uint128) big() *big.Int {
	x := new(big.Int).SetUint64(u.hi)
	return x.Or(x.Lsh(x, 64), new(big.Int).SetUint64(u.lo))
}

func bigPower(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }
