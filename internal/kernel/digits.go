package kernel

import "math"

// Fields are the values of one column, where they lie in a text. Field i begins two bytes after
// position Bounds[i*Stride], and ends at Bounds[i*Stride+1]. The text must have FieldSlack bytes
// from the beginning of each field, and Bounds two more elements after the last.
type Fields struct {
	Text   []byte
	Bounds []uint32
	Stride int
}

// FieldSlack is the number of bytes that are loaded for a field, however short it is.
const FieldSlack = 16

// The lengths of the longest fields that are read. The digits of a FLOAT stay below 2^52.
const longestInt, longestFloat = 16, 15

// ReadInts sets out to the first fields, and bad to a bit for each that it does not read. It reads
// up to 16 bytes: an optional minus, and digits without a leading zero.
func (f Fields) ReadInts(out []int64, bad []uint8) {
	for i := f.readBlocks(0, len(out), start(out), bad); i < len(out); i++ {
		digits, scale, sign := f.number(i, longestInt)
		out[i] = sign * digits
		if scale != 0 {
			bad[i/8] |= 1 << (i % 8)
		}
	}
}

// ReadFloats is ReadInts for up to 15 bytes, which may have a point after the first digit. The
// results are exact: so are the digits and the power of ten as float64, and their quotient is
// rounded only once (Clinger, "How to read floating point numbers accurately", 1990).
func (f Fields) ReadFloats(out []float64, bad []uint8) {
	for i := f.readBlocks(option, len(out), start(out), bad); i < len(out); i++ {
		digits, scale, sign := f.number(i, longestFloat)
		out[i] = math.Copysign(float64(digits)/float64(max(scale, 1)), float64(sign))
		if scale < 0 {
			bad[i/8] |= 1 << (i % 8)
		}
	}
}

// readBlocks reads some of n fields in assembly, and returns their number. The bits of the others
// are cleared.
func (f Fields) readBlocks(variant, n int, out *byte, bad []uint8) int {
	clear(bad[:(n+7)/8])
	done := min(n&^7, longest)
	if !fast || done == 0 {
		return 0
	}
	bounds := f.Bounds[:(done-1)*f.Stride+4]
	numbersBlocks(width|variant, done, out, start(bad), start(f.Text), start(bounds), 4*f.Stride)
	return done
}

// number returns field i as sign * digits / scale. scale is 0 if the field has no point, and
// negative if it is not read.
func (f Fields) number(i, maxLength int) (digits, scale, sign int64) {
	from, to := f.Bounds[i*f.Stride]+2, f.Bounds[i*f.Stride+1]
	if to-from > uint32(maxLength) {
		return 0, -1, 0
	}
	sign = 1
	if from < to && f.Text[from] == '-' {
		from, sign = from+1, -1
	}
	hasLeadingZero := f.Text[from] == '0' && f.Text[from+1]-'0' <= 9
	if from == to || f.Text[from] == '.' || hasLeadingZero {
		return 0, -1, 0
	}
	for _, c := range f.Text[from:to] {
		switch {
		case c-'0' <= 9:
			digits, scale = 10*digits+int64(c-'0'), 10*scale
		case c == '.' && scale == 0:
			scale = 1
		default:
			return 0, -1, 0
		}
	}
	return digits, scale, sign
}

// EightDigits reads the last n of the eight digits in w, whose first digit is in the low bits. ok
// is false if one of them is not a digit.
func EightDigits(w, n uint64) (v uint64, ok bool) {
	w ^= '0' * ones
	w = w >> (64 - 8*n) << (64 - 8*n) // the bytes before them count as zeros
	ok = (w|(w+0x76*ones))&highs == 0
	w = w*10 + w>>8 // pairs
	w = ((w&0x000000ff000000ff)*0x000f424000000064 + (w>>16&0x000000ff000000ff)*0x0000271000000001) >> 32
	return w & 0xffffffff, ok
}
