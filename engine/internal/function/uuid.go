package function

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

const uuidLength = 36

// uuidKernel returns a kernel that makes random UUIDs, of version 4. Their bits come from AES in
// counter mode with a random key, so that no UUID gives away another one.
func uuidKernel() Kernel {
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
		}
		return nil
	}
}
