package syntax

import (
	"strings"

	"github.com/eau2db/eau2/internal/sqltext"
)

// option is one of the options of a LOAD or COPY.
type option struct {
	name  string // the name in lower case
	value string // "true" if there is none
	at    int    // token of the name
	of    int    // token of the value, or else of the name
}

// listOptions has the options whose value is a list in brackets.
var listOptions = WordSet("names", "column_names", "null", "nullstr", "force_not_null", "auto_type_candidates",
	"types", "dtypes", "column_types")

// options reads options up to the closing parenthesis: name, name value or name=value, with commas
// between them. It calls set for each.
func (p *parser) options(usage string, set func(option) error) error {
	seen := map[string]bool{}
	for {
		if p.i >= p.end || !p.isName(p.i) {
			return p.expected("an option", usage)
		}
		o := option{name: strings.ToLower(p.value(p.i)), value: "true", at: p.i, of: p.i}
		if seen[o.name] {
			return p.Errorf(o.at, "", "option %s is given twice", o.name)
		}
		seen[o.name] = true
		p.i++
		assigned := p.i < p.end && (p.isOp(p.i, "=") || p.kind(p.i) == assignToken)
		if assigned {
			p.i++
		}
		switch {
		case p.i < p.end && (p.isName(p.i) || p.kind(p.i) == stringToken || p.kind(p.i) == numberToken):
			o.value, o.of = p.value(p.i), p.i
			p.i++
		case p.i+1 < p.end && p.isOp(p.i, "-") && p.kind(p.i+1) == numberToken:
			o.value, o.of = "-"+p.value(p.i+1), p.i
			p.i += 2
		case p.i < p.end && p.kind(p.i) == bracketToken && listOptions[o.name]:
			o.value, o.of = "a list", p.i
			p.i = p.skip(p.i)
		case p.i < p.end && p.kind(p.i) == bracketToken:
			return p.Errorf(p.i, "", "option %s takes no list", o.name)
		case p.i < p.end && p.kind(p.i) == braceToken:
			o.of = p.i
			o.value, p.i = p.columnList(p.i), p.skip(p.i)
		case assigned:
			return p.expected("a value of option "+o.name, usage)
		}
		if err := set(o); err != nil {
			return err
		}
		if p.acceptKind(closeToken) {
			return nil
		}
		if !p.acceptKind(commaToken) {
			return p.expected(", or ) in the list of options", usage)
		}
	}
}

// columnList returns {name: 'TYPE', …}, which opens at token lo, as the text name TYPE, ….
func (s *Tokens) columnList(lo int) string {
	var words []string
	for i := lo + 1; i < s.mate(lo); i++ {
		switch {
		case s.kind(i) == colonToken, s.kind(i) == commaToken && i+1 == s.mate(lo):
		case s.kind(i+1) == colonToken:
			words = append(words, sqltext.QuoteName(s.value(i)))
		case s.kind(i-1) == colonToken && s.isString(i):
			words = append(words, s.value(i))
		default:
			words = append(words, s.raw(i))
		}
	}
	return strings.Join(words, " ")
}

// bad returns the error for an option with a wrong value.
func (p *parser) bad(o option, want, hint string) error {
	return p.Errorf(o.of, hint, "%s is %s, not %s", o.name, want, o.value)
}

// flag returns the value of an option that is true or false.
func (p *parser) flag(o option, hint string) (bool, error) {
	switch strings.ToLower(o.value) {
	case "true", "on", "1":
		return true, nil
	case "false", "off", "0":
		return false, nil
	}
	return false, p.bad(o, "true or false", hint)
}

// delimiter returns the value of an option that is the character between the fields of a CSV.
func (p *parser) delimiter(o option, hint string) (byte, error) {
	if o.value == `\t` {
		return '\t', nil
	}
	if len(o.value) != 1 || strings.ContainsAny(o.value, "\"\n\r") {
		return 0, p.bad(o, `one character, such as ';' or '\t'`, hint)
	}
	return o.value[0], nil
}
