package function

import (
	"errors"
	"math"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf8"
)

// duckDBFunctions has the functions that only the dialect of DuckDB has, so that their names stay
// free in the others. A plan names each with the word DUCKDB before it.
var duckDBFunctions = []struct {
	calls     string // the name, and the parameters of each overload
	overloads []Overload
}{
	{"SINH(x)", real1(math.Sinh)},
	{"COSH(x)", real1(math.Cosh)},
	{"TANH(x)", real1(math.Tanh)},
	{"ASINH(x)", real1(math.Asinh)},
	{"ACOSH(x)", real1(math.Acosh)},
	{"ATANH(x)", real1(math.Atanh)},
	{"GAMMA(x)", real1(math.Gamma)},
	{"LGAMMA(x)", real1(func(x float64) float64 { y, _ := math.Lgamma(x); return y })},
	{"NEXTAFTER(x, y)", overloads(real2(math.Nextafter))},
	{"SIGNBIT(x)", overloads(fn1(math.Signbit))},
	{"FACTORIAL(n)", overloads(try1(factorial))},
	{"TO_BASE(n, radix);TO_BASE(n, radix, width)", overloads(text2(func(dst []byte, n, radix int64) ([]byte, error) { return toBase(dst, n, radix, 0) }), text3(toBase))},
	{"HAMMING(a, b)", overloads(try2(hamming))},
	{"JACCARD(a, b)", overloads(try2(jaccard))},
	{"PARSE_DIRNAME(path);PARSE_DIRNAME(path, separator)", ofPath(firstDirectory)},
	{"PARSE_DIRPATH(path);PARSE_DIRPATH(path, separator)", ofPath(parentDirectory)},
}

// Glob is s GLOB pattern.
var Glob = strict("GLOB", fn2(glob))

func init() {
	for _, f := range duckDBFunctions {
		name, _, _ := strings.Cut(f.calls, "(")
		class := classString
		if strings.Contains(f.calls, "(x") {
			class = classNumeric
		}
		hide(&Func{Name: "DUCKDB " + name, Class: class, Partial: true, Usage: strings.ReplaceAll(f.calls, ";", " or "), Overloads: f.overloads})
	}
}

// DuckDBCalls returns the ways to call the functions of that dialect alone, such as HAMMING(a, b).
func DuckDBCalls() (calls []string) {
	for _, f := range duckDBFunctions {
		calls = append(calls, strings.Split(f.calls, ";")...)
	}
	return calls
}

func factorial(n int64) (int64, error) {
	if n < 0 || n > 20 {
		return 0, refuse("22003", "the argument is not from 0 to 20")
	}
	product := int64(1)
	for ; n > 1; n-- {
		product *= n
	}
	return product, nil
}

func toBase(dst []byte, n, radix, width int64) ([]byte, error) {
	if n < 0 || radix < 2 || radix > 36 || width < 0 || width > 64 {
		return nil, errors.New("it takes a number that is not negative, a radix from 2 to 36, and a width up to 64")
	}
	var buffer [64]byte
	digits := strconv.AppendInt(buffer[:0], n, int(radix))
	for range width - int64(len(digits)) {
		dst = append(dst, '0')
	}
	for _, c := range digits {
		if c >= 'a' {
			c -= 'a' - 'A'
		}
		dst = append(dst, c)
	}
	return dst, nil
}

// hamming counts the places at which two strings have different bytes.
func hamming(a, b string) (n int64, _ error) {
	if len(a) != len(b) {
		return 0, errors.New("the strings must have the same length")
	}
	for i := range len(a) {
		n += int64(boolByte(a[i] != b[i]))
	}
	return n, nil
}

// jaccard returns which part of the distinct bytes of two strings is in both.
func jaccard(a, b string) (float64, error) {
	if a == "" || b == "" {
		return 0, errors.New("the strings must not be empty")
	}
	set := func(s string) (words [4]uint64) {
		for i := range len(s) {
			words[s[i]/64] |= 1 << (s[i] % 64)
		}
		return words
	}
	x, y := set(a), set(b)
	both, either := 0, 0
	for i := range x {
		both += bits.OnesCount64(x[i] & y[i])
		either += bits.OnesCount64(x[i] | y[i])
	}
	return float64(both) / float64(either), nil
}

// ofPath returns the overloads of a function of a path, with and without the name of its
// separators.
func ofPath(part func(path, separators string) string) []Overload {
	named := func(path, name string) string {
		switch name {
		case "system", "forward_slash":
			return part(path, "/")
		case "backslash":
			return part(path, `\`)
		}
		return part(path, `/\`)
	}
	return overloads(fn1(func(path string) string { return named(path, "") }), fn2(named))
}

func firstDirectory(path, separators string) string {
	if i := strings.IndexAny(path, separators); i >= 0 {
		return path[:max(i, 1)]
	}
	return ""
}

func parentDirectory(path, separators string) string {
	i := strings.LastIndexAny(path, separators)
	if i == 0 && len(path) == 1 {
		return path
	}
	return path[:max(i, 0)]
}

// glob reports whether s matches a pattern with *, ?, classes such as [a-c] or [!a], and escapes.
func glob(s, pattern string) bool {
	starred := false
	var afterStar, retry string // where to go on if the last * must take one more character
	for s != "" {
		if rest, ok := strings.CutPrefix(pattern, "*"); ok {
			pattern, afterStar, retry, starred = rest, rest, s, true
			continue
		}
		c, size := utf8.DecodeRuneInString(s)
		if rest, ok := globStep(c, pattern); ok {
			s, pattern = s[size:], rest
			continue
		}
		if !starred {
			return false
		}
		_, size = utf8.DecodeRuneInString(retry)
		retry = retry[size:]
		s, pattern = retry, afterStar
	}
	return strings.Trim(pattern, "*") == ""
}

// globStep reports whether c matches the first element of a pattern, and returns the others.
func globStep(c rune, pattern string) (rest string, ok bool) {
	next := func() rune { // or -1 at the end
		if pattern == "" {
			return -1
		}
		r, size := utf8.DecodeRuneInString(pattern)
		pattern = pattern[size:]
		return r
	}
	switch first := next(); first {
	case '?':
		return pattern, true
	case '\\':
		ok = next() == c
		return pattern, ok
	case '[':
	default:
		return pattern, first == c
	}
	pattern, negated := strings.CutPrefix(pattern, "!")
	for lo, n := next(), 0; lo != ']' || n == 0; lo, n = next(), n+1 {
		hi := lo
		if strings.HasPrefix(pattern, "-") {
			next()
			hi = next()
		}
		if hi < 0 {
			return "", false
		}
		ok = ok || lo <= c && c <= hi
	}
	return pattern, ok != negated
}
