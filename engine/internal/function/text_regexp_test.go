package function

import (
	"regexp"
	"testing"
)

// checkMatch compares a match with one by package regexp alone, without our shortcuts.
func checkMatch(t *testing.T, s, pat string) {
	model, err := regexp.Compile(pat)
	e, err2 := regexpCache{}.compile(pat, "", false)
	if (err != nil) != (err2 != nil) {
		t.Fatalf("REGEXP '%s': %v, want %v", pat, err2, err)
	}
	if err != nil {
		return
	}
	candidate := []bool{false}
	e.Prefilter(candidate, []string{s})
	if (candidate[0] && len(e.Find(s, 1)) > 0) != model.MatchString(s) {
		t.Errorf("%q REGEXP %q is not %v", s, pat, model.MatchString(s))
	}
}

func FuzzRegexp(f *testing.F) {
	for _, pat := range []string{"", "abc", "^abc$", "^abc", "abc$", `\Aabc\z`, `abc\b`, "a|b", "(abc)", "(?i)abc", "a{2}", `a\.b`, "\ufffd", "(?m)^b$", "a.c"} {
		f.Add("aabcc", pat)
		f.Add("ABC", pat)
		f.Add("a\nb\xff", pat)
	}
	f.Fuzz(func(t *testing.T, s, pat string) {
		if len(pat) < 100 {
			checkMatch(t, s, pat)
		}
	})
}

// TestRegexpOfAllShortPatterns compares REGEXP with package regexp for all short strings and
// patterns of a small alphabet.
func TestRegexpOfAllShortPatterns(t *testing.T) {
	subjects := append(words([]string{"a", "b", "."}, 3), "\ufffd", "\xff", "A\na", "aabcc")
	for _, pat := range words([]string{"a", "b", "^", "$", `\b`, `\.`, ".", "|", "(?i)", "\ufffd"}, 3) {
		for _, s := range subjects {
			checkMatch(t, s, pat)
		}
	}
}

// words returns all words of up to n letters.
func words(letters []string, n int) []string {
	all := []string{""}
	for from := 0; n > 0; n-- {
		to := len(all)
		for _, w := range all[from:to] {
			for _, l := range letters {
				all = append(all, w+l)
			}
		}
		from = to
	}
	return all
}

func TestRemainingGroupIsTheWholeReplacement(t *testing.T) {
	taken := 0
	for _, pat := range words([]string{"(a)?", "(.*)", "b", "^", "|"}, 3) {
		e, err := regexpCache{}.compile(pat, "", false)
		if err != nil {
			t.Fatal(err)
		}
		model := regexp.MustCompile(pat)
		for _, s := range words([]string{"a", "b", "\n"}, 3) {
			for to, same := range map[string]string{`\0`: "$0", `\1`: "$1", `\2`: "$2", `\.`: ".", "a1": "a1"} {
				got, ok := remainingGroup(to, s, e.Find(s, -1), e.Groups())
				if !ok {
					continue
				}
				taken++
				if want := model.ReplaceAllString(s, same); got != want {
					t.Fatalf("%q with %s for %s is %q, want %q", s, to, pat, got, want)
				}
			}
		}
	}
	if taken == 0 {
		t.Error("no group has replaced a whole string")
	}
}
