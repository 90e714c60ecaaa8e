package function

import (
	"math/bits"
	"slices"
	"unicode/utf8"
)

// maxDistances limits the time for a row to some tens of milliseconds.
const maxDistances = 1 << 24

// editDistance has the memory for LEVENSHTEIN.
type editDistance struct {
	x, y   []rune
	row    []int64
	places [256]uint64 // each character's places in a string, as bits
}

// between returns the number of characters that must be inserted, removed or replaced to make b
// from a.
func (d *editDistance) between(a, b string) (int64, error) {
	if len(a) < len(b) {
		a, b = b, a
	}
	if b == "" {
		return length(a), nil
	}
	if len(b) <= 64 && len(a)*len(b) <= maxDistances {
		if distance, ok := d.toShort(a, b); ok {
			return distance, nil
		}
	}
	if len(a) > 1<<16 { // large buffers are not kept
		d = new(editDistance)
	}
	x, y := appendRunes(d.x[:0], a), appendRunes(d.y[:0], b)
	d.x, d.y = x, y
	if len(x)*len(y) > maxDistances {
		return 0, errTooLongToCompare
	}
	d.row = slices.Grow(d.row[:0], len(y)+1)
	row := d.row[:len(y)+1] // distances of the first characters of a from the beginnings of b
	for j := range row {
		row[j] = int64(j)
	}
	for i, r := range x {
		diagonal := row[0]
		row[0] = int64(i) + 1
		for j, s := range y {
			replaced := diagonal
			if r != s {
				replaced++
			}
			diagonal = row[j+1]
			row[j+1] = min(replaced, row[j]+1, diagonal+1)
		}
	}
	return row[len(y)], nil
}

func appendRunes(dst []rune, s string) []rune {
	for _, r := range s {
		dst = append(dst, r)
	}
	return dst
}

// toShort is between for a b of 1 to 64 characters. ok is false unless they are below U+00FF. It
// keeps the differences within a column of distances in two words (Myers, "A fast bit-vector
// algorithm for approximate string matching based on dynamic programming", 1999).
func (d *editDistance) toShort(a, b string) (distance int64, ok bool) {
	const other = 0xff
	var n uint
	for _, r := range b {
		d.places[min(r, other)] |= 1 << n
		n++
	}
	ok = d.places[other] == 0
	rises, falls := ^uint64(0), uint64(0)
	for _, r := range a {
		equal := d.places[min(r, other)] | falls
		same := ((equal&rises + rises) ^ rises) | equal
		up := (falls|^(same|rises))<<1 | 1
		rises, falls = (rises&same)<<1|^(same|up), up&same
		distance++
	}
	for _, r := range b {
		d.places[min(r, other)] = 0
	}
	return distance + int64(bits.OnesCount64(rises<<(64-n))-bits.OnesCount64(falls<<(64-n))), ok
}

// byteDistance is LEVENSHTEIN that counts bytes, as DuckDB does.
func byteDistance() Overload {
	var d editDistance
	var x, y []byte
	return try2(func(a, b string) (int64, error) {
		x, y = appendAsLatin1(x[:0], a), appendAsLatin1(y[:0], b)
		return d.between(stringOf(x), stringOf(y))
	})
}

// appendAsLatin1 appends a character for each byte of s.
func appendAsLatin1(dst []byte, s string) []byte {
	for _, c := range bytesOf(s) {
		dst = utf8.AppendRune(dst, rune(c))
	}
	return dst
}
