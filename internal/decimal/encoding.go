package decimal

import "encoding/binary"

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
	oneHead  = 0xc000 // of the magnitude 0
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
