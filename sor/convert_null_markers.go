package sor

import (
	"strings"

	"github.com/eau2db/eau2/internal/types/times"
)

// setOf returns the words of a text.
func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for _, w := range strings.Fields(words) {
		set[w] = true
	}
	return set
}

// isMissing reports whether a text is a NULL marker of numeric columns. In a column whose other
// values are all numbers, these are NULL; in any other they are strings.
func isMissing(text []byte) bool {
	return len(text) <= len("-infinity") && (times.IsMissing(string(text)) || times.Infinity(string(text)) != "")
}
