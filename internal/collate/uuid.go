package collate

import (
	"encoding/hex"
)

// UUIDBytes is the number of bytes of a UUID.
const UUIDBytes = 16

// ParseUUID returns the bytes of a UUID: 32 hexadecimal digits in any case, with hyphens anywhere
// among them, and perhaps in braces.
func ParseUUID(s string) (id [UUIDBytes]byte, ok bool) {
	if len(s) > 2 && s[0] == '{' && s[len(s)-1] == '}' {
		s = s[1 : len(s)-1]
	}
	digits := 0
	for i := range len(s) {
		if s[i] == '-' {
			continue
		}
		value := hexValues[s[i]]
		if value == 0 || digits == 2*len(id) {
			return id, false
		}
		id[digits/2] = id[digits/2]<<4 | (value-1)&15
		digits++
	}
	return id, digits == 2*len(id)
}

// hexValues has 1 more than the value of each hexadecimal digit, and 17 more for one in upper case.
var hexValues = func() (values [256]byte) {
	for i := range byte(16) {
		values["0123456789ABCDEF"[i]] = i + 17
		values["0123456789abcdef"[i]] = i + 1
	}
	return values
}()

// AppendUUID appends the usual text of 16 bytes, such as 550e8400-e29b-41d4-a716-446655440000.
func AppendUUID(b, id []byte) []byte {
	from := 0
	for _, to := range [5]int{4, 6, 8, 10, UUIDBytes} {
		if from > 0 {
			b = append(b, '-')
		}
		b = hex.AppendEncode(b, id[from:to])
		from = to
	}
	return b
}

// IsUsualUUID reports whether s is a UUID as AppendUUID writes it.
func IsUsualUUID(s string) bool {
	if len(s) != 36 || s[8] != '-' || s[13] != '-' || s[18] != '-' || s[23] != '-' {
		return false
	}
	var all byte // a branch for each digit would often be mispredicted
	for _, digits := range [...]string{s[:8], s[9:13], s[14:18], s[19:23], s[24:]} {
		for i := range len(digits) {
			all |= hexValues[digits[i]] - 1
		}
	}
	return all < 16
}

// UsualUUID returns the usual text of a UUID. If s is none, it returns s and false.
func UsualUUID(s string) (_ string, ok bool) {
	if IsUsualUUID(s) {
		return s, true
	}
	id, ok := ParseUUID(s)
	if !ok {
		return s, false
	}
	return string(AppendUUID(make([]byte, 0, 36), id[:])), true
}
