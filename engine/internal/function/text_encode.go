package function

import (
	"encoding/base64"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

var postgresEncodings = []*Func{
	postgresFunc("ENCODE", text2(encodeBytes)),
	postgresFunc("DECODE", text2(decodeBytes)),
	postgresFunc("CONVERT_FROM", text2(convertFrom)),
	postgresFunc("CONVERT_TO", text2(convertTo)),
}

func unknownByteFormat(format string) error {
	return sqlstate.Errorf(sqlstate.InvalidParameterValue,
		"the formats of bytes are base64, hex and escape, and not %s", times.Quote(format))
}

func encodeBytes(dst []byte, s, format string) ([]byte, error) {
	switch {
	case strings.EqualFold(format, "hex"):
		return hex.AppendEncode(dst, bytesOf(s)), nil
	case strings.EqualFold(format, "base64"):
		const line = 57 // bytes, which become the 76 characters that MIME allows
		for ; len(s) >= line; s = s[line:] {
			dst, _ = toBase64(dst, s[:line])
			dst = append(dst, '\n')
		}
		return toBase64(dst, s)
	case !strings.EqualFold(format, "escape"):
		return nil, unknownByteFormat(format)
	}
	for _, c := range bytesOf(s) {
		switch {
		case c == 0 || c >= utf8.RuneSelf:
			dst = append(dst, '\\', '0'+c>>6, '0'+c>>3&7, '0'+c&7)
		case c == '\\':
			dst = append(dst, c, c)
		default:
			dst = append(dst, c)
		}
	}
	return dst, nil
}

func decodeBytes(dst []byte, s, format string) (_ []byte, err error) {
	switch {
	case strings.EqualFold(format, "hex"):
		for pairs := range strings.FieldsSeq(s) {
			if dst, err = hex.AppendDecode(dst, bytesOf(pairs)); err != nil {
				break
			}
		}
	case strings.EqualFold(format, "base64"): // the decoder skips line ends itself
		digits := strings.ReplaceAll(strings.ReplaceAll(s, " ", ""), "\t", "")
		dst, err = base64.StdEncoding.AppendDecode(dst, bytesOf(digits))
	case !strings.EqualFold(format, "escape"):
		return nil, unknownByteFormat(format)
	case strings.HasPrefix(s, `\x`):
		return nil, sqlstate.Errorf(sqlstate.InvalidTextRepresentation, `the format escape has no \x`)
	default:
		v, _, err := pgtype.Decode(pgtype.Bytea, false, bytesOf(s), "", nil)
		return append(dst, v.Str...), err
	}
	if err != nil {
		return nil, sqlstate.Errorf(sqlstate.InvalidParameterValue, "%s is not in the format %s", times.Quote(s), format)
	}
	return dst, nil
}

// isLatin1 tells the two encodings that CONVERT_FROM and CONVERT_TO have apart.
func isLatin1(encoding string) (bool, error) {
	for i, name := range [...]string{"LATIN1", "ISO-8859-1", "UTF8", "UTF-8", "UNICODE", "SQL_ASCII"} {
		if strings.EqualFold(encoding, name) {
			return i < 2, nil
		}
	}
	return false, sqlstate.Errorf(sqlstate.InvalidParameterValue,
		"the encodings are UTF8 and LATIN1, and not %s", times.Quote(encoding))
}

func convertFrom(dst []byte, s, encoding string) ([]byte, error) {
	latin1, err := isLatin1(encoding)
	switch {
	case err != nil:
		return nil, err
	case strings.Contains(s, "\x00"), !latin1 && !utf8.ValidString(s):
		return nil, sqlstate.Errorf(sqlstate.CharacterNotInRepertoire, "the bytes are no text in %s", encoding)
	case !latin1:
		return append(dst, s...), nil
	}
	for _, c := range bytesOf(s) {
		dst = utf8.AppendRune(dst, rune(c))
	}
	return dst, nil
}

func convertTo(dst []byte, s, encoding string) ([]byte, error) {
	if latin1, err := isLatin1(encoding); !latin1 {
		return append(dst, s...), err
	}
	for _, r := range s {
		if r > 0xff {
			return nil, sqlstate.Errorf(sqlstate.UntranslatableCharacter, "%s has no %c", encoding, r)
		}
		dst = append(dst, byte(r))
	}
	return dst, nil
}
