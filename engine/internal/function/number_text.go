package function

import (
	"encoding/binary"
	"math"
	"math/bits"
	"strconv"
)

// signLength returns 1 if s begins with a sign, and otherwise 0.
func signLength(s string) int {
	if s != "" && (s[0] == '-' || s[0] == '+') {
		return 1
	}
	return 0
}

// readDigits continues n with the digits of s from at on, and returns where they end. n may
// overflow.
func readDigits(s string, at int, n int64) (_ int64, end int) {
	for ; at < len(s) && s[at]-'0' <= 9; at++ {
		n = 10*n + int64(s[at]-'0')
	}
	return n, at
}

// isExponent reports whether s, which is not empty, is such as e-5.
func isExponent(s string) bool {
	start := 1 + signLength(s[1:])
	_, end := readDigits(s, start, 0)
	return s[0]|0x20 == 'e' && end > start && end == len(s)
}

// parseWhole is strconv.ParseInt, which allocates an error for each text that is no number.
func parseWhole(s string) (int64, bool) {
	start := signLength(s)
	n, end := readDigits(s, start, 0)
	switch {
	case end == start || end < len(s):
		return 0, false
	case end-start > 18:
		n, err := strconv.ParseInt(s, 10, 64)
		return n, err == nil
	case s[0] == '-':
		return -n, true
	}
	return n, true
}

// AppendInt appends the decimal digits of n, eight at a time. It may overwrite the capacity of dst
// after them.
func AppendInt(dst []byte, n int64) []byte {
	size := uint64(n)
	if n < 0 {
		dst = append(dst, '-')
		size = -size
	}
	if size >= 1e8 {
		return binary.LittleEndian.AppendUint64(AppendInt(dst, int64(size/1e8)), eightDigits(size%1e8)|'0'*lowBits)
	}
	digits := eightDigits(size)
	zeros := bits.TrailingZeros64(digits|1<<56) / 8
	dst = binary.LittleEndian.AppendUint64(dst, digits>>(8*zeros&63)|'0'*lowBits)
	return dst[:len(dst)-zeros]
}

// eightDigits returns the digits of n < 10^8 in the bytes of a word, the first in the lowest. It
// divides all parts of the word at once, by multiplying them.
func eightDigits(n uint64) uint64 {
	fours := n/1e4 | n%1e4<<32
	high := fours * 10486 >> 20 & 0x7f_0000007f
	twos := high | (fours-100*high)<<16
	high = twos * 103 >> 10 & 0xf_000f_000f_000f
	return high | (twos-10*high)<<8
}

// appendFloat is strconv.AppendFloat, and faster for the verb f.
func appendFloat(dst []byte, x float64, verb byte, precision int) []byte {
	y, _, ok := scaled(math.Abs(x), int64(precision))
	units := int64(y + 0.5)
	if verb != 'f' || !ok || math.Abs(y-float64(units)) > 0.4999 {
		return strconv.AppendFloat(dst, x, verb, precision, 64)
	}
	if math.Signbit(x) {
		dst = append(dst, '-')
	}
	return appendUnits(dst, units, precision)
}

// appendUnits appends units / 10^scale, which is not negative, with scale digits after the point.
func appendUnits(dst []byte, units int64, scale int) []byte {
	one := powersOf10[scale]
	dst = AppendInt(dst, units/one)
	if scale > 0 {
		point := len(dst)
		dst = AppendInt(dst, one+units%one)
		dst[point] = '.'
	}
	return dst
}

// hexDigits returns the hexadecimal digit for each byte of a word, which is below 16. ten is 'a' or
// 'A'.
func hexDigits(values uint64, ten byte) uint64 {
	letters := (values + 6*lowBits) >> 4 & lowBits
	return values + '0'*lowBits + letters*uint64(ten-'0'-10)
}

// nibbles returns each four bits of n in a byte.
func nibbles(n uint32) uint64 {
	w := uint64(n)
	w = (w | w<<16) & 0x0000ffff0000ffff
	w = (w | w<<8) & 0x00ff00ff00ff00ff
	return (w | w<<4) & (15 * lowBits)
}

// appendHex appends two hexadecimal digits for each byte.
func appendHex(dst, src []byte, ten byte) []byte {
	dst, to := extend(dst, 2*len(src))
	i := 0
	for ; i+4 <= len(src); i += 4 {
		binary.BigEndian.PutUint64(to[2*i:2*i+8], hexDigits(nibbles(binary.BigEndian.Uint32(src[i:i+4])), ten))
	}
	for ; i < len(src); i++ {
		binary.BigEndian.PutUint16(to[2*i:], uint16(hexDigits(nibbles(uint32(src[i])), ten)))
	}
	return dst
}
