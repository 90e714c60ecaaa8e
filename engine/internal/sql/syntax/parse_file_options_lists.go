package syntax

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// hasList reports whether the value of an option is a list in brackets, or one in parentheses,
// which is then the next token.
func (p *parser) hasList(o option) bool {
	return p.kind(o.of) == bracketToken || o.of == o.at && p.kind(p.i) == openToken
}

// textList returns the value of an option that is a text, a name, a list of these, or a star.
func (p *parser) textList(o option) (texts []string, err error) {
	wrong, open := p.Errorf(o.of, "", "%s is a list such as ['a', 'b']", o.name), o.of
	switch {
	case o.of == o.at && p.raw(p.i) == "*":
		p.i++
		return []string{readoptions.AllColumns}, nil
	case o.of == o.at && p.hasList(o):
		open, p.i = p.i, p.skip(p.i)
	case o.of == o.at:
		return nil, wrong
	case !p.hasList(o):
		return []string{o.value}, nil
	}
	for i, end := open+1, p.mate(open); i < end; i += 2 {
		isText := p.isString(i) || p.isName(i)
		if !isText || i+1 < end && p.kind(i+1) != commaToken {
			return nil, wrong
		}
		texts = append(texts, p.value(i))
	}
	if texts == nil {
		return nil, wrong
	}
	return texts, nil
}

// typeInOption returns the type that a text in an option names, and its SQL.
func (p *parser) typeInOption(o option, text string) (sqltype.Type, string, error) {
	if s, err := scan(text, Limits{}, p.Dialect, p.escapes); err == nil && s.kind(0) == wordToken {
		if t, err := s.parseBuiltInType(0); err == nil && s.kind(t.Hi+1) == eofToken {
			return t.Type, text[s.Pos(0):s.token(t.Hi).end], nil
		}
	}
	return sqltype.Type{}, "", p.Errorf(o.of, TypesHint, "unknown type %s in %s", text, o.name)
}

// typeList returns the SQL of the types in an option such as ['INT', 'DATE'].
func (p *parser) typeList(o option) ([]string, error) {
	types, err := p.textList(o)
	for i := 0; i < len(types) && err == nil; i++ {
		_, types[i], err = p.typeInOption(o, types[i])
	}
	return types, err
}

// NameTypes returns o with the Types that its list of types gives to the first of the named
// columns. Errors refer to token at.
func (s *Tokens) NameTypes(o sor.Options, names []string, at int) (_ *sor.Options, err error) {
	if len(o.SQL.TypeList) > len(names) {
		return nil, s.Errorf(at, "", "there are %d types for %d columns", len(o.SQL.TypeList), len(names))
	}
	var list []string
	for i, t := range o.SQL.TypeList {
		list = append(list, sqltext.QuoteName(names[i])+" "+t)
	}
	o.SQL.TypeList = nil
	o.Types, err = (&parser{Tokens: s}).types(&o, option{name: "types", value: strings.Join(list, ", "), at: at, of: at})
	return &o, err
}

// NumberTypes gives o the Types of its list of types, if it has one, with numbers for their names.
func (s *Tokens) NumberTypes(o *sor.Options, at int) error {
	list := o.SQL.TypeList
	if list == nil {
		return nil
	}
	names := make([]string, len(list))
	for i := range names {
		names[i] = " " + strconv.Itoa(i+1) // no name in a header begins with a blank
	}
	numbered, err := s.NameTypes(*o, names, at)
	if err == nil {
		*o = *numbered
		o.SQL.TypeList = list
	}
	return err
}

// typeCandidates returns the value of auto_type_candidates.
func (p *parser) typeCandidates(o option) (readoptions.Candidates, error) {
	names, err := p.textList(o)
	all := readoptions.Text
	for _, name := range names {
		if KeywordIn(strings.ToLower(name), "null", "sqlnull") {
			continue
		}
		t, _, err := p.typeInOption(o, name)
		if err != nil {
			return 0, err
		}
		if CandidateOf(t) == readoptions.Text && !t.IsPlain() {
			return 0, p.Errorf(o.of, "the option types gives it to a column", "the type %s is never inferred", name)
		}
		all |= CandidateOf(t)
	}
	return all, err
}

// CandidateOf returns the class that a type has in auto_type_candidates.
func CandidateOf(t sqltype.Type) readoptions.Candidates {
	switch {
	case t.Storage == column.Bool:
		return readoptions.Booleans
	case t.Storage == column.Int:
		return readoptions.Integers
	case t.Storage == column.Float:
		return readoptions.Fractions
	case t.Of == column.Date:
		return readoptions.Dates
	case t.Of == column.Timestamp:
		return readoptions.Timestamps
	case t.Of == column.Time:
		return readoptions.TimesOfDay
	}
	return readoptions.Text
}

// partitionTypes returns the value of hive_types: {name: TYPE, …}.
func (p *parser) partitionTypes(o option) (all []readoptions.PartitionType, _ error) {
	wrong := p.Errorf(o.of, "", "hive_types is like {'day': DATE, 'shop': 'VARCHAR'}")
	if p.kind(o.of) != braceToken {
		return nil, wrong
	}
	for i := o.of + 1; i < p.mate(o.of); {
		end := listElement(p.Tokens, i).end
		if end < i+3 || p.kind(i+1) != colonToken {
			return nil, wrong
		}
		text := p.rawRange(i+2, end)
		if end == i+3 {
			text = p.value(i + 2)
		}
		t, text, err := p.typeInOption(o, text)
		if err != nil {
			return nil, err
		}
		all = append(all, readoptions.PartitionType{Name: p.value(i), Type: text, IsInteger: t.Storage == column.Int})
		i = end + 1
	}
	return all, nil
}

// rawRange returns the tokens from lo up to end as they are written, without comments.
func (s *Tokens) rawRange(lo, end int) string {
	var b strings.Builder
	for i := lo; i < end; i++ {
		if i > lo && !s.touchesNext(i-1) {
			b.WriteByte(' ')
		}
		b.WriteString(s.raw(i))
	}
	return b.String()
}

// writtenOption returns an option as it can stand in another statement.
func (p *parser) writtenOption(o option) readoptions.Argument {
	value := p.rawRange(max(o.of, o.at+1), listElement(p.Tokens, o.at).end)
	return readoptions.Argument{Name: o.name, SQL: cmp.Or(value, "true")}
}
