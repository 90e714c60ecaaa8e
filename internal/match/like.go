package match

import (
	"errors"
	"slices"
	"strings"
	"unicode/utf8"
	"unsafe"
)

// Pattern is a compiled LIKE pattern. It consists of the segments between the % signs. Any text may
// stand between two segments. The first segment must match at the start of the string, and the last
// at its end; they are empty if the pattern begins or ends with %.
type Pattern struct {
	shape    shape
	lit      string // the literal, unless the shape is general
	segments []segment

	source       []byte // the escape character and the pattern
	escapeLength int
	pieces       []piece // memory of the segments
	text         []byte  // memory of the literals
}

// shape is a kind of pattern. All but general have a quick test.
type shape uint8

const (
	general  shape = iota
	equal          // lit
	prefix         // lit%
	suffix         // %lit
	contains       // %lit%
	anything       // %
)

// segment is the text between two %: literals, and _ for single characters.
type segment []piece

// piece is a number of _ and then a literal.
type piece struct {
	skip int
	lit  string
}

var errEscape = errors.New("LIKE: ESCAPE must be one character")

// Compile compiles a LIKE pattern. escape is a single character that makes the next one a literal,
// or empty if there is none. A backslash does so only before %, _ and another backslash, because it
// is also a character of paths.
func Compile(pat, escape string) (*Pattern, error) {
	p := &Pattern{}
	if err := p.Set(pat, escape); err != nil {
		return nil, err
	}
	return p, nil
}

// Set makes p what Compile returns, in the memory that p has.
func (p *Pattern) Set(pat, escape string) error {
	if p.segments != nil && pat == string(p.source[p.escapeLength:]) && escape == string(p.source[:p.escapeLength]) {
		return nil
	}
	if len(escape) > 1 && utf8.RuneCountInString(escape) > 1 {
		return errEscape
	}
	p.source, p.escapeLength = append(append(p.source[:0], escape...), pat...), len(escape)
	p.segments, p.pieces = p.segments[:0], p.pieces[:0]
	p.text = slices.Grow(p.text[:0], len(pat))
	lit, skip, first := p.text, 0, 0 // first is the piece that begins the segment
	flush := func() {
		if skip > 0 || len(lit) > 0 {
			p.pieces = append(p.pieces, piece{skip, unsafe.String(unsafe.SliceData(lit), len(lit))})
		}
		skip, lit = 0, lit[len(lit):]
	}
	for i := 0; i < len(pat); {
		switch {
		case escape != "" && pat[i] == escape[0] && HasPrefix(pat[i:], escape) && i+len(escape) < len(pat) &&
			(escape != `\` || strings.IndexByte(`%_\`, pat[i+1]) >= 0):
			i += len(escape)
			_, w := utf8.DecodeRuneInString(pat[i:])
			lit = append(lit, pat[i:i+w]...)
			i += w
		case pat[i] == '%':
			flush()
			p.segments = append(p.segments, p.pieces[first:])
			first = len(p.pieces)
			for i++; i < len(pat) && pat[i] == '%' && escape != "%"; i++ {
			}
		case pat[i] == '_':
			if len(lit) > 0 {
				flush()
			}
			skip++
			i++
		default:
			lit = append(lit, pat[i])
			i++
		}
	}
	flush()
	p.segments = append(p.segments, p.pieces[first:])
	p.classify()
	return nil
}

// classify sets the shape of the pattern.
func (p *Pattern) classify() {
	p.shape = general
	if len(p.segments) > 3 {
		return
	}
	lits := make([]string, len(p.segments), 3)
	for i, s := range p.segments {
		if len(s) > 1 || len(s) == 1 && s[0].skip > 0 {
			return
		}
		if len(s) == 1 {
			lits[i] = s[0].lit
		}
	}
	switch {
	case len(lits) == 1:
		p.shape, p.lit = equal, lits[0]
	case len(lits) == 2 && lits[0] == "" && lits[1] == "":
		p.shape = anything
	case len(lits) == 2 && lits[1] == "":
		p.shape, p.lit = prefix, lits[0]
	case len(lits) == 2 && lits[0] == "":
		p.shape, p.lit = suffix, lits[1]
	case len(lits) == 3 && lits[0] == "" && lits[2] == "":
		p.shape, p.lit = contains, lits[1]
	}
}

// Name reports whether a name matches a LIKE pattern, ignoring case. Every name matches an empty
// pattern.
func Name(pattern, name string) bool {
	p, err := Compile(strings.ToLower(pattern), `\`)
	return pattern == "" || err == nil && p.Match(strings.ToLower(name))
}

// Prefix returns the literal of a pattern such as abc%, and "" for other patterns.
func (p *Pattern) Prefix() string {
	if p.shape != prefix {
		return ""
	}
	return p.lit
}

// MayMatch is false only if s does not match a valid pattern. It looks for the first literal, which
// takes far less time than Compile.
func MayMatch(s, pat, escape string) bool {
	if len(escape) > 1 {
		return true
	}
	start := 0
	for start < len(pat) && isWildcard(pat[start]) {
		start++
	}
	lit := Literal(pat[start:], escape)
	if start == 0 {
		return HasPrefix(s, lit)
	}
	return lit == "" || Index(s, lit) >= 0
}

// Literal returns a pattern up to its first wildcard or escape character.
func Literal(pat, escape string) string {
	for i := range len(pat) {
		if isWildcard(pat[i]) || escape != "" && pat[i] == escape[0] {
			return pat[:i]
		}
	}
	return pat
}

func isWildcard(c byte) bool { return c == '%' || c == '_' }

// MatchAll sets matches[i] to Match(strs[i]).
func (p *Pattern) MatchAll(matches []bool, strs []string) {
	switch lit := p.lit; p.shape {
	case prefix:
		for i, s := range strs {
			matches[i] = HasPrefix(s, lit)
		}
		return
	case suffix:
		for i, s := range strs {
			matches[i] = HasSuffix(s, lit)
		}
		return
	}
	required := "" // the longest literal between two %
	for i := 1; i < len(p.segments)-1; i++ {
		for _, piece := range p.segments[i] {
			if len(piece.lit) > len(required) {
				required = piece.lit
			}
		}
	}
	Contains(matches, strs, required)
	if p.shape == contains {
		return
	}
	for i, s := range strs {
		matches[i] = matches[i] && p.Match(s)
	}
}

// Match reports whether the whole string s matches.
func (p *Pattern) Match(s string) bool {
	switch p.shape {
	case equal:
		return s == p.lit
	case prefix:
		return HasPrefix(s, p.lit)
	case suffix:
		return HasSuffix(s, p.lit)
	case contains:
		return Index(s, p.lit) >= 0
	case anything:
		return true
	}
	s, ok := p.segments[0].after(s)
	if !ok || len(p.segments) == 1 {
		return ok && s == ""
	}
	last := len(p.segments) - 1
	s, ok = p.segments[last].before(s)
	if !ok {
		return false
	}
	for _, g := range p.segments[1:last] { // the leftmost match leaves the most text for the others
		if s, ok = g.find(s); !ok {
			return false
		}
	}
	return true
}

// after matches g at the start of s, and returns the text after the match.
func (g segment) after(s string) (string, bool) {
	for _, p := range g {
		for range p.skip {
			if s == "" {
				return "", false
			}
			_, w := utf8.DecodeRuneInString(s)
			s = s[w:]
		}
		if !HasPrefix(s, p.lit) {
			return "", false
		}
		s = s[len(p.lit):]
	}
	return s, true
}

// before matches g at the end of s, and returns the text before the match.
func (g segment) before(s string) (string, bool) {
	for i := len(g) - 1; i >= 0; i-- {
		if !HasSuffix(s, g[i].lit) {
			return "", false
		}
		s = s[:len(s)-len(g[i].lit)]
		for range g[i].skip {
			if s == "" {
				return "", false
			}
			_, w := utf8.DecodeLastRuneInString(s)
			s = s[:len(s)-w]
		}
	}
	return s, true
}

// find finds the leftmost match of g in s, and returns the text after it.
func (g segment) find(s string) (string, bool) {
	for {
		if g[0].skip == 0 {
			i := Index(s, g[0].lit)
			if i < 0 {
				return "", false
			}
			s = s[i:]
		}
		if rest, ok := g.after(s); ok {
			return rest, true
		}
		if s == "" {
			return "", false
		}
		_, w := utf8.DecodeRuneInString(s)
		s = s[w:]
	}
}
