package decimal

import (
	"encoding/binary"
	"math/bits"
)

var bigEndian = binary.BigEndian

// The sizes of the two encodings.
const (
	KeySize    = 18
	PackedSize = 19
)

// A key has 16 bits for the sign and the magnitude, and then the first and the last 19 of the 38
// digits, each as a word. All bits of a negative number are inverted.
const (
	zeroHead = 0x8000
	oneHead  = 0xc000 // the head of a positive number of magnitude 0
)

// AppendKey appends the key of n, whose Magnitude must be within ±16,000. Equal values have equal
// keys, and keys have the order of their values.
func (n Number) AppendKey(dst []byte) []byte {
	head, first, last := uint16(zeroHead), uint64(0), uint64(0)
	digits := n.coef.digits()
	switch {
	case digits > wordDigits:
		upper, lower := n.coef.divWord(powers[digits-wordDigits].lo)
		head, first, last = uint16(oneHead+digits+int(n.exp)), upper.lo, lower*powers[MaxDigits-digits].lo
	case digits > 0:
		head, first = uint16(oneHead+digits+int(n.exp)), n.coef.lo*powers[wordDigits-digits].lo
	}
	if n.negative {
		head, first, last = ^head, ^first, ^last
	}
	return bigEndian.AppendUint64(bigEndian.AppendUint64(bigEndian.AppendUint16(dst, head), first), last)
}

// OfKey is the inverse of AppendKey, and also of AppendPacked. Any other string gives some Number.
func OfKey(s string) Number {
	switch len(s) {
	case PackedSize:
		b := []byte(s[:PackedSize])
		return OfWords(bigEndian.Uint64(b), bigEndian.Uint64(b[8:]), uint64(bigEndian.Uint16(b[16:]))|uint64(b[18]&1)<<16)
	case KeySize:
		return ofKey([]byte(s[:KeySize]))
	}
	return Number{}
}

func ofKey(b []byte) Number {
	head, first, last := bigEndian.Uint16(b), bigEndian.Uint64(b[2:]), bigEndian.Uint64(b[10:])
	negative := head < zeroHead
	if negative {
		head, first, last = ^head, ^first, ^last
	}
	magnitude := int(head) - oneHead
	switch {
	case first == 0 || first >= 1e19 || last >= 1e19:
		return Number{}
	case last == 0:
		coef, zeros := trimWord(first)
		return Number{uint128{lo: coef}, int32(magnitude - wordDigits + zeros), negative}
	}
	last, zeros := trimWord(last)
	coef, _ := uint128{lo: first}.mulWord(powers[wordDigits-zeros].lo)
	return Number{coef.add(uint128{lo: last}), int32(magnitude - MaxDigits + zeros), negative}
}

// AppendPacked appends n as it is, which is faster to write and to read than its key.
func (n Number) AppendPacked(dst []byte) []byte {
	hi, lo, rest := n.Words()
	return append(bigEndian.AppendUint16(bigEndian.AppendUint64(bigEndian.AppendUint64(dst, hi), lo), uint16(rest)), byte(rest>>16))
}

// The functions below are shortcuts for the whole numbers that an int64 holds, such as most sums.

// PackInt writes what AppendPacked appends for OfInt(n).
func PackInt(dst *[PackedSize]byte, n int64) {
	sign := n >> 63
	bigEndian.PutUint64(dst[:], 0)
	bigEndian.PutUint64(dst[8:], uint64((n^sign)-sign))
	dst[16], dst[17], dst[18] = 0, 0, byte(sign&1)
}

// UnpackInt is the inverse of PackInt. ok is false for all other strings, and for the least int64.
func UnpackInt(s string) (n int64, ok bool) {
	if len(s) != PackedSize {
		return 0, false
	}
	b := []byte(s)
	size, sign := bigEndian.Uint64(b[8:]), -int64(b[18])
	return (int64(size) ^ sign) - sign, bigEndian.Uint64(b)|size>>63|uint64(b[16]|b[17]|b[18]>>1) == 0
}

// KeyOfInt writes the key of n * 10^shift.
func KeyOfInt(dst *[KeySize]byte, n int64, shift int) {
	sign := uint64(n >> 63)
	size := (uint64(n) ^ sign) - sign
	digits := bits.Len64(size) * 1233 >> 12 // uint128.digits without its branch
	_, isBelow := bits.Sub64(size, powers[digits].lo, 0)
	digits += 1 - int(isBelow)
	head := uint16(oneHead + digits + shift)
	if n == 0 {
		head = zeroHead
	}
	bigEndian.PutUint16(dst[:], head^uint16(sign))
	bigEndian.PutUint64(dst[2:], size*powers[wordDigits-digits].lo^sign)
	bigEndian.PutUint64(dst[10:], sign)
}

// IntOfKey returns the number of a key. ok is false unless it is whole, and has 1 to 18 digits.
func IntOfKey(s string) (n int64, ok bool) {
	if len(s) != KeySize {
		return 0, false
	}
	b := []byte(s)
	sign := uint64(b[0]>>7) - 1
	digits := int(bigEndian.Uint16(b)^uint16(sign)) - oneHead
	if digits < 1 || digits >= wordDigits || bigEndian.Uint64(b[10:]) != sign {
		return 0, false
	}
	first, unit := bigEndian.Uint64(b[2:])^sign, powers[wordDigits-digits].lo
	return int64((first/unit ^ sign) - sign), first%unit == 0
}

// Words returns n as words, which are 0 for the zero Number. rest has 17 bits.
func (n Number) Words() (hi, lo, rest uint64) {
	rest = uint64(uint16(n.exp))
	if n.negative {
		rest |= 1 << 16
	}
	return n.coef.hi, n.coef.lo, rest
}

// OfWords is the inverse of Words. It ignores the other bits of rest.
func OfWords(hi, lo, rest uint64) Number {
	coef := uint128{hi, lo}
	if !coef.fits() {
		return Number{}
	}
	return signed(coef, int32(int16(rest)), rest>>16&1 != 0)
}
