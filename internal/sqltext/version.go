package sqltext

import (
	"strconv"
	"strings"
)

// Version is the version of the rules by which stored SQL is read. The text ends with it, in a
// comment. So older releases still parse the text, and whatever copies it keeps its version.
type Version uint8

const (
	// NoVersion is the version of texts without that comment. Release 0.10 wrote them by
	// version 2. Earlier ones had version 1, with another precedence in the dialects postgres and
	// duckdb.
	NoVersion Version = 0
	// PostgresPrecedence is the version that gave these dialects the precedence of their databases.
	PostgresPrecedence Version = 2
	// CurrentVersion is the version of new statements.
	CurrentVersion = PostgresPrecedence
)

// Marker is the comment at the end of stored SQL.
type Marker struct {
	Version Version
	Dialect string // the dialect of a default; "" for the standard one
	Zone    string // the time zone of a unique index ("" for UTC), or of a materialized view
}

const markerStart, dialectTag, zoneTag, markerEnd = " /* rules ", " dialect ", " zone ", " */"

// Unversioned ends a statement of a dump whose SQL was stored with NoVersion. It is read by the
// rules for such texts, and stored without a version again.
const Unversioned = markerStart + "0" + markerEnd

// IsUnversioned reports whether a statement ends with Unversioned.
func IsUnversioned(statement string) bool {
	return strings.HasSuffix(strings.TrimRight(statement, "; \t\r\n"), Unversioned)
}

// Dumped ends a statement of a dump that adds a constraint, but comes before Unversioned. Such a
// statement trusts the rows to have passed all CHECKs and unique indexes: they did so at another
// time, in another zone or with other macros. After the word INSERT, it says that times and amounts
// are spelled as their columns read them.
const Dumped = " /* from a dump */"

// IsDumped reports whether a statement ends with Dumped.
func IsDumped(statement string) bool {
	return strings.HasSuffix(strings.TrimSuffix(strings.TrimRight(statement, "; \t\r\n"), Unversioned), Dumped)
}

// FirstInsertRows is how many rows the first INSERT of a dump has at least, if its table has them
// and keeps the spelling of times. A strict table must learn the order of day and month from these.
const FirstInsertRows = 100

// Mark returns a text as it is stored. The text must end with a token, or be empty.
func (m Marker) Mark(text string) string {
	if m.Version == NoVersion || text == "" {
		return text
	}
	text += markerStart + strconv.Itoa(int(m.Version))
	if m.Dialect != "" {
		text += dialectTag + m.Dialect
	}
	if m.Zone != "" {
		text += zoneTag + m.Zone
	}
	return text + markerEnd
}

// CutMarker undoes Mark.
func CutMarker(stored string) (text string, m Marker) {
	rest, hasEnd := strings.CutSuffix(stored, markerEnd)
	start := strings.LastIndex(rest, markerStart)
	if !hasEnd || start < 0 {
		return stored, Marker{}
	}
	rest, m.Zone, _ = strings.Cut(rest[start+len(markerStart):], zoneTag)
	rest, m.Dialect, _ = strings.Cut(rest, dialectTag)
	n, err := strconv.ParseUint(rest, 10, 8)
	if err != nil {
		return stored, Marker{}
	}
	m.Version = Version(n)
	return stored[:start], m
}

// Unmarked returns stored SQL as users see it.
func Unmarked(stored string) string {
	text, _ := CutMarker(stored)
	return text
}
