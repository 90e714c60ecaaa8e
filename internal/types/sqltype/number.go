package sqltype

import (
	"encoding/binary"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// IsCode reports whether the values are postcodes, ids or the like, where two texts are different
// even if their numbers are equal. LONG_DIGITS that are only wide numbers, so that 1.5 equals 1.50,
// have the Point '.'.
func (k Kind) IsCode() bool {
	return (k.Of == column.Digits || k.Of == column.LongDigits) && k.Point == 0
}

// maxPadded is the number of digits up to which a key has the zeros at the end of a whole number.
const maxPadded = 1000

// appendNumberKey appends the sign of a number, the count of its digits before the point, and all
// its digits. Other texts come after all numbers.
func appendNumberKey(dst []byte, s string) []byte {
	number := s
	if s != "" && (s[0] <= ' ' || s[len(s)-1] <= ' ') {
		number = strings.Trim(s, " \t")
	}
	number, negative := cutSign(number)
	whole, rest := cutDigits(number)
	fraction, exponent, err := "", int64(0), error(nil)
	if rest != "" && rest[0] == '.' {
		fraction, rest = cutDigits(rest[1:])
	}
	if rest != "" && rest[0]|0x20 == 'e' {
		exponent, err = strconv.ParseInt(rest[1:], 10, 31)
		rest = ""
	}
	if err != nil || rest != "" || len(whole)+len(fraction) == 0 {
		return append(append(dst, 't'), s...)
	}
	whole = strings.TrimLeft(whole, "0")
	count := len(whole) + int(exponent)
	if whole == "" {
		significant := strings.TrimLeft(fraction, "0")
		count, fraction = count-len(fraction)+len(significant), significant
	}
	if fraction = strings.TrimRight(fraction, "0"); fraction == "" {
		whole = strings.TrimRight(whole, "0")
	}
	digits := len(whole) + len(fraction)
	if digits == 0 {
		return append(dst, 'p', 0, 0, 0, 0)
	}
	at := len(dst)
	dst = binary.BigEndian.AppendUint32(append(dst, 'p'), uint32(max(count, 0)))
	if count <= 0 { // the more zeros follow the point, the less
		dst = binary.BigEndian.AppendUint32(dst, uint32(count-1))
	}
	dst = append(append(dst, whole...), fraction...)
	padded := count > 0 && count <= maxPadded
	for n := digits; padded && n < count; n++ {
		dst = append(dst, '0')
	}
	if !negative {
		return dst
	}
	if !padded || digits > count {
		dst = append(dst, 0)
		if padded {
			dst[at+4+count]++ // the key of -1.5 continues that of -2
		}
	}
	dst[at] = 'n'
	for i := at + 1; i < len(dst); i++ {
		dst[i] = ^dst[i]
	}
	return dst
}

func cutSign(s string) (rest string, negative bool) {
	if s != "" && (s[0] == '-' || s[0] == '+') {
		return s[1:], s[0] == '-'
	}
	return s, false
}

func cutDigits(s string) (digits, rest string) {
	n := 0
	for ; n+8 <= len(s); n += 8 {
		if _, ok := kernel.EightDigits(binary.LittleEndian.Uint64([]byte(s[n:n+8])), 8); !ok {
			break
		}
	}
	for n < len(s) && s[n]-'0' <= 9 {
		n++
	}
	return s[:n], s[n:]
}
