package vector

import (
	"encoding/binary"
	"math/bits"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// Sieve is a Bloom filter over the fingerprints of some strings. It spares most other strings their
// hash and their lookup. Once it is filled, any number of goroutines may read it.
type Sieve struct {
	bits  []uint64
	shift uint
}

// SieveBytes returns the memory of a Sieve for n strings.
func SieveBytes(n int) int64 {
	const cached, most = 17, 23 // logarithms of numbers of bits
	log := bits.Len(uint(n))
	return 1 << min(max(min(log+8, cached), log+4), most) / 8
}

// NewSieve returns an empty Sieve for n strings.
func NewSieve(n int) Sieve {
	words := uint64(SieveBytes(n) / 8)
	return Sieve{make([]uint64, words), uint(bits.LeadingZeros64(64*words - 1))}
}

const sieveFactor = 0x9e3779b97f4a7c15

// Fingerprint returns a word made of the length and the ends of a string, which needs no call.
func Fingerprint(s string) uint64 {
	switch n := len(s); {
	case n >= 8:
		b := unsafe.Slice(unsafe.StringData(s), n)
		return binary.LittleEndian.Uint64(b) + bits.RotateLeft64(binary.LittleEndian.Uint64(b[n-8:]), 29) + uint64(n)
	case n > 0:
		return uint64(n + int(s[0])<<8 + int(s[n/2])<<16 + int(s[n-1])<<24)
	}
	return 0
}

// UUIDFingerprint is Fingerprint for the string of the 16 bytes of a UUID.
func UUIDFingerprint(id *[kernel.UUIDBytes]byte) uint64 {
	first, last := binary.LittleEndian.Uint64(id[:8]), binary.LittleEndian.Uint64(id[8:])
	return first + bits.RotateLeft64(last, 29) + kernel.UUIDBytes
}

// Add adds the fingerprint of a string.
func (s Sieve) Add(fingerprint uint64) {
	bit := fingerprint * sieveFactor >> (s.shift & 63)
	s.bits[bit/64] |= 1 << (bit % 64)
}

// Passes returns 1 if a fingerprint may have been added, and else 0.
func (s Sieve) Passes(fingerprint uint64) uint64 {
	bit := fingerprint * sieveFactor >> (s.shift & 63)
	return s.bits[bit/64] >> (bit % 64) & 1
}

// PassingUUIDs returns a bit for each of up to 64 UUIDs, which is what Passes returns for it. In
// its callers, the loop would lack registers.
//
//go:noinline
func (s Sieve) PassingUUIDs(ids [][kernel.UUIDBytes]byte) (passing uint64) {
	words, shift := s.bits, s.shift&63
	for i := range ids {
		bit, passes := UUIDFingerprint(&ids[i])*sieveFactor>>shift, uint64(0)
		if words[bit/64]&(1<<(bit%64)) != 0 {
			passes = 1
		}
		passing = 2*passing + passes
	}
	return bits.Reverse64(passing) >> (uint(64-len(ids)) & 63)
}
