package stringhash

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"math/rand/v2"
	"unsafe"
)

// MaxShort is the length of the longest string that two words hold whole.
const MaxShort = 16

const (
	maxMultiplied = 128 // longer strings are faster with the processor's AES instructions
	factor        = 0x9e3779b97f4a7c15
)

// The seeds protect against hash flooding.
var (
	firstSeed, lastSeed = rand.Uint64(), rand.Uint64()
	longSeed            = maphash.MakeSeed()
)

// Of returns a hash of s in the upper half of a word. It differs between processes. Like wyhash, it
// folds the products of pairs of words.
func Of(s string) uint64 {
	n, p := len(s), unsafe.Pointer(unsafe.StringData(s))
	var word uint64
	switch {
	case n > maxMultiplied:
		return maphash.String(longSeed, s) >> 32 << 32
	case n > MaxShort:
		for at := 0; at < n-MaxShort; at += MaxShort {
			word = fold(load(p, at)^firstSeed, load(p, at+8)^lastSeed^word)
		}
		return OfWords(load(p, n-16), load(p, n-8)^word, n)
	case n >= 8:
		return OfWords(load(p, 0), load(p, n-8), n)
	case n >= 4:
		b := unsafe.Slice((*byte)(p), n)
		word = uint64(binary.LittleEndian.Uint32(b)) | uint64(binary.LittleEndian.Uint32(b[n-4:]))<<(8*n-32)
	case n > 0:
		word = uint64(s[0]) | uint64(s[n/2])<<(8*(n/2)) | uint64(s[n-1])<<(8*(n-1))
	}
	return OfWords(word, word, n)
}

// Words returns two words that tell apart all strings of n bytes, up to MaxShort, without a branch.
// The string ends at an offset from text. The eight bytes before its end must be readable.
func Words(text unsafe.Pointer, end, n int) (first, last uint64) {
	beyond := uint(64 - 8*min(n, 8))
	return load(text, end-max(n, 8)) >> beyond, load(text, end-8) >> beyond
}

// OfWords is Of for a string of n bytes with these Words.
func OfWords(first, last uint64, n int) uint64 {
	return fold(first^firstSeed, last^lastSeed^uint64(n)*factor) * factor >> 32 << 32
}

func fold(x, y uint64) uint64 {
	hi, lo := bits.Mul64(x, y)
	return hi ^ lo
}

func load(p unsafe.Pointer, at int) uint64 {
	return binary.LittleEndian.Uint64((*[8]byte)(unsafe.Add(p, at))[:])
}
