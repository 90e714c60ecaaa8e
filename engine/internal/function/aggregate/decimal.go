package aggregate

import (
	"math/big"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// These aggregates take the keys of wide numbers.
var (
	// WideQuantile is QUANTILE. Its result is a key, too.
	WideQuantile = &Func{Name: "DECIMAL QUANTILE", Usage: Quantile.Usage, Args: 1, Types: textual,
		Param: Fraction, Grows: true, New: func() PortableState { return &discrete{interpolates: true} }}
	// WideMad is MAD, with a key as its result.
	WideMad = &Func{Name: "DECIMAL MAD", Usage: Mad.Usage, Args: 1, Types: textual,
		Grows: true, New: func() PortableState { return new(wideDeviation) }}
	// WideHistogram is HISTOGRAM.
	WideHistogram = &Func{Name: "DECIMAL HISTOGRAM", Usage: Histogram.Usage, Args: 1, Types: textual,
		Grows: true, New: newFrequencies(wideHistogram)}
	// HugeHistogram is WideHistogram with keys that are written as INTs are.
	HugeHistogram = &Func{Name: "DECIMAL INT HISTOGRAM", Usage: Histogram.Usage, Args: 1, Types: textual,
		Grows: true, New: newFrequencies(hugeHistogram)}
)

// WideQuantileOf is QuantileOf for keys. It cuts a result of more than 38 digits toward zero.
func WideQuantileOf(p float64, n int, nth func(k int) string) string {
	position, _ := decimal.OfFloat(p).Mul(decimal.OfInt(int64(n - 1)))
	whole, part := position.QuoRem(decimal.OfInt(1))
	k, _ := whole.Int64()
	if part.Sign() == 0 {
		return nth(int(k))
	}
	lo, hi := decimal.OfKey(nth(int(k))), decimal.OfKey(nth(int(k)+1))
	return string(between(lo, hi, part).AppendKey(nil))
}

// between returns lo + (hi - lo) * part.
func between(lo, hi, part decimal.Number) decimal.Number {
	distance, distanceFits := hi.Sub(lo)
	step, stepFits := distance.Mul(part)
	x, fits := lo.Add(step)
	if distanceFits && stepFits && fits {
		return x
	}
	rat := func(n decimal.Number) *big.Rat {
		r, _ := new(big.Rat).SetString(n.String())
		return r
	}
	r, scale := rat(hi), decimal.MaxDigits-x.Magnitude()
	r.Sub(r, rat(lo)).Mul(r, rat(part)).Add(r, rat(lo)).Mul(r, rat(decimal.OfInt(1).Shift(scale)))
	x, _, _ = decimal.Parse(new(big.Int).Quo(r.Num(), r.Denom()).String())
	return x.Shift(-scale)
}

// wideDeviation is the state of WideMad.
type wideDeviation struct{ keys discrete }

func (s *wideDeviation) Add(args []*vector.Vec, i int) error   { return s.keys.Add(args, i) }
func (s *wideDeviation) Merge(other State)                     { s.keys.Merge(&other.(*wideDeviation).keys) }
func (s *wideDeviation) AppendBinary(b []byte) ([]byte, error) { return s.keys.AppendBinary(b) }
func (s *wideDeviation) UnmarshalBinary(b []byte) error        { return s.keys.UnmarshalBinary(b) }

// Grown implements GrowingState. Each value will have a distance.
func (s *wideDeviation) Grown() int64 { return 2 * s.keys.Grown() }

func (s *wideDeviation) Result(out *vector.Vec, i int) error {
	median := func(keys []string) string {
		return WideQuantileOf(0.5, len(keys), func(k int) string { return kernel.SelectNth(keys, k) })
	}
	middle, distances := decimal.OfKey(median(s.keys.texts)), make([]string, len(s.keys.texts))
	var buf [decimal.KeySize]byte
	for k, key := range s.keys.texts {
		distance, _ := decimal.OfKey(key).Sub(middle)
		distances[k] = string(distance.Abs().AppendKey(buf[:0]))
	}
	out.Str[i] = median(distances)
	return nil
}

func wideHistogram(s *frequencies) (column.Value, error) {
	return s.histogramOf(func(key column.Value) string {
		return string(nested.AppendAsFloat(nil, decimal.OfKey(key.Str)))
	})
}

func hugeHistogram(s *frequencies) (column.Value, error) {
	return s.histogramOf(func(key column.Value) string { return decimal.OfKey(key.Str).String() })
}
