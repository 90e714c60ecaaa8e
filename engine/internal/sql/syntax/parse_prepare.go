package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// Prepare is PREPARE name [(type, …)] AS statement. It keeps the text of the statement, in which
// EXECUTE puts its values in the places of the parameters.
type Prepare struct {
	Name   string
	types  []string
	pieces []string // the text before, between and after the parameters
	params []int    // the value that each parameter takes, from 0
}

// Properties implements Statement.
func (*Prepare) Properties() Properties { return Properties{Kind: "PREPARE", Access: NoWrites} }

// Size returns about how many bytes s takes.
func (s *Prepare) Size() (bytes int) {
	for _, text := range slices.Concat(s.types, s.pieces) {
		bytes += len(text) + tokenBytes
	}
	return bytes + len(s.Name)
}

// Execute is EXECUTE name [(value, …)]. A session runs what Of returns in its place.
type Execute struct {
	Name   string
	values []string
	tokens *Tokens
}

// Properties implements Statement.
func (*Execute) Properties() Properties { return Properties{Kind: "EXECUTE"} }

const (
	prepareUsage = "PREPARE name [(type, …)] AS statement, and then EXECUTE name [(value, …)]"
	maxExecuted  = 64 << 20 // bytes of a statement with its values
)

// statementName reads the name of a prepared statement, and the list that may follow it.
func (p *parser) statementName() (name string, list [][2]int, err error) {
	ref, err := p.plainName("a prepared statement", prepareUsage)
	name = strings.Clone(ref.Name)
	if p.kind(p.i-1) == wordToken {
		name = strings.ToLower(name)
	}
	if err != nil || p.kind(p.i) != openToken {
		return name, nil, err
	}
	end := p.mate(p.i)
	for p.i++; p.i < end; p.acceptKind(commaToken) {
		lo := p.i
		for p.i < end && p.kind(p.i) != commaToken {
			p.i = p.skip(p.i)
		}
		list = append(list, [2]int{lo, p.i})
	}
	p.i++
	return name, list, nil
}

func (p *parser) prepare() (Statement, error) {
	name, types, err := p.statementName()
	if err != nil {
		return nil, err
	}
	st := &Prepare{Name: name}
	for _, t := range types {
		st.types = append(st.types, strings.Clone(p.between(t[0], t[1])))
	}
	if !p.accept("as") || p.i >= p.end || !p.isChange(p.i) && !p.startsQuery(p.i) && p.kind(p.i) != openToken {
		return nil, p.expected("AS and a query, INSERT, UPDATE, DELETE or MERGE", prepareUsage)
	}
	from := p.Pos(p.i)
	for i := p.i; i < p.end; i++ {
		if p.kind(i) != paramToken {
			continue
		}
		n := len(st.params)
		if p.raw(i) != "?" {
			n = paramNumber(p.raw(i)) - 1
		}
		if n < 0 {
			return nil, p.Errorf(i, "", "the parameters of PREPARE are $1, $2, … or ?")
		}
		st.pieces, st.params = append(st.pieces, strings.Clone(p.Source[from:p.Pos(i)])), append(st.params, n)
		from = int(p.token(i).end)
	}
	st.pieces = append(st.pieces, strings.Clone(p.Source[from:p.token(p.end-1).end]))
	if p.isChange(p.i) {
		_, err = p.change()
	} else {
		_, err = p.query(prepareUsage)
	}
	if err != nil {
		return nil, err
	}
	return st, nil
}

func (p *parser) execute() (Statement, error) {
	name, values, err := p.statementName()
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(p.all, func(t token) bool { return t.kind == paramToken }); i >= 0 {
		return nil, p.Errorf(i, "run the prepared statement itself with them", "the values of EXECUTE cannot be parameters")
	}
	st := &Execute{Name: name, tokens: p.Tokens}
	for _, v := range values {
		if err := (&parser{p.Tokens, v[1], v[1]}).checkExpr(v[0]); err != nil {
			return nil, err
		}
		text := p.between(v[0], v[1])
		if v[1]-v[0] > 1 {
			text = "(" + text + ")"
		}
		st.values = append(st.values, text)
	}
	return p.finish(st, prepareUsage)
}

// Of returns the prepared statement with the values of s.
func (s *Execute) Of(prepared *Prepare) (Statement, error) {
	want := len(prepared.types)
	for _, n := range prepared.params {
		want = max(want, n+1)
	}
	if want != len(s.values) {
		return nil, s.tokens.CodedErrorf(sqlstate.SyntaxError, 1, "", "%s has %s, but %s given", s.Name, Count(want, "parameter"), were(len(s.values), "value"))
	}
	var text strings.Builder
	for i, n := range prepared.params {
		value := s.values[n]
		if n < len(prepared.types) {
			value = "CAST(" + value + " AS " + prepared.types[n] + ")"
		}
		text.WriteString(prepared.pieces[i] + " " + value + " ")
		if text.Len() > maxExecuted {
			return nil, s.tokens.CodedErrorf(sqlstate.ProgramLimitExceeded, 1, "", "with these values, %s has more than 64 MiB", s.Name)
		}
	}
	text.WriteString(prepared.pieces[len(prepared.params)])
	return syntaxError(s.tokens.parseRewritten(text.String()))
}
