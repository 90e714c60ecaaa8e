package syntax

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// checkExpr returns an error unless the tokens from lo up to the next one are an expression.
func (p *parser) checkExpr(lo int) error {
	_, err := parseTokens(p.Tokens, lo, p.i, func(q *queryParser) bool { q.expr(new(ast.Expr)); return true })
	return err
}

// defaultText reads the expression after DEFAULT, and returns it with strings and names that all
// dialects read. It has no columns, so "…" is a string, as SQLite's clients write it.
func (p *parser) defaultText(usage string) (string, error) {
	lo := p.i
	for cases := 0; p.i < p.end && p.kind(p.i) != commaToken && p.kind(p.i) != closeToken; p.i = p.skip(p.i) {
		if p.is(p.i, "case") {
			cases++
		} else if p.is(p.i, "end") {
			cases--
		} else if p.i > lo && cases == 0 && p.startsPart(p.i) && p.isOperandEnd(p.i-1) {
			break
		}
	}
	if p.i == lo {
		return "", p.expected("a value after DEFAULT", usage)
	}
	var text strings.Builder
	for i := lo; i < p.i; i++ {
		raw := p.raw(i)
		switch {
		case p.isOp(i, "::") && p.kind(i-1) == stringToken && (p.isUserType(i+1) || p.is(i+1, "regclass")): // the text is enough
			t, err := p.parseType(i + 1)
			if err != nil {
				return "", err
			}
			i = t.Hi
			continue
		case p.kind(i) == paramToken || p.kind(i-1) == openToken && p.startsQuery(i) || p.is(i, "getvariable"):
			return "", p.Errorf(i, "", "a default cannot have parameters, variables or subqueries")
		case p.differsFromStandard(i, raw):
			return "", p.Errorf(i, "", "%s has another meaning in the standard dialect, in which defaults are stored", raw)
		case p.is(i, "uuid_generate_v4") && p.kind(i+1) == openToken:
			raw = "gen_random_uuid"
		case p.kind(i) == doubleQuotedToken && p.namesType(i):
			raw = Name(p.value(i))
		case p.kind(i) == stringToken, p.kind(i) == doubleQuotedToken:
			if raw = QuoteString(p.value(i)); !utf8.ValidString(raw) {
				raw = fmt.Sprintf("x'%x'", p.value(i))
			}
		}
		if i > lo && p.Pos(i) > int(p.token(i-1).end) {
			text.WriteByte(' ')
		}
		text.WriteString(raw)
	}
	return text.String(), p.checkExpr(lo)
}

// namesType reports whether token i is in the name of the type of a cast.
func (s *Tokens) namesType(i int) bool {
	for s.kind(i-1) == dotToken {
		i -= 2
	}
	return s.isOp(i-1, "::") || s.is(i-1, "as")
}

// PlainNumber matches a number without an exponent.
var PlainNumber = match.Regexp(`^-?\d+(\.\d+)?$`)

// DefaultFor returns the text of a default for a column of type t. Other databases write 1 for
// TRUE, TRUE for 1, and numbers with or without quotes.
func DefaultFor(text string, t sqltype.Type) string {
	t = t.Seen()
	bare := strings.TrimSuffix(strings.TrimPrefix(text, "'"), "'")
	switch on, err := strconv.ParseBool(strings.ToLower(bare)); {
	case err == nil && t.Storage == column.Bool:
		return strconv.FormatBool(on)
	case PlainNumber().MatchString(bare) && t.Coarse().IsOnly(column.String):
		return QuoteString(bare)
	case PlainNumber().MatchString(bare) && t.Storage != column.String:
		return bare
	case KeywordIn(text, "true", "false") && t.Storage != column.String:
		return map[bool]string{false: "0", true: "1"}[on]
	}
	return text
}

// differsFromStandard reports whether token i, which is written as raw, is an operator or a
// function that means something else in the standard dialect.
func (p *parser) differsFromStandard(i int, raw string) bool {
	rules := p.Dialect.Rules()
	switch {
	case raw == "||":
		return rules.pipesMeanOr
	case raw == "^":
		return rules.caretIsXor
	case p.kind(i+1) != openToken:
		return false
	}
	return rules.ConcatKeepsNull && p.is(i, "concat") || rules.WeeksFromSunday && p.is(i, "week", "yearweek")
}

// IsOfRow reports whether an expression depends on nothing but its row and the time.
func (d Dialect) IsOfRow(expr string) bool {
	escapes, _ := usesEscapes(expr, d)
	s, _ := scan(expr, Limits{}, d, escapes)
	for i := 0; s != nil && i < len(s.all); i++ {
		isSubquery := s.kind(i-1) == openToken && s.startsQuery(i)
		usesSession := s.kind(i+1) == openToken && s.is(i, "getvariable", "nextval", "currval", "setval")
		if s.kind(i) == paramToken || isSubquery || usesSession {
			return false
		}
	}
	return s != nil
}
