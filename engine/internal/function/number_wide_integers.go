package function

import (
	"fmt"
	"math/big"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// WideIntegers has the functions of two INTs for wide numbers, by their names. They take the
// arguments of WideAdd.
var WideIntegers = map[string]*Func{
	"&":   wideInteger("&", (*big.Int).And),
	"|":   wideInteger("|", (*big.Int).Or),
	"^":   wideInteger("^", (*big.Int).Xor),
	"<<":  wideInteger("<<", wideShift((*big.Int).Lsh)),
	">>":  wideInteger(">>", wideShift((*big.Int).Rsh)),
	"GCD": wideInteger("GCD", func(z, a, b *big.Int) *big.Int { return z.GCD(nil, nil, a, b) }),
	"LCM": wideInteger("LCM", func(z, a, b *big.Int) *big.Int {
		if z.GCD(nil, nil, a, b).Sign() == 0 {
			return z
		}
		return z.Quo(a, z).Mul(z, b).Abs(z)
	}),
}

// WideBits has the functions of one wide number that look at its 128 bits, by their names.
var WideBits = map[string]*Func{
	"HEX":       wideFunc("HEX", column.String, nil, inBase("%X", "%X%016X")),
	"BIN":       wideFunc("BIN", column.String, nil, inBase("%b", "%b%064b")),
	"BIT_COUNT": wideFunc("BIT_COUNT", column.Int, nil, countWideBits),
}

func wideInteger(name string, op func(z, a, b *big.Int) *big.Int) *Func {
	return wideOperator(name, func(a, b decimal.Number) (decimal.Number, bool) {
		z := op(new(big.Int), bigOf(a), bigOf(b))
		if z.IsInt64() {
			return decimal.OfInt(z.Int64()), true
		}
		n, exact, _ := decimal.Parse(z.String())
		return n, exact
	})
}

// bigOf returns a whole number as a big.Int.
func bigOf(n decimal.Number) *big.Int {
	if small, ok := n.Int64(); ok {
		return big.NewInt(small)
	}
	z, _ := new(big.Int).SetString(string(n.AppendFixed(nil, 0)), 10)
	return z
}

// wideShift returns a shift whose result is 0 unless the count is from 0 to 127.
func wideShift(shift func(z, a *big.Int, n uint) *big.Int) func(z, a, n *big.Int) *big.Int {
	return func(z, a, n *big.Int) *big.Int {
		if n.Sign() < 0 || n.BitLen() > 7 {
			return z
		}
		return shift(z, a, uint(n.Uint64()))
	}
}

// inBase returns the kernel that writes numbers in the format for one word, or in that for two.
func inBase(oneWord, twoWords string) wideKernel {
	return func(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			hi, lo, err := aggregate.WordsOf(xs[i])
			if hi == 0 {
				return fmt.Appendf(dst, oneWord, lo), err
			}
			return fmt.Appendf(dst, twoWords, hi, lo), nil
		})
	}
}

func countWideBits(xs []decimal.Number, _ []*vector.Vec, out *vector.Vec) error {
	return eachRow(out, func(i int) error {
		hi, lo, err := aggregate.WordsOf(xs[i])
		out.Int[i] = int64(bits.OnesCount64(hi) + bits.OnesCount64(lo))
		return err
	})
}
