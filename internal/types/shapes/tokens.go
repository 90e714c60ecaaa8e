package shapes

import (
	"encoding/binary"
	"math/bits"
)

// These functions read the usual tokens of JSON eight bytes at a time. Those that return an end
// return the start for any other token, and may do so near the end of the text.

// literal is a text that is often looked for, such as a key.
type literal struct {
	text       []byte
	head, mask [2]uint64 // the first 16 bytes of text, and a mask for those that exist
}

func (l *literal) set(text string) {
	var head [16]byte
	size := uint(8 * copy(head[:], text))
	l.text, l.mask = append(l.text[:0], text...), [2]uint64{1<<size - 1, 1<<(max(size, 64)-64) - 1}
	l.head = [2]uint64{binary.LittleEndian.Uint64(head[:]), binary.LittleEndian.Uint64(head[8:])}
}

// begins reports whether s begins with l.
func (l *literal) begins(s string) bool {
	if len(s) < 16 || len(l.text) > 16 {
		return len(s) >= len(l.text) && s[:len(l.text)] == string(l.text)
	}
	return (wordAt(s, 0)^l.head[0])&l.mask[0]|(wordAt(s, 8)^l.head[1])&l.mask[1] == 0
}

func wordAt(s string, i int) uint64 { return binary.LittleEndian.Uint64([]byte(s[i : i+8])) }

// endsValue reports whether c is one of the bytes that usually follow a value.
func endsValue(c byte) bool { return c == ',' || c == '}' || c == ']' || c == ' ' }

func hasLeadingZero(s string, lo, hi int) bool { return s[lo] == '0' && hi > lo+1 }

// shortDigits returns the value and the end of up to eight digits.
func shortDigits(s string, lo int) (n uint64, hi int) {
	const ones = 0x0101010101010101
	if lo+8 >= len(s) {
		return 0, lo
	}
	w := wordAt(s, lo) ^ '0'*ones
	digits := uint(bits.TrailingZeros64((w|(w+0x76*ones))&(0x80*ones))) / 8
	w <<= 64 - 8*digits
	w = w*10 + w>>8 // the method of kernel.EightDigits
	w = (w&0xff_0000_00ff)*0xf4240_0000_0064 + (w>>16&0xff_0000_00ff)*0x2710_0000_0001
	return w >> 32, lo + int(digits)
}

var powersOfTen = [...]uint64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8}

// shortFloat reads a number without a sign that is written as column.AppendFloat writes it.
func shortFloat(s string, lo int) (x float64, hi int) {
	whole, point := shortDigits(s, lo)
	if point == lo || s[point] != '.' || hasLeadingZero(s, lo, point) {
		return 0, lo
	}
	fraction, hi := shortDigits(s, point+1)
	scale := hi - point - 1
	if scale == 0 || hi-lo > 15 || !endsValue(s[hi]) {
		return 0, lo
	}
	x = float64(int64(whole*powersOfTen[scale]+fraction)) / float64(int64(powersOfTen[scale]))
	if scale > 1 && (s[hi-1] == '0' || x < 1e-4) {
		return 0, lo
	}
	return x, hi
}

// readBool reads true as 1, and false as 0.
func readBool(s string, lo int) (n int64, hi int) {
	switch rest := s[lo:]; {
	case len(rest) > 4 && rest[:4] == "true" && endsValue(rest[4]):
		return 1, lo + 4
	case len(rest) > 5 && rest[:5] == "false" && endsValue(rest[5]):
		return 0, lo + 5
	}
	return 0, lo
}
