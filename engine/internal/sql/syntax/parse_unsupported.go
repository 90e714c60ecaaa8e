package syntax

import (
	"cmp"
	"fmt"
	"strings"

	address "github.com/eau2db/eau2/internal/objstore"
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
	next := s.Kind(i + 1)
	switch {
	case s.Is(i, "glob") && after && (next == StringToken || next == ParamToken):
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, `write LIKE, with % for * and _ for ?, and \% and \_ for these signs themselves; [a-z] needs REGEXP`, "GLOB is not supported")
	case s.Is(i, "over") && s.Kind(i-1) == CloseToken && (next == OpenToken || s.IsName(i+1)):
		return s.Errorf(i, "", "OVER must follow a call of an aggregate or a window function")
	case s.Is(i, "filter") && s.Kind(i-1) == CloseToken && next == OpenToken:
		return s.Errorf(i, "write SUM(x) FILTER (WHERE condition)", "FILTER must follow a call, and have a WHERE")
	case s.Is(i, "within") && s.Is(i+1, "group"):
		hint := "for a quantile, write PERCENTILE_CONT(p) WITHIN GROUP (ORDER BY x)"
		if s.Kind(i-1) == CloseToken {
			hint = cmp.Or(ForeignFunctions[strings.ToUpper(s.Raw(s.Mate(i-1)-1))], hint)
		}
		return s.Errorf(i, hint, "WITHIN GROUP must follow a call of an aggregate")
	case s.Is(i, "isnull", "notnull") && after && next != OpenToken && s.Kind(i-1) != CloseToken && !s.Is(i-1, "null"):
		not := map[bool]string{true: " NOT"}[s.Is(i, "notnull")]
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "write IS"+not+" NULL, and AS before a name", "%s is not supported", strings.ToUpper(s.Raw(i)))
	case s.Is(i, "xor") && after:
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "write (a) <> (b)", "XOR is not supported")
	case s.Is(i, "collate") && after:
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "strings compare by their bytes; LOWER(x) ignores case", "COLLATE is not supported")
	case s.Is(i, "for") && s.Is(i+1, "read"):
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, noLocks, "FOR READ ONLY is not supported")
	case s.Is(i, "into") && after:
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "write CREATE TABLE "+s.Raw(i+1)+" AS SELECT …, or COPY (SELECT …) TO 'file'", "SELECT … INTO is not supported")
	case s.Is(i, "use", "force", "ignore") && s.Is(i+1, "index", "key"):
		return s.CodedErrorf(sqlstate.FeatureNotSupported, i, "", "eau2 has no indexes: index hints are not supported")
	}
	return nil
}

// syntaxError returns the error for token at, which the grammar does not allow there. If hint is
// empty, it looks for a common mistake.
func (p *parser) syntaxError(at int, hint string) *Error {
	if at >= p.end {
		if at > 0 && p.Kind(at) == EOFToken {
			return p.errorAfter(at-1, hint, "the statement ends too early")
		}
		return p.Errorf(at, hint, "the query ends too early")
	}
	near := address.Redact(p.Raw(at))
	if len(near) > 40 {
		near = near[:40] + "…"
	}
	prev, w := p.Kind(at-1), strings.ToLower(near)
	switch k := p.Kind(at); {
	case hint != "":
	case k == ColonToken:
		hint = "parameters are ? or :name"
	case k == BracketToken && p.IsName(at+1) && p.Kind(at+2) == CloseToken:
		hint = "names do not go in brackets: write " + Name(p.Value(at+1))
	case k == StringToken && prev == StringToken:
		hint = JoinHint
	case p.Is(at-2, "interval") && prev == StringToken:
		hint = UnitsHint
	case (k == StringToken || k == NumberToken) && p.isOperandEnd(at-1):
		hint = "an operator or comma is missing; an alias in quotes needs AS before it"
		if meant := DidYouMean(strings.ToUpper(p.Raw(at-1)), clauseWords); meant != "" && prev == WordToken {
			hint = meant
		}
	case k == OpToken && Comparisons[near] && p.MeansOr(at):
		hint = OrHint
	case k == OpToken && Comparisons[near]:
		hint = "write a = b AND b = c, or use parentheses"
	case k == CloseToken && prev == OpenToken && p.Is(at-2, "in"):
		hint = "IN needs at least one value"
	case k == WordToken && (w == "select" || w == "create" || w == "drop" || w == "insert") && p.isOperandEnd(at-1):
		hint = "a semicolon stands between two statements"
	case w == "from" && p.Is(at-1, "select"):
		hint = "write the names of columns, or * for all"
	case k == WordToken && ReservedWords[w] && infix[w] && !p.isOperandEnd(at-1):
		hint = fmt.Sprintf("something is missing before %s; a column of that name is `%s` in backticks", strings.ToUpper(near), near)
	case w == "where" && p.isOperandEnd(at-1):
		hint = "WHERE comes after FROM, and before GROUP BY, ORDER BY and LIMIT"
	case k == WordToken && ReservedWords[w]:
		hint = fmt.Sprintf("%s is a reserved word: a column of that name is `%s` in backticks, or t.%s", strings.ToUpper(near), near, near)
	case k == WordToken && (w == "using" || w == "on"):
		hint = "ON and USING follow the right side of a JOIN, and only once; a JOIN there needs parentheses"
	}
	return p.Errorf(at, hint, "syntax error at %s", near)
}

// clauseWords are words that a string or number may follow, and that get misspelt.
var clauseWords = []string{"FROM", "JOIN", "LIMIT", "OFFSET", "WHERE"}

// infix has the words that stand between operands.
var infix = map[string]bool{"and": true, "or": true, "in": true, "is": true, "like": true, "rlike": true, "regexp": true, "ilike": true, "between": true, "as": true}

// Comparisons has the signs that compare two values.
var Comparisons = map[string]bool{"=": true, "==": true, "<": true, ">": true, "<=": true, ">=": true, "<>": true, "!=": true, "<=>": true}
