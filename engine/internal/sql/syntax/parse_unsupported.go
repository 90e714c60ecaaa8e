package syntax

import (
	"cmp"
	"fmt"
	"strings"

	address "github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// WordSet returns the set of some words.
func WordSet(words ...string) map[string]bool {
	m := map[string]bool{}
	for _, w := range words {
		m[w] = true
	}
	return m
}

// unsupported returns an error if the next token starts syntax that eau2 does not support. The
// error says what to use instead. after means that the token follows an operand.
func (p *parser) unsupported(after bool) error {
	s, i := p.Tokens, p.i
	next := s.kind(i + 1)
	switch {
	case s.is(i, "glob") && after && (next == stringToken || next == paramToken):
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i,
			`write LIKE, with % for * and _ for ?, and \% and \_ for these signs themselves; [a-z] needs REGEXP`, "GLOB is not supported")
	case s.is(i, "over") && s.kind(i-1) == closeToken && (next == openToken || s.isName(i+1)):
		return s.Errorf(i, "", "OVER must follow a call of an aggregate or a window function")
	case s.is(i, "filter") && s.kind(i-1) == closeToken && next == openToken:
		return s.Errorf(i, "write SUM(x) FILTER (WHERE condition)", "FILTER must follow a call, and have a WHERE")
	case s.is(i, "within") && s.is(i+1, "group"):
		hint := "for a quantile, write PERCENTILE_CONT(p) WITHIN GROUP (ORDER BY x)"
		if s.kind(i-1) == closeToken {
			hint = cmp.Or(ForeignFunctions[strings.ToUpper(s.raw(s.mate(i-1)-1))], hint)
		}
		return s.Errorf(i, hint, "WITHIN GROUP must follow a call of an aggregate")
	case s.is(i, "isnull", "notnull") && after && next != openToken && s.kind(i-1) != closeToken && !s.is(i-1, "null"):
		not := map[bool]string{true: " NOT"}[s.is(i, "notnull")]
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "write IS"+not+" NULL, and AS before a name", "%s is not supported", strings.ToUpper(s.raw(i)))
	case s.is(i, "xor") && after:
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "write (a) <> (b)", "XOR is not supported")
	case s.is(i, "collate") && after:
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "strings compare by their bytes; LOWER(x) ignores case", "COLLATE is not supported")
	case s.is(i, "for") && s.is(i+1, "read"):
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, noLocks, "FOR READ ONLY is not supported")
	case s.is(i, "into") && after:
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "write SELECT … INTO t FROM …, or COPY (SELECT …) TO 'file'",
			"this form of INTO is not supported")
	case s.is(i, "use", "force", "ignore") && s.is(i+1, "index", "key"):
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "", "eau2 has no indexes: index hints are not supported")
	}
	return nil
}

// syntaxError returns the error for token at, which the grammar does not allow there. If hint is
// empty, it looks for a common mistake.
func (p *parser) syntaxError(at int, hint string) *Error {
	if at >= p.end {
		if at > 0 && p.kind(at) == eofToken {
			return p.errorAfter(at-1, hint, "the statement ends too early")
		}
		return p.Errorf(at, hint, "the query ends too early")
	}
	near := address.Redact(p.raw(at))
	if len(near) > 40 {
		near = near[:40] + "…"
	}
	prev, w := p.kind(at-1), strings.ToLower(near)
	switch k := p.kind(at); {
	case hint != "":
	case k == colonToken:
		hint = "parameters are ?, $1 or :name"
	case k == bracketToken && p.isName(at+1) && p.kind(at+2) == closeToken:
		hint = "names do not go in brackets: write " + Name(p.value(at+1))
	case k == stringToken && prev == stringToken:
		hint = JoinHint
	case p.is(at-2, "interval") && prev == stringToken:
		hint = UnitsHint
	case (k == stringToken || k == numberToken) && p.isOperandEnd(at-1):
		hint = "an operator or comma is missing; an alias in quotes needs AS before it"
		if meant := DidYouMean(strings.ToUpper(p.raw(at-1)), clauseWords); meant != "" && prev == wordToken {
			hint = meant
		}
	case k == opToken && Comparisons[near] && p.MeansOr(at):
		hint = OrHint
	case k == opToken && Comparisons[near]:
		hint = "write a = b AND b = c, or use parentheses"
	case k == closeToken && prev == openToken && p.is(at-2, "in"):
		hint = "IN needs at least one value"
	case k == wordToken && (w == "select" || w == "create" || w == "drop" || w == "insert") && p.isOperandEnd(at-1):
		hint = "a semicolon stands between two statements"
	case w == "from" && p.is(at-1, "select"):
		hint = "write the names of columns, or * for all"
	case k == wordToken && ReservedWords[w] && infix[w] && !p.isOperandEnd(at-1):
		hint = fmt.Sprintf("something is missing before %s; a column of that name is `%s` in backticks", strings.ToUpper(near), near)
	case w == "where" && p.isOperandEnd(at-1):
		hint = "WHERE comes after FROM, and before GROUP BY, ORDER BY and LIMIT"
	case k == wordToken && ReservedWords[w]:
		hint = fmt.Sprintf("%s is a reserved word: a column of that name is `%s` in backticks, or t.%s", strings.ToUpper(near), near, near)
	case k == wordToken && (w == "using" || w == "on"):
		hint = "ON and USING follow the right side of a JOIN, and only once; a JOIN there needs parentheses"
	}
	if hint == "" {
		hint = cmp.Or(p.misspeltClause(at), p.misspeltClause(at-1))
	}
	return p.Errorf(at, hint, "syntax error at %s", near)
}

// misspeltClause returns a hint if token i is nearly a word that begins a clause, or else "".
func (p *parser) misspeltClause(i int) string {
	isWord := i > 0 && p.kind(i) == wordToken
	if !isWord || len(p.raw(i)) < 3 || p.isReserved(i) {
		return ""
	}
	return DidYouMean(strings.ToUpper(p.raw(i)), append([]string{"GROUP", "HAVING", "ORDER"}, clauseWords...))
}

// clauseWords are words that a string or number may follow, and that get misspelt.
var clauseWords = []string{"FROM", "JOIN", "LIMIT", "OFFSET", "WHERE"}

// infix has the words that stand between operands.
var infix = map[string]bool{"and": true, "or": true, "in": true, "is": true, "like": true, "rlike": true,
	"regexp": true, "ilike": true, "between": true, "as": true}

// Comparisons has the signs that compare two values.
var Comparisons = map[string]bool{"=": true, "==": true, "<": true, ">": true, "<=": true, ">=": true, "<>": true, "!=": true, "<=>": true}
