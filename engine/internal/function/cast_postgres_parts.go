package function

import (
	"encoding/hex"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// These conversions give values the spellings of PostgreSQL. Only plans name them.
var (
	// ByteaText returns \x and the hexadecimal digits of some bytes.
	ByteaText = strict("BYTEA TEXT", text1(func(dst []byte, s string) ([]byte, error) {
		return hex.AppendEncode(append(dst, `\x`...), []byte(s)), nil
	}))
	// ServerParts takes a nested value, its type, and one that differs for some BLOBs and DECIMALs.
	// These get their ByteaText, or all digits of their scale.
	ServerParts = strict("SERVER PARTS", respelling(2, func() respell { return appendServerPart }))
)

func appendServerPart(dst []byte, s string, from, to *sqltype.Tree) []byte {
	switch {
	case from.Type == to.Type:
	case from.Sub == sqltype.Blob:
		bytes := sqltype.BlobOfText(jsontext.Text(s))
		return append(hex.AppendEncode(append(dst, `"\\x`...), []byte(bytes)), '"')
	case from.Of == column.Decimal:
		if n, _, ok := decimal.Parse(jsontext.Text(s)); ok { // a key has quotes
			return n.AppendFixed(dst, int(from.Scale))
		}
	}
	return append(dst, s...)
}
