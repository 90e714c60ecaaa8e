package function

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

// placeholderSyntax matches what stands between the braces of FORMAT: the number of an argument,
// and after a colon the fill, alignment, sign, #, 0, width, separator of thousands, precision and
// type.
var placeholderSyntax = match.Regexp(`^(\d{0,4})(?::(?:(.)??([<>^]))?([-+ ]?)(#?)(0?)(\d{0,4})([,_]?)(\.\d{1,3})?([bdeEfFgGosxX%]?))?$`)

func compilePlaceholders(t *template, format string, n int, placeholders *formatCache[*placeholder]) error {
	if n > 0 && !strings.Contains(format, "{") {
		return errors.New("the first argument is no number, and has no {} for the others")
	}
	for next := 0; format != ""; {
		c := format[0]
		format = format[1:]
		if brace := c == '{' || c == '}'; !brace || format != "" && format[0] == c {
			t.text = append(t.text, c)
			if brace {
				format = format[1:]
			}
			continue
		}
		inside, rest, closed := strings.Cut(format, "}")
		p, err := placeholders.get(inside)
		if c == '}' || !closed || err != nil {
			return fmt.Errorf("unknown format %c%.20s; write {} or such as {0:>8.2f}, and {{ and }} for braces", c, format)
		}
		arg := p.arg
		if arg < 0 {
			arg = next
			next++
		}
		switch {
		case arg >= n:
			return fmt.Errorf("there is no argument for {%s}", inside)
		case strings.Contains(inside, ":"):
			t.add(arg, p)
		default:
			t.add(arg, nil)
		}
		format = rest
	}
	return nil
}

// placeholder is what stands between two braces in a format of FORMAT.
type placeholder struct {
	layout
	text        string
	arg         int // -1 for the next one
	needsNumber bool
	prefixed    string // the format for package fmt, if an integer gets a prefix such as 0x
}

func parsePlaceholder(text string) (*placeholder, error) {
	parts := placeholderSyntax().FindStringSubmatch(text)
	if parts == nil {
		return nil, strconv.ErrSyntax
	}
	arg, fill, align, sign, prefix := parts[1], parts[2], parts[3], parts[4], parts[5]
	zeros, width, thousands, precision, verb := parts[6], parts[7], parts[8], parts[9], parts[10]
	number := func(s string, otherwise int) int {
		if n, err := strconv.Atoi(strings.TrimPrefix(s, ".")); err == nil {
			return n
		}
		return otherwise
	}
	p := &placeholder{text: text, arg: number(arg, -1), needsNumber: verb+sign+zeros+thousands != ""}
	p.layout = layout{
		verb: byte(ord(strings.Replace(verb, "F", "f", 1))), precision: number(precision, -1), width: number(width, 0),
		align: byte(ord(align)), fill: cmp.Or(fill, " "), zeros: zeros != "" && align == "", plus: strings.Trim(sign, "-"), thousands: thousands,
	}
	if precision == "" && verb != "" && verb != "s" {
		p.precision = 6
	}
	if prefix != "" {
		p.prefixed = "%#" + verb
	}
	return p, nil
}

func (p *placeholder) append(dst []byte, v *vector.Vec, row int) ([]byte, error) {
	switch x, numeric := asFloat(v, row); {
	case p.verb == 's' || !numeric && !p.needsNumber:
		return p.appendString(dst, v, row), nil
	case !numeric:
	case p.takesInt():
		if n, ok := asInt(dst, v, row, parseWhole); ok && p.prefixed != "" {
			return p.finishNumber(fmt.Appendf(dst, p.prefixed, n), len(dst)), nil
		} else if ok {
			return p.appendInt(dst, n), nil
		}
	case p.verb == '%':
		return p.finishNumber(append(appendFloat(dst, 100*x, 'f', p.precision), '%'), len(dst)), nil
	case p.precision >= 0:
		return p.finishNumber(appendFloat(dst, x, cmp.Or(p.verb, 'g'), p.precision), len(dst)), nil
	default:
		return p.finishNumber(appendValue(dst, v, row), len(dst)), nil
	}
	return nil, fmt.Errorf("{%s} does not take %s", p.text, Quote(string(appendValue(nil, v, row))))
}
