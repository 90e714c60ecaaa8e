package kernel

import (
	"bytes"
	"encoding/hex"
)

// hexDigits is repeated to fill a register.
var hexDigits = bytes.Repeat([]byte("0123456789abcdef"), 4)

// Hex is encoding/hex.Encode, and faster for long inputs.
func Hex(dst, src []byte) {
	dst = dst[:2*len(src)]
	for n := blocks(len(src)); n > 0; n = blocks(len(src)) {
		hexBlocks(width, n, start(dst), start(src), start(hexDigits))
		dst, src = dst[2*n:], src[n:]
	}
	hex.Encode(dst, src)
}
