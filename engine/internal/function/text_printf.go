package function

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func compilePrintf(t *template, format string, n int, directives *formatCache[*directive]) error {
	for {
		start := strings.IndexByte(format, '%')
		if start < 0 {
			t.text = append(t.text, format...)
			return nil
		}
		t.text = append(t.text, format[:start]...)
		end := start + 1
		for end < len(format) && strings.IndexByte("-+ #,.0123456789", format[end]) >= 0 {
			end++
		}
		switch {
		case end == len(format):
			return errors.New("the format ends after %")
		case format[end] == '%':
			t.text = append(t.text, '%')
		case len(t.slots) == n:
			return fmt.Errorf("there is no argument for %s", format[start:end+1])
		case format[start+1] == 's':
			t.add(len(t.slots), nil)
		default:
			d, err := directives.get(format[start : end+1])
			if err != nil {
				return err
			}
			t.add(len(t.slots), d)
		}
		format = format[end+1:]
	}
}

// directive is a part of a format of PRINTF, such as %5.2f.
type directive struct {
	layout
	text    string
	unusual bool // no layout describes it, so package fmt writes the value
}

func parseDirective(text string) (*directive, error) {
	d := &directive{text: text, layout: layout{verb: text[len(text)-1], precision: -1, align: '>', fill: " "}}
	if strings.IndexByte("sdxXofeEgG", d.verb) < 0 {
		return nil, fmt.Errorf("unknown format %s", text)
	}
	rest := strings.TrimLeft(text[1:], "-+ 0,")
	for _, flag := range text[1 : len(text)-len(rest)] {
		switch flag {
		case '-':
			d.align = '<'
		case ',':
			d.thousands = ","
		case '0':
			d.zeros = true
		default:
			d.plus = max(d.plus, string(flag)) // + wins over a blank
		}
	}
	d.zeros = d.zeros && d.align == '>'
	rest, _ = digits(rest, 4, &d.width)
	if rest[0] == '.' {
		rest, _ = digits(rest[1:], 3, &d.precision)
	} else if d.verb == 'f' || d.verb|0x20 == 'e' {
		d.precision = 6
	}
	d.unusual = len(rest) > 1 || d.takesInt() && d.precision >= 0 || d.verb == 's' && d.zeros
	if strings.Contains(text, ",") && (d.unusual || d.verb != 'd' && d.verb != 'f') {
		return nil, fmt.Errorf("unknown format %s", text)
	}
	return d, nil
}

func (d *directive) append(dst []byte, v *vector.Vec, row int) ([]byte, error) {
	switch {
	case d.verb == 's' && d.unusual:
		return fmt.Appendf(dst, d.text, string(appendValue(nil, v, row))), nil
	case d.verb == 's':
		return d.appendString(dst, v, row), nil
	case d.takesInt():
		if n, ok := asInt(dst, v, row, ParseInt); ok && d.unusual {
			return fmt.Appendf(dst, d.text, n), nil
		} else if ok {
			return d.appendInt(dst, n), nil
		}
		huge := string(appendValue(nil, v, row)) // a HUGEINT comes as text
		if digits := strings.TrimPrefix(huge, "-"); d.verb == 'd' && digits != "" && allDigits(digits) {
			return d.finishNumber(append(dst, huge...), len(dst)), nil
		}
	default:
		if x, ok := asFloat(v, row); ok && d.unusual {
			return fmt.Appendf(dst, d.text, x), nil
		} else if ok {
			return d.finishNumber(appendFloat(dst, x, d.verb, d.precision), len(dst)), nil
		}
	}
	return nil, sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%s needs a number, not '%s'", d.text, appendValue(nil, v, row))
}
