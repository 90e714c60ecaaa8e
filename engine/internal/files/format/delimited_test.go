package format

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestScanFieldFindsEachByteAnywhere(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20000 {
		b := []byte(strings.Repeat("a", random.IntN(30)))
		for n := random.IntN(3); n > 0 && len(b) > 0; n-- {
			const awkward = "\"\r\n;\x00\x01\x0b!#:<\x80\xa2\xff"
			b[random.IntN(len(b))] = awkward[random.IntN(len(awkward))]
		}
		s := string(b)
		quote, splits, ascii := scanField(s, ';')
		if quote != strings.Contains(s, `"`) || splits != strings.ContainsAny(s, "\r\n;") ||
			ascii == strings.ContainsFunc(s, func(r rune) bool { return r >= 0x80 }) {
			t.Fatalf("%q: quote %v, splits %v, ascii %v", s, quote, splits, ascii)
		}
	}
}
