package function

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestLengthAndCaseOfLongStrings(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		letters := []rune("@AZ[`az{\x00\x7fmM")
		if r.IntN(2) == 0 {
			letters = append(letters, 'é', 'Я')
		}
		runes := make([]rune, r.IntN(50))
		for i := range runes {
			runes[i] = letters[r.IntN(len(letters))]
		}
		s := string(runes)
		lower, _ := toLower.append(nil, s)
		upper, _ := toUpper.append(nil, s)
		if length(s) != int64(utf8.RuneCountInString(s)) || string(lower) != strings.ToLower(s) || string(upper) != strings.ToUpper(s) {
			t.Fatalf("%q has %d characters, and is %q and %q", s, length(s), lower, upper)
		}
	}
}
