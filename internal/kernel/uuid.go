package kernel

import (
	"encoding/binary"
	"math/bits"
	"unsafe"
)

// The sizes of a UUID, and of its usual text: in lower case, with four hyphens.
const (
	UUIDBytes = 16
	UUIDText  = 36
)

// eachByte times a byte has that in all bytes of a word.
const eachByte = 0x0101010101010101

// FormatUUID writes the usual text of a UUID.
func FormatUUID(text *[UUIDText]byte, id *[UUIDBytes]byte) {
	put := func(at, from int) {
		binary.LittleEndian.PutUint32(text[at:], uint32(hexPairs[id[from]])|uint32(hexPairs[id[from+1]])<<16)
	}
	put(0, 0)
	put(4, 2)
	put(9, 4)
	put(14, 6)
	put(19, 8)
	put(24, 10)
	put(28, 12)
	put(32, 14)
	text[8], text[13], text[18], text[23] = '-', '-', '-', '-'
}

// FormatUUIDs writes the usual texts of ids, one after the other.
func FormatUUIDs(text []byte, ids [][UUIDBytes]byte) {
	const atOnce = 32
	var digits [atOnce][2 * UUIDBytes]byte
	for ; fast && len(ids) >= atOnce; ids = ids[atOnce:] {
		hexBlocks(width, atOnce*UUIDBytes, &digits[0][0], &ids[0][0], start(hexDigits))
		for i := range digits {
			from, to := &digits[i], (*[UUIDText]byte)(text)
			*(*[16]byte)(to[20:]) = [16]byte(from[16:])
			*(*[8]byte)(to[0:]) = [8]byte(from[0:])
			*(*[4]byte)(to[9:]) = [4]byte(from[8:])
			*(*[4]byte)(to[14:]) = [4]byte(from[12:])
			*(*[4]byte)(to[19:]) = [4]byte(from[16:])
			to[8], to[13], to[18], to[23] = '-', '-', '-', '-'
			text = text[UUIDText:]
		}
	}
	for i := range ids {
		FormatUUID((*[UUIDText]byte)(text[i*UUIDText:]), &ids[i])
	}
}

// HeadOfUUID returns the first eight bytes of that text, big-endian.
func HeadOfUUID(id *[UUIDBytes]byte) uint64 {
	return bits.ReverseBytes64(uint64(hexPairs[id[0]]) | uint64(hexPairs[id[1]])<<16 |
		uint64(hexPairs[id[2]])<<32 | uint64(hexPairs[id[3]])<<48)
}

// hexPairs has the two digits of each byte, the first one in its low bits.
var hexPairs = func() (pairs [256]uint16) {
	const digits = "0123456789abcdef"
	for i := range pairs {
		pairs[i] = uint16(digits[i>>4]) | uint16(digits[i&15])<<8
	}
	return pairs
}()

// ParseUUID is the inverse of FormatUUID. For any other text it returns false, and id is undefined.
func ParseUUID(id *[UUIDBytes]byte, s string) bool {
	if len(s) != UUIDText {
		return false
	}
	text, be := (*[UUIDText]byte)(unsafe.Pointer(unsafe.StringData(s))), binary.BigEndian
	wrong := uint64((s[8] ^ '-') | (s[13] ^ '-') | (s[18] ^ '-') | (s[23] ^ '-'))
	a, wrongA := unhex(be.Uint64(text[:]))
	b, wrongB := unhex(uint64(be.Uint32(text[9:]))<<32 | uint64(be.Uint32(text[14:])))
	c, wrongC := unhex(uint64(be.Uint32(text[19:]))<<32 | uint64(be.Uint32(text[24:])))
	d, wrongD := unhex(be.Uint64(text[28:]))
	be.PutUint64(id[:], a<<32|b)
	be.PutUint64(id[8:], c<<32|d)
	return wrong|wrongA|wrongB|wrongC|wrongD == 0
}

// unhex returns the number of eight digits. wrong is 0 if it gives the same digits again.
func unhex(digits uint64) (x, wrong uint64) {
	x = (digits&(15*eachByte) + 9*(digits>>6&eachByte)) & (15 * eachByte)
	wrong = digits ^ (x + '0'*eachByte + ('a'-'0'-10)*((x+6*eachByte)>>4&eachByte))
	x = (x | x>>4) & 0x00ff00ff00ff00ff
	x = (x | x>>8) & 0x0000ffff0000ffff
	return (x | x>>16) & 0xffffffff, wrong
}

// UUIDWords is a UUID as two numbers. Their order is that of its text.
type UUIDWords struct{ High, Low uint64 }

// WordsOfUUID returns the numbers of a UUID.
func WordsOfUUID(id *[UUIDBytes]byte) UUIDWords {
	return UUIDWords{binary.BigEndian.Uint64(id[:]), binary.BigEndian.Uint64(id[8:])}
}

// Below returns 1 if x is less than y, and else 0.
func (x UUIDWords) Below(y UUIDWords) int {
	_, borrow := bits.Sub64(x.Low, y.Low, 0)
	_, borrow = bits.Sub64(x.High, y.High, borrow)
	return int(borrow)
}

// Compare returns -1, 0 or 1.
func (x UUIDWords) Compare(y UUIDWords) int { return y.Below(x) - x.Below(y) }
