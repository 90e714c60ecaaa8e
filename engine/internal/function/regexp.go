package function

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

// expression is a compiled regular expression.
type expression struct {
	*regexp.Regexp
	lit   string // the literal that the expression matches, if isLit
	isLit bool
}

func (e *expression) match(s string) bool {
	if e.isLit {
		return strings.Contains(s, e.lit)
	}
	return e.MatchString(s)
}

// regexpCache compiles regular expressions, and caches up to maxExpressions of them.
type regexpCache map[[2]string]*expression

const (
	maxExpressions = 64
	maxPattern     = 1 << 18 // bytes; a compiled expression takes up to a thousand times as much
)

func (c regexpCache) compile(pat, flags string) (*expression, error) {
	if e, ok := c[[2]string{pat, flags}]; ok {
		return e, nil
	}
	if len(pat) > maxPattern {
		return nil, fmt.Errorf("a regular expression of %d bytes is too long: the limit is %d; write several with OR", len(pat), maxPattern)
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
			return nil, fmt.Errorf("unknown flag %q: the flags are c (case matters), i (it does not), m (lines), n or s (dot matches line ends), g (replace all), u (only \\n ends a line)", f)
		}
	}
	pat = strings.Clone(pat) // the expression has substrings of it
	full := pat
	if set += ignoreCase; set != "" {
		full = "(?" + set + ")" + pat
	}
	re, err := regexp.Compile(full)
	if err != nil {
		return nil, fmt.Errorf("bad regular expression '%s': %w", pat, err)
	}
	e := &expression{Regexp: re}
	e.lit, e.isLit = literalOf(full)
	if len(c) >= maxExpressions {
		clear(c)
	}
	c[[2]string{pat, strings.Clone(flags)}] = e
	return e, nil
}

// literalOf returns the literal that a regular expression matches, if it has no operators.
// Regexp.LiteralPrefix is not enough, because it ignores anchors.
func literalOf(pat string) (string, bool) {
	re, err := syntax.Parse(pat, syntax.Perl)
	if err != nil || re.Op != syntax.OpLiteral || re.Flags&syntax.FoldCase != 0 {
		return "", false
	}
	lit := string(re.Rune)
	return lit, !strings.ContainsRune(lit, utf8.RuneError) // RuneError also matches invalid bytes
}

// regexpOverload returns an overload with the arguments (s, pattern, more...). f computes a row
// from its string, its compiled pattern and all arguments. flags is the index of the argument with
// flags, or -1.
func regexpOverload(result column.Type, more []column.Type, optional, flags int, f func(out *vector.Vec, i int, e *expression, s string, args []*vector.Vec) error) Overload {
	types := append([]column.Type{column.String, column.String}, more...)
	return Overload{Args: types, Optional: optional, Result: result, Prepare: func() Kernel {
		cache := regexpCache{}
		return func(args []*vector.Vec, out *vector.Vec) error {
			strs, pats := args[0].Strings(), args[1].Strings()
			steady := args[1].Const && (flags < 0 || flags >= len(args) || args[flags].Const)
			var e *expression
			return eachRow(out, func(i int) (err error) {
				if e == nil || !steady {
					flag := ""
					if flags >= 0 && flags < len(args) {
						flag = args[flags].Strings()[i]
					}
					if e, err = cache.compile(pats[i], flag); err != nil {
						return err
					}
				}
				return f(out, i, e, strs[i], args)
			})
		}
	}}
}

func regexpMatch(out *vector.Vec, i int, e *expression, s string, _ []*vector.Vec) error {
	out.Bool[i] = e.match(s)
	return nil
}

func regexpSubstr(out *vector.Vec, i int, e *expression, s string, _ []*vector.Vec) error {
	at := e.FindStringIndex(s)
	if at == nil {
		return errAbsent
	}
	out.Str[i] = s[at[0]:at[1]]
	return nil
}

func regexpExtract(out *vector.Vec, i int, e *expression, s string, args []*vector.Vec) error {
	group := int64(0)
	if len(args) > 2 {
		group = args[2].Int[i]
	}
	if group < 0 || group > int64(e.NumSubexp()) {
		return fmt.Errorf("the pattern has no group %d", group)
	}
	at := e.FindStringSubmatchIndex(s)
	if at == nil || at[2*group] < 0 {
		return errAbsent
	}
	out.Str[i] = s[at[2*group]:at[2*group+1]]
	return nil
}

func regexpInstr(out *vector.Vec, i int, e *expression, s string, _ []*vector.Vec) error {
	out.Int[i] = 0
	if at := e.FindStringIndex(s); at != nil {
		out.Int[i] = int64(utf8.RuneCountInString(s[:at[0]])) + 1
	}
	return nil
}

func regexpReplace(out *vector.Vec, i int, e *expression, s string, args []*vector.Vec) error {
	to := args[2].Strings()[i]
	plain := !strings.ContainsAny(to, `$\`)
	b := out.Tail()
	end := 0
	for _, at := range e.FindAllStringSubmatchIndex(s, -1) {
		b = append(b, s[end:at[0]]...)
		if plain {
			b = append(b, to...)
		} else {
			b = expand(b, to, s, at)
		}
		if end = at[1]; len(b) > maxString {
			return errTooLong
		}
	}
	out.SetTail(i, append(b, s[end:]...))
	return nil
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

// likeKernel returns a kernel for LIKE. It compiles a pattern only if it differs from the one
// before.
func likeKernel() Kernel {
	var p *match.Pattern
	var pat, escape string
	return func(args []*vector.Vec, out *vector.Vec) error {
		strs, pats := args[0].Strings(), args[1].Strings()
		steady := args[1].Const && (len(args) < 3 || args[2].Const)
		for i, s := range strs {
			if i == 0 || !steady {
				if !steady && out.IsNull(i) {
					continue
				}
				esc := `\`
				if len(args) == 3 {
					esc = args[2].Strings()[i]
				}
				if p == nil || pats[i] != pat || esc != escape {
					var err error
					pat, escape = strings.Clone(pats[i]), strings.Clone(esc)
					if p, err = match.Compile(pat, escape); err != nil {
						return err
					}
				}
			}
			out.Bool[i] = p.Match(s)
		}
		return nil
	}
}

var like = Overload{
	Args: []column.Type{column.String, column.String, column.String}, Optional: 1, Result: column.Bool, Prepare: likeKernel,
}
