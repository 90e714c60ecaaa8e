package column

import (
	"encoding/binary"
	"math/bits"
	"math/rand/v2"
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

// readSymbols returns the single bytes, and the symbols in b, each of which follows its length.
func readSymbols(b []byte) *symbolTable {
	t, in := new(symbolTable), &codec.Reader{B: b}
	for code := range 256 {
		t[code][0], t[code][maxSymbol] = byte(code), 1
	}
	for code := 256; code < len(t) && len(in.B) > 0; code++ {
		t[code][maxSymbol] = byte(copy(t[code][:maxSymbol], in.Bytes()))
	}
	return t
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

// symbolEncoder finds the symbols of strings. It looks a symbol up by its first 8, 5, 3 or 2 bytes,
// as many as it has, and knows only one symbol for each such prefix. So a look-up has no branches.
type symbolEncoder struct {
	table  *symbolTable
	n      uint16             // symbols
	index  [4][1 << 14]uint16 // by the hash of a prefix: a code, and above it the symbol's length
	padded []byte
}

func prefixHash(w uint64, n uint) uint64 { return w << (64 - 8*n) * 0x9e3779b97f4a7c15 >> 50 }

// learnSymbols returns an encoder for the strings text[off[i]:off[i+1]]. It encodes a sample, and
// makes a symbol of two that it has seen side by side for the third time.
func learnSymbols(off []int32, text []byte) *symbolEncoder {
	const often, piece, mostSample = 3, 512, 512 << 10
	e, random := &symbolEncoder{table: readSymbols(nil), n: 256}, rand.New(rand.NewPCG(1, 2))
	pairs, uses := make([]uint8, 1<<18), make([]int, maxSymbols)
	var codes []uint16
	for left := min(len(text)/4, mostSample); left > 0 && e.n < maxSymbols; left-- {
		row := random.IntN(len(off) - 1)
		s := text[off[row]:off[row+1]]
		if len(s) > piece {
			s = s[random.IntN(len(s)-piece):][:piece]
		}
		codes, left = e.appendCodes(codes[:0], s), left-len(s)
		for i := 1; i < len(codes) && e.n < maxSymbols; i++ {
			a, b := e.table[codes[i-1]], &e.table[codes[i]]
			seen := &pairs[(uint32(codes[i-1])<<12|uint32(codes[i]))*0x9e3779b1>>14]
			uses[codes[i]]++
			if a[maxSymbol]+b[maxSymbol] > maxSymbol {
				continue
			} else if *seen++; *seen < often {
				continue
			}
			a[maxSymbol] += byte(copy(a[a[maxSymbol]:maxSymbol], b[:b[maxSymbol]]))
			*seen, i = 0, i+1
			entry, size := e.entry(&a), uint16(a[maxSymbol])
			code := *entry % maxSymbols
			if code == 0 {
				code, e.n = e.n, e.n+1
			} else if uses[code]*int(*entry>>12) > 2*often*int(size) {
				continue // the symbol with this prefix is of more use
			}
			e.table[code], *entry, uses[code] = a, size<<12|code, 0
		}
	}
	return e
}

// entry returns the place of a symbol in the index.
func (e *symbolEncoder) entry(s *symbol) *uint16 {
	prefixes, i := [...]byte{2, 3, 5, 8}, 3
	for s[maxSymbol] < prefixes[i] {
		i--
	}
	return &e.index[i][prefixHash(binary.LittleEndian.Uint64(s[:]), uint(prefixes[i]))]
}

// appendCodes appends the codes of s.
func (e *symbolEncoder) appendCodes(dst []uint16, s []byte) []uint16 {
	dst, _ = e.appendPair(dst, nil, s, nil)
	return dst
}

// appendPair appends the codes of a to x, and those of b to y. Each look-up waits for the one
// before it, so two strings side by side take little longer than one.
func (e *symbolEncoder) appendPair(x, y []uint16, a, b []byte) (_, _ []uint16) {
	const padding = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"
	e.padded = append(append(append(append(e.padded[:0], a...), padding...), b...), padding...)
	padded, i, j := e.padded, 0, len(a)+len(padding)
	for end := j + len(b); i < len(a) || j < end; {
		if i < len(a) {
			best := e.longest((*symbol)(padded[i:]), len(a)-i)
			x, i = append(x, uint16(best&(maxSymbols-1))), i+best>>12
		}
		if j < end {
			best := e.longest((*symbol)(padded[j:]), end-j)
			y, j = append(y, uint16(best&(maxSymbols-1))), j+best>>12
		}
	}
	return x, y
}

// longest returns the entry of the longest symbol at the start of p, of which left bytes count.
func (e *symbolEncoder) longest(p *symbol, left int) int {
	t, lo, hi := e.table, binary.LittleEndian.Uint64(p[:]), binary.LittleEndian.Uint64(p[8:])
	best := longer(
		longer(t.match(e.index[0][prefixHash(lo, 2)], lo, hi), t.match(e.index[1][prefixHash(lo, 3)], lo, hi)),
		longer(t.match(e.index[2][prefixHash(lo, 5)], lo, hi), t.match(e.index[3][prefixHash(lo, 8)], lo, hi)))
	if best = longer(best, 1<<12|int(p[0])); best>>12 > left {
		return 1<<12 | int(p[0])
	}
	return best
}

// match returns an entry of the index if the words lo and hi begin with its symbol, and otherwise
// 0.
func (t *symbolTable) match(entry uint16, lo, hi uint64) int {
	s, mask := &t[entry%maxSymbols], &symbolMasks[entry>>12]
	_, same := bits.Sub64((binary.LittleEndian.Uint64(s[:])^lo)&mask[0]|(binary.LittleEndian.Uint64(s[8:])^hi)&mask[1], 1, 0)
	return int(entry) & -int(same)
}

// longer is max without a branch, which the compiler would use before a load.
func longer(a, b int) int { return a - (a-b)&((a-b)>>63) }

// symbolMasks has, for each length, the bits of a symbol's two words that belong to its bytes.
var symbolMasks = func() (m [maxSymbol + 1][2]uint64) {
	for n := range m {
		m[n] = [2]uint64{1<<(8*n) - 1, 1<<(8*max(n-8, 0)) - 1}
	}
	return m
}()

// appendSymbols appends the symbol table of some strings. Then it appends, for each block of rows,
// a block with their lengths, a block with their numbers of symbols, and their codes.
func appendSymbols(dst []byte, off []int32, text []byte) []byte {
	e := learnSymbols(off, text)
	var table []byte
	for _, s := range e.table[256:e.n] {
		table = append(append(table, s[maxSymbol]), s[:s[maxSymbol]]...)
	}
	dst = append(binary.AppendUvarint(dst, uint64(len(table))), table...)
	var lengths, counts numberBlock
	var codes, second []uint16
	for ; len(off) > 1; codes = codes[:0] {
		n := min(packedBlock, len(off)-1)
		for i := 0; i < n; i += 2 { // a block has room for an even number
			before, a, b := len(codes), text[off[i]:off[i+1]], text[off[i+1]:off[min(i+2, n)]]
			codes, second = e.appendPair(codes, second[:0], a, b)
			lengths[i], counts[i] = int64(len(a)), int64(len(codes)-before)
			lengths[i+1], counts[i+1], codes = int64(len(b)), int64(len(second)), append(codes, second...)
		}
		size := (3*len(codes) + 1) / 2
		dst = binary.AppendUvarint(appendBlock(appendBlock(dst, lengths[:n]), counts[:n]), uint64(size))
		end := len(dst) + size
		codes = append(codes, 0)
		for c := codes; len(c) > 1; c = c[2:] {
			dst = append(dst, byte(c[0]), byte(c[0]>>8|c[1]<<4), byte(c[1]>>4))
		}
		dst, off = dst[:end], off[n:]
	}
	return dst
}
