package typetext

import (
	"math/big"
	"math/rand"
	"strconv"
	"testing"
)

// checkDecimal compares Decimal and AppendDecimal with rational numbers.
func checkDecimal(t *testing.T, b []byte, scale int) {
	n := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] >= 0x80 {
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
	}
	exact := new(big.Rat).SetFrac(n, new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil))
	nearest, _ := exact.Float64()
	written, _ := new(big.Rat).SetString(strconv.FormatFloat(nearest, 'e', -1, 64))
	want := WideDigits
	switch {
	case scale > 0 && written.Cmp(exact) == 0, scale == 0 && n.CmpAbs(big.NewInt(1<<53)) <= 0:
		want = Narrow
	case scale == 0 && n.IsInt64():
		want = WideInt
	}
	x, width := Decimal(b, scale)
	if digits := string(AppendDecimal(nil, b, scale)); x != nearest || width != want || digits != exact.FloatString(scale) {
		t.Errorf("%s is %s and %v of width %d, not %v of width %d", exact.FloatString(scale), digits, x, width, nearest, want)
	}
}

func TestDecimalsAgreeWithRationalNumbers(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for range 5000 {
		size := []int{8, 9, 12, 16, 32}[r.Intn(5)]
		n := new(big.Int).Exp(big.NewInt(10), big.NewInt(r.Int63n(25)), nil)
		n.Mul(n, big.NewInt((r.Int63()-r.Int63())>>r.Intn(64)))
		n.Mod(n, new(big.Int).Lsh(big.NewInt(1), uint(8*size)))
		checkDecimal(t, n.FillBytes(make([]byte, size)), []int{0, 2, 9, 18, 30}[r.Intn(5)])
	}
}

func FuzzDecimal(f *testing.F) {
	f.Add([]byte{0x80, 0, 0, 0, 0, 0, 0, 0}, uint8(18))
	f.Add([]byte{0xff, 0, 0, 0, 0, 0, 0, 0, 0}, uint8(4))
	f.Add([]byte{}, uint8(0))
	f.Fuzz(func(t *testing.T, b []byte, scale uint8) { checkDecimal(t, b[:min(len(b), 32)], int(scale%77)) })
}
