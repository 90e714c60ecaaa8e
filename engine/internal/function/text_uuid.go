package function

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

const uuidLength = 36

// uuidKernel returns a kernel that makes UUIDs of version 4.
func uuidKernel() Kernel { return uuidsOf(nil) }

// stampTime makes UUIDs of version 7 of some of version 4, whose texts are adjacent.
func stampTime(ids []byte) {
	var now [8]byte
	var digits [16]byte
	binary.BigEndian.PutUint64(now[:], uint64(time.Now().UnixMilli()))
	hex.Encode(digits[:], now[:])
	for id := range slices.Chunk(ids, uuidLength) {
		copy(id, digits[4:12])
		copy(id[9:], digits[12:])
		id[14] = '7'
	}
}

// uuidsOf returns a kernel that makes random UUIDs, which finish may change unless it is nil. Their
// bits come from AES in counter mode with a random key, so that no UUID gives away another one.
func uuidsOf(finish func(ids []byte)) Kernel {
	var key [32]byte
	for part := range slices.Chunk(key[:], 8) {
		binary.LittleEndian.PutUint64(part, rand.Uint64())
	}
	block, _ := aes.NewCipher(key[:16]) // only a wrong length is an error
	stream := cipher.NewCTR(block, key[16:])
	var random []byte
	return func(_ []*vector.Vec, out *vector.Vec) error {
		for strs := range slices.Chunk(out.Str, 96) { // whole blocks for kernel.Hex
			random, _ = extend(random[:0], uuidLength/2*len(strs))
			stream.XORKeyStream(random, random)
			text := out.Allocate(uuidLength * len(strs))
			kernel.Hex(text, random)
			for i := range strs {
				id := (*[uuidLength]byte)(text[i*uuidLength:])
				id[8], id[13], id[18], id[23] = '-', '-', '-', '-'
				id[14] = '4'
				id[19] = "89ab"[random[i*(uuidLength/2)+19/2]&3]
				strs[i] = stringOf(id[:])
			}
			if finish != nil {
				finish(text)
			}
		}
		return nil
	}
}
