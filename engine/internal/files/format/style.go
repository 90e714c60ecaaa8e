package format

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Style has what the dialect of a session decides about the values in a file.
type Style struct {
	// ShowsScales gives the decimals in csv and tsv their ShownScale.
	ShowsScales bool
	// EscapesBytes writes a BLOB as \x00\xFF, which DuckDB reads, and not as \x00ff.
	EscapesBytes bool
	// WideIntegers writes a HUGEINT to a typed file as a DECIMAL(38, 0), and not with 64 bits.
	WideIntegers bool
}

// BlobText returns the text of a BLOB.
func (s Style) BlobText(bytes string) string {
	if !s.EscapesBytes {
		return sqltype.BlobText(bytes)
	}
	text := escapeBlob(bytes, false)
	if sqltype.BlobOfText(text) != text { // \x00ab would be two bytes in the other form, and not three
		return escapeBlob(bytes, true)
	}
	return text
}

// appendJSONBlob appends a BLOB as a string. Plain text stays, since DuckDB reads no escapes there.
func (s Style) appendJSONBlob(b []byte, bytes string) []byte {
	if !utf8.ValidString(bytes) || strings.Contains(bytes, `\`) {
		bytes = s.BlobText(bytes)
	}
	return appendJSONString(b, bytes)
}

// escapeBlob returns \xFF for each byte that is not plain ASCII, or for all.
func escapeBlob(bytes string, all bool) string {
	const digits = "0123456789ABCDEF"
	text := make([]byte, 0, len(bytes))
	for _, c := range []byte(bytes) {
		isPrintable, isSpecial := ' ' <= c && c <= '~', c == '\\' || c == '\'' || c == '"'
		if all || isSpecial || !isPrintable {
			text = append(text, '\\', 'x', digits[c>>4], digits[c&15])
		} else {
			text = append(text, c)
		}
	}
	return string(text)
}
