package function

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"encoding/hex"
	"math/bits"
	"strings"
	"unicode/utf8"
)

func hexInt(dst []byte, n int64) ([]byte, error) {
	zeros := bits.LeadingZeros64(uint64(n)|1) / 4
	n <<= 4 * zeros
	dst = binary.BigEndian.AppendUint64(dst, hexDigits(nibbles(uint32(n>>32)), 'A'))
	dst = binary.BigEndian.AppendUint64(dst, hexDigits(nibbles(uint32(n)), 'A'))
	return dst[:len(dst)-zeros], nil
}

func hexText(dst []byte, s string) ([]byte, error) { return appendHex(dst, bytesOf(s), 'A'), nil }

func unhex(dst []byte, s string) ([]byte, error) {
	if len(s)%2 == 1 {
		first := digit(s[0])
		if first > 15 {
			return nil, errNull
		}
		dst, s = append(dst, byte(first)), s[1:]
	}
	dst, err := hex.AppendDecode(dst, bytesOf(s))
	if err != nil {
		return nil, errNull
	}
	return dst, nil
}

// unreserved has the bytes that stand for themselves in a URL.
var unreserved = func() (set [256]bool) {
	for c := range byte(utf8.RuneSelf) {
		set[c] = digit(c) < 36 || strings.IndexByte("-_.~", c) >= 0
	}
	return set
}()

func urlEncode(dst []byte, s string) ([]byte, error) {
	const digits = "0123456789ABCDEF"
	for _, c := range []byte(s) {
		if unreserved[c] {
			dst = append(dst, c)
		} else {
			dst = append(dst, '%', digits[c>>4], digits[c&15])
		}
	}
	return dst, nil
}

// urlDecode leaves a + alone, and a % that is not followed by two hexadecimal digits.
func urlDecode(dst []byte, s string) ([]byte, error) {
	for {
		i := strings.IndexByte(s, '%')
		if i < 0 || i+2 >= len(s) {
			return append(dst, s...), nil
		}
		dst, s = append(dst, s[:i+1]...), s[i+1:]
		if high, low := digit(s[0]), digit(s[1]); high|low < 16 {
			dst[len(dst)-1] = byte(high<<4 | low)
			s = s[2:]
		}
	}
}

func md5Hex(dst []byte, s string) ([]byte, error) {
	sum := md5.Sum(bytesOf(s))
	return appendHex(dst, sum[:], 'a'), nil
}

func sha1Hex(dst []byte, s string) ([]byte, error) {
	sum := sha1.Sum(bytesOf(s))
	return appendHex(dst, sum[:], 'a'), nil
}

func sha2Hex(dst []byte, s string, bits int64) ([]byte, error) {
	switch bits {
	case 0, 256:
		sum := sha256.Sum256(bytesOf(s))
		return appendHex(dst, sum[:], 'a'), nil
	case 224:
		sum := sha256.Sum224(bytesOf(s))
		return appendHex(dst, sum[:], 'a'), nil
	case 384:
		sum := sha512.Sum384(bytesOf(s))
		return appendHex(dst, sum[:], 'a'), nil
	case 512:
		sum := sha512.Sum512(bytesOf(s))
		return appendHex(dst, sum[:], 'a'), nil
	}
	return nil, errNull
}
