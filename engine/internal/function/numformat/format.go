package numformat

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// Format is a parsed format. It has scratch memory, and so is for one goroutine.
type Format struct {
	items           []item
	patterns        pattern // all that the items have
	whole, fraction int     // the numbers of digits before and after the point
	shift           int     // the number of digits after V
	firstZero       int     // the position of the first 0 before the point, from 1; 0 if there is none
	lastZero        int     // the position of the last 0 among all digits
	signFirst       bool    // S precedes a digit of the whole part

	digits []byte
}

// item is a pattern, or a character that stands for itself.
type item struct {
	pattern
	text string
}

// pattern is a set of patterns.
type pattern uint16

const literal pattern = 0

const (
	nine pattern = 1 << iota
	zero
	point
	comma
	currency
	fillMode
	anchoredSign // the sign stands next to the digits
	minus
	plus
	brackets
	roman
	ordinal
	shifted
	exponent
	ignored
)

// keywords has the patterns. Each comes before those with which it begins.
var keywords = []item{
	{exponent, "EEEE"}, {fillMode, "FM"}, {minus, "MI"}, {plus, "PL"}, {plus | minus, "SG"}, {brackets, "PR"},
	{roman, "RN"}, {ordinal, "TH"}, {ignored, "SP"}, {anchoredSign, "S"}, {nine, "9"}, {zero, "0"}, {point, "."},
	{point, "D"}, {comma, ","}, {comma, "G"}, {currency, "L"}, {shifted, "V"}, {ignored, "B"}, {ignored, "C"},
}

// conflicts has the patterns that cannot follow others.
var conflicts = []struct {
	later, earlier pattern
	message        string
}{
	{^literal, exponent, "EEEE must be the last pattern"},
	{nine | zero, brackets, "PR must follow the digits"},
	{point, point, "there are two decimal points"},
	{point, shifted, "V takes no decimal point"},
	{shifted, point, "V takes no decimal point"},
	{anchoredSign | brackets, anchoredSign | plus | minus, "there are two signs"},
	{anchoredSign, brackets, "there are two signs"},
	{plus | minus, anchoredSign, "there are two signs"},
	{exponent, fillMode | anchoredSign | plus | minus | brackets | roman | shifted, "EEEE takes only digits"},
}

const maxFormatBytes = 10_000

// Parse parses a format. The result refers to its memory.
func Parse(format string) (*Format, error) {
	if len(format) > maxFormatBytes {
		return nil, sqlstate.New(sqlstate.ProgramLimitExceeded, "the format of a number can have up to 10,000 bytes")
	}
	f, quoted := &Format{}, false
	for rest := format; rest != ""; {
		if rest[0] == '"' {
			quoted, rest = !quoted, rest[1:]
			continue
		}
		var next item
		next, rest = cutItem(rest, quoted)
		for _, c := range conflicts {
			if next.pattern&c.later != 0 && f.has(c.earlier) {
				return nil, sqlstate.Errorf(sqlstate.SyntaxError, "in the format %.100q, %s", format, c.message)
			}
		}
		f.add(next)
	}
	return f, nil
}

// cutItem returns the first item of s. A pattern is all in upper or all in lower case.
func cutItem(s string, quoted bool) (_ item, rest string) {
	for _, k := range keywords {
		head := s[:min(len(s), len(k.text))]
		if !quoted && (head == k.text || head == strings.ToLower(k.text)) {
			return item{k.pattern, head}, s[len(head):]
		}
	}
	if escapes := s[0] == '\\' && len(s) > 1; escapes && (quoted || s[1] == '"') {
		s = s[1:]
	}
	_, size := utf8.DecodeRuneInString(s)
	return item{literal, s[:size]}, s[size:]
}

func (f *Format) has(p pattern) bool { return f.patterns&p != 0 }

func (f *Format) add(next item) {
	switch {
	case next.pattern&(nine|zero) == 0:
	case next.pattern == nine && f.has(shifted):
		f.shift++
	case f.has(point):
		f.fraction++
	default:
		f.whole++
		f.signFirst = f.has(anchoredSign)
		if next.pattern == zero && f.firstZero == 0 {
			f.firstZero = f.whole
		}
	}
	if next.pattern == zero {
		f.lastZero = f.whole + f.fraction
	}
	f.items = append(f.items, next)
	f.patterns |= next.pattern
}
