package kernel

import (
	"bytes"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// All sequences of bytes at the borders of UTF-8, at all places of a text.
func TestValidUTF8(t *testing.T) {
	const borders = "\x7f\x80\x8f\x90\x9f\xa0\xbf\xc0\xc1\xc2\xdf\xe0\xe1\xed\xef\xf0\xf1\xf4\xf5\xff"
	has, widest := detect()
	defer func() { width = widest }()
	for _, width = range slices.Compact([]int{0, widest}) {
		text := bytes.Repeat([]byte{'a'}, 75)
		for i := 0; has && i < 20*20*20*20; i++ {
			place := text[rand.Intn(len(text)-3):][:4]
			copy(place, []byte{borders[i%20], borders[i/20%20], borders[i/400%20], borders[i/8000]})
			if ValidUTF8(text) != utf8.Valid(text) {
				t.Fatalf("%q in %s", text, Instructions())
			}
			copy(place, "aaaa")
		}
	}
}

func FuzzValidUTF8(f *testing.F) {
	for n := range 12 {
		f.Add([]byte(strings.Repeat("aé€😀", 20)[n:]), uint8(n))
		f.Add([]byte(strings.Repeat("a", n)+strings.Repeat("é€😀", longest/8)), uint8(n%2))
	}
	f.Fuzz(func(t *testing.T, text []byte, cut uint8) {
		if text = text[:max(len(text)-int(cut), 0)]; ValidUTF8(text) != utf8.Valid(text) {
			t.Errorf("%.200q", text)
		}
	})
}
