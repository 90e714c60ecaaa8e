package kernel

import "math"

// TextRows is the number of strings in Digits and Decimals.
const TextRows = 512

// Digits is a batch of strings to read as unsigned numbers. Of each string it has the last eight
// bytes, the eight bytes before those, and the length. A string is bad if it is not a number of 1
// to 16 digits.
type Digits struct {
	Low, High, Length [TextRows]uint64
	Bad               [TextRows / 8]uint8 // a bit for each string
}

// Read sets out to the numbers, and marks strings as bad that have other bytes than digits.
func (d *Digits) Read(out []int64) {
	done := blocks(min(len(out), TextRows))
	if done > 0 {
		digitsBlocks(width, done, start(out), start(d.Bad[:]), start(d.Low[:]), start(d.High[:]), start(d.Length[:]))
	}
	for i := done; i < len(out); i++ {
		n := d.Length[i]
		v, ok := EightDigits(d.Low[i], min(n, 8))
		if n > 8 {
			high, okHigh := EightDigits(d.High[i], min(n-8, 8))
			v += high * 1e8
			ok = ok && okHigh
		}
		if !ok {
			d.Bad[i>>3] |= 1 << (i & 7)
		}
		out[i] = int64(v)
	}
}

// Decimals is a batch of strings to read as FLOATs with up to eight digits before the point and up
// to eight after it.
type Decimals struct {
	Whole, Fraction          [TextRows]uint64 // eight bytes before the point, and before the end
	WholeDigits, FractDigits [TextRows]uint64
	Scale                    [TextRows]float64 // 10^FractDigits, with the number's sign
	Bad                      [TextRows / 8]uint8
}

// Read sets out to the numbers, and marks strings as bad that it cannot read. The results are
// exact: all digits together are below 2^53, so they and the scale are exact as float64. Their
// quotient is rounded only once, which gives the float nearest to the text (Clinger, "How to read
// floating point numbers accurately", 1990).
func (d *Decimals) Read(out []float64) {
	done := blocks(min(len(out), TextRows))
	if done > 0 {
		decimalsBlocks(width, done, start(out), start(d.Bad[:]), start(d.Whole[:]), start(d.Fraction[:]), start(d.WholeDigits[:]), start(d.FractDigits[:]), start(d.Scale[:]))
	}
	for i := done; i < len(out); i++ {
		whole, ok1 := EightDigits(d.Whole[i], d.WholeDigits[i])
		fraction, ok2 := EightDigits(d.Fraction[i], d.FractDigits[i])
		all := float64(float64(whole)*math.Abs(d.Scale[i])) + float64(fraction)
		if !ok1 || !ok2 || all >= 1<<53 {
			d.Bad[i>>3] |= 1 << (i & 7)
		}
		out[i] = all / d.Scale[i]
	}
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
