package sqltype

import (
	"encoding/hex"
	"strings"
	"unicode/utf8"
)

// BlobText returns a BLOB for a format that has only text. Bytes that are UTF-8 stay, unless
// BlobOfText would change them. Others are \x and hexadecimal digits, as PostgreSQL writes them.
func BlobText(bytes string) string {
	if utf8.ValidString(bytes) && BlobOfText(bytes) == bytes {
		return bytes
	}
	return string(hex.AppendEncode([]byte(`\x`), []byte(bytes)))
}

// BlobOfText is the inverse of BlobText.
func BlobOfText(text string) string {
	digits, ok := strings.CutPrefix(text, `\x`)
	if !ok {
		return text
	}
	bytes, err := hex.DecodeString(digits)
	if err != nil {
		return text
	}
	return string(bytes)
}
