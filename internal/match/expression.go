package match

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"
)

// Expression is a regular expression for many strings. It finds the same matches as package regexp,
// which it leaves the hard cases to. Only one goroutine may use it at a time.
type Expression struct {
	full     *regexp.Regexp
	quick    *backtracker // may be nil
	required string       // a literal that every match contains; may be empty
	suffix   string       // a literal with which every string that matches ends; may be empty
	matches  []int

	automaton *dfa // nil until enough text has been searched, and if it grows too large
	searched  int  // bytes of text, up to worthDFA
	misses    int  // strings without a match since the last with one
}

// worthDFA is the length of all searched strings from which a dfa saves more time than it takes.
const worthDFA = 1 << 13

// CompileExpression is regexp.Compile. If the expression may be for few strings, it prepares no
// more until it has seen many.
func CompileExpression(pattern string, few bool) (*Expression, error) {
	full, err := regexp.Compile(pattern)
	e := &Expression{full: full}
	if err == nil && !few {
		_, err = e.prepare()
	}
	return e, err
}

// prepare sets quick, required and suffix, and returns the program.
func (e *Expression) prepare() (*syntax.Prog, error) {
	tree, err := syntax.Parse(e.full.String(), syntax.Perl)
	if err != nil {
		return nil, err
	}
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, err
	}
	e.quick = newBacktracker(prog, e.Groups())
	if prog.StartCond()&syntax.EmptyBeginText == 0 { // else most strings fail sooner without it
		e.required = requiredLiteral(tree)
	}
	if n := len(tree.Sub); tree.Op == syntax.OpConcat && n > 1 && tree.Sub[n-1].Op == syntax.OpEndText && tree.Sub[n-2].Op == syntax.OpLiteral {
		e.suffix = requiredLiteral(tree.Sub[n-2])
	}
	return prog, nil
}

// count notes that s is searched, and makes the automaton when that is worth it.
func (e *Expression) count(s string) {
	if e.searched >= worthDFA {
		return
	}
	e.searched += len(s) + 1
	if e.searched >= worthDFA {
		if prog, err := e.prepare(); err == nil {
			e.automaton = newDFA(prog)
		}
	}
}

// decide returns matched or failed, or something else if there is no automaton.
func (e *Expression) decide(s string) int32 {
	if !strings.HasSuffix(s, e.suffix) {
		return failed
	}
	if e.automaton == nil {
		return unknown
	}
	result := e.automaton.run(s)
	if result == tooLarge {
		e.automaton = nil
	}
	return result
}

// Match reports whether s has a match.
func (e *Expression) Match(s string) bool {
	e.count(s)
	if result := e.decide(s); result == matched || result == failed {
		return result == matched
	}
	if e.backtrack(s, 1) {
		return len(e.matches) > 0
	}
	return e.full.MatchString(s)
}

// requiredLiteral returns the longest literal that it finds in every match of re, or "".
func requiredLiteral(re *syntax.Regexp) (lit string) {
	switch {
	case re.Op == syntax.OpLiteral:
		// RuneError also matches invalid bytes.
		if lit := string(re.Rune); re.Flags&syntax.FoldCase == 0 && !strings.ContainsRune(lit, utf8.RuneError) {
			return lit
		}
	case re.Op == syntax.OpConcat, re.Op == syntax.OpCapture, re.Op == syntax.OpPlus, re.Op == syntax.OpRepeat && re.Min > 0:
		for _, sub := range re.Sub {
			if s := requiredLiteral(sub); len(s) > len(lit) {
				lit = s
			}
		}
	}
	return lit
}

// Groups returns the number of groups in parentheses.
func (e *Expression) Groups() int { return e.full.NumSubexp() }

// MatchesEmpty is Match of the empty string, but keeps the result of Find valid.
func (e *Expression) MatchesEmpty() bool { return e.full.MatchString("") }

// Prefilter sets candidates[i] to false if strs[i] lacks a literal that every match contains, and
// to true otherwise.
func (e *Expression) Prefilter(candidates []bool, strs []string) {
	Contains(candidates, strs, e.required)
}

// Find returns the first n matches in s, or all if n is negative, until its next call. Each is the
// start and the end of the match, and then those of each group, or -1 if a group has no part in it.
func (e *Expression) Find(s string, n int) []int {
	e.count(s)
	if e.misses > 1 && e.decide(s) == failed { // the automaton is quicker to find nothing
		return nil
	}
	if !e.backtrack(s, n) {
		e.matches = e.matches[:0]
		if e.decide(s) != failed {
			for _, m := range e.full.FindAllStringSubmatchIndex(s, n) {
				e.matches = append(e.matches, m...)
			}
		}
	}
	e.misses++
	if len(e.matches) > 0 {
		e.misses = 0
	}
	return e.matches
}

// backtrack sets e.matches to the result of Find, or returns false.
func (e *Expression) backtrack(s string, n int) bool {
	b := e.quick
	if b == nil {
		return false
	}
	e.matches = e.matches[:0]
	b.begin(s)
	for at, previous, left := 0, -1, n; left != 0 && b.find(at); {
		start, end := b.groups[0], b.groups[1]
		if end > at || start != previous { // an empty match does not count directly after another
			e.matches = append(e.matches, b.groups...)
			left--
		}
		if b.anchored {
			break
		}
		previous = end
		if end > at {
			at = end
		} else {
			_, w := utf8.DecodeRuneInString(s[at:])
			at += max(w, 1)
		}
	}
	b.s = ""
	return b.steps >= 0
}
