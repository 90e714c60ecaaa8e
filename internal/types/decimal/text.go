package decimal

import (
	"bytes"
	"encoding/binary"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/kernel"
)

// maxExponent limits the numbers that Parse reads. It is far beyond the range of a float64.
const maxExponent = 4000

// Parse reads a number such as -12.50, .5 or 1e20. exact is false if it was rounded to MaxDigits
// digits. ok is false for other texts.
func Parse(s string) (n Number, exact, ok bool) {
	if n, ok = parsePlain(s); ok {
		return n, true, true
	}
	return parseAny(s)
}

// parsePlain is a faster Parse for up to 19 digits on each side of the point.
func parsePlain(s string) (_ Number, ok bool) {
	negative := s != "" && s[0] == '-'
	if negative {
		s = s[1:]
	}
	whole, n := leadingDigits(s)
	if n == 0 || n == len(s) {
		return signed(uint128{lo: whole}, 0, negative), n > 0
	}
	fraction, scale := leadingDigits(s[n+1:])
	if s[n] != '.' || n+1+scale != len(s) {
		return Number{}, false
	}
	coef, _ := uint128{lo: whole}.mulWord(powers[scale].lo)
	coef = coef.add(uint128{lo: fraction})
	if coef.isZero() {
		return Number{}, true
	}
	return Number{coef, int32(-scale), negative}, true
}

// leadingDigits returns the value and the number of the digits that s begins with, up to 19.
func leadingDigits(s string) (value uint64, n int) {
	for ; n < 16 && n+8 <= len(s); n += 8 {
		eight, ok := kernel.EightDigits(binary.LittleEndian.Uint64([]byte(s[n:n+8])), 8)
		if !ok {
			break
		}
		value = value*1e8 + eight
	}
	for ; n < min(len(s), wordDigits) && s[n]-'0' <= 9; n++ {
		value = value*10 + uint64(s[n]-'0')
	}
	return value, n
}

func parseAny(s string) (n Number, exact, ok bool) {
	i := 0
	if s != "" && (s[0] == '-' || s[0] == '+') {
		i++
	}
	var coef uint128
	digits, exp, point, dropped, up := 0, 0, false, false, false
	exact = true
	for ; i < len(s); i++ {
		d := uint64(s[i] - '0')
		if d > 9 {
			if s[i] != '.' || point {
				break
			}
			point = true
			continue
		}
		digits++
		if point {
			exp--
		}
		switch {
		case coef.hi == 0 && coef.lo < 1e18:
			coef.lo = coef.lo*10 + d
		case coef.less(powers[MaxDigits-1]):
			coef, _ = coef.mulWord(10)
			coef = coef.add(uint128{lo: d})
		default:
			up, dropped, exact = up || !dropped && d >= 5, true, exact && d == 0
			exp++
		}
	}
	if i < len(s) && s[i]|0x20 == 'e' {
		e, err := strconv.ParseInt(s[i+1:], 10, 31)
		if err != nil {
			return Number{}, false, false
		}
		exp, i = exp+int(e), len(s)
	}
	if coef.isZero() {
		exp = 0
	}
	if digits == 0 || i < len(s) || exp > maxExponent || exp < -maxExponent {
		return Number{}, false, false
	}
	if up {
		coef = coef.add(uint128{lo: 1})
	}
	return carried(coef, int32(exp), s[0] == '-'), exact, true
}

// paddedWord is the number of digits that putWord writes.
const paddedWord = 24

// digitBuffer has room for the digits of a coefficient.
type digitBuffer [paddedWord + wordDigits]byte

// text returns the digits of u, which must fit, at the end of buf.
func (u uint128) text(buf *digitBuffer) []byte {
	switch {
	case u.hi != 0:
		upper, lower := u.divWord(1e19)
		putWord(buf[wordDigits:], lower)
		putWord(buf[:], upper.lo)
	case u.lo >= 1e8:
		putWord(buf[wordDigits:], u.lo)
	default:
		binary.LittleEndian.PutUint64(buf[len(buf)-8:], eightDigits(u.lo))
	}
	return buf[len(buf)-max(1, u.digits()):]
}

// putWord writes the digits of w, with zeros before them.
func putWord(dst []byte, w uint64) {
	binary.LittleEndian.PutUint64(dst[16:paddedWord], eightDigits(w%1e8))
	binary.LittleEndian.PutUint64(dst[8:16], eightDigits(w/1e8%1e8))
	binary.LittleEndian.PutUint64(dst[:8], eightDigits(w/1e16))
}

// eightDigits returns the characters of a w below 10^8, the first in the lowest byte.
func eightDigits(w uint64) uint64 {
	fours := w/1e4 | w%1e4<<32
	hundreds := fours * 10486 >> 20 & 0x7f_0000_007f
	pairs := hundreds | (fours-100*hundreds)<<16
	tens := pairs * 103 >> 10 & 0xf_000f_000f_000f
	return tens | (pairs-10*tens)<<8 | 0x3030_3030_3030_3030
}

func appendZeros(dst []byte, n int) []byte {
	for range n {
		dst = append(dst, '0')
	}
	return dst
}

// Append appends the digits of n, without an exponent and without zeros at the end of a fraction.
func (n Number) Append(dst []byte) []byte {
	if n.coef.isZero() {
		return append(dst, '0')
	}
	dst = n.appendPlain(dst, 0)
	if n.exp >= 0 {
		return dst
	}
	return bytes.TrimSuffix(bytes.TrimRight(dst, "0"), []byte("."))
}

// String returns what Append appends.
func (n Number) String() string { return string(n.Append(nil)) }

// AppendFixed appends n with exactly scale digits after the point, rounded half away from zero.
func (n Number) AppendFixed(dst []byte, scale int) []byte {
	n, _ = n.Round(scale, HalfAway)
	if n.coef.isZero() {
		n = Number{}
	}
	return n.appendPlain(dst, scale)
}

// WithScale returns the text of a number with exactly scale digits after the point. It returns any
// other text as it is.
func WithScale(text string, scale int) string {
	n, _, ok := Parse(text)
	if !ok {
		return text
	}
	return string(n.AppendFixed(nil, scale))
}

// DisplayScale returns the digits after the point that the text of a number has, zeros at the end
// included, but at most MaxDigits. An exponent moves the point.
func DisplayScale(text string) int {
	point := strings.IndexByte(text, '.')
	if point < 0 {
		return 0
	}
	end := point + 1
	for end < len(text) && text[end]-'0' <= 9 {
		end++
	}
	scale := end - point - 1
	if end < len(text) && text[end]|0x20 == 'e' {
		exp, _ := strconv.ParseInt(strings.TrimSpace(text[end+1:]), 10, 16)
		scale -= int(exp)
	}
	return max(0, min(scale, MaxDigits))
}

// AppendPadded appends digits, which have no exponent, and zeros up to a display scale.
func AppendPadded(dst []byte, digits string, scale int) []byte {
	return Pad(append(dst, digits...), len(dst), scale)
}

// Pad is AppendPadded for the digits that dst has from an offset on.
func Pad(dst []byte, from, scale int) []byte {
	_, fraction, hasPoint := bytes.Cut(dst[from:], []byte("."))
	if !hasPoint && scale > 0 {
		dst = append(dst, '.')
	}
	return appendZeros(dst, min(scale, MaxDigits)-len(fraction))
}

// appendPlain appends all digits of the coefficient, with at least scale digits after the point.
func (n Number) appendPlain(dst []byte, scale int) []byte {
	if n.negative {
		dst = append(dst, '-')
	}
	var buf digitBuffer
	digits, fraction := n.coef.text(&buf), max(0, -int(n.exp))
	whole := max(0, len(digits)-fraction)
	if whole == 0 {
		dst = append(dst, '0')
	}
	dst = appendZeros(append(dst, digits[:whole]...), int(n.exp))
	if max(fraction, scale) == 0 {
		return dst
	}
	dst = appendZeros(append(dst, '.'), fraction-len(digits))
	return appendZeros(append(dst, digits[whole:]...), scale-fraction)
}
