package function

import (
	"fmt"
	"strings"
	"unicode"
)

// parseNumber is PARSE_NUMBER.
func parseNumber(s, point string) (float64, error) {
	if point != "." && point != "," {
		return 0, fmt.Errorf("the decimal mark is '.' or ',', not '%s'", point)
	}
	if x, ok := parseAmount(s, point); ok {
		return x, nil
	}
	return 0, errNull
}

// parseAmount reads a number as people write it, such as $1,250.00, (20.25), 9,50 € or 12%. point
// is the decimal mark. Other marks must separate thousands, so 9,50 is never read as 950.
func parseAmount(s, point string) (float64, bool) {
	trim := func(s string) string {
		return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || r == '%' || unicode.Is(unicode.Sc, r) })
	}
	sign := "-"
	switch s = trim(strings.Replace(s, "−", "-", 1)); {
	case len(s) < 2:
		sign = ""
	case s[0] == '(' && s[len(s)-1] == ')':
		s = s[1 : len(s)-1]
	case s[0] == '-':
		s = s[1:]
	case s[len(s)-1] == '-':
		s = s[:len(s)-1]
	default:
		s, sign = strings.TrimPrefix(s, "+"), ""
	}
	whole, fraction, hasPoint := strings.Cut(trim(s), point)
	if at := strings.IndexAny(whole, ".,' \u00a0\u202f’"); at >= 0 {
		mark := string([]rune(whole[at:min(at+3, len(whole))])[0])
		groups := strings.Split(whole, mark)
		for i, g := range groups {
			least := 2 // as in 12,34,567
			switch i {
			case 0:
				least = 1
			case len(groups) - 1:
				least = 3
			}
			if len(g) < least || len(g) > 3 || !allDigits(g) || whole[0] == '0' {
				return 0, false
			}
		}
		whole = strings.Join(groups, "")
	}
	if hasPoint {
		whole += "." + fraction
	}
	if strings.IndexAny(whole, "+-") == 0 {
		return 0, false
	}
	return ParseFloat(sign + whole)
}

func allDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// isAmount reports whether s is a number with one of the decimal marks.
func isAmount(s string) bool {
	_, ok := parseAmount(s, ".")
	if !ok {
		_, ok = parseAmount(s, ",")
	}
	return ok
}
