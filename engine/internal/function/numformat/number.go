package numformat

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"
)

// number is a number that is rounded for a format.
type number struct {
	negative        bool
	whole, fraction []byte // whole has at least one digit
}

// Append appends a number, which is given as digits with an optional minus and point. Halves are
// rounded away from zero.
func (f *Format) Append(dst []byte, digits string) []byte {
	digits, negative := strings.CutPrefix(digits, "-")
	whole, fraction, _ := strings.Cut(digits, ".")
	f.digits = append(append(append(f.digits[:0], '0'), whole...), fraction...) // the 0 takes a carry
	if f.has(exponent) {
		return f.appendScientific(dst, negative, 1+len(whole))
	}
	n := f.round(1+len(whole)+f.shift, f.scale())
	n.negative = negative && len(bytes.Trim(f.digits, "0")) > 0
	return f.appendNumber(dst, n)
}

// AppendFloat appends a finite x. Its fraction ends after a number of digits in all.
func (f *Format) AppendFloat(dst []byte, x float64, precision int) []byte {
	if f.has(exponent) {
		if !math.Signbit(x) {
			dst = append(dst, ' ')
		}
		return strconv.AppendFloat(dst, x, 'e', f.fraction, 64)
	}
	size := min(math.Abs(x)*math.Pow10(min(f.shift, 308)), math.MaxFloat64)
	f.digits = strconv.AppendFloat(f.digits[:0], size, 'f', 0, 64)
	scale := min(f.scale(), max(0, precision-len(f.digits)))
	f.digits = strconv.AppendFloat(f.digits[:0], size, 'f', scale, 64)
	whole, fraction, _ := bytes.Cut(f.digits, []byte("."))
	return f.appendNumber(dst, number{x < 0, whole, fraction})
}

func (f *Format) scale() int {
	if f.has(roman) {
		return 0
	}
	return f.fraction
}

// round rounds f.digits, of which some precede the point, to a number of digits after it.
func (f *Format) round(whole, scale int) number {
	end := whole + scale
	for len(f.digits) <= end {
		f.digits = append(f.digits, '0')
	}
	if f.digits[end] >= '5' {
		i := end - 1
		for ; f.digits[i] == '9'; i-- {
			f.digits[i] = '0'
		}
		f.digits[i]++
	}
	f.digits = f.digits[:end]
	first := whole - max(1, len(bytes.TrimLeft(f.digits[:whole], "0")))
	return number{whole: f.digits[first:whole], fraction: f.digits[whole:]}
}

// appendScientific appends f.digits, of which some precede the point, with an exponent.
func (f *Format) appendScientific(dst []byte, negative bool, whole int) []byte {
	first := slices.IndexFunc(f.digits, func(c byte) bool { return c != '0' })
	if first < 0 {
		first, negative = whole-1, false
	}
	n, power := f.round(first+1, f.fraction), whole-1-first
	dst = append(append(dst, signOf(negative, "- ")), n.whole...)
	if f.fraction > 0 {
		dst = append(append(dst, '.'), n.fraction...)
	}
	dst = append(dst, 'e', signOf(power < 0, "-+"))
	power = max(power, -power)
	if power < 10 {
		dst = append(dst, '0')
	}
	return strconv.AppendInt(dst, int64(power), 10)
}

// signOf returns the first of two signs for a negative number, and else the second.
func signOf(negative bool, signs string) byte {
	if negative {
		return signs[0]
	}
	return signs[1]
}

// romanWidth is the length of the longest Roman numeral.
const romanWidth = 15

// appendRoman appends n as a Roman numeral, or # signs unless it is from 1 to 3999.
func (n number) appendRoman(dst []byte) []byte {
	tooLarge := len(n.whole) > 4 || len(n.whole) == 4 && n.whole[0] > '3'
	if n.negative || n.whole[0] == '0' || tooLarge {
		return append(dst, strings.Repeat("#", romanWidth)...)
	}
	// For each digit, the offsets of its letters from the one for its unit.
	shapes := [...]string{"", "0", "00", "000", "01", "1", "10", "100", "1000", "02"}
	for i, digit := range n.whole {
		letters := "IVXLCDM"[2*(len(n.whole)-1-i):]
		for _, offset := range shapes[min(digit-'0', 9)] {
			dst = append(dst, letters[offset-'0'])
		}
	}
	return dst
}

func (n number) ordinalSuffix() string {
	last := len(n.whole) - 1
	isTeen := last > 0 && n.whole[last-1] == '1'
	if digit := n.whole[last] - '0'; digit <= 3 && !isTeen {
		return [...]string{"TH", "ST", "ND", "RD"}[digit]
	}
	return "TH"
}
