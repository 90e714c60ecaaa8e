package load

import "encoding/binary"

// screenCache is a direct-mapped cache of short texts that have passed a screen. Dates and labels
// repeat, and are looked up faster than they are parsed.
type screenCache [1 << screenCacheBits]shortText

const screenCacheBits = 12

// shortText identifies a text of up to 16 bytes. The zero value stands for none.
type shortText struct {
	first, last uint64
	size        int
}

// slot returns the place of a text, and what that holds once the text has passed. The place is nil
// if the text is empty or too long.
func (c *screenCache) slot(text []byte) (_ *shortText, key shortText) {
	switch key.size = len(text); {
	case key.size == 0 || key.size > 16:
		return nil, key
	case key.size >= 8:
		key.first, key.last = binary.LittleEndian.Uint64(text), binary.LittleEndian.Uint64(text[key.size-8:])
	default:
		for _, b := range text {
			key.first = key.first<<8 | uint64(b)
		}
	}
	const multiplier = 0x9e3779b97f4a7c15
	hash := key.first*multiplier + key.last
	return &c[(hash^hash>>32)*multiplier>>(64-screenCacheBits)], key
}
