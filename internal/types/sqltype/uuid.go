package sqltype

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// UUIDBytes is the number of bytes of a UUID.
const UUIDBytes = kernel.UUIDBytes

// ParseUUID returns the bytes of a UUID: 32 hexadecimal digits in any case, with hyphens anywhere
// among them, and perhaps in braces.
func ParseUUID(s string) (id [UUIDBytes]byte, ok bool) {
	if kernel.ParseUUID(&id, s) {
		return id, true
	}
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
		id[digits/2] = id[digits/2]<<4 | (value - 1)
		digits++
	}
	return id, digits == 2*len(id)
}

// hexValues has 1 more than the value of each hexadecimal digit.
var hexValues = func() (values [256]byte) {
	for i := range byte(16) {
		values["0123456789ABCDEF"[i]] = i + 1
		values["0123456789abcdef"[i]] = i + 1
	}
	return values
}()

// AppendUUID appends the usual text of 16 bytes, such as 550e8400-e29b-41d4-a716-446655440000.
func AppendUUID(b, id []byte) []byte {
	var text [kernel.UUIDText]byte
	kernel.FormatUUID(&text, (*[UUIDBytes]byte)(id))
	return append(b, text[:]...)
}

// IsUsualUUID reports whether s is a UUID as AppendUUID writes it.
func IsUsualUUID(s string) bool {
	return kernel.ParseUUID(new([UUIDBytes]byte), s)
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

// NewBuilder returns a Builder for the chunks of a table's column of the kind k. dict may be nil.
func (k Kind) NewBuilder(storage column.Type, dict *column.DictBuilder) *column.Builder {
	if k.RoundsDigits() { // some of them would look like times
		return column.NewBuilder(storage, dict)
	}
	b := column.NewBuilder(storage, dict).FindTimes(k.Of)
	if k.Sub == UUID {
		b.FindUUIDs()
	}
	return b
}
