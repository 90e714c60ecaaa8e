package function

import (
	"strconv"
	"strings"
)

// TID returns the address of a row as the text of PostgreSQL's type tid: (block,offset).
var TID = &Func{Name: "TID TEXT", Class: ClassStrict, Usage: "TID(address)", Overloads: overloads(text1(appendTID))}

const tidOffsetBits = 16

func appendTID(dst []byte, address int64) ([]byte, error) {
	dst = strconv.AppendInt(append(dst, '('), address>>tidOffsetBits, 10)
	dst = strconv.AppendInt(append(dst, ','), address&(1<<tidOffsetBits-1), 10)
	return append(dst, ')'), nil
}

// ParseTID is the inverse of TID. ok is false for a text that TID never returns.
func ParseTID(s string) (address int64, ok bool) {
	first, second, _ := strings.Cut(strings.Trim(s, "()"), ",")
	block, _ := strconv.ParseUint(first, 10, 32)
	offset, _ := strconv.ParseUint(second, 10, tidOffsetBits)
	address = int64(block<<tidOffsetBits | offset)
	text, _ := appendTID(nil, address)
	return address, string(text) == s
}
