package function

import (
	"encoding/base64"
	"encoding/binary"
	"strings"
	"sync"
)

// The functions in this file convert whole words with tables, and leave the end of a string, and
// all that is unusual, to package base64.

const base64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

// base64Pairs returns the two digits for each number of twelve bits.
var base64Pairs = sync.OnceValue(func() *[1 << 12]uint16 {
	pairs := new([1 << 12]uint16)
	for i := range pairs {
		pairs[i] = uint16(base64Digits[i>>6])<<8 | uint16(base64Digits[i&63])
	}
	return pairs
})

// base64Values has the value of each digit, and -1 for other bytes.
var base64Values = func() (values [256]int8) {
	for c := range values {
		values[c] = int8(strings.IndexByte(base64Digits, byte(c)))
	}
	return values
}()

func toBase64(dst []byte, s string) ([]byte, error) {
	pairs := base64Pairs()
	dst, to := extend(dst, base64.StdEncoding.EncodedLen(len(s)))
	for len(s) >= 8 && len(to) >= 8 {
		w := binary.BigEndian.Uint64([]byte(s[:8]))
		high := uint64(pairs[w>>52])<<48 | uint64(pairs[w>>40&0xfff])<<32
		binary.BigEndian.PutUint64(to, high|uint64(pairs[w>>28&0xfff])<<16|uint64(pairs[w>>16&0xfff]))
		s, to = s[6:], to[8:]
	}
	base64.StdEncoding.Encode(to, bytesOf(s))
	return dst, nil
}

func fromBase64(dst []byte, s string) ([]byte, error) {
	if s != "" && (s[0] <= ' ' || s[len(s)-1] <= ' ') {
		s = strings.Trim(s, " \r\n\t")
	}
	value := func(c byte) int32 { return int32(base64Values[c]) }
	for len(s) >= 4 {
		w := value(s[0])<<18 | value(s[1])<<12 | value(s[2])<<6 | value(s[3])
		if w < 0 {
			break
		}
		dst, s = append(dst, byte(w>>16), byte(w>>8), byte(w)), s[4:]
	}
	if s == "" {
		return dst, nil
	}
	dst, err := base64.StdEncoding.AppendDecode(dst, bytesOf(s))
	if err != nil {
		return nil, errNull
	}
	return dst, nil
}
