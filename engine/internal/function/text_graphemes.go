package function

import (
	"math"

	"github.com/clipperhouse/uax29/v2/graphemes"
)

// The functions in this file count grapheme clusters, as Unicode's UAX #29 defines them.

func countGraphemes(s string) (n int64) {
	for g := graphemes.FromString(s); g.Next(); {
		n++
	}
	return n
}

// graphemeBytes returns the size of the first n clusters of s.
func graphemeBytes(s string, n int64) (size int) {
	for g := graphemes.FromString(s); n > 0 && g.Next(); n-- {
		size += len(g.Value())
	}
	return size
}

// leftGraphemes returns the first n clusters, or all but the last -n.
func leftGraphemes(s string, n int64) string {
	if n < 0 {
		n += countGraphemes(s)
	}
	return s[:graphemeBytes(s, n)]
}

// rightGraphemes returns the last n clusters, or all but the first -n.
func rightGraphemes(s string, n int64) string {
	if n < 0 {
		return s[graphemeBytes(s, -max(n, -math.MaxInt64)):]
	}
	return s[graphemeBytes(s, countGraphemes(s)-n):]
}

// substringGraphemes counts from the end for a negative start, and backwards for a negative n.
func substringGraphemes(s string, start, n int64) string {
	const far = 1 << 60 // sums do not overflow
	start, n = max(-far, min(start, far)), max(-2*far, min(n, 2*far))
	if start < 0 {
		start += countGraphemes(s) + 1
	}
	return s[graphemeBytes(s, start-1+min(n, 0)):graphemeBytes(s, start-1+max(n, 0))]
}

func reverseGraphemes(dst []byte, s string) ([]byte, error) {
	dst, free := extend(dst, len(s))
	for g := graphemes.FromString(s); g.Next(); {
		at := len(free) - len(g.Value())
		copy(free[at:], g.Value())
		free = free[:at]
	}
	return dst, nil
}
