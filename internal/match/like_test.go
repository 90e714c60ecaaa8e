package match

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// chars splits s into characters. An invalid byte counts as one.
func chars(s string) []string {
	var c []string
	for s != "" {
		_, w := utf8.DecodeRuneInString(s)
		c = append(c, s[:w])
		s = s[w:]
	}
	return c
}

// likeModel is a simple LIKE that tries all possibilities.
func likeModel(s, pat []string, escape string) bool {
	switch {
	case len(pat) == 0:
		return len(s) == 0
	case pat[0] == escape && len(pat) > 1 && (escape != `\` || strings.Contains(`%_\`, pat[1])):
		pat = pat[1:]
	case pat[0] == "%":
		for i := range len(s) + 1 {
			if likeModel(s[i:], pat[1:], escape) {
				return true
			}
		}
		return false
	case pat[0] == "_":
		return len(s) > 0 && likeModel(s[1:], pat[1:], escape)
	}
	return len(s) > 0 && s[0] == pat[0] && likeModel(s[1:], pat[1:], escape)
}

func FuzzLike(f *testing.F) {
	for _, pat := range []string{"", "%", "a%", "%a", "%a%", "a%b", "a_b", "%_a_%b%", `a\%`, `\`, `\a%`, `\\a`, "%é_", "__%", "%%", "%ab%ab"} {
		f.Add("abéab", pat, `\`)
		f.Add("a%b\xffa", pat, "a")
		f.Add("aab", pat, "%")
	}
	f.Fuzz(func(t *testing.T, s, pat, escape string) {
		if len(s) > 20 || len(pat) > 10 || !utf8.ValidString(pat+escape) || utf8.RuneCountInString(escape) > 1 {
			return
		}
		p, err := Compile(pat, escape)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := p.Match(s), likeModel(chars(s), chars(pat), escape); got != want {
			t.Errorf("%q LIKE %q ESCAPE %q = %v, want %v", s, pat, escape, got, want)
		}
		if p.Match(s) && !MayMatch(s, pat, escape) {
			t.Errorf("MayMatch rejects %q LIKE %q ESCAPE %q", s, pat, escape)
		}
	})
}

func TestMayMatchKeepsAllMatches(t *testing.T) {
	subjects, rejected := words([]string{"a", "é", "%", `\`}, 3), 0
	for _, pat := range words([]string{"a", "é", "_", "%", `\`}, 4) {
		for _, escape := range []string{"", `\`, "%", "_", "a", "é"} {
			for _, s := range subjects {
				if MayMatch(s, pat, escape) {
					continue
				}
				rejected++
				if likeModel(chars(s), chars(pat), escape) {
					t.Fatalf("MayMatch rejects %q LIKE %q ESCAPE %q", s, pat, escape)
				}
			}
		}
	}
	if rejected == 0 {
		t.Error("MayMatch rejects nothing")
	}
}

// TestLikeOfAllShortStrings compares LIKE with the model for all short strings and patterns of a
// few characters.
func TestLikeOfAllShortStrings(t *testing.T) {
	subjects := words([]string{"a", "b", "é"}, 5)
	for _, pat := range words([]string{"a", "é", "_", "%"}, 4) {
		p, err := Compile(pat, `\`)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range subjects {
			if got, want := p.Match(s), likeModel(chars(s), chars(pat), `\`); got != want {
				t.Errorf("%q LIKE %q = %v, want %v", s, pat, got, want)
			}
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

func TestLikeShapes(t *testing.T) {
	for pat, want := range map[string]shape{
		"": equal, "abc": equal, "abc%": prefix, "%abc": suffix, "%abc%": contains, "%": anything, "%%": anything, "%%a%%": contains,
		"a%b": general, "_": general, "a_%": general, `a\%%`: prefix,
	} {
		p, err := Compile(pat, `\`)
		if err != nil || p.shape != want {
			t.Errorf("%q has shape %d, want %d (%v)", pat, p.shape, want, err)
		}
	}
}

func TestLikeIsNotExponential(t *testing.T) {
	p, err := Compile(strings.Repeat("%a_", 200)+"%b", `\`)
	if err != nil {
		t.Fatal(err)
	}
	if p.Match(strings.Repeat("a", 10000)) {
		t.Error("matches a string without b")
	}
}
