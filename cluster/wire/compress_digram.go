package wire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
)

// Digram coding gives each of the 255 most frequent pairs of bytes a code of one byte. A text of
// numbers has few pairs, so this halves it as Huffman coding would, but several times as fast. S2
// finds little to save in such a text. The encoding is:
//
//	the number of pairs that have a code, in one byte, and these pairs; the first has the code 1
//	a code for each two bytes, or 0 if they have none
//	the pairs without a code, and the last byte of an odd length
const maxDigrams = 255

// digramCoder has the codes for one text at a time.
type digramCoder struct {
	pairs  []uint16 // those with a code
	codes  [1 << 16]byte
	counts [1 << 16]uint16 // all are 0 between two calls
}

// learn chooses the codes by a sample of less than 128 KiB, and returns the bytes that it takes
// with them.
func (d *digramCoder) learn(sample []byte) (size int) {
	for _, pair := range d.pairs {
		d.codes[pair] = 0
	}
	seen := d.pairs[:0]
	for i := 0; i+2 <= len(sample); i += 2 {
		pair := binary.LittleEndian.Uint16(sample[i:])
		if d.counts[pair] == 0 {
			seen = append(seen, pair)
		}
		d.counts[pair]++
	}
	size = len(sample) * 3 / 2
	d.pairs = seen[:0]
	if isNoise := len(seen) > len(sample)/4; !isNoise {
		slices.SortFunc(seen, func(a, b uint16) int { return cmp.Compare(d.counts[b], d.counts[a]) })
		d.pairs = seen[:min(len(seen), maxDigrams)]
	}
	for i, pair := range d.pairs {
		d.codes[pair], size = byte(i+1), size-2*int(d.counts[pair])
	}
	for _, pair := range seen {
		d.counts[pair] = 0
	}
	return size
}

// encode appends the encoding of text.
func (d *digramCoder) encode(dst, text []byte) []byte {
	dst = append(dst, byte(len(d.pairs)))
	for _, pair := range d.pairs {
		dst = binary.LittleEndian.AppendUint16(dst, pair)
	}
	at, n := len(dst), len(text)/2
	dst = slices.Grow(dst, n)[:at+n]
	codes, done := dst[at:], 0
	for ; done+8 <= n; done += 8 {
		in := (*[16]byte)(text[2*done : 2*done+16])
		code := func(i int) uint64 { return uint64(d.codes[binary.LittleEndian.Uint16(in[2*i:])]) << (8 * i) }
		binary.LittleEndian.PutUint64(codes[done:done+8], code(0)|code(1)|code(2)|code(3)|code(4)|code(5)|code(6)|code(7))
	}
	for ; done < n; done++ {
		codes[done] = d.codes[binary.LittleEndian.Uint16(text[2*done:])]
	}
	for i := nextUncoded(codes, 0); i < n; i = nextUncoded(codes, i+1) {
		dst = append(dst, text[2*i], text[2*i+1])
	}
	return append(dst, text[2*n:]...)
}

// nextUncoded returns the index of the first code 0 from i on, or the number of codes.
func nextUncoded(codes []byte, i int) int {
	if k := bytes.IndexByte(codes[i:], 0); k >= 0 {
		return i + k
	}
	return len(codes)
}

// decodeDigrams fills text, and reports whether data encodes exactly len(text) bytes.
func decodeDigrams(text, data []byte) bool {
	n := len(text) / 2
	if len(data) == 0 || len(data) < 1+2*int(data[0])+n {
		return false
	}
	var pair [1 + maxDigrams]uint64
	for i := range int(data[0]) {
		pair[i+1] = uint64(binary.LittleEndian.Uint16(data[1+2*i:]))
	}
	data = data[1+2*int(data[0]):]
	codes, rest := data[:n], data[n:]
	done := 0
	for ; done+8 <= n; done += 8 {
		in, out := (*[8]byte)(codes[done:done+8]), (*[16]byte)(text[2*done:2*done+16])
		binary.LittleEndian.PutUint64(out[:], pair[in[0]]|pair[in[1]]<<16|pair[in[2]]<<32|pair[in[3]]<<48)
		binary.LittleEndian.PutUint64(out[8:], pair[in[4]]|pair[in[5]]<<16|pair[in[6]]<<32|pair[in[7]]<<48)
	}
	for ; done < n; done++ {
		binary.LittleEndian.PutUint16(text[2*done:], uint16(pair[codes[done]]))
	}
	for i := nextUncoded(codes, 0); i < n; i = nextUncoded(codes, i+1) {
		if len(rest) < 2 {
			return false
		}
		text[2*i], text[2*i+1], rest = rest[0], rest[1], rest[2:]
	}
	copy(text[2*n:], rest)
	return len(rest) == len(text)%2
}
