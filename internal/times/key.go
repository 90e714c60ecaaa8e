package times

// AppendKey appends the key of s to dst. Keys are byte-comparable. The key of a time is its text
// in the form Full. A non-time string is its own key, but a prefix of a time has a space in place
// of T, so that it comes just before all times that begin so.
func AppendKey(dst []byte, s string, o Order) []byte {
	if t, ok := Parse(s, o); ok {
		return Full.Append(dst, t)
	}
	dst = append(dst, s...)
	if len(s) > dateLen && IsBeginning(s) {
		dst[len(dst)-len(s)+dateLen] = ' '
	}
	return dst
}

// Key returns what AppendKey appends.
func Key(s string, o Order) string { return string(AppendKey(nil, s, o)) }

// IsBeginning reports whether s is an ISO time that ends early, such as 2024-02 or 2024-03-31T12.
func IsBeginning(s string) bool {
	const pattern = "0000-00-00 00:00:"
	if len(s) < len("2024") || len(s) > len(pattern) || len(s) == dateLen || len(s) == minuteLen {
		return false
	}
	for i := range len(s) {
		if c, want := s[i], pattern[i]; c != want && (want != '0' || c-'0' > 9) && (want != ' ' || c != 'T') {
			return false
		}
	}
	return true
}
