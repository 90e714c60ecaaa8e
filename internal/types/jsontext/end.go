package jsontext

// End returns the index after the value that begins at s[i], as far as its quotes and brackets
// tell, or -1 if there is none.
func End(s string, i int) int {
	if n := end(s[i:]); n >= 0 {
		return i + n
	}
	return -1
}

// StringEnd is End for a value that begins with a quote.
func StringEnd(s string, i int) int { return stringEnd(s, i+1) }
