package kernel

import "encoding/binary"

// Masks say which of 64 bytes of text matter for its layout. Bit i stands for byte i.
type Masks struct {
	Open  uint64 // one byte of the caller's choice, such as {
	Close uint64 // another one
	Quote uint64 // "
	Line  uint64 // line break
	Blank uint64 // space and all lower bytes, including the line break
}

const (
	ones  = 0x0101010101010101
	highs = 0x8080808080808080
	lows  = 0x7f7f7f7f7f7f7f7f
)

// FindMasks fills m for the first 64*len(m) bytes of text. open and closing are the bytes of Open
// and Close.
func FindMasks(m []Masks, text []byte, open, closing byte) {
	text = text[:64*len(m)]
	for n := blocks(len(text)); n > 0; n = blocks(len(text)) {
		masksBlocks(width, n, start(m), start(text), uint64(open), uint64(closing))
		m, text = m[n/64:], text[n:]
	}
	for i := range m {
		b := text[64*i:]
		m[i] = Masks{bitsOf(b, open), bitsOf(b, closing), bitsOf(b, '"'), bitsOf(b, '\n'), blanksOf(b)}
	}
}

// bitsOf returns a bit for each of the first 64 bytes of text that is c.
func bitsOf(text []byte, c byte) (bits uint64) {
	block := (*[64]byte)(text)
	for at := 0; at < 64; at += 8 {
		bits |= gather(equal(binary.LittleEndian.Uint64(block[at:]), c)) << at
	}
	return bits
}

// blanksOf is bitsOf for the space and all lower bytes.
func blanksOf(text []byte) (bits uint64) {
	block := (*[64]byte)(text)
	for at := 0; at < 64; at += 8 {
		w := binary.LittleEndian.Uint64(block[at:])
		bits |= gather(^((w&lows+(0x7f-' ')*ones)|w)&highs) << at
	}
	return bits
}

// equal sets the high bit of the bytes of w that are c, and clears all other bits.
func equal(w uint64, c byte) uint64 {
	w ^= uint64(c) * ones
	return ^((w&lows + lows) | w) & highs
}

// gather joins the high bits of eight bytes to one byte.
func gather(high uint64) uint64 { return high >> 7 * 0x0102040810204080 >> 56 }
