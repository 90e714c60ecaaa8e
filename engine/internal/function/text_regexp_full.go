package function

import (
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// SimilarPattern returns the regular expression for a pattern of PostgreSQL's SIMILAR TO and its
// escape character.
var SimilarPattern = &Func{Name: "SIMILAR PATTERN", Class: classString, Usage: "s SIMILAR TO pattern [ESCAPE c]",
	Overloads: allSafeIf(constantAt(1, func(escape Known) bool { return length(escape.Text) <= 1 }),
		text2(similarPattern))}

var fullMatch = Overload{Args: []column.Type{column.String, column.String, column.String}, Optional: 1, Result: column.Bool, Prepare: func() Kernel {
	cache := regexpCache{}
	anchored := formatCache[string]{compile: func(pattern string) (string, error) {
		_, err := cache.compile(pattern, "", true) // a)|(b would pass in parentheses
		return anchor(pattern), err
	}}
	return func(args []*vector.Vec, out *vector.Vec) error {
		strs, patterns := args[0].Strings(), args[1].Strings()
		steady := args[1].Const && args[len(args)-1].Const
		var e *match.Expression
		return eachRow(out, func(i int) error {
			if e == nil || !steady {
				flags := ""
				if len(args) > 2 {
					flags = args[2].Text(i)
				}
				pattern, err := anchored.get(patterns[i])
				if err == nil {
					e, err = cache.compile(pattern, flags, !steady)
				}
				if err != nil {
					return err
				}
			}
			out.Bool[i] = e.Match(strs[i])
			return nil
		})
	}
}}.safeIf(validFullMatch)

func validFullMatch(args []Known) bool {
	anchored := slices.Clone(args)
	anchored[1].Text = anchor(args[1].Text)
	return validRegexp(-1)(args) && validRegexp(2)(anchored)
}

func anchor(pattern string) string { return `\A(?:` + pattern + `)\z` }

// regexpEscape appends s with a backslash before all ASCII but letters, digits and _.
func regexpEscape(dst []byte, s string) ([]byte, error) {
	for _, c := range bytesOf(s) {
		switch {
		case c == 0:
			dst = append(dst, `\x00`...)
		case c >= utf8.RuneSelf || c == '_' || digit(c) < 36:
			dst = append(dst, c)
		default:
			dst = append(dst, '\\', c)
		}
	}
	return dst, nil
}

var errLongEscape = sqlstate.New(sqlstate.InvalidEscapeSequence, "the escape must be one character, or empty")

func similarPattern(dst []byte, pattern, escape string) ([]byte, error) {
	if length(escape) > 1 {
		return nil, errLongEscape
	}
	dst = append(dst, "(?s)"...)
	escaped := false
	depth, first := 0, 0 // the open brackets, and where the outermost class has its first member
	for i := 0; i < len(pattern); {
		_, size := utf8.DecodeRuneInString(pattern[i:])
		char := pattern[i : i+size]
		switch {
		case escaped && char == `"` && depth == 0: // the quote marks a part for SUBSTRING
		case escaped && size == 1:
			dst = append(dst, '\\', char[0])
		case escaped:
			dst = append(dst, char...)
		case char == escape:
		case char == `\`:
			dst = append(dst, `\\`...)
		case depth > 0:
			dst = append(dst, char...)
			switch {
			case char == "^" && i == first && pattern[i-1] == '[':
				first++
			case char == "]" && i > first:
				depth--
			case char == "[" && i+1 < len(pattern) && pattern[i+1] == ':':
				depth++
			}
		case char == "[":
			dst, depth, first = append(dst, '['), 1, i+1
		case char == "%":
			dst = append(dst, ".*"...)
		case char == "_":
			dst = append(dst, '.')
		case char == "(":
			dst = append(dst, "(?:"...)
		case char == "." || char == "^" || char == "$":
			dst = append(dst, '\\', char[0])
		default:
			dst = append(dst, char...)
		}
		escaped = !escaped && char == escape
		i += size
	}
	return dst, nil
}
