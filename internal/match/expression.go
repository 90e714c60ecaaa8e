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
	matches  []int
}

// CompileExpression is regexp.Compile. If the expression is for few strings, it prepares no more.
func CompileExpression(pattern string, few bool) (*Expression, error) {
	full, err := regexp.Compile(pattern)
	if err != nil || few {
		return &Expression{full: full}, err
	}
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil, err
	}
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, err
	}
	e := &Expression{full: full, quick: newBacktracker(prog, full.NumSubexp())}
	if prog.StartCond()&syntax.EmptyBeginText == 0 { // else most strings fail sooner without it
		e.required = requiredLiteral(tree)
	}
	return e, nil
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

// Prefilter sets candidates[i] to false if strs[i] lacks a literal that every match contains, and
// to true otherwise.
func (e *Expression) Prefilter(candidates []bool, strs []string) {
	Contains(candidates, strs, e.required)
}

// Find returns the first n matches in s, or all if n is negative, until its next call. Each is the
// start and the end of the match, and then those of each group, or -1 if a group has no part in it.
func (e *Expression) Find(s string, n int) []int {
	e.matches = e.matches[:0]
	if b := e.quick; b != nil {
		b.begin(s)
		for at, previous, left := 0, -1, n; left != 0 && b.find(at); {
			start, end := b.groups[0], b.groups[1]
			if end > at || start != previous { // an empty match does not count directly after another
				e.matches, left = append(e.matches, b.groups...), left-1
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
		if b.steps >= 0 {
			return e.matches
		}
		e.matches = e.matches[:0]
	}
	for _, m := range e.full.FindAllStringSubmatchIndex(s, n) {
		e.matches = append(e.matches, m...)
	}
	return e.matches
}
