package sor

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding/charmap"
)

// Encodings has the names of encodings for CSVOptions. Those of a character set may be written in
// other ways, such as ISO-8859-2 or latin2.
const Encodings = "utf-8, utf-16, windows-1252, latin1, windows-1250 and others of one byte"

// encoding returns a reader of a text in UTF-8, given one of the text in another encoding.
type encoding func(io.Reader) io.Reader

// encodingAliases has the aliases of character sets, as simpleName returns them.
var encodingAliases = map[string]string{
	"latin1": "windows1252", "iso88591": "windows1252", "ansi": "windows1252", "latin2": "iso88592",
	"latin5": "iso88599", "latin9": "iso885915", "macroman": "macintosh",
}

// encodingOf returns the encoding with a name. It is nil for UTF-8 and for no name.
func encodingOf(name string) (encoding, error) {
	simple := simpleName(name)
	if other := encodingAliases[simple]; other != "" {
		simple = other
	}
	switch simple {
	case "", "utf8", "ascii", "usascii", "utf8sig":
		return nil, nil
	case "utf16", "utf16le":
		return utf16In(binary.LittleEndian), nil
	case "utf16be":
		return utf16In(binary.BigEndian), nil
	}
	if number, ok := strings.CutPrefix(simple, "cp"); ok {
		simple = "windows" + number
		if len(number) == 3 {
			simple = "ibmcodepage" + number
		}
	}
	for _, e := range charmap.All {
		if set, ok := e.(*charmap.Charmap); ok && simpleName(set.String()) == simple {
			return func(r io.Reader) io.Reader { return set.NewDecoder().Reader(r) }, nil
		}
	}
	return nil, fmt.Errorf("unknown encoding %s: eau2 knows %s. iconv -f %s -t utf-8 changes a file to UTF-8", name, Encodings, name)
}

// simpleName returns the letters and digits of a name, in lower case.
func simpleName(name string) string {
	return strings.Map(func(c rune) rune {
		if c >= '0' && c <= '9' || c >= 'a' && c <= 'z' {
			return c
		}
		return -1
	}, strings.ToLower(name))
}

func utf16In(order binary.ByteOrder) encoding {
	return func(r io.Reader) io.Reader { return &utf16Reader{r: bufio.NewReader(r), order: order} }
}
