package function

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// These conversions give the parts of nested values the spellings of DuckDB. Only plans name them.
var (
	// PartsAsText takes a nested value, its type, and the same type with STRING for some parts.
	// These get the texts that they would have by themselves.
	PartsAsText = strict("PARTS AS TEXT", respelling(2, newPartWriter))
	// CanonicalJSON takes the JSON text of a value and its type.
	CanonicalJSON = strict("CANONICAL JSON", respelling(1, func() respell { return appendCanonicalJSON }))
)

func newPartWriter() respell {
	writers := map[*sqltype.Tree]*bareWriter{}
	var text []byte
	return func(dst []byte, s string, from, to *sqltype.Tree) []byte {
		if from.Type == to.Type {
			return append(dst, s...)
		}
		if writers[from] == nil {
			writers[from] = newBareWriter(from.Type)
		}
		switch w := writers[from]; {
		case from.Storage == column.String && !from.IsNested():
			s = w.text(jsontext.Text(s))
		default:
			text = w.append(text[:0], jsontext.Text(s)) // a key has quotes
			s = stringOf(text)
		}
		return jsontext.AppendBytes(dst, s)
	}
}

// appendCanonicalJSON writes a DECIMAL of more than 15 digits, or a key, with its scale.
func appendCanonicalJSON(dst []byte, s string, t, _ *sqltype.Tree) []byte {
	isKey := s[0] == '"'
	switch {
	case t.Sub == sqltype.Blob:
		escaped, _ := escapeBytes(nil, sqltype.BlobOfText(jsontext.Text(s)))
		return jsontext.AppendBytes(dst, stringOf(escaped))
	case t.Storage != column.Float || t.AnyScale:
	case t.Of == column.Decimal && (t.IsWide() || isKey):
		if n, _, ok := decimal.Parse(jsontext.Text(s)); ok {
			return n.AppendFixed(dst, int(t.Scale))
		}
	case strings.ContainsAny(s, "eE") || !strings.Contains(s, "."):
		if x, ok := ParseFloat(s); ok {
			return appendJSONFloat(dst, x)
		}
	}
	return append(dst, s...)
}

// appendJSONFloat writes an exponent only below 1e-6 and from 1e21, without + and leading zeros.
func appendJSONFloat(dst []byte, x float64) []byte {
	if size := math.Abs(x); size != 0 && (size < 1e-6 || size >= 1e21) {
		digits, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', -1, 64), "e")
		n, _ := strconv.ParseInt(exponent, 10, 64)
		return strconv.AppendInt(append(append(dst, digits...), 'e'), n, 10)
	}
	dst = strconv.AppendFloat(dst, x, 'f', -1, 64)
	if x == math.Trunc(x) {
		dst = append(dst, ".0"...)
	}
	return dst
}
