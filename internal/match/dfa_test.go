package match

import (
	"math/rand/v2"
	"strconv"
	"testing"
)

func TestAutomatonMatchesWhatPackageRegexpMatches(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for i := range 800 {
		pattern := randomExpression(r, 1)
		e, _ := CompileExpression(pattern, i%2 == 0)
		e.searched = worthDFA - 1
		for range 12 {
			checkExpression(t, e, e.full, randomText(r, 10))
		}
		if e.automaton == nil {
			t.Fatalf("%q has no automaton", pattern)
		}
	}
}

func TestAutomatonWithTooManyStatesIsDropped(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	e, _ := CompileExpression("1[01]{14}$", false)
	for range 300 {
		checkExpression(t, e, e.full, strconv.FormatUint(r.Uint64(), 2))
	}
	if e.searched < worthDFA || e.automaton != nil {
		t.Error("the automaton was not made, or is still there")
	}
}

func TestSuffixesDecideOnlyWhereTheyMust(t *testing.T) {
	for _, pattern := range []string{`a.*b$`, `(?i)a.*b$`, `(?m)a.*b$`, `a.*b$|c`, `a(b|c)$`, `a.*bc?$`, `(a+)ab\z`} {
		e, _ := CompileExpression(pattern, false)
		for _, s := range []string{"", "ab", "aB", "ab\n", "ab\nx", "acx", "ac", "abc", "aab"} {
			if got := e.Match(s); got != e.full.MatchString(s) {
				t.Errorf("%s matches %q: %v", pattern, s, got)
			}
		}
	}
}
