package function

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"strconv"
	"strings"
)

func hexInt(dst []byte, n int64) ([]byte, error) {
	start := len(dst)
	dst = strconv.AppendUint(dst, uint64(n), 16)
	upperASCII(dst[start:])
	return dst, nil
}

func hexText(dst []byte, s string) ([]byte, error) {
	start := len(dst)
	dst = hex.AppendEncode(dst, []byte(s))
	upperASCII(dst[start:])
	return dst, nil
}

func unhex(dst []byte, s string) ([]byte, error) {
	if len(s)%2 == 1 {
		s = "0" + s
	}
	dst, err := hex.AppendDecode(dst, []byte(s))
	if err != nil {
		return nil, errNull
	}
	return dst, nil
}

func urlEncode(dst []byte, s string) ([]byte, error) {
	for i := range len(s) {
		switch c := s[i]; {
		case c|0x20 >= 'a' && c|0x20 <= 'z', c-'0' <= 9, strings.IndexByte("-_.~", c) >= 0:
			dst = append(dst, c)
		default:
			const digits = "0123456789ABCDEF"
			dst = append(dst, '%', digits[c>>4], digits[c&15])
		}
	}
	return dst, nil
}

// urlDecode leaves a + alone, and a % that is not followed by two hexadecimal digits.
func urlDecode(dst []byte, s string) ([]byte, error) {
	for i := 0; i < len(s); i++ {
		if s[i] == '%' && i+2 < len(s) {
			if b, err := hex.AppendDecode(dst, []byte(s[i+1:i+3])); err == nil {
				dst = b
				i += 2
				continue
			}
		}
		dst = append(dst, s[i])
	}
	return dst, nil
}

func toBase64(dst []byte, s string) ([]byte, error) {
	return base64.StdEncoding.AppendEncode(dst, []byte(s)), nil
}

func fromBase64(dst []byte, s string) ([]byte, error) {
	dst, err := base64.StdEncoding.AppendDecode(dst, []byte(strings.Trim(s, " \r\n\t")))
	if err != nil {
		return nil, errNull
	}
	return dst, nil
}

func md5Hex(dst []byte, s string) ([]byte, error) {
	sum := md5.Sum([]byte(s))
	return hex.AppendEncode(dst, sum[:]), nil
}

func sha1Hex(dst []byte, s string) ([]byte, error) {
	sum := sha1.Sum([]byte(s))
	return hex.AppendEncode(dst, sum[:]), nil
}

func sha2Hex(dst []byte, s string, bits int64) ([]byte, error) {
	switch bits {
	case 0, 256:
		sum := sha256.Sum256([]byte(s))
		return hex.AppendEncode(dst, sum[:]), nil
	case 224:
		sum := sha256.Sum224([]byte(s))
		return hex.AppendEncode(dst, sum[:]), nil
	case 384:
		sum := sha512.Sum384([]byte(s))
		return hex.AppendEncode(dst, sum[:]), nil
	case 512:
		sum := sha512.Sum512([]byte(s))
		return hex.AppendEncode(dst, sum[:]), nil
	}
	return nil, errNull
}
