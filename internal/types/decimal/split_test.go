package decimal

import (
	"cmp"
	"math"
	"math/big"
	"testing"
)

func FuzzSplit(f *testing.F) {
	f.Add("9.223372036854775807", "9.223372036854775808", uint8(18))
	f.Add("-9223372036854775809", "-9223372036854775808", uint8(0))
	f.Add("99999999999999999999999999999999999999", "99999999999999999999999999999999999998", uint8(0))
	f.Add("-9e37", "-9e37", uint8(0))
	f.Add("1.50", "-1.5", uint8(1))
	f.Add("1.55", "0", uint8(1))
	f.Fuzz(func(t *testing.T, x, y string, scale uint8) {
		a, _, _ := Parse(x)
		b, _, _ := Parse(y)
		p, aFits := a.Split(int(scale))
		q, bFits := b.Split(int(scale))
		if !aFits || !bFits {
			return
		}
		if again, exact := p.Number(int(scale)); !exact || again.Cmp(a) != 0 {
			t.Errorf("%v comes back as %v", a, again)
		}
		if order := cmp.Or(cmp.Compare(p.High, q.High), cmp.Compare(p.Low, q.Low)); order != a.Cmp(b) {
			t.Errorf("the words of %v and %v have the order %d", a, b, order)
		}
		upper := func(x, y int64) int64 {
			sum := big.NewInt(x)
			return sum.Add(sum, big.NewInt(y)).Rsh(sum, 64).Int64()
		}
		highHi, lowHi := upper(p.High, q.High), upper(p.Low, q.Low)
		got, exact := OfSums(highHi, uint64(p.High+q.High), lowHi, uint64(p.Low+q.Low), int(scale))
		if want, fits := a.Add(b); got.Cmp(want) != 0 || exact != fits {
			t.Errorf("%v + %v = %v (exact: %t), want %v", a, b, got, exact, want)
		}
	})
}

func TestShortcutsForIntsAgreeWithNumbers(t *testing.T) {
	ints := []int64{math.MinInt64, math.MaxInt64}
	for _, p := range powers[:wordDigits] {
		ints = append(ints, int64(p.lo), int64(p.lo)-1, -int64(p.lo), 1-int64(p.lo))
	}
	for _, n := range ints {
		var packed [PackedSize]byte
		PackInt(&packed, n)
		if string(packed[:]) != string(OfInt(n).AppendPacked(nil)) {
			t.Errorf("%d is packed as %x", n, packed)
		}
		if got, ok := UnpackInt(string(packed[:])); got != n || ok == (n == math.MinInt64) {
			t.Errorf("%d is unpacked as %d, %t", n, got, ok)
		}
		for _, shift := range []int{0, -2} {
			var key [KeySize]byte
			KeyOfInt(&key, n, shift)
			want := OfInt(n).Shift(shift)
			if string(key[:]) != string(want.AppendKey(nil)) {
				t.Errorf("%v has the key %x", want, key)
			}
			fits := want.Scale() == 0 && n != 0 && want.Magnitude() < wordDigits
			if got, ok := IntOfKey(string(key[:])); ok != fits || ok && OfInt(got).Cmp(want) != 0 {
				t.Errorf("the key of %v gives %d, %t", want, got, ok)
			}
		}
	}
}

func TestSplitsCalculateAsNumbers(t *testing.T) {
	ends := []int64{0, 1, -1, 7, math.MaxInt64, math.MinInt64}
	var all []Split
	for _, low := range ends {
		all = append(all, Split{0, low}, Split{-1, low}, Split{3, low})
	}
	number := func(s Split) Number {
		n, _ := s.Number(0)
		return n
	}
	for _, a := range all {
		for _, b := range all {
			if want, _ := number(a).Add(number(b)); number(a.Plus(b)).Cmp(want) != 0 {
				t.Errorf("%v + %v = %v", a, b, a.Plus(b))
			}
			if got := b.Below(a) - a.Below(b); int(got) != number(a).Cmp(number(b)) {
				t.Errorf("%v against %v: %d", a, b, got)
			}
			want, _ := number(a).Mul(OfInt(b.Low))
			if want.Magnitude() <= MaxDigits && number(a.Times(b.Low)).Cmp(want) != 0 {
				t.Errorf("%v * %d = %v", a, b.Low, a.Times(b.Low))
			}
		}
	}
}
