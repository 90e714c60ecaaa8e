package function

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// regexpCache compiles regular expressions, and caches some of them.
type regexpCache map[[2]string]*match.Expression

const (
	maxExpressions = 64
	// A join may test each text against a table of short patterns, so more of these are cached.
	maxShortExpressions, shortPattern = 512, 32

	maxPattern = 1 << 18 // bytes; a compiled expression takes up to a thousand times as much
)

// compile returns an expression. few says that it may serve only one string.
func (c regexpCache) compile(pat, flags string, few bool) (*match.Expression, error) {
	if e, ok := c[[2]string{pat, flags}]; ok {
		return e, nil
	}
	if len(pat) > maxPattern {
		return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"a regular expression of %d bytes is too long: the limit is %d; write several with OR", len(pat), maxPattern)
	}
	ignoreCase, set := "", ""
	for _, f := range flags {
		switch f {
		case 'i':
			ignoreCase = "i"
		case 'c': // the last of i and c wins
			ignoreCase = ""
		case 'm':
			set += "m"
		case 'n', 's':
			set += "s" // the dot also matches line ends
		case 'u', 'g': // only \n ends a line, and all matches are replaced; this is always so
		default:
			return nil, fmt.Errorf("unknown flag %q: the flags are c (case matters), i (it does not), m (lines), n or s (dot "+
				"matches line ends), g (replace all), u (only \\n ends a line)", f)
		}
	}
	pat = strings.Clone(pat) // the expression has substrings of it
	full := pat
	if set += ignoreCase; set != "" {
		full = "(?" + set + ")" + pat
	}
	e, err := match.CompileExpression(full, few)
	if err != nil {
		return nil, sqlstate.Errorf(sqlstate.InvalidRegularExpression, "bad regular expression '%s': %w", pat, err)
	}
	if len(c) >= maxShortExpressions || len(c) >= maxExpressions && len(pat) > shortPattern {
		clear(c)
	}
	c[[2]string{pat, strings.Clone(flags)}] = e
	return e, nil
}

// regexpRow computes row i from its string, and from the matches in it: see match.Expression.Find.
type regexpRow func(out *vector.Vec, i int, e *match.Expression, s string, at []int, args []*vector.Vec) error

// regexpOverload returns an overload with the arguments (s, pattern, more...). flags is the index
// of the argument with flags, or -1. f needs the first n matches, or all if n is -1. If n is 0,
// the result is whether there is a match, and f is nil. If f can fail, the caller must replace the
// safety.
func regexpOverload(result column.Type, more []column.Type, optional, flags, n int, f regexpRow) Overload {
	types := append([]column.Type{column.String, column.String}, more...)
	return Overload{Args: types, Optional: optional, Result: result, Prepare: func() Kernel {
		cache, candidates := regexpCache{}, []bool(nil)
		return func(args []*vector.Vec, out *vector.Vec) error {
			strs, pats := args[0].Strings(), args[1].Strings()
			steady := args[1].Const && (flags < 0 || flags >= len(args) || args[flags].Const)
			var e *match.Expression
			return eachRow(out, func(i int) (err error) {
				if e == nil || !steady {
					flag := ""
					if flags >= 0 && flags < len(args) {
						flag = args[flags].Strings()[i]
					}
					if e, err = cache.compile(pats[i], flag, !steady); err != nil {
						return err
					}
					if steady {
						candidates = slices.Grow(candidates[:0], len(strs))[:len(strs)]
						e.Prefilter(candidates, strs)
					}
				}
				if n == 0 {
					out.Bool[i] = (!steady || candidates[i]) && e.Match(strs[i])
					return nil
				}
				if steady && !candidates[i] {
					return f(out, i, e, strs[i], nil, args)
				}
				return f(out, i, e, strs[i], e.Find(strs[i], n), args)
			})
		}
	}}.safeIf(validRegexp(flags))
}

func regexpExtract(out *vector.Vec, i int, e *match.Expression, s string, at []int, args []*vector.Vec) error {
	group := int64(0)
	if len(args) > 2 {
		group = args[2].Int[i]
	}
	if group < 0 || group > int64(e.Groups()) {
		return fmt.Errorf("the pattern has no group %d", group)
	}
	if len(at) == 0 || at[2*group] < 0 {
		return errAbsent
	}
	out.Str[i] = s[at[2*group]:at[2*group+1]]
	return nil
}

func regexpInstr(out *vector.Vec, i int, _ *match.Expression, s string, at []int, _ []*vector.Vec) error {
	out.Int[i] = 0
	if len(at) > 0 {
		out.Int[i] = length(s[:at[0]]) + 1
	}
	return nil
}

func regexpReplace(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
	to := args[2].Strings()[i]
	if part, ok := remainingGroup(to, s, matches, e.Groups()); ok {
		out.Str[i] = part
		return nil
	}
	b, end := out.Tail(), 0
	for at := range slices.Chunk(matches, 2+2*e.Groups()) {
		b = expand(append(b, s[end:at[0]]...), to, s, at)
		end = at[1]
		if len(b) > vector.MaxString {
			return vector.ErrTooLong
		}
	}
	out.SetTail(i, append(b, s[end:]...))
	return nil
}

// remainingGroup is regexpReplace without a copy, if one group replaces all of s.
func remainingGroup(to, s string, at []int, groups int) (_ string, ok bool) {
	if len(to) != 2 || to[0] != '\\' || len(at) != 2+2*groups || at[1]-at[0] != len(s) {
		return "", false
	}
	group := int(to[1] - '0')
	if group > min(groups, 9) || at[2*group] < 0 {
		return "", false
	}
	return s[at[2*group]:at[2*group+1]], true
}

// expand appends the replacement to for the match at of s. In it, \1 stands for the first group of
// the pattern, and \0 for the whole match. $1 does so only if the pattern has this group, because a
// $ is mostly money.
func expand(dst []byte, to, s string, at []int) []byte {
	for i := 0; i < len(to); i++ {
		c := to[i]
		if c != '$' && c != '\\' || i+1 == len(to) {
			dst = append(dst, c)
			continue
		}
		group := 2 * int(to[i+1]-'0')
		switch known := group < len(at); {
		case to[i+1]-'0' <= 9 && (known || c == '\\'):
			if known && at[group] >= 0 {
				dst = append(dst, s[at[group]:at[group+1]]...)
			}
			i++
		case c == '\\':
			dst = append(dst, to[i+1])
			i++
		default:
			dst = append(dst, c)
		}
	}
	return dst
}
