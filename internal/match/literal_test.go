package match

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestLiteralsAreFoundAsByPackageStrings(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	var reused Pattern
	for range 10_000 {
		s, lit := randomText(r, 50), randomText(r, 3)
		if Index(s, lit) != strings.Index(s, lit) || HasPrefix(s, lit) != strings.HasPrefix(s, lit) || HasSuffix(s, lit) != strings.HasSuffix(s, lit) {
			t.Fatalf("%q in %q", lit, s)
		}
		pattern, escape := pick(r, "", "%", "_%")+lit+pick(r, "", "%", "%a%"), pick(r, "", "a")
		fresh, _ := Compile(pattern, escape)
		if err := reused.Set(pattern, escape); err != nil || reused.Match(s) != fresh.Match(s) {
			t.Fatalf("%q LIKE %q differs for a pattern that is used again: %v", s, pattern, err)
		}
	}
}
