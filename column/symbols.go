package column

import (
	"encoding/binary"
	"unsafe"

	"github.com/eau2db/eau2/internal/codec"
)

// Large texts are compressed with a symbol table, so that each string can be decoded alone: a
// string is a sequence of 12-bit codes, and each code stands for up to 15 bytes. The first 256
// symbols are the single bytes. See Boncz, Neumann and Leis, "FSST: fast random access string
// compression" (2020). The symbols are learned as in Gargiulo and Venturini's OnPair (2025).
const (
	maxSymbols = 1 << 12
	maxSymbol  = 15 // bytes
)

// symbol has its bytes, then zeros, and in the last byte their number.
type symbol [maxSymbol + 1]byte

type symbolTable [maxSymbols]symbol

// read sets t to the single bytes, and the symbols in b, each of which follows its length.
func (t *symbolTable) read(b []byte) {
	in := &codec.Reader{B: b}
	clear(t[:])
	for code := range 256 {
		t[code][0], t[code][maxSymbol] = byte(code), 1
	}
	for code := 256; code < len(t) && len(in.B) > 0; code++ {
		t[code][maxSymbol] = byte(copy(t[code][:maxSymbol], in.Bytes()))
	}
}

// decode writes n symbols to dst, from the one at position from in codes on. It may change all of
// dst. It returns the number of bytes, or -1 if dst or codes is too short.
func (t *symbolTable) decode(dst, codes []byte, from, n int) (size int) {
	out, at, shift := unsafe.Pointer(unsafe.SliceData(dst)), from*3/2, from&1*4
	for ; n >= 4 && size+4*len(symbol{}) <= len(dst) && at+8 <= len(codes); n, at = n-4, at+6 {
		w := binary.LittleEndian.Uint64(codes[at:at+8]) >> (shift & 4)
		a, b, c, d := &t[w%maxSymbols], &t[w>>12%maxSymbols], &t[w>>24%maxSymbols], &t[w>>36%maxSymbols]
		i := size + int(a[maxSymbol])
		j := i + int(b[maxSymbol])
		k := j + int(c[maxSymbol])
		end := k + int(d[maxSymbol])
		*(*symbol)(unsafe.Add(out, size)) = *a
		*(*symbol)(unsafe.Add(out, i)) = *b
		*(*symbol)(unsafe.Add(out, j)) = *c
		*(*symbol)(unsafe.Add(out, k)) = *d
		size = end
	}
	for bit := 8*at + shift; n > 0; n, bit = n-1, bit+12 {
		if bit/8+2 > len(codes) {
			return -1
		}
		s := &t[binary.LittleEndian.Uint16(codes[bit/8:])>>(bit&4)%maxSymbols]
		if size+len(s) <= len(dst) {
			*(*symbol)(dst[size:]) = *s
		} else if copy(dst[size:], s[:s[maxSymbol]]) < int(s[maxSymbol]) {
			return -1
		}
		size += int(s[maxSymbol])
	}
	return size
}
