package readoptions

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/eau2db/eau2/internal/sqltext"
)

// Rename returns the names that columns get from Names and NormalizeNames.
func (o *Options) Rename(names []string) ([]string, error) {
	if len(o.Names) > len(names) {
		return nil, fmt.Errorf("the option names has %d names, and the file has only %d columns", len(o.Names), len(names))
	}
	renamed, next := slices.Clone(o.Names), map[string]int{} // the number to try for a name that is taken
	for _, name := range renamed {
		next[strings.ToLower(name)] = 1
	}
	for _, name := range names[len(renamed):] {
		if o.NormalizeNames {
			name = normalized(name)
		}
		unique, key := name, strings.ToLower(name)
		for next[strings.ToLower(unique)] > 0 {
			unique = fmt.Sprintf("%s_%d", name, next[key])
			next[key]++
		}
		next[strings.ToLower(unique)] = 1
		renamed = append(renamed, unique)
	}
	return renamed, nil
}

// QuoteName returns a name as all dialects of SQL read it.
func QuoteName(name string) string {
	if normalized(name) == name {
		return name
	}
	return sqltext.DoubleQuote(name)
}

// normalized returns a name in lower case, with only letters without accents, digits, and an
// underscore between words. A keyword, or a name that begins with a digit, gets one before it.
func normalized(name string) string {
	plain := strings.Map(func(r rune) rune {
		switch r = withoutAccent(unicode.ToLower(r)); {
		case r >= 'a' && r <= 'z', r >= '0' && r <= '9', r == '_':
			return r
		case r <= unicode.MaxASCII && unicode.IsSpace(r):
			return ' '
		}
		return -1
	}, name)
	plain = strings.Join(strings.Fields(plain), "_")
	if plain == "" || plain[0] <= '9' || isKeyword(plain) {
		return "_" + plain
	}
	return plain
}

// withoutAccent returns the letter that a Latin letter with accents is based on, and else r or a
// point.
func withoutAccent(r rune) rune {
	switch {
	case r >= latinStart && int(r-latinStart) < len(latinLetters):
		return rune(latinLetters[r-latinStart])
	case r >= additionalStart && int(r-additionalStart) < len(additionalLetters):
		return rune(additionalLetters[r-additionalStart])
	}
	return r
}

// These have the first letter of the canonical decomposition of each character in two blocks of
// Unicode, or a point. Package norm would make every program much larger.
const (
	latinStart   = 0xC0
	latinLetters = "aaaaaa.ceeeeiiii.nooooo..uuuuy..aaaaaa.ceeeeiiii.nooooo..uuuuy.yaaaaaaccccccccdd" +
		"..eeeeeeeeeegggggggghh..iiiiiiiii...jjkk.llllll....nnnnnn...oooooo..rrrrrrssssss" +
		"sstttt..uuuuuuuuuuuuwwyyyzzzzzz.................................oo.............u" +
		"u............................aaiioouuuuuuuuuu.aaaa....ggkkoooo..j...gg..nnaa...." +
		"aaaaeeeeiiiioooorrrruuuusstt..hh......aaeeooooooooyy"

	additionalStart   = 0x1E00
	additionalLetters = "aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmmmmmmnnnnnnnnoooo" +
		"oooopppprrrrrrrrssssssssssttttttttuuuuuuuuuuvvvvwwwwwwwwwwxxxxyyzzzzzzhtwy......" +
		"aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeeeeeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuu" +
		"uuyyyyyyyy"
)
