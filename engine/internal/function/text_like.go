package function

import (
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

var like = Overload{
	Args: []column.Type{column.String, column.String, column.String}, Optional: 1, Result: column.Bool,
	Prepare: func() Kernel { return new(likeMatcher).eval },
}

// A join searches sorted strings by these functions.
var (
	// LikePrefix returns a text with which all strings begin that match a pattern.
	LikePrefix = &Func{Name: "LIKE PREFIX", Class: "kind", Usage: "LIKE PREFIX(pattern, escape)", Since: 11,
		Overloads: allSafe(text2(func(dst []byte, pattern, escape string) ([]byte, error) {
			return append(dst, match.Literal(pattern, escape)...), nil
		}))}
	// PrefixEnd returns the first string after all that begin with a prefix, or '' if there is none.
	PrefixEnd = &Func{Name: "PREFIX END", Class: "kind", Usage: "PREFIX END(prefix)", Since: 11,
		Overloads: allSafe(text1(appendPrefixEnd))}
)

func appendPrefixEnd(dst []byte, prefix string) ([]byte, error) {
	for last := len(prefix) - 1; last >= 0; last-- {
		if prefix[last] != 0xff {
			return append(append(dst, prefix[:last]...), prefix[last]+1), nil
		}
	}
	return dst, nil
}

// LikeInCase returns a kernel that computes f(s) LIKE pattern from s, if f is LOWER or UPPER, and
// otherwise nil. ILIKE is bound like this.
func LikeInCase(f *Func) Kernel {
	switch f {
	case byName["LOWER"]:
		return (&likeMatcher{letters: toLower}).eval
	case byName["UPPER"]:
		return (&likeMatcher{letters: toUpper}).eval
	}
	return nil
}

// likeMatcher is the state of a kernel of LIKE.
type likeMatcher struct {
	pattern   match.Pattern
	letters   *letterCase // the case in which the strings are matched; may be nil
	text      []byte      // memory for some converted strings
	converted []string
}

func (m *likeMatcher) eval(args []*vector.Vec, out *vector.Vec) error {
	strs, patterns := args[0].Strings(), args[1].Strings()
	steady := args[1].Const && (len(args) < 3 || args[2].Const)
	for i, s := range strs {
		if !steady && out.IsNull(i) {
			continue
		}
		escape := `\`
		if len(args) == 3 {
			escape = args[2].Text(i)
		}
		if m.letters != nil && !steady {
			m.text, _ = m.letters.append(m.text[:0], s)
			s = stringOf(m.text)
		}
		if !steady && !match.MayMatch(s, patterns[i], escape) {
			out.Bool[i] = false
			continue
		}
		if err := m.pattern.Set(patterns[i], escape); err != nil {
			return err
		}
		if steady {
			return m.matchAll(out, strs)
		}
		out.Bool[i] = m.pattern.Match(s)
	}
	return nil
}

// matchAll converts as many strings at a time as stay in the processor's cache.
func (m *likeMatcher) matchAll(out *vector.Vec, strs []string) error {
	if m.letters == nil {
		m.pattern.MatchAll(out.Bool, strs)
		return nil
	}
	if prefix := m.pattern.Prefix(); prefix != "" {
		m.matchPrefix(out.Bool, strs, prefix)
		return nil
	}
	for done := 0; done < len(strs); done += len(m.converted) {
		if out.Stop != nil {
			if err := out.Stop(); err != nil {
				return err
			}
		}
		m.convert(strs[done:][:vector.FirstText(strs[done:], 1<<14)])
		m.pattern.MatchAll(out.Bool[done:], m.converted)
	}
	return nil
}

// matchPrefix converts no more of a string than the prefix can match, and nothing if its first byte
// decides.
func (m *likeMatcher) matchPrefix(matches []bool, strs []string, prefix string) {
	clear(matches)
	for i, s := range strs {
		if s != "" && (s[0]|0x20 == prefix[0]|0x20 || s[0] >= utf8.RuneSelf) {
			m.text, _ = m.letters.append(m.text[:0], take(s, int64(len(prefix))))
			matches[i] = match.HasPrefix(stringOf(m.text), prefix)
		}
	}
}

// convert sets m.converted to strs in the case of m.letters.
func (m *likeMatcher) convert(strs []string) {
	converted := slices.Grow(m.converted[:0], len(strs))[:len(strs)]
	m.converted = converted
	if all := match.Joined(strs); all != "" {
		m.text, _ = extend(m.text[:0], len(all))
		if m.letters.convertJoined(converted, m.text, all, strs) {
			return
		}
	}
	text := m.text[:0]
	for i, s := range strs {
		start := len(text)
		text, _ = m.letters.append(text, s)
		converted[i] = stringOf(text[start:])
	}
	m.text = text
}

// contains is CONTAINS.
var contains = Overload{Args: []column.Type{column.String, column.String}, Result: column.Bool, Eval: func(args []*vector.Vec, out *vector.Vec) error {
	strs, parts := args[0].Strings(), args[1].Strings()
	if args[1].Const && len(parts) > 0 {
		match.Contains(out.Bool, strs, parts[0])
		return nil
	}
	for i, s := range strs {
		out.Bool[i] = match.Index(s, parts[i]) >= 0
	}
	return nil
}}
