package function

import (
	"encoding/binary"
	"math"
	"math/bits"
)

var postgresHash = postgresFunc("POSTGRES HASH", fn2(hashText), fn2(hashInteger), fn2(hashFloat))

// hashInteger folds n to 32 bits, so that integers of all widths have the same hash.
func hashInteger(n, seed int64) int64 {
	var b [4]byte
	binary.LittleEndian.PutUint32(b[:], uint32(n^n>>32^n>>63))
	return hashText(string(b[:]), seed)
}

func hashFloat(x float64, seed int64) int64 {
	if x == 0 {
		return seed
	}
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], math.Float64bits(x))
	return hashText(string(b[:]), seed)
}

// hashText returns the hash that PostgreSQL has on little-endian machines: Bob Jenkins' lookup3,
// with another start.
func hashText(s string, seed int64) int64 {
	start := 0x9e3779b9 + 3923095 + uint32(len(s))
	h := lookup3{start, start, start}
	if seed != 0 {
		h[0] += uint32(seed >> 32)
		h[1] += uint32(seed)
		h.mix()
	}
	for ; len(s) >= 12; s = s[12:] {
		h.add(bytesOf(s))
		h.mix()
	}
	var tail [12]byte
	n := copy(tail[:8], s)
	copy(tail[9:], s[n:])
	h.add(tail[:])
	for i, rotation := range [...]int{14, 11, 25, 16, 4, 14, 24} {
		to, from := &h[(i+2)%3], h[(i+1)%3]
		*to = (*to ^ from) - bits.RotateLeft32(from, rotation)
	}
	return int64(h[1])<<32 | int64(h[2])
}

type lookup3 [3]uint32

func (h *lookup3) add(block []byte) {
	for i := range h {
		h[i] += binary.LittleEndian.Uint32(block[4*i:])
	}
}

func (h *lookup3) mix() {
	for i, rotation := range [...]int{4, 6, 8, 16, 19, 4} {
		to, from := &h[i%3], &h[(i+2)%3]
		*to = (*to - *from) ^ bits.RotateLeft32(*from, rotation)
		*from += h[(i+1)%3]
	}
}
