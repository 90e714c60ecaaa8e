package enginetest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
)

var choice = regexp.MustCompile(`\{[^{}]*\}|#`)

// Choose replaces each # in a statement by a small number, and each {a|b} by one of its parts.
// Choices may be nested.
func Choose(r *rand.Rand, sql string) string {
	chosen := choice.ReplaceAllStringFunc(sql, func(s string) string {
		if s == "#" {
			return fmt.Sprint(2 + r.IntN(8))
		}
		parts := strings.Split(s[1:len(s)-1], "|")
		return Choose(r, parts[r.IntN(len(parts))])
	})
	if chosen == sql {
		return sql
	}
	return Choose(r, chosen)
}
