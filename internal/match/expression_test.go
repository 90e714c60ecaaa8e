package match

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// checkExpression compares all matches with those of package regexp. It returns false if that has
// found them for e, too.
func checkExpression(t *testing.T, e *Expression, model *regexp.Regexp, s string) (quick bool) {
	if got := e.Match(s); got != model.MatchString(s) {
		t.Fatalf("%q matches %q: %v", model, s, got)
	}
	for _, n := range []int{1, -1} {
		want := slices.Concat(model.FindAllStringSubmatchIndex(s, n)...)
		if got := e.Find(s, n); !slices.Equal(got, want) {
			t.Fatalf("%d matches of %q in %q are %v, want %v", n, model, s, got, want)
		}
	}
	candidate := []bool{false}
	e.Prefilter(candidate, []string{s})
	if !candidate[0] && model.MatchString(s) {
		t.Fatalf("the prefilter of %q drops %q", model, s)
	}
	return e.quick != nil && e.quick.steps >= 0
}

func pick(r *rand.Rand, from ...string) string { return from[r.IntN(len(from))] }

func randomText(r *rand.Rand, most int) (s string) {
	for range r.IntN(most + 1) {
		s += pick(r, "a", "a", "b", "ab", "/", "k", "K", "\u212a", "é", "я", "\n", " ", "\xff", "\xa9", "\xc3", "\ufffd")
	}
	return s
}

func randomExpression(r *rand.Rand, depth int) (pattern string) {
	for range 1 + r.IntN(4) {
		atom := pick(r, "a", "b", "ab", "/", "é", ".", "[^/]", `\w`, `\W`, "[a-я]", "[^é]", "(?i:k)", "(?i:ab)", "(?s:.)", "\ufffd",
			"^", "$", `\b`, `\B`, "(?m:^)", "(?m:$)", `[^\x00-\x{10ffff}]`)
		if depth > 0 && r.IntN(3) == 0 {
			atom = pick(r, "(", "(?:") + randomExpression(r, depth-1) + pick(r, "", "", "|", "|"+randomExpression(r, depth-1)) + ")"
		}
		pattern += atom + pick(r, "", "", "", "", "*", "+", "?", "*?", "+?", "??", "{2}", "{0}", "{1,3}")
	}
	return pattern
}

func TestExpressionsFindWhatPackageRegexpFinds(t *testing.T) {
	r, quick, all := rand.New(rand.NewPCG(1, 2)), 0, 0
	for range 2500 {
		pattern := randomExpression(r, 2)
		e, err := CompileExpression(pattern, false)
		if err != nil {
			t.Fatal(err)
		}
		for model, i := regexp.MustCompile(pattern), 0; i < 12; i++ {
			all++
			if checkExpression(t, e, model, randomText(r, 10)) {
				quick++
			}
		}
	}
	if quick < all*3/4 { // it gives up on loops that match nothing
		t.Errorf("the backtracker has found only %d of %d answers", quick, all)
	}
}

func TestHardExpressionsAreLeftToPackageRegexp(t *testing.T) {
	for _, pattern := range []string{"(a*)*b", "(a|aa)+b", "a*a*a*a*b", "(a)*", strings.Repeat("a?", 600)} {
		e, err := CompileExpression(pattern, false)
		if err != nil {
			t.Fatal(err)
		}
		if checkExpression(t, e, regexp.MustCompile(pattern), strings.Repeat("a", 3000)) {
			t.Errorf("%.20s was not given up", pattern)
		}
	}
}

func FuzzExpression(f *testing.F) {
	f.Add("https://www.example.org/a?b", `^https?://(?:www\.)?([^/]+)/.*$`)
	f.Add("a\xffé b", `(\pL+|.)\b`)
	f.Add("\ufffdab", `^\x{d800}[^/][^/]`)
	f.Fuzz(func(t *testing.T, s, pattern string) {
		if model, err := regexp.Compile(pattern); err == nil && len(pattern) < 100 {
			e, err := CompileExpression(pattern, false)
			if err != nil {
				t.Fatal(err)
			}
			checkExpression(t, e, model, s)
			e.searched = worthDFA - 1
			checkExpression(t, e, model, s)
		}
	})
}

func TestContainsInStringsThatLieAnywhere(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 600 {
		text, lit := randomText(r, 200)+strings.Repeat(randomText(r, 40), r.IntN(600)), randomText(r, 4)
		var strs []string
		for at, longest := 0, 1+r.IntN(150); at < len(text); {
			n := min(r.IntN(longest+1), len(text)-at)
			strs = append(strs, text[at:at+n])
			at += n
			switch r.IntN(40) {
			case 0:
				at += r.IntN(2 * maxGap)
			case 1:
				strs = append(strs, "", strings.Clone(strs[len(strs)-1]), text[:n])
			}
		}
		found := slices.Repeat([]bool{true}, len(strs))
		Contains(found, strs, lit)
		for i, s := range strs {
			if found[i] != strings.Contains(s, lit) {
				t.Fatalf("%q in string %d, %q: %v", lit, i, s, found[i])
			}
		}
		p, _ := Compile("%"+lit+"%_"+randomText(r, 2)+pick(r, "", "%"), "")
		p.MatchAll(found, strs)
		for i, s := range strs {
			if found[i] != p.Match(s) {
				t.Fatalf("%+v in string %d, %q: %v", p, i, s, found[i])
			}
		}
	}
}

func TestHostsAreFoundAsByPackageRegexp(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, pattern := range []string{`^https?://(?:www\.)?([^/]+)/.*$`, `(https://|http://www\.)(.+)(.+)/`} {
		e, err := CompileExpression(pattern, false)
		if err != nil {
			t.Fatal(err)
		}
		for range 2000 {
			s := pick(r, "http://", "https://", "https:/") + pick(r, "", "www.", "www") + randomText(r, 12)
			checkExpression(t, e, e.full, s)
		}
	}
}
