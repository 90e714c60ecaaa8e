package decimal

import (
	"bytes"
	"math"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// randomText returns a number of 1 to 38 digits, often with runs of zeros and nines.
func randomText(r *rand.Rand) string {
	digits := make([]byte, 1+r.IntN([]int{3, 15, 20, MaxDigits}[r.IntN(4)]))
	alphabet := []string{"0123456789", "0001", "9", "0", "05"}[r.IntN(5)]
	for i := range digits {
		digits[i] = alphabet[r.IntN(len(alphabet))]
	}
	return []string{"", "-"}[r.IntN(2)] + string(digits) + "e" + strconv.Itoa(5-r.IntN([]int{8, 25, 60}[r.IntN(3)]))
}

func random(t *testing.T, r *rand.Rand) (Number, *big.Rat) {
	s := randomText(r)
	n, exact, ok := Parse(s)
	want, _ := new(big.Rat).SetString(s)
	if !ok || !exact || rat(n).Cmp(want) != 0 {
		t.Fatalf("Parse(%s) = %s, %v, %v", s, n, exact, ok)
	}
	return n, want
}

func rat(n Number) *big.Rat {
	r, _ := new(big.Rat).SetString(n.String())
	return r
}

// nearest returns x, which has at most 200 digits after the point, with MaxDigits digits.
func nearest(x *big.Rat) *big.Rat {
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(x.FloatString(200), "-"), ".")
	scale := MaxDigits - len(whole)
	if whole == "0" {
		scale = MaxDigits + len(fraction) - len(strings.TrimLeft(fraction, "0"))
	}
	unit, _ := new(big.Rat).SetString("1e" + strconv.Itoa(-scale))
	units, _ := new(big.Rat).SetString(new(big.Rat).Quo(x, unit).FloatString(0))
	return units.Mul(units, unit)
}

func TestArithmeticIsExactOrSaysThatItRounds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 10_000 {
		a, x := random(t, r)
		b, y := random(t, r)
		check := func(op string, f func(Number) (Number, bool), want *big.Rat) {
			got, exact := f(b)
			if rounded := nearest(want); rat(got).Cmp(rounded) != 0 || exact != (rounded.Cmp(want) == 0) {
				t.Fatalf("%s %s %s = %s, exact %v; want %s", a, op, b, got, exact, want.FloatString(80))
			}
		}
		check("+", a.Add, new(big.Rat).Add(x, y))
		check("-", a.Sub, new(big.Rat).Sub(x, y))
		check("*", a.Mul, new(big.Rat).Mul(x, y))
		if a.Cmp(b) != x.Cmp(y) {
			t.Fatalf("Cmp(%s, %s) = %d", a, b, a.Cmp(b))
		}
		if y.Sign() == 0 {
			continue
		}
		ratio := new(big.Rat).Quo(x, y)
		whole := new(big.Rat).SetInt(new(big.Int).Quo(ratio.Num(), ratio.Denom()))
		q, rest := a.QuoRem(b)
		if rat(q).Cmp(nearest(whole)) != 0 || rat(rest).Cmp(new(big.Rat).Sub(x, whole.Mul(whole, y))) != 0 {
			t.Fatalf("QuoRem(%s, %s) = %s, %s", a, b, q, rest)
		}
	}
}

func TestConversionsKeepTheValue(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 20_000 {
		n, x := random(t, r)
		for _, b := range [][]byte{n.AppendKey(nil), n.AppendPacked(nil), n.trimmed().AppendKey(nil)} {
			if back := OfKey(string(b)); rat(back).Cmp(x) != 0 || !bytes.Equal(back.AppendKey(nil), n.AppendKey(nil)) {
				t.Fatalf("%s comes back from %x as %s", n, b, back)
			}
		}
		want, _ := x.Float64()
		shortest, _ := new(big.Rat).SetString(strconv.FormatFloat(want, 'e', -1, 64))
		if f, exact := n.Float64(); f != want || n.Nearest() != want || exact != (shortest.Cmp(x) == 0) || rat(OfFloat(f)).Cmp(shortest) != 0 {
			t.Fatalf("%s is the float %v, exact %v, and then %s; want %v", n, f, exact, OfFloat(f), want)
		}
		scale := r.IntN(25)
		fixed := x.FloatString(scale)
		rounded, _ := new(big.Rat).SetString(fixed)
		if rounded.Sign() == 0 {
			fixed = strings.TrimPrefix(fixed, "-")
		}
		if got := string(n.AppendFixed(nil, scale)); got != fixed {
			t.Fatalf("%s with %d digits is %s", n, scale, got)
		}
		hi, lo, ok := n.Units(scale)
		back, _ := OfUnits(hi, lo, scale)
		if fits := len(strings.TrimLeft(strings.Replace(fixed, ".", "", 1), "-0")) <= MaxDigits; ok != fits || ok && rat(back).Cmp(rounded) != 0 {
			t.Fatalf("%s in units of the scale %d is %s, %v", n, scale, back, ok)
		}
	}
}

func TestRoundingGoesInItsDirection(t *testing.T) {
	for _, c := range []struct {
		x     string
		scale int
		want  [4]string // by Rounding
	}{
		{"2.5", 0, [4]string{"3", "2", "2", "3"}},
		{"-2.5", 0, [4]string{"-3", "-2", "-3", "-2"}},
		{"1249", -2, [4]string{"1200", "1200", "1200", "1300"}},
		{"-1e-60", 2, [4]string{"0", "0", "-0.01", "0"}},
		{"0.4" + strings.Repeat("9", 37), 0, [4]string{"0", "0", "0", "1"}},
		{"7.00", 0, [4]string{"7", "7", "7", "7"}},
	} {
		n, _, _ := Parse(c.x)
		for to, want := range c.want {
			if got, exact := n.Round(c.scale, Rounding(to)); got.String() != want || exact != (got.Cmp(n) == 0) {
				t.Errorf("Round(%s, %d, %d) = %s, %v; want %s", c.x, c.scale, to, got, exact, want)
			}
		}
	}
}

func TestInt64KnowsItsLimits(t *testing.T) {
	for _, x := range []int64{math.MinInt64, math.MaxInt64} {
		beyond, _ := OfInt(x).Add(OfInt(x >> 62))
		if got, ok := OfInt(x).Int64(); got != x || !ok {
			t.Errorf("%d comes back as %d, %v", x, got, ok)
		} else if _, ok := beyond.Int64(); ok {
			t.Errorf("%s is taken for an int64", beyond)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"-12.50", ".5", "1e20", "1.", "", "e1", "1.2.3", strings.Repeat("9", 45), "0.000" + strings.Repeat("15", 30)} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		_ = OfKey(s).Sign()
		n, exact, ok := Parse(s)
		if !ok || n.Sign() == 0 {
			return
		}
		want, valid := new(big.Rat).SetString(s)
		if !valid || exact != (rat(n).Cmp(want) == 0) {
			t.Fatalf("Parse(%q) = %s, exact %v", s, n, exact)
		}
	})
}

func TestPlainNumbersAreParsedAsAllOthers(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50_000 {
		text := make([]byte, r.IntN(42))
		for i := range text {
			text[i] = "00123456789"[r.IntN(11)]
		}
		for range min(len(text), r.IntN(3)) {
			text[r.IntN(len(text))] = "....-/:e\xff"[r.IntN(9)]
		}
		want, exact, ok := parseAny(string(text))
		if got, plain := parsePlain(string(text)); plain && (got != want || !exact || !ok) {
			t.Fatalf("%q is read as %v, not %v", text, got, want)
		}
	}
}

func TestOfWholeHasAllDigits(t *testing.T) {
	for _, x := range []float64{0, -1, 1 << 53, -(1<<63 + 2048), 1 << 64, 3<<70 + 1<<20, -9e37} {
		if got, want := OfWhole(x).String(), big.NewFloat(x).Text('f', 0); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestTextsHaveAllDigitsAndNoFurtherZeros(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	for range 20_000 {
		n, x := random(t, r)
		want := "0.0" + strings.TrimSuffix(strings.TrimRight(x.FloatString(60), "0"), ".")
		if got := string(n.Append([]byte("0.0"))); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}
