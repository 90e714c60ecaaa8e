package function

import (
	"math/big"
	"strconv"
	"testing"
)

// FuzzParseInt compares ParseInt with exact fractions.
func FuzzParseInt(f *testing.F) {
	for _, s := range []string{
		"9007199254740993.0", "9223372036854775807.1", "9223372036854775807.5", "-9223372036854775808.4", "-9223372036854775808.5", "1e18",
		"2.5", "-2.5", "0.49999999999999999999", "4503599627370496.5", "+.5", "5.", "0.00025e4", "922337203685477580.7e1", "1e400", "0e9999", "1e-9999",
		"000000000000000000000000001.5", "", ".", "e5", "nan", "0x10", "1_0", "--1", "1e5.5",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if len(s) > 40 {
			return
		}
		got, ok := ParseInt(s)
		x, isFloat := ParseFloat(s)
		if !isFloat {
			if ok {
				t.Errorf("%q is no number, but gives %d", s, got)
			}
			return
		}
		if x > 1e30 || x < -1e30 || x < 1e-30 && x > -1e-30 { // too many digits for the model
			if x < 1 && x > -1 && (got != 0 || !ok) || ok != (x < 1 && x > -1) {
				t.Errorf("%q gives %d, %v", s, got, ok)
			}
			return
		}
		exact, valid := new(big.Rat).SetString(s)
		if !valid {
			t.Fatalf("%q gives %g, but is no number", s, x)
		}
		half := big.NewRat(1, 2)
		if exact.Sign() < 0 {
			half.Neg(half)
		}
		exact.Add(exact, half)
		want := new(big.Int).Quo(exact.Num(), exact.Denom())
		if ok != want.IsInt64() || ok && got != want.Int64() {
			t.Errorf("%q gives %d, %v, want %s", s, got, ok, want)
		}
	})
}

// FuzzRound compares ROUND and TRUNCATE with exact decimals.
func FuzzRound(f *testing.F) {
	f.Add(2.345, int8(2))
	f.Add(-1.005, int8(2))
	f.Add(12345.678, int8(-2))
	f.Add(1e300, int8(1))
	f.Add(9.999999, int8(3))
	f.Add(0.285, int8(2))
	f.Fuzz(func(t *testing.T, x float64, digits int8) {
		if !finite(x) || digits > 30 || digits < -30 {
			return
		}
		exact, ok := new(big.Rat).SetString(strconv.FormatFloat(x, 'g', -1, 64))
		if !ok {
			t.Fatal(x)
		}
		scale := new(big.Rat).SetInt(new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(max(digits, -digits))), nil))
		if digits < 0 {
			scale.Inv(scale)
		}
		exact.Mul(exact, scale)
		half := big.NewRat(int64(exact.Sign()), 2)
		for _, c := range []struct {
			name  string
			shift *big.Rat
			got   func(float64, int64) (float64, error)
		}{{"ROUND", half, roundFloat}, {"TRUNCATE", new(big.Rat), truncateFloat}} {
			sum := new(big.Rat).Add(exact, c.shift)
			whole := new(big.Rat).SetInt(new(big.Int).Quo(sum.Num(), sum.Denom()))
			want, _ := whole.Quo(whole, scale).Float64()
			if got, err := c.got(x, int64(digits)); got != want && finite(want) || (err != nil) == finite(want) {
				t.Errorf("%s(%v, %d) = %v, %v, want %v", c.name, x, digits, got, err, want)
			}
		}
	})
}
