package sor

import (
	"bytes"
	"strings"
)

// missingWords has the NULL markers of numeric columns, in lower case. In a column whose other
// values are all numbers, they are NULL; in any other they are strings.
var missingWords = setOf(`na n/a n.a. #n/a #na <na> nan -nan null (null) none nil \n unknown missing ? - -- . .. ` +
	"inf -inf +inf infinity -infinity #div/0! #num!")

// longestMissing is the length of the longest of these.
const longestMissing = len("-infinity")

// setOf returns the words of a text.
func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for _, w := range strings.Fields(words) {
		set[w] = true
	}
	return set
}

// isMissing reports whether a text is one of the missingWords.
func isMissing(text []byte) bool {
	if len(text) == 0 || len(text) > longestMissing || isDigit(text[0]) {
		return false
	}
	return missingWords[string(bytes.ToLower(text))]
}
