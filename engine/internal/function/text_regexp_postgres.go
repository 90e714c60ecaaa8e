package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// PostgresPattern returns the RE2 expression for a regular expression of PostgreSQL and its flags.
var PostgresPattern = strict("PATTERN", text2(postgresPattern))

// Formulas of package sql call these functions.
var postgresMatches = []*Func{
	partial(strict("FIRST MATCH", regexpOverload(column.String, nil, 0, -1, 1, groupsOfFirstMatch))),
	strict("MATCHES", regexpOverload(column.String, []column.Type{column.Bool}, 0, -1, -1, groupsOfMatches)),
}

// patternFlags are PostgreSQL's flags of a regular expression.
type patternFlags struct {
	ignoreCase   bool
	stopsAtLines bool // a dot and [^x] match no line end
	anchorsLines bool // ^ and $ also match at line ends
	literal      bool
	expanded     bool // white space and comments do not count
}

func parsePatternFlags(letters string) (f patternFlags, _ error) {
	for _, c := range letters {
		switch c {
		case 'i', 'c':
			f.ignoreCase = c == 'i'
		case 'm', 'n', 'p', 's', 'w':
			f.stopsAtLines = c != 's' && c != 'w'
			f.anchorsLines = c != 's' && c != 'p'
		case 'x', 't':
			f.expanded = c == 'x'
		case 'q':
			f.literal = true
		case 'g', 'u':
		default:
			return f, sqlstate.Errorf(sqlstate.InvalidParameterValue,
				"unknown flag %q: the flags are c, g, i, m, n, p, q, s, t, w and x", c)
		}
	}
	return f, nil
}

// postgresAnchors has RE2's escapes for those of PostgreSQL.
var postgresAnchors = map[string]string{`\y`: `\b`, `\Y`: `\B`, `\Z`: `\z`}

func postgresPattern(dst []byte, pattern, letters string) ([]byte, error) {
	flags, err := parsePatternFlags(letters)
	if err != nil {
		return nil, err
	}
	if flags.ignoreCase {
		dst = append(dst, "(?i)"...)
	}
	if flags.literal {
		return regexpEscape(dst, pattern)
	}
	if flags.anchorsLines {
		dst = append(dst, "(?m)"...)
	}
	start, hasDot := len(dst), false
	for pattern != "" {
		item := pattern[:patternItemSize(pattern)]
		pattern = pattern[len(item):]
		hasDot = hasDot || item == "."
		switch {
		case flags.expanded && item == "#":
			_, pattern, _ = strings.Cut(pattern, "\n")
		case flags.expanded && strings.TrimSpace(item) == "":
		case flags.stopsAtLines && strings.HasPrefix(item, "[^"):
			dst = append(dst, `[^\n`...)
			if strings.IndexAny(item[2:], "]-") == 0 { // the character was plain only as the first member
				dst = append(dst, '\\')
			}
			dst = append(dst, item[2:]...)
		case postgresAnchors[item] != "":
			dst = append(dst, postgresAnchors[item]...)
		default:
			dst = append(dst, item...)
		}
	}
	if hasDot && !flags.stopsAtLines {
		dst = slices.Insert(dst, start, []byte("(?s)")...)
	}
	return dst, nil
}

// patternItemSize returns the length of the escape, the class or the byte with which s begins.
func patternItemSize(s string) int {
	if s[0] == '\\' {
		return min(2, len(s))
	}
	if s[0] != '[' {
		return 1
	}
	first := len(s) - len(strings.TrimPrefix(s[1:], "^"))
	inName := false // such as [:alpha:]
	for i := first; i < len(s); i++ {
		switch {
		case s[i] == '\\':
			i++
		case strings.HasPrefix(s[i:], "[:"):
			inName = true
		case s[i] == ']' && inName && s[i-1] == ':':
			inName = false
		case s[i] == ']' && i > first:
			return i + 1
		}
	}
	return len(s)
}

// appendGroups appends the list of the groups of a match, or of the match if it has no groups.
func appendGroups(dst []byte, s string, at []int) []byte {
	if len(at) > 2 {
		at = at[2:]
	}
	dst = append(dst, '[')
	for ; len(at) > 0 && len(dst) <= vector.MaxString; at = at[2:] {
		if at[0] < 0 {
			dst = append(dst, "null,"...)
		} else {
			dst = append(jsontext.AppendBytes(dst, s[at[0]:at[1]]), ',')
		}
	}
	return jsontext.CloseList(dst)
}

func groupsOfFirstMatch(out *vector.Vec, i int, _ *match.Expression, s string, at []int, _ []*vector.Vec) error {
	if len(at) == 0 {
		return errAbsent
	}
	return out.SetText(i, appendGroups(out.Tail(), s, at))
}

// groupsOfMatches lists the groups of all matches, or of the first if the third argument is false.
func groupsOfMatches(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
	b := append(out.Tail(), '[')
	for at := range slices.Chunk(withEmptyMatches(e, args[1].Text(i), s, matches), 2+2*e.Groups()) {
		b = append(appendGroups(b, s, at), ',')
		if !args[2].Bool[i] {
			break
		}
	}
	return out.SetText(i, jsontext.CloseList(b))
}
