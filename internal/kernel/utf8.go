package kernel

import "unicode/utf8"

// ValidUTF8 is utf8.Valid, and as fast for any text as that is for ASCII. It follows Keiser and
// Lemire, "Validating UTF-8 in less than one instruction per byte" (2021).
func ValidUTF8(text []byte) bool {
	const before = utf8.UTFMax - 1 // bytes that decide what a byte may be
	if blocks(max(len(text)-before, 0)) == 0 {
		return utf8.Valid(text)
	}
	head := before
	for head < 2*before && !utf8.RuneStart(text[head]) {
		head++
	}
	if !utf8.Valid(text[:head]) {
		return false
	}
	at := 0
	for n := blocks(len(text) - before); n > 0; n = blocks(len(text) - before - at) {
		if utf8Blocks(width, n, &text[at], &pairFaults[0][0]) != 0 {
			return false
		}
		at += n
	}
	for at += before - 1; !utf8.RuneStart(text[at]); { // the last character may continue
		at--
	}
	return utf8.Valid(text[at:])
}

// pairFaults has a bit for each way in which two bytes cannot follow each other. A pair has the
// fault if the bit is set for the high and the low half of its first byte, and for the high half of
// its second. Each table is repeated to fill a register.
var pairFaults = func() (tables [3][64]byte) {
	const all, ascii, next, lead = 0xffff, 0x00ff, 0x0f00, 0xf000 // sets of halves of a byte
	for bit, halves := range [8][3]uint16{
		{lead, all, ascii | lead},        // too short
		{ascii, all, next},               // too long
		{1 << 0xc, 0b11, next},           // two bytes where one is enough
		{1 << 0xe, 1, 0b11 << 8},         // three where two are
		{1 << 0xe, 1 << 0xd, 0b11 << 10}, // a surrogate
		{1 << 0xf, 0xfff0, 0b111 << 9},   // beyond U+10FFFF
		{1 << 0xf, 0xffe1, 1 << 8},       // beyond U+10FFFF, or four bytes where three are enough
		{next, all, next},                // a fault unless a character of three or four bytes needs it
	} {
		for t, set := range halves {
			for i := range tables[t] {
				tables[t][i] |= byte(set>>(i%16)&1) << bit
			}
		}
	}
	return tables
}()
