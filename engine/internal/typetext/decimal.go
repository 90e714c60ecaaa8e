package typetext

import (
	"bytes"
	"math"
	"math/big"
	"math/bits"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// Width says which type holds a number. A column has the greatest Width of its values.
type Width uint8

// The widths.
const (
	Narrow     Width = iota // the type that its column has by the schema
	WideInt                 // INT
	WideDigits              // LONG_DIGITS
)

// Type returns the type of a column of width w, which by its schema has the type t.
func (w Width) Type(t collate.Type) collate.Type {
	return [...]collate.Type{t, {Storage: column.Int}, collate.Kind{Of: column.LongDigits, Point: '.'}.Type()}[w]
}

// Units returns a big-endian number in two's complement. ok is false if it overflows an INT.
func Units(b []byte) (n int64, ok bool) {
	if len(b) > 0 {
		n = int64(int8(b[0])) >> 7
	}
	for _, c := range b {
		if top := n >> 55; top != 0 && top != -1 {
			return 0, false
		}
		n = n<<8 | int64(c)
	}
	return n, true
}

// Decimal returns the FLOAT that is nearest to the number b, as in Units, divided by 10^scale. It
// is Narrow if the FLOAT is written with the same digits.
func Decimal(b []byte, scale int) (float64, Width) {
	n, small := Units(b)
	switch {
	case small && scale == 0 && (n > 1<<53 || n < -1<<53):
		return float64(n), WideInt
	case small && scale >= 0 && scale <= 22 && (scale == 0 || n < 1e15 && n > -1e15):
		return float64(n) / math.Pow10(scale), Narrow
	}
	if at := len(b) - 8; at >= 0 { // most numbers with a large scale end in zeros
		high, ok := Units(b[:at])
		low, _ := Units(b[at:])
		hi, lo, sign := uint64(high), uint64(low), 1.0
		if b[0] >= 0x80 {
			var borrow uint64
			lo, borrow = bits.Sub64(0, lo, 0)
			hi, sign = -hi-borrow, -1
			if at == 0 {
				hi = 0
			}
		}
		zeros := int(math.Log10(float64(hi)*0x1p64+float64(lo)+1)) - 13
		if ok && zeros > 0 && zeros <= min(19, scale) && scale-zeros <= 22 {
			if q, r := bits.Div64(hi, lo, uint64(math.Pow10(zeros))); r == 0 {
				return sign * float64(q) / math.Pow10(scale-zeros), Narrow
			}
		}
	}
	digits := AppendDecimal(nil, b, scale)
	x, _ := strconv.ParseFloat(string(digits), 64)
	if scale > 0 && string(bytes.TrimSuffix(bytes.TrimRight(digits, "0"), []byte("."))) == strconv.FormatFloat(x, 'f', -1, 64) || scale < 0 {
		return x, Narrow
	}
	return x, WideDigits
}

// AppendDecimal appends all digits of what Decimal returns.
func AppendDecimal(dst, b []byte, scale int) []byte {
	x := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] >= 0x80 {
		x.Sub(new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))), x)
		dst = append(dst, '-')
	}
	digits := x.Append(nil, 10)
	if scale < 0 {
		return strconv.AppendInt(append(append(dst, digits...), 'e'), int64(-scale), 10)
	}
	digits = append(bytes.Repeat([]byte("0"), max(0, scale+1-len(digits))), digits...)
	dst = append(dst, digits[:len(digits)-scale]...)
	if scale > 0 {
		dst = append(append(dst, '.'), digits[len(digits)-scale:]...)
	}
	return dst
}
