package function

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// These variants compute as DuckDB does. Only plans name them.
var (
	// RelativeSubstring is SUBSTRING with positions that may lie before the start. A negative length
	// takes the characters before the position.
	RelativeSubstring = strict("RELATIVE SUBSTRING", fn2(relativeTail), fn3(relativeSubstring))
	// RoundedInt reads an INT that may have a fraction, an exponent, a base or underscores. It fails
	// for other texts, for which TryRoundedInt returns NULL.
	RoundedInt    = strict("ROUNDED INT", textReading(roundedInt, notAnInt))
	TryRoundedInt = partial(strict("ROUNDED INT OR NULL", try1(func(s string) (int64, error) {
		if n, ok := roundedInt(s); ok {
			return n, nil
		}
		return 0, errAbsent
	}).safe()))
	// RegexpStructsWithNulls is RegexpStructs with NULL for a group that takes no part in a match.
	RegexpStructsWithNulls = withKind("ALL REGEXP GROUPS OR NULL", regexpGroups(true, true))
	// Refuse fails with its second argument if the first is true, and else returns false.
	Refuse = strict("REFUSAL", try2(func(refused bool, message string) (bool, error) {
		if refused {
			return false, sqlstate.Errorf(sqlstate.DataException, "%s", message)
		}
		return false, nil
	}))
)

// wholeMonths counts the whole months, quarters or years from a to b. A month after January 31 is
// over on the last day of February.
func wholeMonths(name, a, b string) (int64, error) {
	u, err := findUnit(name)
	if err != nil {
		return 0, err
	}
	from, fromOK := parseDateTime(a)
	to, toOK := parseDateTime(b)
	if !fromOK || !toOK || u.months == 0 {
		return 0, errNull
	}
	sign := int64(1)
	if from.sinceEpoch() > to.sinceEpoch() {
		from, to, sign = to, from, -1
	}
	month := unit{months: 1}
	n := month.number(to) - month.number(from)
	if from.addMonths(int(n)).sinceEpoch() > to.sinceEpoch() {
		n--
	}
	return sign * n / u.months, nil
}

func relativeTail(s string, from int64) string {
	if from < 0 {
		return takeLast(s, -max(from, -math.MaxInt64))
	}
	return skip(s, max(from, 1)-1)
}

func relativeSubstring(s string, from, n int64) string {
	const most = 1 << 40 // more than any string has, and little enough to add
	from, n = min(max(from, -most), most), min(max(n, -most), most)
	start := from - 1
	if from < 0 {
		start = length(s) + from
	}
	start, end := max(min(start, start+n), 0), max(start, start+n, 0)
	return take(skip(s, start), end-start)
}

func roundedInt(s string) (int64, bool) {
	s = strings.TrimSpace(s)
	if !beginsAsNumber(s) {
		return 0, false
	}
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n, true
	}
	if len(s) > 2 && s[0] == '0' && (s[1]|0x20 == 'x' || s[1]|0x20 == 'b') && s[2] != '_' {
		n, err := strconv.ParseInt(s, 0, 64)
		return n, err == nil
	}
	s = WithoutUnderscores(s)
	whole, fraction, _ := strings.Cut(s, ".")
	if n, err := strconv.ParseInt(whole, 10, 64); err == nil && strings.Trim(fraction, "0123456789") == "" {
		switch { // a FLOAT would lose digits
		case fraction < "5":
			return n, true
		case whole[0] == '-':
			return n - 1, n != math.MinInt64
		}
		return n + 1, n != math.MaxInt64
	}
	x, ok := ParseFloat(s)
	return int64(math.Round(x)), ok && math.Abs(x) < 1<<63
}

// WithoutUnderscores returns s without the underscores that stand between two digits.
func WithoutUnderscores(s string) string {
	isDigit := func(i int) bool { return i >= 0 && i < len(s) && s[i]-'0' <= 9 }
	for i := range len(s) {
		if s[i] == '_' && !(isDigit(i-1) && isDigit(i+1)) {
			return s
		}
	}
	return strings.ReplaceAll(s, "_", "")
}
