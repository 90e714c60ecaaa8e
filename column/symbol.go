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
	at, shift := from*3/2, from&1*4
	for n >= 4 {
		quads := min(n/4, (len(dst)-size)/(4*len(symbol{})), (len(codes)-at-2)/6)
		if quads <= 0 {
			break
		}
		size += t.decodeQuads(&dst[size], &codes[at], shift, quads)
		n, at = n-4*quads, at+6*quads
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

// decodeQuads is decode for n times four symbols, whose first code begins at bit shift. dst must
// have room for the longest symbols, and two more bytes must follow the codes. With indexes or
// checks of bounds the loop takes twice as long.
func (t *symbolTable) decodeQuads(dst, codes *byte, shift, n int) (size int) {
	const offsets = (maxSymbols - 1) << 4
	table, out, in := unsafe.Pointer(t), unsafe.Pointer(dst), unsafe.Pointer(codes)
	for ; n > 0; n, in = n-1, unsafe.Add(in, 6) {
		w := binary.LittleEndian.Uint64((*[8]byte)(in)[:]) >> (shift & 4)
		a, b := (*symbol)(unsafe.Add(table, w<<4&offsets)), (*symbol)(unsafe.Add(table, w>>8&offsets))
		c, d := (*symbol)(unsafe.Add(table, w>>20&offsets)), (*symbol)(unsafe.Add(table, w>>32&offsets))
		second := unsafe.Add(out, a[maxSymbol])
		third := unsafe.Add(second, b[maxSymbol])
		fourth := unsafe.Add(third, c[maxSymbol])
		end := unsafe.Add(fourth, d[maxSymbol])
		*(*symbol)(out) = *a
		*(*symbol)(second) = *b
		*(*symbol)(third) = *c
		*(*symbol)(fourth) = *d
		out = end
	}
	return int(uintptr(out) - uintptr(unsafe.Pointer(dst)))
}
