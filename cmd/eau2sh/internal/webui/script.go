package webui

import (
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/eau2db/eau2/engine"
)

// part is a statement of a script. Its positions count bytes.
type part struct {
	text  string // includes the comments above it, but not its semicolon
	start int    // the offset of text in the script
	end   int    // the offset after the semicolon, or after its line if no statement follows there
}

// split returns the statements of a script that begins in a dialect, as the engine reads them.
func split(script, dialect string) []part {
	var parts []part
	cut := engine.Splitter{Dialect: dialect}
	for at, end := 0, 0; at < len(script); at = end {
		dialect = cut.Dialect
		piece := script[at:]
		end = len(script)
		if n := cut.Next(piece, true); n > 0 {
			piece = piece[:n-1]
			end = at + n
		}
		line, _, more := strings.Cut(piece, "\n")
		if last := len(parts) - 1; last >= 0 && parts[last].end == at && isBlank(line, dialect) {
			piece = piece[len(line):]
			at += len(line)
			parts[last].end = at
			if !more {
				parts[last].end = end
			}
		}
		if !isBlank(piece, dialect) {
			text := strings.TrimLeftFunc(piece, unicode.IsSpace)
			start := at + len(piece) - len(text)
			parts = append(parts, part{strings.TrimRightFunc(text, unicode.IsSpace), start, end})
		}
	}
	return parts
}

// isBlank reports whether text has only white space and complete comments.
func isBlank(text, dialect string) bool {
	cut := engine.Splitter{Dialect: dialect}
	return cut.Next(text, true) == 0 && cut.Blank()
}

// dialectAfter returns the dialect of a session after it has run a statement.
func dialectAfter(statement, dialect string) string {
	cut := engine.Splitter{Dialect: dialect}
	cut.Next(statement+"\n;", true) // only a semicolon lets the splitter see a SET dialect
	return cut.Dialect
}

// partAt returns the statement at a cursor, which counts UTF-16 code units. The lines between two
// statements belong to the second. Empty lines after the last statement belong to it, but comments
// do not: a statement that was commented out must not run the one above it.
func partAt(script string, parts []part, cursor int) (part, bool) {
	at := byteOffset(script, cursor)
	for i, p := range parts {
		isLast := i == len(parts)-1
		if at <= p.end || isLast && strings.TrimSpace(script[p.end:]) == "" {
			return p, true
		}
	}
	return part{}, false
}

// byteOffset converts a position in text from UTF-16 code units to bytes.
func byteOffset(text string, units int) int {
	for i, r := range text {
		if units <= 0 {
			return i
		}
		units -= utf16.RuneLen(r)
	}
	return len(text)
}

// utf16Length returns the length that JavaScript gives for text.
func utf16Length(text string) int { return len(utf16.Encode([]rune(text))) }
