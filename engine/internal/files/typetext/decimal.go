package typetext

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/big"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Width says which type holds a number. A column has the greatest Width of its values.
type Width uint8

// The widths.
const (
	Narrow     Width = iota // the type that its column has by the schema
	WideInt                 // INT
	WideDigits              // LONG_DIGITS
)

// Type returns the type of a column of width w, which by its schema has the type t: a DECIMAL, or
// INT for unsigned numbers.
func (w Width) Type(t sqltype.Type) sqltype.Type {
	switch {
	case w == Narrow:
		return t
	case w == WideInt:
		return sqltype.Kind{Domain: sqltype.OtherNumeric, Length: uint32(max(1, t.Precision))}.Type()
	case t.Storage == column.Int:
		return sqltype.WideNumbers(unsignedDigits, 0).In(sqltype.UBigInt)
	}
	return sqltype.WideNumbers(int(t.Precision), int(t.Scale))
}

// unsignedDigits is the number of digits of the greatest number of 64 bits.
const unsignedDigits = 20

// Units returns a big-endian number in two's complement. ok is false if it overflows an INT.
func Units(b []byte) (n int64, ok bool) {
	if len(b) >= 8 && len(b) <= 16 {
		n = int64(binary.BigEndian.Uint64(b[len(b)-8:]))
		above := int64(binary.BigEndian.Uint64(b)) >> uint(8*(16-len(b)))
		return n, above == n>>63
	}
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
	case small && uint(scale-4) <= 22 && n%1e4 == 0: // the other digits are at most 15
		return float64(n/1e4) / math.Pow10(scale-4), Narrow
	}
	number, ok := numberOf(b, scale)
	if !ok { // the number has more than 38 digits, most of which may be zeros
		number, ok, _ = decimal.Parse(string(appendLong(nil, b, scale)))
	}
	x, exact := number.Float64()
	if scale > 0 && ok && exact || scale < 0 {
		return x, Narrow
	}
	return x, WideDigits
}

// numberOf returns the number that Decimal rounds. ok is false if it has more than 38 digits.
func numberOf(b []byte, scale int) (_ decimal.Number, ok bool) {
	at := max(0, len(b)-8)
	lo, _ := Units(b[at:])
	hi := lo >> 63
	if at > 0 {
		if hi, ok = Units(b[:at]); !ok {
			return decimal.Number{}, false
		}
	}
	return decimal.OfUnits(hi, uint64(lo), scale)
}

// AppendDecimal appends all digits of what Decimal returns.
func AppendDecimal(dst, b []byte, scale int) []byte {
	if n, ok := numberOf(b, scale); ok && scale >= 0 {
		return n.AppendFixed(dst, scale)
	}
	return appendLong(dst, b, scale)
}

// appendLong is AppendDecimal for numbers of any length, and for a negative scale.
func appendLong(dst, b []byte, scale int) []byte {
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
