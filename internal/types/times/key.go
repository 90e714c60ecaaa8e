package times

import "strings"

// AppendKey appends the key of s to dst. Keys are byte-comparable. The key of a time is its text
// in the form Full. A non-time string is its own key, but a prefix of a time has a space in place
// of T, so that it comes just before all times that begin so. infinity and
// -infinity need nothing more to come after and before all times.
func AppendKey(dst []byte, s string, o Order) []byte {
	if t, ok := Parse(s, o); ok {
		return Full.Append(dst, t)
	}
	if name := Infinity(s); name != "" {
		s = name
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

// Infinity returns "infinity" or "-infinity" if s is a spelling of one, and else "".
func Infinity(s string) string {
	p := parser{s: s}
	name := "-infinity"
	if !p.eat('-') {
		p.eat('+')
		name = name[1:]
	}
	if p.eatWord("inf") && (p.s == "" || strings.EqualFold(p.s, "inity")) {
		return name
	}
	return ""
}

// HasPlace reports whether s comes before or after other times: if it is a time in some Order, is
// infinite, or at least begins with a date.
func HasPlace(s string) bool {
	if _, ok := Parse(s[:min(len(s), dateLen)], MonthFirst); ok {
		return true
	}
	_, ok := inAnyOrder(s)
	return ok || IsBeginning(s) || Infinity(s) != ""
}

// IsMissing reports whether s is a usual word for a missing value, in upper or lower case. It may
// have blanks around it, as a time may.
func IsMissing(s string) bool {
	if s != "" && s[0]-'0' > 9 && (s[0] <= ' ' || s[len(s)-1] <= ' ') {
		s = strings.Trim(s, " \t")
	}
	var lower [7]byte
	if s == "" || len(s) > len(lower) || s[0]-'0' <= 9 {
		return false
	}
	for i := range len(s) {
		lower[i] = s[i]
		if isLetter(s[i]) {
			lower[i] |= 0x20
		}
	}
	switch string(lower[:len(s)]) {
	case "na", "n/a", "n.a.", "#n/a", "#na", "<na>", "nan", "-nan", "null", "(null)", "none", "nil", `\n`, "unknown", "missing",
		"?", "-", "--", ".", "..", "#div/0!", "#num!":
		return true
	}
	return false
}
