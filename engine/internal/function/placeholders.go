package function

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/match"
)

// placeholder matches what stands between the braces of FORMAT: the number of an argument, and
// after a colon the fill, alignment, sign, #, 0, width, separator of thousands, precision and type.
var placeholder = match.Regexp(`^(\d{0,4})(?::(?:(.)??([<>^]))?([-+ ]?)(#?)(0?)(\d{0,4})([,_]?)(\.\d{1,3})?([bdeEfFgGosxX%]?))?$`)

// placeholders has the parts of the placeholders that were seen last.
type placeholders map[string][]string

func (known placeholders) append(dst []byte, format string, args []string) ([]byte, error) {
	if len(args) > 0 && !strings.Contains(format, "{") {
		return nil, errors.New("the first argument is no number, and has no {} for the others")
	}
	for next := 0; format != ""; {
		c := format[0]
		if format = format[1:]; c != '{' && c != '}' || format != "" && format[0] == c {
			dst = append(dst, c)
			if c == '{' || c == '}' {
				format = format[1:]
			}
			continue
		}
		inside, rest, closed := strings.Cut(format, "}")
		if known[inside] == nil {
			if len(known) > 100 {
				clear(known)
			}
			own := strings.Clone(inside)
			known[own] = placeholder().FindStringSubmatch(own)
		}
		parts := known[inside]
		if c == '}' || !closed || parts == nil {
			return nil, fmt.Errorf("unknown format %c%.20s; write {} or such as {0:>8.2f}, and {{ and }} for braces", c, format)
		}
		at, err := strconv.Atoi(parts[1])
		if err != nil {
			at, next = next, next+1
		}
		if at >= len(args) {
			return nil, fmt.Errorf("there is no argument for {%s}", inside)
		}
		if dst, err = appendPlaceholder(dst, args[at], parts); err != nil || len(dst) > maxString {
			return nil, cmp.Or(err, errTooLong)
		}
		format = rest
	}
	return dst, nil
}

func appendPlaceholder(dst []byte, s string, parts []string) ([]byte, error) {
	fill, align, sign, prefix, zeros, width, thousands, precision, verb := parts[2], parts[3], parts[4], parts[5], parts[6], parts[7], parts[8], parts[9], parts[10]
	x, numeric := ParseFloat(s)
	whole, err := strconv.ParseInt(s, 10, 64)
	switch {
	case verb == "s" || !numeric && verb+sign+zeros+thousands == "":
		s, numeric = fmt.Sprintf("%"+precision+"s", s), false
	case !numeric, err != nil && strings.ContainsAny(verb, "bdoxX"):
		return nil, fmt.Errorf("{%s} does not take %s", parts[0], Quote(s))
	case strings.ContainsAny(verb, "bdoxX"):
		s = fmt.Sprintf("%"+prefix+verb, whole)
	case verb == "%":
		s = fmt.Sprintf("%"+precision+"f%%", 100*x)
	case verb+precision != "":
		s = fmt.Sprintf("%"+cmp.Or(precision, ".6")+cmp.Or(verb, "g"), x)
	}
	digits, negative := strings.CutPrefix(s, "-")
	if numeric {
		sign = strings.Trim(sign, "-")
		if negative {
			sign = "-"
		}
		if n := len(digits) - len(strings.TrimLeft(digits, "0123456789")); thousands != "" && n > 0 {
			digits = strings.ReplaceAll(string(group(nil, digits[:n], 0)), ",", thousands) + digits[n:]
		}
		if zeros != "" && align == "" {
			n, _ := strconv.Atoi(width)
			digits = strings.Repeat("0", max(0, n-len(sign)-len(digits))) + digits
		}
		s, align = sign+digits, cmp.Or(align, ">")
	}
	n, _ := strconv.Atoi(cmp.Or(width, "0"))
	n = max(0, n-utf8.RuneCountInString(s))
	left, fill := 0, cmp.Or(fill, " ")
	if align == ">" {
		left = n
	} else if align == "^" {
		left = n / 2
	}
	return append(append(append(dst, strings.Repeat(fill, left)...), s...), strings.Repeat(fill, n-left)...), nil
}
