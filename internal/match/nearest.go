package match

import (
	"cmp"
	"strings"
)

// Nearest returns the candidate that name most likely stands for, ignoring case, or "". In this
// order, that is one that differs by a single typo, one that name abbreviates (pickup_boro,
// tip_amt), one in which at most a third of the letters differ, and one whose later words name
// abbreviates (distance for trip_distance). Of equally good candidates it returns the first.
func Nearest(name string, candidates []string) string {
	if len(name) > 64 {
		return ""
	}
	name = strings.ToLower(name)
	short := splitName(name)
	var near, expanded, containing string
	bound := max(1, len(name)/3) + 1
	for _, c := range candidates {
		if len(c) > 128 {
			continue
		}
		lower := strings.ToLower(c)
		if d := distance(name, lower, bound); d < bound && d < len(name) {
			near, bound = c, d
		}
		if len(name) < 3 || len(short) == 0 {
			continue
		}
		long := splitName(lower)
		if abbreviates(short, long) || strings.HasPrefix(strings.Join(long, ""), name) {
			expanded = shorter(expanded, c)
		}
		for i := 1; i < len(long); i++ {
			if abbreviates(short, long[i:]) {
				containing = shorter(containing, c)
			}
		}
	}
	if near != "" && bound <= 1 {
		return near
	}
	return cmp.Or(expanded, near, containing)
}

func splitName(name string) []string {
	return strings.FieldsFunc(name, func(r rune) bool { return r == '_' || r == ' ' })
}

// shorter returns c if it is shorter than best, or if there is no best yet.
func shorter(best, c string) string {
	if best == "" || len(c) < len(best) {
		return c
	}
	return best
}

// abbreviates reports whether each word of short is the beginning of the word of long in its place,
// or the first letter of that word and some of its consonants.
func abbreviates(short, long []string) bool {
	if len(short) > len(long) {
		return false
	}
	for i, word := range short {
		if strings.HasPrefix(long[i], word) {
			continue
		}
		rest, found := strings.CutPrefix(long[i], word[:1])
		for j := 1; found && j < len(word); j++ {
			_, rest, found = strings.Cut(rest, word[j:j+1])
		}
		if !found || strings.ContainsAny(word[1:], "aeiou") {
			return false
		}
	}
	return true
}

// distance returns the optimal string alignment distance of a and b in bytes, but at most limit. It
// counts insertions, deletions, substitutions, and swaps of neighbours.
func distance(a, b string, limit int) int {
	if d := len(a) - len(b); d >= limit || -d >= limit {
		return limit
	}
	before, prev, cur := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range prev {
		prev[j] = j
	}
	for i := 1; i <= len(a); i++ {
		cur[0] = i
		low := i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			d := min(prev[j]+1, cur[j-1]+1, prev[j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				d = min(d, before[j-2]+1)
			}
			cur[j] = d
			low = min(low, d)
		}
		if low >= limit {
			return limit
		}
		before, prev, cur = prev, cur, before
	}
	return min(prev[len(b)], limit)
}
