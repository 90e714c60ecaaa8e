package sqltype

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Amount is a number as people write it, such as $1,250.00, 1 250,00 €, (20.25) or 12%.
type Amount struct {
	Unit  string // the currency, or %; "" if there is none
	Point byte   // the only decimal separator with which it can be read; 0 if both can
	// Unclear says that the separators give different numbers, as for 1,250, and that nothing else
	// shows which is meant.
	Unclear bool
	// Doubtful says that it may well be something else: a year in parentheses, a telephone number or
	// an IP address. Irregular says that its groups of digits are those of no country.
	Doubtful, Irregular bool

	valid, negative           bool
	whole, fraction, exponent string // whole has its separators
}

// ParseAmount reads an amount. point is the decimal separator to take if s allows both. If that is
// 0, it takes '.'.
func ParseAmount(s string, point byte) (a Amount, ok bool) {
	lo, hi, rest := span(s)
	if lo == hi { // spreadsheets write zero as $ -
		unit, sign, ok := affix(s)
		ok = ok && unit != "" && sign == '-'
		return Amount{Unit: unit, valid: ok}, ok
	}
	before, sign, ok1 := affix(s[:lo])
	after, last, ok2 := affix(rest)
	signs := sign == '(' && last == ')' || sign == 0 && last == '-' || last == 0 && sign != '(' && sign != ')'
	if !ok1 || !ok2 || !signs {
		return a, false
	}
	a.Unit, a.negative = before, sign == '-' || last != 0
	if after != "" {
		a.Unit = after
	}
	digits := s[lo:hi]
	if e := max(strings.IndexByte(digits, 'e'), strings.IndexByte(digits, 'E')); e >= 0 {
		if _, err := strconv.ParseInt(digits[e+1:], 10, 16); err != nil {
			return a, false
		}
		digits, a.exponent = digits[:e], digits[e:]
	}
	comma := a
	switch withPoint, withComma := a.read(digits, '.'), comma.read(digits, ','); {
	case !withPoint && !withComma:
		return a, false
	case !withComma:
		a.Point = '.'
	case !withPoint:
		a, a.Point = comma, ','
	case point == ',':
		a = comma
	case point == 0 && a.fraction != "":
		a.Unclear = a.Unit != "%"
	case point == 0 && comma.fraction != "":
		a.Unclear = !slices.Contains([]string{"$", "£", "¥", "₹"}, before)
	}
	switch {
	case lo > 0 && s[lo-1]-'A' < 26 && allDigits(digits): // a code such as EUR001
		return a, false
	case a.Unit != "" || a.fraction != "":
		a.Doubtful = false
	case last != 0 && allDigits(digits), s[len(s)-1] == ',':
		a.Doubtful = true
	}
	a.valid = true
	return a, true
}

// span returns the bounds of the digits in s, with a decimal separator next to them, and the rest.
func span(s string) (lo, hi int, rest string) {
	for lo < len(s) && s[lo]-'0' > 9 {
		lo++
	}
	for hi = len(s); hi > lo && s[hi-1]-'0' > 9; {
		hi--
	}
	if lo < hi && lo > 0 && isPoint(s[lo-1]) && (lo == 1 || s[lo-2]-'A' > 'z'-'A') { // .50, but Fr.50
		lo--
	}
	if hi < len(s) && isPoint(s[hi]) {
		hi++
	}
	if hi > 0 && isPoint(s[hi-1]) { // 12,- is 12
		return lo, hi, strings.TrimLeft(s[hi:], "-–—")
	}
	return lo, hi, s[hi:]
}

// UnitOf returns the Unit of an amount, without reading its digits.
func UnitOf(s string) string {
	lo, _, rest := span(s)
	for _, side := range [...]string{rest, s[:lo]} {
		if unit, _, ok := affix(side); ok && unit != "" {
			return unit
		}
	}
	return ""
}

func isPoint(c byte) bool { return c == '.' || c == ',' }

func allDigits(s string) bool {
	_, rest := cutDigits(s)
	return rest == ""
}

// read reads digits with a decimal separator. All others must separate thousands, so 9,50 is never
// read as 950.
func (a *Amount) read(s string, point byte) bool {
	if a.whole, a.fraction, _ = strings.Cut(s, string(point)); !allDigits(a.fraction) {
		return false
	}
	first, rest := cutDigits(a.whole)
	if rest == "" {
		return true
	}
	r, size := utf8.DecodeRuneInString(rest)
	if !strings.ContainsRune(".,'’ \u00a0\u202f\u2009", r) || first == "" || len(first) > 3 || first[0] == '0' {
		return false
	}
	mark, group, groups, pairs, address := rest[:size], "", 1, 0, r == '.'
	for ; strings.HasPrefix(rest, mark); groups++ {
		if group, rest = cutDigits(rest[size:]); len(group) == 2 {
			pairs++
		} else if len(group) != 3 {
			return false
		}
		address = address && group >= "100" && group <= "255"
	}
	a.Irregular = pairs > 0 && (r != ',' || len(first) > 2 || pairs != groups-2) // India has 1,23,456
	a.Doubtful = address && groups == 4 || r == ' ' && groups > 2 && len(first) > 1
	return rest == "" && len(group) == 3
}

// affix returns the unit and the sign or parenthesis in the text on one side of the digits.
func affix(s string) (unit string, sign rune, ok bool) {
	if s == "" || s == "$" {
		return s, 0, true
	}
	signs := 0
	unit = strings.TrimFunc(s, func(r rune) bool {
		switch r {
		case '−', '–':
			sign, signs = '-', signs+1
		case '-', '+', '(', ')':
			sign, signs = r, signs+1
		default:
			return unicode.IsSpace(r) || r == '\u200e' || r == '\u200f' // marks of the direction of writing
		}
		return true
	})
	return unit, sign, signs <= 1 && isUnit(unit)
}

// isUnit reports whether s is nothing, a percent sign, or a currency such as €, US$ or CHF.
func isUnit(s string) bool {
	if s == "" || s == "€" || s == "%" {
		return true
	}
	if len(s) > maxUnit {
		return false
	}
	symbol := strings.TrimFunc(s, func(r rune) bool { return r >= 'A' && r <= 'Z' })
	if r, size := utf8.DecodeRuneInString(symbol); size == len(symbol) && unicode.Is(unicode.Sc, r) {
		return len(s)-size <= 2
	}
	return len(s) > 1 && slices.Contains(currencies[:], strings.TrimSuffix(s, "."))
}

// maxUnit is the length of the longest unit, such as "руб.", in bytes.
const maxUnit = 7

// currencies has common codes and abbreviations, but not those that are also usual words.
var currencies = [...]string{
	"USD", "EUR", "GBP", "CHF", "JPY", "CNY", "CAD", "AUD", "NZD", "INR", "SEK", "NOK", "DKK", "ISK", "PLN", "CZK", "HUF", "RON", "BGN", "TRY", "RUB", "UAH",
	"BRL", "MXN", "ARS", "CLP", "COP", "ZAR", "NGN", "KES", "EGP", "AED", "SAR", "ILS", "HKD", "SGD", "TWD", "KRW", "THB", "IDR", "MYR", "VND", "PKR", "BTC",
	"kr", "Kr", "zł", "Kč", "Ft", "lei", "Fr", "Rs", "Rp", "TL", "руб", "грн", "лв", "元", "円", "원",
}

// Append appends the number in the form that programs read, such as -1250.00.
func (a *Amount) Append(dst []byte) []byte {
	if a.negative {
		dst = append(dst, '-')
	}
	if a.whole == "" {
		dst = append(dst, '0')
	}
	for _, c := range []byte(a.whole) {
		if c-'0' <= 9 {
			dst = append(dst, c)
		}
	}
	if a.fraction != "" {
		dst = append(append(dst, '.'), a.fraction...)
	}
	return append(dst, a.exponent...)
}

// HasFraction reports whether a is written with digits other than zeros after its decimal
// separator.
func (a *Amount) HasFraction() bool { return strings.Trim(a.fraction, "0") != "" }

// Float returns the nearest FLOAT. ok is false if the number is too large.
func (a *Amount) Float() (x float64, ok bool) {
	x, _ = strconv.ParseFloat(string(a.Append(make([]byte, 0, 32))), 64)
	return x, !math.IsInf(x, 0)
}

// Plain returns what Append appends, or "" unless a is certainly that number. It is "" for the
// result of a ParseAmount that has failed, too.
func (a *Amount) Plain() string {
	if !a.valid || a.Unclear || a.Doubtful || a.Irregular {
		return ""
	}
	return string(a.Append(make([]byte, 0, 32)))
}

// appendAmountKey appends the key of the number in an amount, and its unit if k.Units is set.
func (k Kind) appendAmountKey(dst []byte, s string) []byte {
	a, ok := ParseAmount(s, k.Point)
	if !ok {
		return append(append(dst, 't'), s...)
	}
	dst = appendNumberKey(dst, string(a.Append(make([]byte, 0, 32))))
	if k.Units && a.Unit != "" {
		dst = append(append(dst, 0), a.Unit...)
	}
	return dst
}

// amountOf returns x as an amount that is read as x, whatever the decimal separator of its column.
func (k Kind) amountOf(x float64) string {
	s := strconv.FormatFloat(x, 'f', -1, 64)
	if a, _ := ParseAmount(s, 0); a.Unclear {
		s += "0"
	}
	if k.Point == ',' {
		return strings.Replace(s, ".", ",", 1)
	}
	return s
}
