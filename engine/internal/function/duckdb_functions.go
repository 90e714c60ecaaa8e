package function

import (
	"cmp"
	"errors"
	"math"
	"math/bits"
	"path"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Glob is s GLOB pattern.
var Glob = strict("GLOB", fn2(glob))

// Formulas of package sql call these functions by their wire names.
var duckdbFunctions = []*Func{
	{Name: "DUCKDB LEVENSHTEIN", Class: classString, Partial: true, Usage: "LEVENSHTEIN(a, b)",
		Overloads: overloads(prepared(byteDistance))},
	{Name: "PARSE_PATH", SentAs: "DUCKDB PARSE_PATH", Class: classString, Partial: true,
		Usage: "PARSE_PATH(path, separator)", Overloads: overloads(text2(pathParts))},
	{Name: "PATH_JOIN", SentAs: "DUCKDB PATH_JOIN", Class: classString, Partial: true,
		Usage: "PATH_JOIN(a, b)", Overloads: overloads(try2(joinPaths))},
	{Name: "DUCKDB REVERSE", Class: classString, Partial: true, Usage: "REVERSE(s)",
		Overloads: allSafe(text1(reverseGraphemes))},
	{Name: "TRY_PARSE_FORMATTED_BYTES", SentAs: "DUCKDB TRY_PARSE_FORMATTED_BYTES", Class: classString, Partial: true,
		Usage: "TRY_PARSE_FORMATTED_BYTES(s)", Overloads: overloads(try1(parseBytes))},
	partial(strict("WHOLE MONTHS", try3(wholeMonths))),
}

func graphemesFrom(s string, from int64) string { return substringGraphemes(s, from, math.MaxInt64) }

func toBaseUnpadded(dst []byte, n, radix int64) ([]byte, error) { return toBase(dst, n, radix, 0) }

func factorial(n int64) (int64, error) {
	if n < 0 || n > 20 {
		return 0, sqlstate.New(sqlstate.NumericValueOutOfRange, "the argument is not from 0 to 20")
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
	named := func(path, name string) string { return part(path, pathSeparators(name)) }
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
	var afterStar, retry string // the rests to try if the last * must take one more character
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
	next := func() rune { // the end is -1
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

func pathSeparators(name string) string {
	switch name {
	case "system", "forward_slash":
		return "/"
	case "backslash":
		return `\`
	}
	return `/\`
}

// pathParts appends the list of the names in a path, after its root if it has one.
func pathParts(dst []byte, s, separator string) ([]byte, error) {
	separators := pathSeparators(separator)
	dst = append(dst, '[')
	if strings.IndexAny(s, separators) == 0 {
		dst = append(jsontext.AppendBytes(dst, s[:1]), ',')
	}
	for name := range strings.FieldsFuncSeq(s, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		dst = append(jsontext.AppendBytes(dst, name), ',')
	}
	return jsontext.CloseList(dst), nil
}

// joinPaths returns the shortest path for b within a. The scheme and the host of a URL stay.
func joinPaths(a, b string) (string, error) {
	if a == "" {
		a, b = b, ""
	}
	if strings.HasPrefix(b, "/") || strings.Contains(b, "://") {
		return "", errors.New("only the first path can be absolute")
	}
	if scheme, rest, ok := strings.Cut(a, "://"); ok {
		host, rest, _ := strings.Cut(rest, "/")
		return scheme + "://" + host + path.Join("/", rest, b), nil
	}
	return cmp.Or(path.Join(a, b), "."), nil
}

func binomial(n, k int64) (int64, error) {
	if n < 0 || k < 0 {
		return 0, errors.New("the arguments must not be negative")
	} else if k > n {
		return 0, nil
	}
	ways := uint64(1)
	for i := range uint64(min(k, n-k)) {
		hi, lo := bits.Mul64(ways, uint64(n)-i)
		if hi <= i {
			ways, _ = bits.Div64(hi, lo, i+1)
		}
		if hi > i || ways > math.MaxInt64 {
			return 0, sqlstate.New(sqlstate.NumericValueOutOfRange, "the result is outside the range of INT")
		}
	}
	return int64(ways), nil
}

var byteUnits = [...]struct {
	name string
	size float64
}{{"b", 1}, {"byte", 1}, {"bytes", 1}, {"kb", 1e3}, {"mb", 1e6}, {"gb", 1e9}, {"tb", 1e12},
	{"kib", 1 << 10}, {"mib", 1 << 20}, {"gib", 1 << 30}, {"tib", 1 << 40}}

// parseBytes reads a size such as 1.5 MiB.
func parseBytes(s string) (int64, error) {
	end := strings.LastIndexAny(s, "0123456789.") + 1
	n, ok := ParseFloat(strings.TrimSpace(s[:end]))
	for _, unit := range byteUnits {
		if ok && strings.EqualFold(strings.TrimSpace(s[end:]), unit.name) && n >= 0 && n*unit.size < 1<<63 {
			return int64(n * unit.size), nil
		}
	}
	return 0, errAbsent
}

// SliceBytes is blob[from:to].
var SliceBytes = strict("SLICE BYTES", fn3(func(s string, from, to int64) string {
	n := int64(len(s))
	if from == OpenEnd {
		from = 1
	} else if from < 0 {
		from += n + 1
	}
	if to == OpenEnd {
		to = n
	} else if to < 0 {
		to += n + 1
	}
	from = min(max(from, 1)-1, n)
	return s[from:max(from, min(to, n))]
}))

// FirstMode returns the position of the first of the most frequent elements of a list.
var FirstMode = strict("FIRST MODE", prepared(func() Overload {
	counts := map[string]int{}
	return fn1(func(list string) (position int64) {
		defer clear(counts)
		most := 0
		for _, element := range jsontext.Members(list) {
			if element != "null" {
				counts[element]++
				most = max(most, counts[element])
			}
		}
		for _, element := range jsontext.Members(list) {
			position++
			if counts[element] == most {
				break
			}
		}
		return position
	})
}))

// WeekTime is TRY_STRPTIME for formats that may have weeks, or no date. See weekReader.
var WeekTime = partial(strict("WEEK TIME", Overload{Args: []column.Type{column.String, column.String}, Result: column.String, Prepare: func() Kernel {
	readers := formatCache[*dateReader]{compile: weekReader}
	return func(args []*vector.Vec, out *vector.Vec) error {
		texts, formats := args[0].Strings(), args[1].Strings()
		return eachRow(out, func(i int) error {
			r, err := readers.get(formats[i])
			if err != nil {
				return err
			}
			text, err := r.append(out.Tail(), texts[i])
			if err != nil {
				return errAbsent
			}
			return out.SetText(i, text)
		})
	}
}}))

// weekReader returns a reader for which a week without a weekday is its first day, and a day of the
// month comes before a week. It reads no string if the format mixes two ways to count.
func weekReader(format string) (*dateReader, error) {
	r, err := BuiltIn("STRPTIME").Time.format.reader(format)
	if err != nil {
		return nil, err
	}
	format = strings.ReplaceAll(format, "%-", "%")
	r.hasDate = true // a time alone is on 1900-01-01
	r.missing.weekday = 1
	if hasCode(format, "V") {
		r.missing.weekYear, r.missing.weekYearCode = r.missing.year, 'x'
	}
	if hasCode(format, "U") {
		r.missing.weekday = 7
	}
	r.missing.ignoresWeek = hasCode(format, "d")
	ways := 0
	for _, codes := range []string{"U", "W", "VG", "j"} {
		ways += int(boolByte(hasCode(format, codes)))
	}
	if !r.missing.ignoresWeek && (ways > 1 || hasCode(format, "V") && hasCode(format, "Yy") && !hasCode(format, "G")) {
		return &dateReader{ignores: r.ignores}, nil
	}
	return r, nil
}
