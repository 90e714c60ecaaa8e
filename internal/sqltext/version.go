package sqltext

import (
	"strconv"
	"strings"
)

// Version is the version of the rules by which stored SQL is read. The text ends with it, in a
// comment. So older releases still parse the text, and whatever copies it keeps its version.
type Version uint8

const (
	// NoVersion is the version of texts without that comment. Release 4e2b92c8 wrote them by
	// version 2. Earlier ones had version 1, with another precedence in the dialects postgres and
	// duckdb.
	NoVersion Version = 0
	// PostgresPrecedence is the version that gave these dialects the precedence of their databases.
	PostgresPrecedence Version = 2
	// CurrentVersion is the version of new statements.
	CurrentVersion = PostgresPrecedence
)

const versionStart, versionEnd = " /* rules ", " */"

// Mark returns a text as it is stored. The text must end with a token, or be empty.
func (v Version) Mark(text string) string {
	if v == NoVersion || text == "" {
		return text
	}
	return text + versionStart + strconv.Itoa(int(v)) + versionEnd
}

// CutVersion undoes Mark.
func CutVersion(stored string) (text string, v Version) {
	rest, hasEnd := strings.CutSuffix(stored, versionEnd)
	digits := strings.LastIndexByte(rest, ' ') + 1
	text, hasStart := strings.CutSuffix(rest[:digits], versionStart)
	if !hasEnd || !hasStart {
		return stored, NoVersion
	}
	n, err := strconv.ParseUint(rest[digits:], 10, 8)
	if err != nil {
		return stored, NoVersion
	}
	return text, Version(n)
}

// Unmarked returns stored SQL as users see it.
func Unmarked(stored string) string {
	text, _ := CutVersion(stored)
	return text
}
